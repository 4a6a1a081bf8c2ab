package platforms

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
	"paxbank/internal/version"
)

func TestAStudentsWay(t *testing.T) {
	s := chosenSystem(t)
	s.install(t, "paxbank", "./client")
	s.install(t, "paxbank-server", "./server")
	s.paxbank(t, s.home, 0, "--version", version.Number, s.goos)
	testenv.WriteFiles(t, s.home, map[string]string{
		"faults.csv":         testenv.ReadFile(t, "testdata", "faults.csv"),
		"faults.course.yaml": "bank: {clusters: 1, nodes_per_cluster: 3, items: 100}\n",
	})
	t.Run("starter", s.starter)
	t.Run("stale reads", s.staleReads)
	t.Run("faults", s.faults)
	t.Run("killed", func(t *testing.T) { s.endsItsNodes(t, os.Kill) })
	if runtime.GOOS != "windows" { // where Go cannot send it
		t.Run("interrupted", func(t *testing.T) { s.endsItsNodes(t, os.Interrupt) })
	}
	if s.goos == "windows" {
		t.Run("packages", s.packages)
	} else {
		t.Run("console", s.console)
	}
}

func (s *system) starter(t *testing.T) {
	s.paxbank(t, s.home, 0, "init my-bank --lang go", "run steps/1-one-node.csv")
	dir, line := filepath.Join(s.home, "my-bank"), "run steps/1-one-node.csv"
	if s.launcher != nil { // there is no Go inside of Wine
		testenv.Run(t, dir, "go", "build", "-o", "bin/", ".")
		line += " --no-build"
	}
	if s.goos == "windows" { // whose shells leave patterns to the program
		line = strings.Replace(line, "one-node", "*", 1)
	}
	s.paxbank(t, dir, 0, line, "pass, 1 of 1 points")
	s.paxbank(t, dir, 0, "view results/1-one-node/latest --export trace.json")
}

// staleReads fails a wrong bank, which has the commands of the manual.
func (s *system) staleReads(t *testing.T) {
	const sets = 8 // a coarse clock hides most such reads, but not each
	s.paxbank(t, s.home, 0, "init stale --lang go")
	dir, rows := filepath.Join(s.home, "stale"), ""
	for set := range sets {
		rows += fmt.Sprintf("%d,\"Start(4, 5, 6)\",\n,Wait(answer),\n,(5),\n", set+1)
	}
	testenv.WriteFiles(t, dir, map[string]string{
		"reads.csv":    rows,
		"late.go":      testenv.ReadFile(t, "testdata", "late.go"),
		"main.go":      strings.Replace(testenv.ReadFile(t, dir, "main.go"), "NewServer(", "NewServer(grpc.UnaryInterceptor(creditLate)", 1),
		"paxbank.yaml": "build: ./my-node -h\nnode: ./my-node --id {id} --listen {listen} --data {data}\n",
	})
	testenv.Run(t, dir, "go", "build", "-o", "my-node", ".")
	s.paxbank(t, dir, 1, "run reads.csv --clusters 1 --nodes-per-cluster 1")
	var summary struct{ Sets []struct{ Verdict string } }
	if err := json.Unmarshal([]byte(readAll(t, dir, "results/reads/2*/summary.json")), &summary); err != nil {
		t.Fatal(err)
	}
	if want := slices.Repeat([]struct{ Verdict string }{{"fail"}}, sets); !slices.Equal(summary.Sets, want) {
		t.Errorf("the verdicts are %v, want all to fail", summary.Sets)
	}
	s.paxbank(t, dir, 1, "regrade results/reads/latest", fmt.Sprintf("0 of %d", sets))
}

func (s *system) faults(t *testing.T) {
	s.paxbank(t, s.home, 0, "run faults.csv", "pass, 4 of 4 points")
	history := readAll(t, s.home, "results/faults/2*/history.jsonl")
	if strings.Contains(history, `"missed"`) {
		t.Errorf("a set has passed without its fault:\n%s", history)
	}
	if !strings.Contains(history, `"version":"`+version.Number+`"`) {
		t.Error("the run does not name its version")
	}
	s.paxbank(t, s.home, 0, "run faults.csv --sets 1 --fault kill")
	s.paxbank(t, s.home, 0, "run faults.csv --sets 1 --fault partition")
	s.paxbank(t, s.home, 0, "regrade results/faults/latest", "1 of 1")
}

var listening = regexp.MustCompile(`listening on (\S+)`)

// endsItsNodes sends a signal to a paxbank that waits at its prompt.
func (s *system) endsItsNodes(t *testing.T, signal os.Signal) {
	results := signal.String()
	cmd, printed := s.command(t, s.home, s.program("paxbank"), "run", "faults.csv", "--step", "--results", results)
	keyboard, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(keyboard)
	await(t, "the first set to pass", func() bool { return strings.Contains(strings.ToLower(printed()), "pass") })
	nodes := listening.FindAllStringSubmatch(readAll(t, s.home, results+"/faults/2*/nodes/*.log"), -1)
	serves := func(node []string) bool {
		conn, err := net.Dial("tcp", node[1])
		return err == nil && conn.Close() == nil
	}
	if !slices.ContainsFunc(nodes, serves) {
		t.Fatalf("no node runs: %q\n%s", nodes, printed())
	}
	if err := cmd.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); signal == os.Interrupt && cmd.ProcessState.ExitCode() != 130 {
		t.Errorf("%v, want exit code 130", err)
	}
	await(t, "the nodes to end", func() bool { return !slices.ContainsFunc(nodes, serves) })
}

// packages runs the tests of those that have code for Windows alone.
func (s *system) packages(t *testing.T) {
	for pkg, tests := range map[string]string{
		"internal/child": "TestFindOnWindows",
		"internal/clock": ".",
		"client/harness": "TestEachKindReplacesTheOthers|TestResolveArguments|TestAFolderIsKeptUnderAnotherName",
	} {
		dir, program := filepath.Join(testenv.ModuleRoot(t), pkg), s.program(filepath.Base(pkg))
		testenv.Run(t, dir, append([]string{"go", "test", "-vet=off", "-c", "-o", program}, s.flags...)...)
		s.run(t, s.home, 0, program, "-test.run="+tests)
	}
}

func (s *system) console(t *testing.T) {
	testenv.WriteFiles(t, s.home, map[string]string{
		"bank.sh":      "while printf '> '; read -r line; do echo 'n1: {1: 7, 2: 13}'; done\n",
		"console.yaml": "start: sh bank.sh {testset}\nprompt: '> '\nask: [db]\nsettle: 100ms\n",
		"lab.csv":      "1,\"(1, 2, 3)\",\n",
	})
	s.paxbank(t, s.home, 0, "run lab.csv --console console.yaml --clusters 1 --nodes-per-cluster 1 --items 9", "pass, 1 of 1 points")
}

// readAll joins the files below dir that match a pattern.
func readAll(t *testing.T, dir, pattern string) (text string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	if len(files) == 0 {
		t.Fatalf("no file matches %s (%v)", pattern, err)
	}
	for _, file := range files {
		text += testenv.ReadFile(t, file)
	}
	return text
}
