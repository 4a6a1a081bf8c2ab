package github

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// The runner of Classroom 50 starts autograder.py in the student's checkout and reads result.json, which
// follows its schemas/result-v1.schema.json: integer scores, and no other fields than these.
func TestClassroom50(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "python3")
	bundle, checkout := testenv.Programs(t, "client"), testenv.Programs(t, "server")
	testenv.WriteFiles(t, bundle, map[string]string{
		"autograder.py":  testenv.ReadFile(t, "autograder.py"),
		"suite.yaml":     "course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}}\nsections: [{testset: a.csv, points: 10}]\n",
		"a.csv":          "1,\"(1, 2, 3)\",\n2,\"(1, 2, 3)\",\n",
		"a.expected.csv": "Set Number,Check,Target,Expected,Points\n1,balance,1,7,2\n2,balance,1,8,1\n",
	})
	run := func(build string) (string, int) {
		testenv.WriteFiles(t, checkout, map[string]string{"paxbank.yaml": build + "node: ./server --id {id} --listen {listen} --data {data}\n"})
		return testenv.Try(t, checkout, "env", "CLASSROOM=c", "ASSIGNMENT=a", "ASSIGNMENT_TYPE=individual", "OWNER=ann", "SUBMISSION_TAG=submit/1", "COMMIT_URL=u", "RELEASE_URL=r",
			"RUNNER_ENVIRONMENT=", "AUTOGRADER_FLAGS=--sandbox none --slow-machine-ok", "python3", filepath.Join(bundle, "autograder.py"))
	}
	out, code := run("build: no-such-compiler\n")
	if _, err := os.Stat(filepath.Join(checkout, "result.json")); err == nil || code == 0 {
		t.Errorf("a missing compiler gave a score:\n%s", out)
	}
	if out, code := run(""); code != 0 {
		t.Fatal(out)
	}
	var result struct {
		Schema, Classroom, Assignment, Owner, Submission, Commit, Release, Review string
		Type                                                                      string `json:"assignment_type"`
		Datetime                                                                  time.Time
		Score                                                                     int
		Max                                                                       int `json:"max-score"`
		Tests                                                                     []struct {
			Name   string `json:"test-name"`
			Passed bool
			Score  int
			Max    int `json:"max-score"`
		}
	}
	decoder := json.NewDecoder(strings.NewReader(testenv.ReadFile(t, checkout, "result.json")))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&result); err != nil || result.Schema != "classroom50/result/v1" || result.Owner != "ann" || result.Review != "u" ||
		result.Score != 7 || result.Max != 10 || len(result.Tests) != 1 || result.Tests[0].Passed {
		t.Errorf("%+v, %v", result, err)
	}
}

// The package lists in the images of GitHub's runners are outdated.
func TestUpdateBeforeInstall(t *testing.T) {
	for _, file := range []string{"action.yml", "bank.yml", "class.yml", "autograder.py"} {
		if before, _, found := strings.Cut(testenv.ReadFile(t, file), "apt-get install"); found && !strings.Contains(before, "apt-get update") {
			t.Errorf("%s installs without apt-get update", file)
		}
	}
}
