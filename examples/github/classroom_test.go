package github

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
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
	// The runner fetches at most 10 MiB, so the bundle has no program.
	bundle, checkout := t.TempDir(), testenv.Programs(t, "server")
	archive, checksum := release(t)
	configure := func(checksum, seconds string) {
		settings := fmt.Sprintf("\nARCHIVE, SHA256, SECONDS = %q, %q, %s\nSTARTED =", "file://"+archive, checksum, seconds)
		testenv.WriteFiles(t, bundle, map[string]string{"autograder.py": strings.Replace(testenv.ReadFile(t, "autograder.py"), "\nSTARTED =", settings, 1)})
	}
	testenv.WriteFiles(t, bundle, map[string]string{
		"suite.yaml":     "course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}}\nsections: [{testset: a.csv, points: 10}]\n",
		"a.csv":          "1,\"(1, 2, 3)\",\n2,\"(1, 2, 3)\",\n",
		"a.expected.csv": "Set Number,Check,Target,Expected,Points\n1,balance,1,7,2\n2,max,,<1us,1\n",
	})
	run := func(build string) (string, int) {
		testenv.WriteFiles(t, checkout, map[string]string{"paxbank.yaml": build + "node: ./paxbank-server --id {id} --listen {listen} --data {data}\n"})
		return testenv.Try(t, checkout, "env", "CLASSROOM=c", "ASSIGNMENT=a", "ASSIGNMENT_TYPE=individual", "OWNER=ann", "SUBMISSION_TAG=submit/1", "COMMIT_URL=u", "RELEASE_URL=r",
			"RUNNER_ENVIRONMENT=", "AUTOGRADER_FLAGS=--sandbox none --slow-machine-ok", "python3", filepath.Join(bundle, "autograder.py"))
	}
	for _, c := range []struct{ checksum, seconds, build, want string }{
		{strings.Repeat("0", 64), "SECONDS", "", "does not have the checksum"},
		{checksum, "0", "build: sleep 100\n", "not graded within"},
		{checksum, "SECONDS", "build: no-such-compiler\n", "tool is missing"},
	} {
		configure(c.checksum, c.seconds)
		out, code := run(c.build)
		if _, err := os.Stat(filepath.Join(checkout, "result.json")); err == nil || code == 0 || !strings.Contains(out, c.want) {
			t.Errorf("want no score and %q:\n%s", c.want, out)
		}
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

// Earlier versions of these actions are written for Node 20, which the runners no longer have.
func TestActionsRunOnNode24(t *testing.T) {
	first := map[string]int{"checkout": 5, "setup-go": 6, "setup-java": 5, "setup-node": 5, "setup-python": 6, "upload-artifact": 6, "download-artifact": 7}
	for _, file := range []string{"action.yml", "bank.yml", "class.yml", "compilers.yml"} {
		for _, m := range regexp.MustCompile(`uses: actions/(\S+)@v(\d+)`).FindAllStringSubmatch(testenv.ReadFile(t, file), -1) {
			if version, _ := strconv.Atoi(m[2]); first[m[1]] == 0 || version < first[m[1]] {
				t.Errorf("%s: %s", file, m[0])
			}
		}
	}
}

func TestTheAutograderHasTheGoOfTheStarter(t *testing.T) {
	needed := regexp.MustCompile(`(?m)^go (\S+)`).FindStringSubmatch(testenv.ReadFile(t, "../starter-go/go.mod"))
	if want := `GO = "` + needed[1] + `"`; !strings.Contains(testenv.ReadFile(t, "autograder.py"), want) {
		t.Errorf("autograder.py lacks %s", want)
	}
	testenv.NeedLinux(t)
	testenv.Need(t, "python3")
	tools := t.TempDir()
	testenv.WriteFiles(t, tools, map[string]string{"go": "#!/bin/sh\ntest $2 = GOVERSION && echo $INSTALLED || echo /$GOTOOLCHAIN\n"})
	testenv.Run(t, tools, "chmod", "+x", "go")
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	for installed, replaced := range map[string]bool{"go1.9.7": true, "go" + needed[1]: false, "go1.100.0": false} {
		t.Setenv("INSTALLED", installed)
		path := testenv.Run(t, ".", "python3", "-B", "-c", "import autograder, os; autograder.set_up_go(); print(os.environ['PATH'])")
		if strings.HasPrefix(path, "/go"+needed[1]+"/bin:") != replaced {
			t.Errorf("with %s, PATH is %s", installed, path)
		}
	}
}
