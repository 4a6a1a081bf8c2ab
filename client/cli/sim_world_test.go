//go:build linux

package cli

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/harness"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

const (
	descriptionPath = "suite.consoles/ann.yaml"
	toyTimes        = "settle: 100ms\ndeadline: 30s\nready: 100ms\n" // with `ready`, no trial run tries a long pause
	toyDescription  = "start: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\n" + toyTimes

	// Set N has the sender 10·N + 1.
	toySets    = 3
	toyTestSet = "1,\"(11, 12, 3)\",\n2,\"(21, 22, 4)\",\n3,\"(31, 32, 5)\",\n"

	allPublic  = "[{name: lab, testset: lab.csv}]"
	lastUnused = "[{name: lab, testset: lab.csv, sets: 1-2}]"
	lastHidden = "[{name: b, testset: lab.csv, sets: '3', commands: hidden}, {name: lab, testset: lab.csv, sets: 1-2}]"
	allHidden  = "[{name: lab, testset: lab.csv, commands: hidden}]"
)

// toyBank shows its test set. It does not end the sets that the file flaw names.
const toyBank = `flaw=$(cat flaw) set=0
[ "$flaw" = no-start ] && exit 1
sed 's/^/reads /' "$1"
while printf 'bank> ' && read word item; do [ "$flaw" = ends-early ] && exit; case $word in
go) set=$((set + 1)); sender=$(awk -F '[(), "]+' -v set=$set '$1 == set { print $2 }' "$1")
	case $flaw in *"<$sender>"*) echo "stalls at $sender"; sleep 600;; esac;;
show) awk -F '[(), "]+' -v item="$item" -v set=$set '$1 { at = $1 }
	at == set { b += $4 * (($3 == item) - ($2 == item)) } END { print "n1: " 10 + b }' "$1";;
*) echo "$word is noted";;
esac; done`

var (
	markPattern  = regexp.MustCompile(`work-[a-z]`)
	stallPattern = regexp.MustCompile(`stalls at \d+`)
)

// consoleWorld is a class of one project, which runs by its console.
type consoleWorld struct {
	t            *testing.T
	dir, program string
	hides        bool     // the last set
	marks        []string // of the work that has been stored
	violation    string
}

func newConsoleWorld(t *testing.T) *consoleWorld {
	w := &consoleWorld{t: t, dir: t.TempDir(), program: testenv.Program(t, "client")}
	testenv.WriteFiles(t, w.dir, map[string]string{
		"lab.csv": toyTestSet, "lab.yaml": "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 99}]",
		"times.yaml": toyTimes, "ann/bank.sh": toyBank, "tmp/keep": "",
		"runs.yaml": "sections: " + allPublic,
	})
	w.setSections(allPublic)
	return w
}

func (w *consoleWorld) fail(format string, args ...any) {
	w.violation = cmp.Or(w.violation, fmt.Sprintf(format, args...))
}

func (w *consoleWorld) write(name, text string) {
	testenv.WriteFiles(w.t, w.dir, map[string]string{name: text})
}

func (w *consoleWorld) setSections(sections string) {
	w.write("suite.yaml", "sections: "+sections)
	w.hides = sections != allPublic
}

// read returns, by path, the files below a directory whose names have an ending. They may change meanwhile.
func (w *consoleWorld) read(dir, ending string) map[string]string {
	texts := map[string]string{}
	_ = filepath.WalkDir(filepath.Join(w.dir, dir), func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && strings.HasSuffix(path, ending) {
			text, _ := os.ReadFile(path)
			texts[path] = string(text)
		}
		return nil
	})
	return texts
}

func (w *consoleWorld) find(dir, ending string, pattern *regexp.Regexp) (found []string) {
	for _, text := range w.read(dir, ending) {
		found = append(found, pattern.FindAllString(text, -1)...)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

func (w *consoleWorld) storedMarks() []string { return w.find("suite.consoles", "", markPattern) }

// checkMarks checks that a person's work stays once it is stored.
func (w *consoleWorld) checkMarks() {
	stored := w.storedMarks()
	for _, mark := range w.marks {
		if !slices.Contains(stored, mark) {
			w.fail("%s was stored, and is lost", mark)
		}
	}
	w.marks = stored
}

// checkCitations checks that each stored result has the lines of the log that it cites.
func (w *consoleWorld) checkCitations() {
	for path, text := range w.read("results", record.HistoryFile) {
		run, _ := record.Read(strings.NewReader(text)) // it has no end yet
		if run == nil {
			continue
		}
		log, _ := os.ReadFile(filepath.Join(filepath.Dir(path), harness.ConsoleFile))
		lines := strings.Split(string(log), "\n")
		for _, set := range run.Sets {
			for _, b := range cmp.Or(set.Console, &record.Console{}).Balances {
				if b.Line > len(lines) || !strings.Contains(lines[b.Line-1], fmt.Sprint("n1: ", b.Balance)) {
					w.fail("set %d of %s cites line %d, which its log lacks", set.Set.Number, path, b.Line)
				}
			}
		}
	}
}

// paxbank runs a command in the project's directory. Unless stop is 0, the input stays open, and the signal is
// sent once it is due.
func (w *consoleWorld) paxbank(input string, stop syscall.Signal, due func() bool, args ...string) (exitCode int) {
	screen, err := os.Create(filepath.Join(w.dir, "screen"))
	if err != nil {
		w.t.Fatal(err)
	}
	defer screen.Close()
	cmd := exec.CommandContext(w.t.Context(), w.program, append(args, "--results", "../results")...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Join(w.dir, "ann"), screen, screen
	cmd.Env = append(os.Environ(), "TMPDIR="+filepath.Join(w.dir, "tmp"))
	keys, err := cmd.StdinPipe()
	if err = cmp.Or(err, cmd.Start()); err != nil {
		w.t.Fatal(err)
	}
	if fmt.Fprint(keys, input); stop == 0 {
		keys.Close()
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case <-ended:
			w.awaitOrphans()
			return cmd.ProcessState.ExitCode()
		case <-time.After(50 * time.Millisecond):
		}
		if stop != 0 && due() {
			_ = cmd.Process.Signal(stop) // it may just have ended
			stop = 0
		}
	}
}

// awaitOrphans waits for the workers of a killed command, which end by themselves.
func (w *consoleWorld) awaitOrphans() {
	ours := func(path string) bool {
		environment, _ := os.ReadFile(path) // the process may have ended
		return strings.Contains(string(environment), "="+filepath.Join(w.dir, "tmp"))
	}
	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(50 * time.Millisecond) {
		if all, _ := filepath.Glob("/proc/[0-9]*/environ"); !slices.ContainsFunc(all, ours) {
			return
		}
	}
	w.fail("a process is left behind")
}

func (w *consoleWorld) screen() string { return testenv.ReadFile(w.t, w.dir, "screen") }

// toyRecorder is one call of describe.
type toyRecorder struct {
	mark, start, flaw string
	stop              syscall.Signal
}

func (w *consoleWorld) describe(s toyRecorder) {
	w.write("ann/flaw", s.flaw)
	recorded := w.find(descriptionPath+".session", "", markPattern)
	typed := "go\nshow 11\nshow 12\n" + s.mark + "\n"
	noted := func() bool { return strings.Contains(w.screen(), s.mark+" is noted") }
	code := w.paxbank(typed, s.stop, noted, "describe", "../ann", "--suite", "../suite.yaml",
		"--console", "../times.yaml", "--build", "sh -c '! grep no-build flaw'", "--start", s.start)
	if w.hides && strings.Contains(w.screen(), "31, 32") {
		w.fail("the sitting shows a hidden set:\n%s", w.screen())
	}
	switch {
	case code == 0: // a confirmed description replaces the recording
		w.marks = slices.DeleteFunc(w.marks, func(mark string) bool { return slices.Contains(recorded, mark) })
	case noted() && s.stop != syscall.SIGKILL:
		w.marks = append(w.marks, s.mark)
	case s.flaw == "" && !noted():
		w.fail("the sitting has not reached the program:\n%s", w.screen())
	}
}

// stopRun runs the sets, of which those from stall on never end, and stops the command there.
func (w *consoleWorld) stopRun(command string, stall int, stop syscall.Signal) {
	for _, earlier := range []string{"results", "tmp"} {
		if err := disk.RemoveAll(filepath.Join(w.dir, earlier)); err != nil {
			w.t.Fatal(err)
		}
	}
	w.write("tmp/keep", "")
	w.write("ann/flaw", strings.Join([]string{"<11>", "<21>", "<31>"}[stall-1:], ""))
	args := []string{"run", "../lab.csv", "--console", "../toy.yaml"}
	if command == "grade" {
		args = []string{"grade", "../ann", "--suite", "../runs.yaml", "--slow-machine-ok"}
	}
	var printed []string
	var since time.Time
	due := func() bool {
		w.checkCitations() // the machine may lose its power at any moment
		if printed = w.find(".", ".log", stallPattern); printed == nil {
			since = time.Now()
		}
		return time.Since(since) > 3*time.Second // later sets overlap only if the machine has room
	}
	w.paxbank("", stop, due, args...)
	w.checkCitations()
	kept := w.find("results", harness.ConsoleFile, stallPattern)
	if printed == nil {
		w.fail("no set has stalled:\n%s", w.screen())
	} else if command == "run" && stop == syscall.SIGINT && len(kept) < len(printed) {
		w.fail("the program had printed %q, but its log has only %q", printed, kept)
	}
}
