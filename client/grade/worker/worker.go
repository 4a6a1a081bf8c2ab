package worker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/gocarina/gocsv"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/reference"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/variant"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/support/exit"
	"paxbank/client/support/invoked"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/userfile"
)

// Command is the hidden command that runs this program as the worker of one run.
// It reads a job from standard input, and exits when that is closed.
const Command = "__grade"

// Job describes one run of one test set against one submission. It is not passed in the
// command line or the environment, because nodes could read it there.
type Job struct {
	// The fingerprint has all that may change a result. The other fields say where things are, and how fast this
	// machine is.
	fingerprint.Fingerprint
	TestSet, Sets string
	Topology      []string
	Course        string   // as for --course
	Expected      string   // hash of the expected file; with Inputs, it detects changes during grading
	Command       []string // the words of Commands.Node
	Work          string   // copy of the submission, working directory of its nodes
	Scratch       string   // directory for data and logs of the nodes
	Dir           string   // the run directory
	Factor        float64  // by which this machine extends deadlines and limits
	Seed          uint64
	Policy        *sandbox.Policy
	Memory        int64        // memory limit of the worker, without its nodes
	Majority      bool         // try a transfer without a majority, and run no set
	Built         string       // the copy as it was built; a console changes its Work
	Setup         []string     // commands that precede those of a console's description
	Without       []string     // files with saved state, which a console does not get
	Only          int          // the one set to run, after those whose balances it needs; 0 means all
	Timing        *timing      // or nil, unless a console is measured after the sets
	Trial         *suite.Trial // or nil, unless only that part of the section runs
	Overlap       bool         // as in package harness
	// EachSet: every set on nodes has its own time limit. LimitName names the one at which the grader stops the run.
	EachSet   bool
	LimitName string
	// Asks: the worker asks the grader about the other runs, and responder replies.
	Asks      bool
	Responder *Responder `json:"-"`
}

// Event is a message from the worker to the grader. One of its fields is set.
type Event struct {
	Progress string
	Set      *score.SetRun
	End      *End
	Question *question
	// Confirming is the set that is being repeated because it failed, after all have run.
	Confirming   int
	Confirmation *score.Confirmation
	// Inner is an attempt besides those that count.
	Inner *score.OtherAttempt
}

// End is the result of a run.
type End struct {
	Measured score.Measured
	Setting  string
	Order    []int  // order of the sets, if it was randomised
	Nodes    string // why nodes could not be started or reached
	Ended    bool   // they ended by themselves, so this was no timeout
	Killed   bool   // by a signal that may have come from outside
	Error    string // fault of the grader
	NoSpace  bool   // that fault is a full disk
	// Ending is how a program has first ended by itself, with the end of its output; or "".
	Ending string
	// Incident is the first failure of a sandbox, or "". The run may have gone on without it.
	Incident string
	// Excess is the end of the first program that was killed at a limit other than time, or "".
	Excess sandbox.Result
	// Untested: it was paxbank that left out the sets which did not run.
	Untested bool
	// Stopped: the worker was told to stop before the run had ended.
	Stopped bool
	// Reference: the node is the reference server, or its command names that.
	Reference bool
	// NotSearched: some processes could not be inspected for that.
	NotSearched bool
	// Disruptions are those of the description and the file that a console was given.
	Disruptions []score.Disruption
	// InSets is the time that the sets have taken, without starts and calibrations.
	InSets time.Duration
	// Containment describes the sandbox of the nodes.
	Containment string
	Majority    *record.Majority // if the job asks for it
	Saved       []string         // handed-in files that may explain the lost sets of a console
}

// Main runs the job on stdin, writes events to stdout and returns the exit code. It
// executes a randomised variant of the plan in a scratch directory. The run directory,
// which the nodes cannot read, gets the results with the items of the file.
func Main(stdin io.Reader, stdout io.Writer) int {
	userfile.WriteForStaff()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var j Job
	in := json.NewDecoder(stdin)
	if err := in.Decode(&j); err != nil {
		fmt.Fprintf(os.Stderr, "%s is an internal command of %s grade\n", Command, invoked.Name())
		return result.ExitUsage
	}
	limitMemory(j.Memory)
	w := &worker{Job: &j, out: json.NewEncoder(stdout)}
	w.machine = &remoteMachine{send: w.send, ended: ctx.Done(), replies: map[int]chan bool{}}
	go func() {
		if timeIsUp := w.machine.listen(in); timeIsUp { // the grader keeps the pipe open until it exits
			cancel(harness.TimeLimit(j.LimitName))
		}
		cancel(nil)
	}()
	incidents := sandbox.WatchIncidents(sandbox.Anywhere)
	e := w.run(ctx)
	if err := incidents(); err != nil {
		e.Incident = err.Error()
	}
	e.Stopped, e.Excess = ctx.Err() != nil, sandbox.FirstExcess()
	w.send(Event{End: e})
	if e.Error != "" {
		return result.ExitInternal
	}
	return result.ExitPass
}

type worker struct {
	*Job
	sending sync.Mutex
	out     *json.Encoder
	machine *remoteMachine
	variant *variant.Variant
	sent    [][]result.Cause    // by set, as the grader knows them
	plan    *plan.Plan          // as in the file
	console *transcript.Console // or nil
	nodes   *launch.Processes   // or nil
	killed  []int               // the sets in which a node was ended by a signal
	// reference is what the processes of the submission showed when the first set ended.
	reference reference.Result
}

// send sends an event to the grader. Errors are ignored: if the grader has exited, the
// worker exits too.
func (w *worker) send(e Event) {
	w.sending.Lock()
	defer w.sending.Unlock()
	_ = w.out.Encode(e)
}

func (w *worker) sendSet(set *record.Set, v *result.SetVerdict) {
	ran := score.SetRunOf(set, v)
	ran.Killed = wasKilled(set) || slices.Contains(w.killed, v.Set)
	w.send(Event{Set: ran})
}

func (w *worker) run(ctx context.Context) *End {
	e := &End{}
	if err := w.prepare(); err != nil {
		return e.failed(err)
	}
	if w.Majority {
		return w.tryMajority(ctx)
	}
	e.Containment = new(w.implementation()).Containment()
	if err := w.runSets(ctx, e); err != nil {
		return e.failed(err)
	}
	return e
}

func (e *End) failed(err error) *End {
	e.Error, e.NoSpace = err.Error(), errors.Is(err, syscall.ENOSPC)
	return e
}

func (w *worker) planOptions() plan.Options {
	return plan.Options{Topology: w.Topology, Sets: w.Sets, Course: w.Course}
}

// prepare reads the description and the test set, and makes the variant that is run.
func (w *worker) prepare() (err error) {
	if w.Commands.Console != "" {
		if w.console, err = transcript.ParseConsole("console", []byte(w.Commands.Console)); err != nil {
			return err
		}
		w.console.Setup = slices.Concat(w.Setup, w.console.Setup)
		w.console = operator.Without(w.console, w.Without) // before a command can copy these files
	}
	p, err := suite.ReadPlan(w.TestSet, w.Generated, w.planOptions())
	if err != nil {
		return err
	}
	if suite.HashInputs(p)+suite.HashExpected(p) != w.Inputs+w.Expected {
		return fmt.Errorf("%s or one of its files was changed during grading", w.TestSet)
	}
	if w.Trial != nil {
		if p, err = w.Trial.Plan(p); err != nil {
			return err
		}
	}
	w.plan, w.variant = p, variant.New(p, w.Randomise, w.Seed)
	if w.Randomise && w.console != nil {
		if w.variant, err = variant.ForConsole(p, w.Seed); err != nil {
			return err
		}
	}
	if err := w.keepPermutation(); err != nil {
		return err
	}
	// Without a sandbox, nodes inherit the working directory of this process.
	return os.Chdir(w.Work)
}

// selected returns the plan as the submission sees it, with the sets that the job asks for.
func (w *worker) selected() *plan.Plan {
	seen := *w.variant.Plan
	seen.Path = filepath.Base(w.TestSet)
	if at := slices.IndexFunc(seen.Sets, func(set plan.Set) bool { return set.Number == w.Only }); at >= 0 && w.Only != 0 {
		if seen.Sets = seen.Sets[:at+1]; !seen.KeepState {
			seen.Sets = seen.Sets[at:]
		}
	}
	return &seen
}

// runSets runs the sets, and notes in e what they have shown. An error is a fault of the grader.
func (w *worker) runSets(ctx context.Context, e *End) error {
	seen := w.selected()
	res, err := harness.Run(ctx, seen, w.options())
	e.Measured = score.MeasureRun(res.Run.Sets)
	e.Nodes, _, _ = strings.Cut(res.Run.NodesFailed, harness.LogOfFailedStart) // a grade has its own links
	e.Setting = settingOf(&res.Run)
	w.sendAhead(res.Run.Ahead)
	e.Reference = w.reference == reference.Found || reference.NamedBy(w.Command)
	e.NotSearched = w.reference == reference.NotSearched
	e.Disruptions = w.disruptionsOfConsole(res.Run.Sets, err)
	_, limited := errors.AsType[*operator.LimitError](err)
	e.Untested = limited || res.Quit
	for i := range res.Verdicts {
		e.InSets += res.Run.Sets[i].Ended - res.Run.Sets[i].Started
		if v := &res.Verdicts[i]; i < len(w.sent) && isRevised(v, w.sent[i]) {
			w.sendSet(&res.Run.Sets[i], v)
		}
	}
	if w.Randomise {
		for i := range seen.Sets {
			e.Order = append(e.Order, seen.Sets[i].Number)
		}
	}
	_, e.Ended = errors.AsType[*launch.EndedError](err)
	e.Killed = exit.IsKill(exit.Of(err))
	if e.Ended || operator.Exited(err) {
		e.Ending = err.Error()
	}
	if _, ofNodes := errors.AsType[*harness.NodesError](err); ofNodes && !disk.IsMachineError(err) {
		err = nil // a fault of the submission
	}
	if err = errors.Join(err, w.keepLogs()); err != nil {
		return err
	}
	e.Ending = cmp.Or(ending(res.Run.Sets), e.Ending)
	if w.Only != 0 {
		return nil
	}
	return w.followUp(ctx, res, e)
}

// settingOf leaves out the program, since its command has paths of the grader, and the reports name the submission.
func settingOf(run *record.Run) string {
	measured := run.Setting()
	measured.Program = ""
	return measured.String()
}

// followUp starts the submission again where a whole run calls for that.
func (w *worker) followUp(ctx context.Context, res *harness.Result, e *End) (err error) {
	if w.console != nil && w.Without == nil && ctx.Err() == nil {
		e.Saved = w.savedState(ctx, res.Verdicts)
	}
	measurable := res.Verdict().Verdict == result.Pass && e.Measured.Undelayed == ""
	if w.Timing != nil && measurable {
		if e.Measured, err = w.measureConsole(ctx); err != nil {
			return err
		}
	}
	if w.Generated == nil || w.Trial != nil {
		return nil
	}
	return w.confirm(ctx, res.Run.Sets, res.Verdicts, w.planOptions())
}

// maxAsked bounds the items that a fresh start is asked for.
const maxAsked = 200

// savedState returns End.Saved.
func (w *worker) savedState(ctx context.Context, verdicts []result.SetVerdict) []string {
	var lost testset.Set
	for i, set := range w.variant.Plan.Sets {
		if i >= len(verdicts) || verdicts[i].Verdict != result.Pass {
			lost.Commands = append(lost.Commands, set.Commands...)
		}
	}
	o := operator.OptionsFor(w.plan, w.console)
	o.Dir, o.Logs = harness.BankDirs(w.Scratch)
	o.Sandbox, o.Logs = new(*w.Policy), ""
	o.Sandbox.Work = w.Built
	calibration, err := transcript.NewCalibration(w.plan.File, o.TestSet, o.Topology, false)
	if err != nil || lost.Commands == nil {
		return nil
	}
	if w.Asks {
		defer w.machine.Repeat(ctx, false)() // this costs no time of the submission
	}
	items := transcript.Items(&lost, o.Topology)
	return operator.SavedState(ctx, o, calibration, items[:min(len(items), maxAsked)])
}

func (w *worker) implementation() harness.Implementation {
	return harness.Implementation{Command: w.Command, Console: w.console, Name: w.Commands.Node, Source: "the submission", Sandbox: w.Policy}
}

func (w *worker) options() harness.Options {
	var shared harness.Machine
	if w.Asks {
		shared = w.machine
	}
	traceLimit := record.TraceLimit
	if w.Timed { // recording takes time
		traceLimit = 0
	}
	rules := w.Rules
	rules.Deadline, rules.KeepGoing = machine.Scaled(w.Deadline, w.Factor), true
	if w.console != nil && w.console.Type != nil && rules.Order == setting.Free && !w.AtOnce {
		rules.Order = "" // it is only the default
	}
	var setLimit func(*plan.Set) time.Duration
	if w.EachSet {
		setLimit = func(set *plan.Set) time.Duration {
			return machine.Scaled(suite.SetLimit(w.plan, set, w.Deadline), w.Factor)
		}
	}
	return harness.Options{
		Implementation: w.implementation(), Rules: rules, Overlap: w.Overlap, Machine: shared, Graded: true,
		TraceLimit: traceLimit, SetLimit: setLimit,
		Dir: w.Dir, Scratch: w.Scratch, Restore: w.variant.Restore,
		Progress: func(text string) { w.send(Event{Progress: text}) },
		Hooks: harness.Hooks{
			Processes: func(nodes *launch.Processes) { w.nodes = nodes },
			After: func(_ context.Context, _ *runner.Runner, set *record.Set, v *result.SetVerdict) (harness.Answer, error) {
				if w.sent == nil {
					w.reference = reference.Search()
				}
				if w.console != nil { // the result cites lines of its logs, and this process may be killed
					if err := w.keepLogs(); err != nil {
						return harness.Quit, err
					}
				}
				w.sent = append(w.sent, v.Causes)
				if v.Verdict != result.Pass && w.nodeWasKilled(set) {
					w.killed = append(w.killed, v.Set)
				}
				w.sendSet(set, v)
				return w.afterVerdict(v), nil
			},
		},
	}
}

// afterVerdict ends a section that is one test at its first failure. That of a generated test counts only once its
// reruns have confirmed it, and these follow the last set.
func (w *worker) afterVerdict(v *result.SetVerdict) harness.Answer {
	if w.OneTest && v.Verdict == result.Fail && !suite.Midflight(w.Generated) && w.Only == 0 {
		return harness.Quit
	}
	return harness.Go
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
		forward := w.variant.Renamed[set.Number].Forward
		for _, c := range set.Commands {
			for _, item := range []int64{c.From, c.To, c.Item} {
				if to, ok := forward[item]; ok {
					named[item] = to
				}
			}
		}
	}
	rows := []renamedItem{}
	for _, item := range slices.Sorted(maps.Keys(named)) {
		rows = append(rows, renamedItem{item, named[item]})
	}
	return disk.Replace(filepath.Join(w.Dir, "items.csv"), 0o644, func(out io.Writer) error { return gocsv.Marshal(rows, out) })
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
	if err := disk.MakePrivateDir(to); err != nil {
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

// keepLog replaces the copy as a whole, since the results of earlier sets cite it.
func keepLog(from *os.Root, name, to string) error {
	in, err := from.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	return disk.Replace(to, 0o644, func(out io.Writer) error {
		_, err := io.Copy(out, io.LimitReader(in, maxLog))
		if left := info.Size() - maxLog; left > 0 && err == nil {
			_, err = fmt.Fprintf(out, "\n… (%d more bytes)\n", left)
		}
		return err
	})
}
