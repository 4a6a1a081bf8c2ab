package grade

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/gocarina/gocsv"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/harness"
	"paxbank/client/internal/invoked"
	"paxbank/client/launch"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/runner"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// WorkerCommand is the hidden command that runs this program as the worker of one run.
// It reads a job from standard input, and exits when that is closed.
const WorkerCommand = "__grade"

// job describes one run of one test set against one submission. It is not passed in the
// command line or the environment, because nodes could read it there.
type job struct {
	TestSet, Sets string
	Topology      []string
	Course        string // as for --course
	Inputs        string // hash of the input files, to detect changes during grading
	Command       []string
	Name          string // the command as written in the suite or manifest
	Console       string // description of the submission's console, or ""
	Work          string // copy of the submission, working directory of its nodes
	Scratch       string // directory for data and logs of the nodes
	Dir           string // the run directory
	Order, Fault  string
	Semantics     string
	TraceLimit    int // as in package runner
	Deadline      time.Duration
	Generated     *generated // or nil, for the file TestSet
	Randomise     bool
	Seed          uint64
	Policy        *sandbox.Policy
	Memory        int64   // memory limit of the worker, without its nodes
	Majority      bool    // try a transfer without a majority, and run no set
	Timing        *timing // or nil, unless a console is measured after the sets
	Overlap       bool    // as in package harness
	// Asks: the worker asks the grader about the other runs, and responder replies.
	Asks      bool
	responder *responder
}

// event is a message from the worker to the grader. One of its fields is set.
type event struct {
	Progress string
	Set      *SetRun
	End      *end
	Question *question
	// Confirming is the set that is being repeated because it failed, after all have run.
	Confirming   int
	Confirmation *Confirmation
}

// end is the result of a run.
type end struct {
	Measured Measured
	Order    []int  // order of the sets, if it was randomised
	Nodes    string // why nodes could not be started or reached
	Ended    bool   // they ended by themselves, so this was no timeout
	Error    string // fault of the grader
	// Reference: the node is the reference server, or its command names that.
	Reference bool
	// Containment describes the sandbox of the nodes.
	Containment string
	Majority    *console.Majority // if the job asks for it
}

// Worker runs the job on stdin, writes events to stdout and returns the exit code. It
// executes a randomised variant of the plan in a scratch directory. The run directory,
// which the nodes cannot read, gets the results with the items of the file.
func Worker(stdin io.Reader, stdout io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	defer stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var j job
	in := json.NewDecoder(stdin)
	if err := in.Decode(&j); err != nil {
		fmt.Fprintf(os.Stderr, "%s is an internal command of %s grade\n", WorkerCommand, invoked.Name())
		return check.ExitUsage
	}
	limitMemory(j.Memory)
	w := &worker{job: &j, out: json.NewEncoder(stdout)}
	w.machine = &remoteMachine{send: w.send, ended: ctx.Done(), replies: map[int]chan bool{}}
	go func() {
		w.machine.listen(in) // the grader keeps the pipe open until it exits
		cancel()
	}()
	e := w.run(ctx)
	w.send(event{End: e})
	if e.Error != "" {
		return check.ExitInternal
	}
	return check.ExitPass
}

type worker struct {
	*job
	sending sync.Mutex
	out     *json.Encoder
	machine *remoteMachine
	variant *variant
	sent    [][]check.Cause     // by set, as the grader knows them
	plan    *plan.Plan          // as in the file
	console *transcript.Console // or nil
	// reference: a process of the submission was the reference server when the first set ended.
	reference bool
}

// send sends an event to the grader. Errors are ignored: if the grader has exited, the
// worker exits too.
func (w *worker) send(e event) {
	w.sending.Lock()
	defer w.sending.Unlock()
	_ = w.out.Encode(e)
}

func (w *worker) run(ctx context.Context) *end {
	if w.Console != "" {
		var err error
		if w.console, err = transcript.ParseConsole("console", []byte(w.Console)); err != nil {
			return &end{Error: err.Error()}
		}
	}
	impl := w.implementation()
	e := &end{Containment: impl.Containment()}
	failed := func(err error) *end {
		e.Error = err.Error()
		return e
	}
	options := plan.Options{Topology: w.Topology, Sets: w.Sets, Course: w.Course}
	p, err := readPlan(w.TestSet, w.Generated, options)
	if err != nil {
		return failed(err)
	}
	if hashInputs(p)+hashExpected(p) != w.Inputs {
		return failed(fmt.Errorf("%s or one of its files was changed during grading", w.TestSet))
	}
	w.plan, w.variant = p, newVariant(p, w.Randomise, w.Seed)
	if w.Randomise && w.console != nil {
		if w.variant, err = newConsoleVariant(p, w.Seed); err != nil {
			return failed(err)
		}
	}
	if err := w.keepPermutation(); err != nil {
		return failed(err)
	}
	// Without a sandbox, nodes inherit the working directory of this process.
	if err := os.Chdir(w.Work); err != nil {
		return failed(err)
	}
	if w.Majority {
		return w.tryMajority(ctx)
	}
	seen := *w.variant.plan
	seen.Path = filepath.Base(w.TestSet)
	res, err := harness.Run(ctx, &seen, w.options())
	e.Measured, e.Nodes = measure(res.Run.Sets), res.Run.NodesFailed
	e.Reference = w.reference || namesReference(w.Command)
	for i := range res.Verdicts {
		if v := &res.Verdicts[i]; i < len(w.sent) && !reflect.DeepEqual(w.sent[i], v.Causes) { // a later set has refuted a diagnosis
			w.send(event{Set: setRunOf(&res.Run.Sets[i], v)})
		}
	}
	if w.Randomise {
		for i := range seen.Sets {
			e.Order = append(e.Order, seen.Sets[i].Number)
		}
	}
	var nodes *harness.NodesError
	var ended *launch.EndedError
	e.Ended = errors.As(err, &ended)
	if errors.As(err, &nodes) && !machineFault(err) {
		err = nil // a fault of the submission
	}
	if err = errors.Join(err, w.keepLogs()); err != nil {
		return failed(err)
	}
	if w.Timing != nil && res.Verdict().Verdict == check.Pass {
		if e.Measured, err = w.measureConsole(ctx); err != nil {
			return failed(err)
		}
	}
	if w.Generated != nil {
		if err := w.confirm(ctx, res.Verdicts, options); err != nil {
			return failed(err)
		}
	}
	return e
}

func (w *worker) implementation() harness.Implementation {
	return harness.Implementation{Command: w.Command, Console: w.console, Name: w.Name, Sandbox: w.Policy}
}

func (w *worker) options() harness.Options {
	var machine harness.Machine
	if w.Asks {
		machine = w.machine
	}
	return harness.Options{
		Implementation: w.implementation(), Overlap: w.Overlap, Machine: machine,
		Order: w.Order, Fault: w.Fault, Semantics: w.Semantics, Deadline: w.Deadline, TraceLimit: w.TraceLimit, KeepGoing: true,
		Dir: w.Dir, Scratch: w.Scratch, Restore: w.variant.restore,
		Progress: func(text string) { w.send(event{Progress: text}) },
		Hooks: harness.Hooks{
			After: func(_ context.Context, _ *runner.Runner, set *record.Set, v *check.SetVerdict) (harness.Answer, error) {
				w.reference = w.reference || w.sent == nil && runsReference()
				w.sent = append(w.sent, v.Causes)
				w.send(event{Set: setRunOf(set, v)})
				return harness.Go, nil
			},
		},
	}
}

// machineFault reports whether an error is not the fault of a submission: its sandbox could
// not be set up, or this machine has run out of something.
func machineFault(err error) bool {
	var setup *sandbox.Error
	return errors.As(err, &setup) && !notExecutable(err) || slices.ContainsFunc(exhausted, func(e error) bool { return errors.Is(err, e) })
}

// notExecutable reports whether a program cannot run here. Without a sandbox, its start fails; in
// one, it starts and prints that.
func notExecutable(err error) bool {
	start, ok := errors.AsType[*os.PathError](err)
	return errors.Is(err, exec.ErrNotFound) || ok && start.Op == "fork/exec" && (start.Err == syscall.EACCES || start.Err == syscall.ENOEXEC)
}

var exhausted = []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.EIO, syscall.EROFS}

// setRunOf returns the result of a set for the grade. Text from nodes is escaped, and on
// one line.
func setRunOf(set *record.Set, v *check.SetVerdict) *SetRun {
	r := &SetRun{Set: v.Set, Verdict: v.Verdict, Score: v.Score, Max: v.MaxScore, Checks: checks(v), NotJudged: v.NotJudged, Reached: set.Reached()}
	for _, t := range set.Earlier {
		t.Set, t.Found = nil, slices.Clone(t.Found)
		for i := range t.Found {
			f := &t.Found[i]
			f.Title, f.Command, f.Evidence = oneLine(f.Title), oneLine(f.Command), oneLine(f.Evidence)
		}
		r.Earlier = append(r.Earlier, t)
	}
	for i, f := range report.Findings(v) {
		f.Title, f.Command, f.Evidence, f.Rule = oneLine(f.Title), oneLine(f.Command), oneLine(f.Evidence), oneLine(f.Rule)
		if i == 0 {
			r.Note = explain(&f)
		}
		if i < maxCauses {
			r.Causes = append(r.Causes, f)
		}
	}
	return r
}

// The grade has at most maxCauses mistakes of a set, maxChecks checks for each verdict, and
// about maxCheckBytes of text. The run directory has all checks.
const (
	maxCauses     = 10
	maxChecks     = 50
	maxCheckBytes = 64 << 10
)

// checks returns the checks of a set: failed ones first, then unknown ones, then passed
// ones. Text from nodes is escaped.
func checks(v *check.SetVerdict) []check.Check {
	var list []check.Check
	bytes := 0
	for _, verdict := range []check.Verdict{check.Fail, check.Unknown, check.Pass} {
		kept := 0
		for _, c := range v.Checks {
			if c.Verdict != verdict || kept == maxChecks || bytes > maxCheckBytes {
				continue
			}
			kept++
			c.Target, c.Expected, c.Actual, c.Message = oneLine(c.Target), oneLine(c.Expected), oneLine(c.Actual), oneLine(c.Message)
			c.FirstDifference = oneLine(c.FirstDifference)
			bytes += len(c.Target) + len(c.Expected) + len(c.Actual) + len(c.Message) + len(c.FirstDifference)
			list = append(list, c)
		}
	}
	return list
}

// explain returns a mistake as a note: what is wrong, and where.
func explain(f *report.Finding) string {
	switch {
	case f.Name != "" && f.Place() != "":
		return f.Title + " (" + f.Place() + ")"
	case f.Name == "" && f.Evidence != "":
		return f.Evidence
	}
	return f.Title
}

// renamedItem is a row of items.csv.
type renamedItem struct {
	Item int64 `csv:"item"`
	Sent int64 `csv:"sent as"`
}

// keepPermutation writes items.csv, because the logs of the nodes contain the permuted items.
func (w *worker) keepPermutation() error {
	if !w.Randomise {
		return nil
	}
	named := map[int64]int64{}
	for _, set := range w.plan.Sets {
		forward := w.variant.renamed[set.Number].forward
		for _, c := range set.Commands {
			for _, item := range []int64{c.From, c.To, c.Item} {
				if to, ok := forward[item]; ok {
					named[item] = to
				}
			}
		}
	}
	rows := []renamedItem{}
	for item, sent := range named {
		rows = append(rows, renamedItem{item, sent})
	}
	slices.SortFunc(rows, func(a, b renamedItem) int { return int(a.Item - b.Item) })
	return replace(filepath.Join(w.Dir, "items.csv"), 0o644, func(out io.Writer) error {
		return gocsv.MarshalCSV(rows, gocsv.NewSafeCSVWriter(csv.NewWriter(out)))
	})
}

// maxLog is how much of a node's log is kept, in bytes from its beginning.
const maxLog = 4 << 20

// keepLogs copies the logs of the nodes from the scratch directory to the results.
func (w *worker) keepLogs() error {
	from, err := os.OpenRoot(filepath.Join(w.Scratch, "nodes"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // no node was started
	}
	if err != nil {
		return err
	}
	defer from.Close()
	logs, err := fs.Glob(from.FS(), "*.log")
	if err != nil || len(logs) == 0 {
		return err
	}
	to := filepath.Join(w.Dir, "nodes")
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, name := range logs {
		// The node may have replaced its log by something that is not a file.
		if info, err := from.Lstat(name); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if err := keepLog(from, name, filepath.Join(to, name)); err != nil {
			return fmt.Errorf("keeping the nodes' logs: %w", err)
		}
	}
	return nil
}

func keepLog(from *os.Root, name, to string) (err error) {
	in, err := from.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	if _, err = io.Copy(out, io.LimitReader(in, maxLog)); err != nil {
		return err
	}
	if left := info.Size() - maxLog; left > 0 {
		_, err = fmt.Fprintf(out, "\n… (%d more bytes)\n", left)
	}
	return err
}
