// Package github has a workflow for GitHub Actions, the action that it uses, and an autograder
// script. Its tests run them.
package github

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"

	"go.yaml.in/yaml/v4"
)

// workflow is what we use of the syntax of workflows.
type workflow struct {
	Name        string            `yaml:"name"`
	On          map[string]any    `yaml:"on"`
	Permissions map[string]string `yaml:"permissions"`
	Env         map[string]string `yaml:"env"`
	Jobs        map[string]struct {
		RunsOn         string `yaml:"runs-on"`
		Needs          string `yaml:"needs"`
		If             string `yaml:"if"`
		TimeoutMinutes int    `yaml:"timeout-minutes"`
		Strategy       struct {
			FailFast bool `yaml:"fail-fast"`
			Matrix   map[string][]int
		} `yaml:"strategy"`
		Steps []step `yaml:"steps"`
	} `yaml:"jobs"`
}

// action is what we use of the syntax of composite actions.
type action struct {
	Name, Description string
	Inputs            map[string]struct {
		Description, Default string
		Required             bool
	}
	Outputs map[string]struct{ Description, Value string }
	Runs    struct {
		Using string
		Steps []step
	}
}

type step struct {
	Name  string            `yaml:"name"`
	ID    string            `yaml:"id"`
	If    string            `yaml:"if"`
	Uses  string            `yaml:"uses"`
	Run   string            `yaml:"run"`
	Shell string            `yaml:"shell"`
	Env   map[string]string `yaml:"env"`
	With  map[string]string `yaml:"with"`
}

func read(t *testing.T, file string, into any) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Load(data, into, yaml.WithKnownFields())
	}
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

// The workflow uses the action with inputs that it has, and all that it needs.
func TestWorkflow(t *testing.T) {
	var w workflow
	var a action
	read(t, "bank.yml", &w)
	read(t, "action.yml", &a)
	found := false
	for _, s := range w.Jobs["bank"].Steps {
		if s.Name == "" || (s.Uses == "") == (s.Run == "") {
			t.Errorf("step %+v", s)
		}
		if s.Uses != "./.github/actions/paxbank" {
			continue
		}
		found = true
		for name := range s.With {
			if _, ok := a.Inputs[name]; !ok {
				t.Errorf("the action has no input %s", name)
			}
		}
		for name, input := range a.Inputs {
			if input.Required && s.With[name] == "" {
				t.Errorf("the workflow does not give the input %s", name)
			}
		}
		for testset := range strings.FieldsSeq(s.With["testsets"]) {
			if _, err := os.Stat(filepath.Join("../..", testset)); err != nil {
				t.Error(err)
			}
		}
	}
	if !found {
		t.Error("the workflow does not use the action")
	}
}

// The action installs each language that a workflow names.
func TestCompilers(t *testing.T) {
	var compilers action
	read(t, "compilers.yml", &compilers)
	for file, job := range map[string]string{"bank.yml": "bank", "class.yml": "grade"} {
		var w workflow
		read(t, file, &w)
		at := slices.IndexFunc(w.Jobs[job].Steps, func(s step) bool { return s.Uses == "./.github/actions/compilers" })
		if at < 0 {
			t.Fatalf("%s installs no compilers", file)
		}
		for language := range strings.FieldsSeq(w.Jobs[job].Steps[at].With["languages"]) {
			installs := func(s step) bool { return s.If == "${{ contains(inputs.languages, '"+language+"') }}" }
			if !slices.ContainsFunc(compilers.Runs.Steps, installs) {
				t.Errorf("%s names %s, which no step installs", file, language)
			}
		}
	}
}

// release makes an archive like that of a release, with the client and one test set.
func release(t *testing.T) (archive, checksum string) {
	t.Helper()
	dir := t.TempDir()
	client := testenv.Program(t, "client")
	program, err := os.ReadFile(client)
	if err != nil {
		t.Fatal(err)
	}
	archive = filepath.Join(dir, "client.tar.gz")
	f, err := os.Create(archive)
	if err != nil {
		t.Fatal(err)
	}
	compressed, _ := gzip.NewWriterLevel(f, gzip.BestSpeed)
	out := tar.NewWriter(compressed)
	for _, x := range []struct {
		name string
		data string
	}{
		{"paxbank", string(program)},
		{"testsets/a.csv", "1,\"(1, 2, 3)\",\n"},
		{"testsets/a.yaml", "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]\n"},
		{"testsets/a.expected.csv", "Set Number,Check,Target,Expected,Points\n1,balance,1,8,5\n"}, // one row that is wrong
	} {
		if err := out.WriteHeader(&tar.Header{Name: "paxbank-client_1/" + x.name, Size: int64(len(x.data)), Mode: 0o755}); err != nil {
			t.Fatal(err)
		}
		if _, err := out.Write([]byte(x.data)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []interface{ Close() error }{out, compressed, f} {
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	return archive, fmt.Sprintf("%x", sha256.Sum256(data))
}

var expression = regexp.MustCompile(`\$\{\{ *inputs\.([a-z0-9-]+) *\}\}`)

// TestSteps runs the steps of the action in a repository whose bank is our server, and then the
// autograder script with what they have installed.
func TestSteps(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap", "curl", "sha256sum")
	var a action
	read(t, "action.yml", &a)
	archive, checksum := release(t)
	repository, temp := t.TempDir(), t.TempDir()
	testenv.Install(t, "server", filepath.Join(repository, "bank"))
	if err := os.WriteFile(filepath.Join(repository, "paxbank.yaml"), []byte("node: ./bank --id {id} --listen {listen} --data {data}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	// The sandbox has tests of its own, and may not be available here.
	given := map[string]string{"archive": "file://" + archive, "sha256": checksum + "  paxbank-client.tar.gz", "testsets": "testsets/a.csv", "arguments": "--deadline 10s --sandbox none"}
	summary, output := filepath.Join(temp, "summary"), filepath.Join(temp, "output")
	github := append(os.Environ(), "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY="+summary, "GITHUB_OUTPUT="+output, "RUNNER_TEMP="+temp)
	run := func(s step, inputs map[string]string) (string, int) {
		environment := github
		for name, value := range s.Env {
			environment = append(environment, name+"="+expression.ReplaceAllStringFunc(value, func(e string) string { return inputs[expression.FindStringSubmatch(e)[1]] }))
		}
		// As GitHub's runners start it.
		cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", s.Run)
		cmd.Dir, cmd.Env, cmd.WaitDelay = repository, environment, 10*time.Second
		out, _ := cmd.CombinedOutput()
		return string(out), cmd.ProcessState.ExitCode()
	}
	wrong := map[string]string{"archive": given["archive"], "sha256": strings.Repeat("0", 64)}
	if out, code := run(a.Runs.Steps[0], wrong); code == 0 {
		t.Errorf("an archive with another checksum is installed\n%s", out)
	}
	for _, s := range a.Runs.Steps {
		if s.Run == "" || s.Shell != "bash" {
			t.Errorf("step %+v", s)
		}
		if strings.Contains(s.If, "github-hosted") {
			continue
		}
		out, code := run(s, given)
		if s.ID == "" && code != 0 {
			t.Fatalf("%s: exit code %d\n%s", s.Name, code, out)
		}
		// One row of the expected file is wrong, so it fails and says where.
		if s.ID != "" && (code != 1 || !strings.Contains(out, "::error file=")) {
			t.Errorf("%s: exit code %d\n%s", s.Name, code, out)
		}
	}
	if text, err := os.ReadFile(summary); err != nil || !strings.Contains(string(text), "Set 1") {
		t.Errorf("the summary of the step: %v\n%s", err, text)
	}
	outputs, err := os.ReadFile(output)
	if err != nil || string(outputs) != "verdict=fail\npoints=0\nmax-points=5\n" {
		t.Errorf("the outputs of the step: %v\n%s", err, outputs)
	}
	for name, o := range a.Outputs {
		if o.Value != "${{ steps.run.outputs."+name+" }}" || !strings.Contains(string(outputs), name+"=") {
			t.Errorf("output %s is %s", name, o.Value)
		}
	}
	if runs, err := filepath.Glob(filepath.Join(repository, "graded", "*")); err != nil || len(runs) == 0 {
		t.Errorf("nothing is kept: %v", err)
	}

	class(t, archive, checksum)

	script, err := filepath.Abs("autograde.sh")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(script)
	cmd.Dir, cmd.WaitDelay = repository, 10*time.Second
	cmd.Env = append(os.Environ(), "CLIENT="+filepath.Join(temp, "paxbank/paxbank"), "TESTSET="+filepath.Join(temp, "paxbank/testsets/a.csv"), "SANDBOX=none")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("autograde.sh: %v\n%s", err, out)
	}
	data, err := os.ReadFile(filepath.Join(repository, "results.json"))
	if err != nil {
		t.Fatal(err)
	}
	var result struct {
		Tests []struct {
			Score    float64
			MaxScore float64 `json:"max_score"`
		}
	}
	if err := json.Unmarshal(data, &result); err != nil || len(result.Tests) != 1 || result.Tests[0].Score != 0 || result.Tests[0].MaxScore != 5 {
		t.Errorf("results.json: %v\n%s", err, data)
	}
}

// class runs the steps of class.yml for a class of two submissions that have nothing yet.
func class(t *testing.T, archive, checksum string) {
	t.Helper()
	var w workflow
	read(t, "class.yml", &w)
	dir := t.TempDir()
	for name, text := range map[string]string{
		"suite.yaml": "sections: [{name: Basics, testset: set.csv, points: 10}]\n", "set.csv": "1,\"(1, 2, 3)\",\n",
		"submissions/ann/README": "nothing yet", "submissions/bob/README": "nothing yet",
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	run := func(job string, env ...string) (last string) {
		for _, s := range w.Jobs[job].Steps {
			if s.Run == "" || strings.Contains(s.If, "github-hosted") {
				continue
			}
			// Other tests are running, and the grader refuses a slow machine.
			cmd := exec.Command("bash", "-e", "-c", strings.Replace(s.Run, "--shard", "--slow-machine-ok --shard", 1))
			cmd.Dir, cmd.Env, cmd.WaitDelay = dir, append(os.Environ(), append(env, "ARCHIVE=file://"+archive, "SHA256="+checksum)...), 10*time.Second
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%s, %s: %v\n%s", job, s.Name, err, out)
			}
			last = string(out)
		}
		return last
	}
	shards := w.Jobs["grade"].Strategy.Matrix["shard"]
	for _, shard := range shards {
		run("grade", fmt.Sprintf("SHARD=%d", shard))
	}
	if out := run("gradebook"); len(shards) != 8 || !strings.Contains(out, "gradebook of 2 submissions") {
		t.Errorf("%d shards, and the gradebook:\n%s", len(shards), out)
	}
}
