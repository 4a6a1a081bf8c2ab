package harness

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/report"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/load"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

var transcriptDir = flag.String("transcripts", "", "write the transcripts of random scripts to this `directory`")

// TestScenarios runs the scripts in testdata/scenarios, and compares their transcripts. -rewrite renews these.
func TestScenarios(t *testing.T) {
	testenv.NeedLinux(t) // elsewhere load is not measured, and errors of the disk have other words
	files, _ := filepath.Glob("testdata/scenarios/*.txt")
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string {
				return runScript(t, d.Input, false)
			})
		})
	}
}

// TestTranscriptsRepeat checks that a random script always has the same transcript. Only then do the files that
// -transcripts writes show whether a change of the code has changed its behavior.
func TestTranscriptsRepeat(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	seeds := uint64(12)
	if *transcriptDir != "" {
		seeds = exactSeeds + 60
	}

	for seed := range seeds {
		text := drawScript(seed)
		first := runScript(t, text, true)
		if *transcriptDir != "" {
			name := fmt.Sprintf("%03d.txt", seed)
			testenv.WriteFiles(t, *transcriptDir, map[string]string{name: text + "----\n" + first})
			continue
		}
		if second := runScript(t, text, true); second != first {
			t.Errorf("seed %d:\n%s\nfirst:\n%s\nsecond:\n%s", seed, text, first, second)
		}
	}
}

// scriptedRun is a call of Run in virtual time, in which a script plays the bank, the machine and the user.
type scriptedRun struct {
	script   script
	plan     *plan.Plan
	dir      string
	detailed bool // the transcript also has progress messages, and hashes of the stored files
	began    time.Time
	programs sync.WaitGroup // the goroutines of scripted consoles

	mu     sync.Mutex
	counts map[string]int
	events []event
}

// event is one line of a transcript.
type event struct {
	at          time.Duration
	actor, text string
}

// runScript runs a script, and returns its transcript: who did what and when, and then the result of the run.
func runScript(t *testing.T, text string, detailed bool) string {
	r := &scriptedRun{script: parseScript(text), detailed: detailed, counts: map[string]int{}}
	r.plan = r.script.plan(t)
	root := t.TempDir()
	r.dir = filepath.Join(root, "run")
	if err := os.Mkdir(r.dir, 0o755); err != nil {
		t.Fatal(err)
	}

	if r.script.has("options", "console") && r.script.has("options", "overlap") {
		// The first call starts a process, which cannot happen in virtual time.
		if err := operator.CanSeparate(); err != nil {
			testenv.Unsupported(t, err)
		}
	}

	var result string
	synctest.Test(t, func(t *testing.T) {
		r.began = time.Now()
		result = r.callRun(t)
		r.programs.Wait()
	})

	// Different actors run in different goroutines, so only their times give their order.
	slices.SortStableFunc(r.events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), strings.Compare(a.actor, b.actor))
	})
	precision := 100 * time.Millisecond
	if detailed {
		precision = time.Nanosecond
	}
	var out strings.Builder
	for _, e := range r.events {
		fmt.Fprintf(&out, "%6s %s: %s\n", e.at.Round(precision), e.actor, e.text)
	}
	out.WriteString(result)
	temporaryPath := regexp.MustCompile(regexp.QuoteMeta(root) + `[^\s:]*`)
	return temporaryPath.ReplaceAllString(out.String(), "PATH")
}

func (r *scriptedRun) log(actor, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, event{time.Since(r.began), actor, fmt.Sprintf(format, args...)})
}

func (r *scriptedRun) logDetail(actor, format string, args ...any) {
	if r.detailed {
		r.log(actor, format, args...)
	}
}

// count returns how often something has happened, this time included.
func (r *scriptedRun) count(what string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts[what]++
	return r.counts[what]
}

// callRun calls Run, and describes how it ended.
func (r *scriptedRun) callRun(t *testing.T) (result string) {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	interrupt := func() {
		r.log("user", "interrupts")
		if r.script.has("options", "named limit") {
			cancel(TimeLimit("the time limit of the run"))
		}
		cancel(nil)
	}
	if at := r.script.duration("interrupt at"); at > 0 {
		timer := time.AfterFunc(at+time.Nanosecond, interrupt)
		defer timer.Stop()
	}
	defer func() {
		if v := recover(); v != nil {
			firstLine, _, _ := strings.Cut(fmt.Sprint(v), "\n")
			result = "panic: " + firstLine + "\n"
		}
	}()

	res, err := Run(ctx, r.plan, r.options(t, interrupt))
	return r.describe(res, err)
}

// options returns the options that the script asks for.
func (r *scriptedRun) options(t *testing.T, interrupt func()) Options {
	has := func(option string) bool { return r.script.has("options", option) }
	o := Options{
		Dir: r.dir, Overlap: has("overlap"), Once: has("once"), Graded: has("graded"),
		Progress:      r.showProgress,
		Machine:       scriptedMachine{r},
		Host:          &scriptedHost{run: r, probe: running.Local{}.Probe},
		EndsAtFailure: has("fail fast"),
	}
	o.Facts = func(e events.Event) {
		if stalled, isStall := e.(events.Stalled); isStall {
			r.log("paxbank", "shows the stall of set %d, which has lasted %s", stalled.Set, time.Duration(stalled.Facts.For).Round(time.Second))
		}
	}
	o.Attach = has("attach")
	o.Notice = func(text string) {
		if before, _, found := strings.Cut(text, "runs again: "); found && !r.detailed {
			text = before + "runs again" // the rest is the judge's explanation
		}
		r.log("paxbank", "says %q", text)
	}
	o.ProcessIDs = func(ids string) { r.logDetail("process ids "+ids, "are shown") }
	o.After = func(_ context.Context, _ *runner.Runner, set *record.Set, v *result.SetVerdict) (Answer, error) {
		r.log("paxbank", "reports set %d: %s", set.Set.Number, v.Verdict)
		return r.actAfter(set.Set.Number, interrupt)
	}

	if has("step") {
		answers := map[string]Answer{"skip": Skip, "quit": Quit}
		o.Before = func(_ context.Context, set *plan.Set) Answer {
			return answers[r.script.nth(fmt.Sprint("before set ", set.Number), 1, "")]
		}
	}
	if has("set limit") {
		o.SetLimit = func(*plan.Set) time.Duration { return 2 * time.Second }
	}
	if has("delay") {
		o.Delay = "1ms"
	}
	if has("console") {
		description, err := transcript.ParseConsole("c", []byte(scriptedDescription))
		if err != nil {
			t.Fatal(err)
		}
		o.Console = description
		o.Sandbox = &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()}
	}
	return o
}

func (r *scriptedRun) showProgress(text string) {
	r.logDetail("paxbank", "progress %q", text)
	if strings.HasPrefix(text, "starting for set") {
		time.Sleep(time.Nanosecond) // so that the first poll of the sets that run ahead comes before this start
	}
}

// actAfter does what the script wants after a set was reported.
func (r *scriptedRun) actAfter(set int, interrupt func()) (Answer, error) {
	switch r.script.nth(fmt.Sprint("after set ", set), 1, "") {
	case "quit":
		return Quit, nil
	case "interrupt":
		interrupt()
	case "the hook fails":
		return Go, errors.New("the terminal is closed")
	case "the disk is full": // as far as paxbank can tell: it cannot create files any more
		return Go, errors.Join(os.Rename(r.dir, r.dir+"-moved"), os.WriteFile(r.dir, nil, 0o644))
	case "attempts cannot be written":
		return Go, os.WriteFile(filepath.Join(r.dir, report.AttemptsDir), nil, 0o644)
	}
	return Go, nil
}

func (r *scriptedRun) machineIsBusy() bool {
	return time.Since(r.began) < r.script.duration("machine is busy until")
}

// scriptedHost is the Host of a scriptedRun.
type scriptedHost struct {
	run   *scriptedRun
	probe func(dir string) error
}

func (h *scriptedHost) Probe(dir string) error                             { return h.probe(dir) }
func (h *scriptedHost) Consoles() operator.StartHost                       { return h.run.startConsole }
func (h *scriptedHost) Follow(string, *mergedlog.Live) *mergedlog.Follower { return nil }
func (h *scriptedHost) Processors() float64                                { return 2 }
func (h *scriptedHost) Copies(running.Processes) int {
	return h.run.script.number("room for copies", 1)
}

func (h *scriptedHost) Contention() float64 {
	r := h.run
	time.Sleep(10*time.Millisecond + 101*time.Nanosecond)
	if r.machineIsBusy() {
		return 8
	}
	return 1
}

func (h *scriptedHost) Delay(*load.Watch, time.Time) load.Delay {
	r := h.run
	switch {
	case r.script.has("console is held up", "briefly"):
		return load.ShortDelay
	case r.script.has("console is held up", "for long") || r.machineIsBusy():
		return load.LongDelay
	default:
		return load.NoDelay
	}
}

// scriptedMachine is the Machine of a scriptedRun.
type scriptedMachine struct{ run *scriptedRun }

func (m scriptedMachine) Shared(time.Time) bool { return m.run.script.has("options", "shared machine") }

func (m scriptedMachine) Admit(ctx context.Context) error {
	time.Sleep(50*time.Millisecond + 307*time.Nanosecond)
	return ctx.Err()
}

func (m scriptedMachine) Repeat(_ context.Context, alone bool) (done func()) {
	m.run.log("paxbank", "asks the machine for extra time (alone: %t)", alone)
	return func() { m.run.logDetail("paxbank", "ends its extra time") }
}

// describe returns the end of a transcript: what counts for each set, and how the run ended.
func (r *scriptedRun) describe(res *Result, err error) string {
	var out strings.Builder
	describeAttempts := func(attempts []record.Attempt) {
		for _, a := range attempts {
			fmt.Fprintf(&out, "  not counted: %s, %s\n", a.Verdict, cmp.Or(a.Reason, "under load"))
		}
	}
	for i, set := range res.Run.Sets {
		notes := []string{string(res.Verdicts[i].Verdict), set.Unfinished, set.Departure}
		if set.Skipped {
			notes = append(notes, "skipped")
		}
		if set.Overlapped {
			notes = append(notes, "overlapped")
		}
		notes = slices.DeleteFunc(notes, func(note string) bool { return note == "" })
		fmt.Fprintf(&out, "set %d: %s\n", set.Set.Number, strings.Join(notes, "; "))
		describeAttempts(set.Earlier)
	}
	for _, set := range res.Run.NotRun {
		fmt.Fprintf(&out, "set %d: not run\n", set.Set)
		describeAttempts(res.Run.Ahead[set.Set])
	}

	if err != nil {
		firstLine, _, _ := strings.Cut(err.Error(), "\n")
		fmt.Fprintf(&out, "error: %s\n", firstLine)
	} else {
		fmt.Fprintf(&out, "exit code %d\n", res.ExitCode())
	}
	if r.detailed {
		fmt.Fprintf(&out, "quit %t, stopped %t, interrupted %t, nodes failed %t, whole error: %v\n",
			res.Quit, res.Stopped, res.Run.Interrupted, res.Run.NodesFailed != "", err)
		out.WriteString(r.hashStoredFiles())
	}
	return out.String()
}

// hashStoredFiles returns a line for each file of the run that has records or logs.
func (r *scriptedRun) hashStoredFiles() string {
	// These differ from one build or machine to the next.
	temporaryDir := regexp.QuoteMeta(filepath.Dir(filepath.Dir(r.dir))) + `/\d+`
	variable := regexp.MustCompile(`"(host|commit|version|test_?set)":"[^"]*"|` + temporaryDir)

	patterns := []string{record.HistoryFile, report.AttemptsDir + "/*/" + record.HistoryFile, "merged.log", "nodes/*.log"}
	var out strings.Builder
	for _, pattern := range patterns {
		files, _ := filepath.Glob(filepath.Join(r.dir, pattern))
		for _, file := range files {
			data, _ := os.ReadFile(file)
			hash := sha256.Sum256(variable.ReplaceAll(data, nil))
			fmt.Fprintf(&out, "%s: %x\n", strings.TrimPrefix(file, r.dir), hash[:8])
		}
	}
	return out.String()
}
