package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"paxbank/client/cli/dialogue"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/lists"
)

// cli has what all commands share: standard input and output, the arguments, and the
// node processes to stop when the user presses Ctrl-C twice.
type cli struct {
	stdin          *os.File
	stdout, stderr *os.File
	args           []string
	talk           *dialogue.Dialogue // of --step; see dialogue
	// bankNamed is the test set and the bank that were printed last; see noteBank.
	bankNamed string
	// parent ends a run of --watch. The signals are handled outside of it.
	parent context.Context
	// building is set while the build command of paxbank.yaml runs.
	building atomic.Bool
	// idle is set while nothing has to be cleaned up after Ctrl-C.
	idle atomic.Bool

	mu        sync.Mutex
	processes []*launch.Processes
}

// setProcesses adds processes that a second interrupt stops. Several banks may run at a time, so
// nil removes those that have ended.
func (d *cli) setProcesses(f *launch.Processes) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if f != nil {
		d.processes = append(d.processes, f)
		return
	}
	d.processes = slices.DeleteFunc(d.processes, func(p *launch.Processes) bool { return len(p.PIDs()) == 0 })
}

// dialogue returns the one reader of the user's input.
func (d *cli) dialogue() *dialogue.Dialogue {
	if d.talk == nil {
		d.talk = dialogue.New(d.stdin, d.stdout, d.stderr, d.note)
	}
	return d.talk
}

// note prints a message.
func (d *cli) note(format string, args ...any) {
	fmt.Fprintln(d.stderr, fitting{d.stderr}.Wrap(fmt.Sprintf(format, args...)))
}

// noteEach prints messages.
func (d *cli) noteEach(texts ...string) {
	for _, text := range texts {
		d.note("%s", text)
	}
}

// givenFlags returns the names of the flags on the command line, such as --rate.
func (d *cli) givenFlags() (names []string) {
	for _, word := range d.args {
		if flag, _, _ := strings.Cut(word, "="); strings.HasPrefix(flag, "--") {
			names = append(names, flag)
		}
	}
	return names
}

// largeFile is the size of a test set from which reading it takes long enough to be shown.
const largeFile = 1 << 20

// plans reads and checks all test sets, so that no node is started if any of them is
// wrong.
func (d *cli) plans(o *plan.Options, paths []string) ([]*plan.Plan, error) {
	return d.plansBy(o.Read, o, paths)
}

// plansBy is plans with one of the two methods by which o reads a file.
func (d *cli) plansBy(read func(string) (*plan.Plan, error), o *plan.Options, paths []string) ([]*plan.Plan, error) {
	if o.ExpectedFile != "" && len(paths) > 1 {
		return nil, usage("--expected %s belongs to a single test set: give only one", o.ExpectedFile)
	}
	o.Suggest = d.suggest(paths)
	if err := ownCourse(o); err != nil {
		return nil, err
	}
	progress := ticking(progressTo(d.stderr))
	defer progress("")
	return readPlans(func(path string) (*plan.Plan, error) {
		if info, err := os.Stat(path); err == nil && info.Size() > largeFile {
			progress("reading " + path)
		}
		p, err := read(path)
		if err == nil && p.File.Ambiguous != nil {
			return nil, p.File.Ambiguous
		}
		return p, err
	}, paths)
}

// ownCourse adds what the project's paxbank.yaml says: the default course, and the kind of bank.
func ownCourse(o *plan.Options) error {
	p, err := findProject()
	o.OwnProgram = programOf(p)
	if p == nil || p.Course == "" {
		return err
	}
	o.Default, o.DefaultFrom = p.Course, manifest(p)
	if p.Dir != "." && course.IsFile(p.Course) && !filepath.IsAbs(p.Course) {
		o.Default = filepath.Join(p.Dir, p.Course)
	}
	return nil
}

// bankFlags are the flags of plan.Options that suggest replaces, with whether a value follows.
var bankFlags = map[string]bool{"--course": true, "--topology": true, "--clusters": true, "--nodes-per-cluster": true, "--items": true, "--initial-balance": true,
	"--expected": true, "--sheet": true, "--keep-state": false, "--no-keep-state": false}

// suggest returns a function that returns this command line for one of the test sets, with
// other options.
func (d *cli) suggest(paths []string) func(string, *plan.Options) string {
	return func(path string, o *plan.Options) string {
		args := []string{invoked.Command()}
		named := false
		for _, word := range lists.WithoutFlags(d.args, bankFlags) {
			if named = named || word == path; word == path || !slices.Contains(paths, word) {
				args = append(args, word)
			}
		}
		if !named { // PAXBANK_TESTSET
			args = append(args, path)
		}
		end := slices.Index(args, "--") // no flag can follow it
		if end < 0 {
			end = len(args)
		}
		return escape.CommandLine(slices.Insert(args, end, o.Args()...))
	}
}

// withoutExpectedFiles returns the test sets among some paths. A pattern such as testsets/*.csv also names their
// expected files.
func withoutExpectedFiles(paths []string) []string {
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		stem, isExpected := strings.CutSuffix(path, ".expected.csv")
		return isExpected && slices.Contains(paths, stem+".csv")
	})
}

// readPlans reads test sets.
func readPlans(read func(string) (*plan.Plan, error), paths []string) ([]*plan.Plan, error) {
	var list []*plan.Plan
	var errs []error
	for _, path := range withoutExpectedFiles(paths) {
		p, err := read(path)
		if err != nil {
			errs = append(errs, errors.Join(err, shippedHint(path)))
			continue
		}
		list = append(list, p)
	}
	if len(errs) > 0 {
		return nil, &exitError{result.ExitUsage, errors.Join(errs...)}
	}
	return list, nil
}

// notifyOfInterrupts relays the signals that end a command. Under nohup, SIGHUP stays ignored.
func notifyOfInterrupts(signals chan<- os.Signal) {
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(signals, syscall.SIGHUP)
	}
}

// interruptible returns a context that is cancelled by the first SIGINT, SIGTERM or
// SIGHUP. The second signal stops all processes and exits.
func (d *cli) interruptible() (context.Context, func()) {
	if d.parent != nil {
		return context.WithCancel(d.parent)
	}
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	notifyOfInterrupts(signals)
	// Without this, a closed pipe on stdout (| head) would end the process before it has
	// stopped the nodes. Now the write fails instead.
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE)
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		select {
		case <-signals:
		case <-done:
			return
		}
		if d.idle.Load() {
			d.note("")
		} else {
			d.note("\n%s: interrupted, cleaning up (press Ctrl-C again to stop immediately)", invoked.Name())
		}
		cancel()
		if !secondSignal(signals, done) {
			return
		}
		d.mu.Lock()
		processes := slices.Clone(d.processes)
		d.mu.Unlock()
		for _, p := range processes {
			p.StopNow()
		}
		os.Exit(result.ExitInterrupted)
	})
	return ctx, func() {
		signal.Stop(signals)
		signal.Stop(pipe)
		close(done)
		wg.Wait()
		cancel()
	}
}

// signalEcho is how long further signals count as the first one. The command timeout, for one, sends its signal
// to the program and to its process group.
const signalEcho = 300 * time.Millisecond

// secondSignal waits for a signal that is no echo of the one that has just come. It returns false if done comes first.
func secondSignal(signals <-chan os.Signal, done <-chan struct{}) bool {
	for first := time.Now(); ; {
		select {
		case <-signals:
			if time.Since(first) > signalEcho {
				return true
			}
		case <-done:
			return false
		}
	}
}

// onceEach passes on each text once, for commands that run the same bank many times.
func onceEach(notice func(string)) func(string) {
	var told sync.Map
	return func(text string) {
		if _, again := told.LoadOrStore(text, true); !again {
			notice(text)
		}
	}
}
