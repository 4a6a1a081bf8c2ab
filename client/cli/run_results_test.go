package cli

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/support/lists"
	"paxbank/client/support/shell"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// ending is a way in which run can end.
type ending struct {
	name string
	// args follow "run". BANK stands for the flags that select the fake bank.
	args  string
	files map[string]string // written after an earlier run has passed
	bug   string            // a key of bugs, or ""
	stdin string
	// signal, unless nil, is sent at the first transfer. fullOutput lets every write to stdout fail.
	signal     os.Signal
	fullOutput bool

	code int
	// verdicts are those below latest, by folder. says is a text in one of their junit.xml.
	verdicts map[string]result.Verdict
	says     string
}

func endings() []ending {
	type verdicts = map[string]result.Verdict
	const pass, fail, unknown = result.Pass, result.Fail, result.Unknown
	const noNodes = "--node-cmd 'false {id} {listen} {data}'"
	failedBuild := map[string]string{"paxbank.yaml": "build: sh build.sh\nnode: x {id} {listen} {data}\n", "build.sh": "echo syntax error; exit 1\n"}
	return []ending{
		{name: "pass", args: "t.csv BANK --json", code: 0, verdicts: verdicts{"t": pass}},
		{name: "fail", args: "t.csv BANK --json", bug: "thief", code: 1, verdicts: verdicts{"t": fail}},
		{name: "fail fast", args: "t.csv u.csv BANK --fail-fast", bug: "thief", code: 1, verdicts: verdicts{"t": fail, "u": unknown}},
		{name: "quit", args: "t.csv u.csv BANK --step", stdin: "\nquit\n", code: 2, verdicts: verdicts{"t": unknown, "u": unknown}},
		{name: "quit between files", args: "u.csv t.csv BANK --step", stdin: "\nquit\n", code: 2, verdicts: verdicts{"t": unknown, "u": pass}},
		{name: "same name", args: "t.csv other/t.csv BANK", bug: "thief", code: 1, verdicts: verdicts{"t": fail, "t-2": pass}},
		{name: "only failed", args: "t.csv u.csv BANK --failed", files: map[string]string{"u.csv": "1,(9)\n"}, verdicts: verdicts{"t": pass, "u": pass}},
		{name: "series", args: "t.csv BANK --repeat 2 --json", code: 0, verdicts: verdicts{"t": pass}},
		{name: "flaky", args: "t.csv BANK --repeat 2 --json", bug: "flaky", code: 1, verdicts: verdicts{"t": fail}},
		{name: "tolerated", args: "t.csv BANK --repeat 2 --flake-budget 1 --json", bug: "flaky", code: 0, verdicts: verdicts{"t": pass}},
		{name: "repeat failed", args: "t.csv BANK --repeat 2 --repeat-failed --json", bug: "lossy", code: 1, verdicts: verdicts{"t": fail}},
		{name: "no nodes", args: "t.csv u.csv " + noNodes, code: 69, verdicts: verdicts{"t": unknown, "u": unknown}, says: "ended right after"},
		{name: "series without nodes", args: "t.csv --repeat 2 --json " + noNodes, code: 69, verdicts: verdicts{"t": unknown}},
		{name: "build", args: "t.csv --json", files: failedBuild, code: 69, verdicts: verdicts{"t": unknown}, says: "syntax error"},
		{name: "build for a sandbox", args: "t.csv u.csv --sandbox auto", files: failedBuild, code: 69, verdicts: verdicts{"t": unknown, "u": unknown}, says: "syntax error"},
		{name: "bad test set", args: "t.csv u.csv BANK", files: map[string]string{"u.csv": "1,(0)\n"}, code: 64, verdicts: verdicts{"t": unknown, "u": unknown}, says: "u.csv:1"},
		{name: "bad flags", args: "t.csv BANK --repeat 0 --json", code: 64, verdicts: verdicts{"t": unknown}, says: "at least 1"},
		{name: "misnamed", args: "t.csv BANK --json", files: map[string]string{"t_expected.csv": ""}, code: 64, verdicts: verdicts{"t": unknown}, says: "rename it to t.expected.csv"},
		{name: "interrupt", args: "t.csv u.csv BANK", signal: os.Interrupt, code: 130, verdicts: verdicts{"t": unknown, "u": unknown}},
		{name: "interrupted series", args: "t.csv BANK --repeat 50 --json", signal: os.Interrupt, code: 130, verdicts: verdicts{"t": unknown}},
		{name: "kill", args: "t.csv u.csv BANK", signal: os.Kill, code: -1, verdicts: verdicts{"t": unknown, "u": unknown}},
		{name: "no output", args: "t.csv BANK", fullOutput: true, code: 70, verdicts: verdicts{"t": unknown}},
		{name: "no output after a pass", args: "t.csv BANK --json", fullOutput: true, code: 70, verdicts: verdicts{"t": unknown}},
	}
}

// However run ends, the exit code, summary.json, junit.xml, --json and GitHub's outputs agree, and none is that of
// the run before.
func TestEveryEndOfARunHasOneVerdict(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	client := testenv.Program(t, "client")
	for _, e := range endings() {
		t.Run(e.name, func(t *testing.T) {
			dir := t.TempDir()
			testenv.WriteFiles(t, dir, map[string]string{
				"t.csv": "1,\"(1, 2, 3)\",\n2,\"(1, 3001, 1)\",\"[n1, n2, n3, n4, n5]\"\n", "u.csv": "1,(1)\n", "other/t.csv": "1,(1)\n",
			})
			if code, _ := (ending{args: "t.csv u.csv BANK"}).run(t, client, dir); code != 0 {
				t.Fatalf("the earlier run ends with %d", code)
			}
			testenv.WriteFiles(t, dir, e.files)
			code, stdout := e.run(t, client, dir)
			if code != e.code {
				t.Errorf("exit code %d, want %d", code, e.code)
			}
			e.check(t, dir, stdout)
		})
	}
}

func (e ending) run(t *testing.T, client, dir string) (code int, stdout string) {
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	defer bank.Stop()
	bank.Keep = true
	if e.bug != "" {
		bugs[e.bug](bank)
	}
	testenv.WriteFiles(t, dir, map[string]string{"bank.yaml": topologyOf(bank), "outputs": ""})

	words, err := shell.Split("run " + strings.Replace(e.args, "BANK", "--attach --topology bank.yaml", 1))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), client, words...)
	var out, messages strings.Builder
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = dir, strings.NewReader(e.stdin), &out, &messages
	cmd.Env = append(os.Environ(), "GITHUB_ACTIONS=true", "GITHUB_OUTPUT=outputs", "GITHUB_STEP_SUMMARY=step.md", "GITHUB_WORKSPACE="+filepath.Dir(dir))
	if e.fullOutput {
		cmd.Stdout = create(t, "/dev/full")
	}
	var process atomic.Pointer[os.Process]
	if e.signal != nil {
		bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
			if p := process.Swap(nil); p != nil {
				_ = p.Signal(e.signal) // the exit code shows whether it has arrived
			}
			return fakebank.Swallow
		}
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	process.Store(cmd.Process)
	t.Logf("%s: %v\n%s", e.args, cmd.Wait(), &messages)
	return cmd.ProcessState.ExitCode(), out.String()
}

func (e ending) check(t *testing.T, dir, stdout string) {
	all, junits, points := result.Pass, "", 0.0
	for folder, want := range e.verdicts {
		latest := filepath.Join(dir, "results", folder, "latest")
		all = result.MoreSevere(all, want)
		summary := summaryIn(t, testenv.ReadFile(t, latest, "summary.json"))
		junit := testenv.ReadFile(t, latest, "junit.xml")
		if summary.Verdict != want || verdictOfJUnit(t, junit) != want {
			t.Errorf("%s: summary.json has %s, want %s, as in\n%s", folder, summary.Verdict, want, junit)
		}
		if !exists(filepath.Join(latest, "report.html")) || !exists(filepath.Join(latest, "report.md")) {
			t.Errorf("%s has no reports", folder)
		}
		junits, points = junits+junit, points+summary.Score
	}
	if !strings.Contains(junits, e.says) {
		t.Errorf("no junit.xml says %q:\n%s", e.says, junits)
	}
	annotation := "::error file=" + filepath.Base(dir) + "/t.csv,line=" // from the top of the repository
	if !strings.Contains(e.args, "--json") && strings.Contains(stdout, annotation) != (all == result.Fail) {
		t.Errorf("the verdict is %s, and the annotations are:\n%s", all, stdout)
	}
	if strings.Contains(e.args, "--json") && !e.fullOutput {
		if printed := summaryIn(t, stdout).Verdict; printed != all {
			t.Errorf("--json has %s, want %s", printed, all)
		}
	}

	want := fmt.Sprintf("verdict=%s\npoints=%g\n", all, points)
	if strings.Contains(e.args, "--failed") { // only the sets that ran count
		want = "verdict=pass\n"
	}
	if outputs := testenv.ReadFile(t, dir, "outputs"); !strings.HasPrefix(outputs, want) && e.signal != os.Kill {
		t.Errorf("GitHub's outputs are %q, want %q", outputs, want)
	}
}

type scoredVerdict struct {
	Verdict result.Verdict
	Score   float64
}

func summaryIn(t *testing.T, text string) (summary scoredVerdict) {
	if err := json.Unmarshal([]byte(text), &summary); err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	return summary
}

func verdictOfJUnit(t *testing.T, text string) result.Verdict {
	var counts struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	switch err := xml.Unmarshal([]byte(text), &counts); {
	case err != nil || counts.Tests == 0:
		t.Fatalf("%v:\n%s", err, text)
	case counts.Failures > 0:
		return result.Fail
	case counts.Errors > 0:
		return result.Unknown
	}
	return result.Pass
}

func TestEachTestSetHasItsOwnFolder(t *testing.T) {
	files := testFiles([]string{"a/t.csv", "a/t.expected.csv", "b/T.csv", "t-2.csv", "t.xlsx"})
	folders := lists.Map(files, func(f *testFile) string { return f.folder })
	if want := []string{"t", "T-3", "t-2", "t-4"}; !slices.Equal(folders, want) {
		t.Errorf("got %q, want %q", folders, want)
	}
}
