package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kong"

	"paxbank/client/bench"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/running/runningtest"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// The endings of a bank. In a suspension it stands still for some seconds, and then goes on.
const (
	hang        = "a hang"
	crash       = "a crash"
	failedStart = "a failed start"
	fullDisk    = "a full disk"
	ctrlC       = "Ctrl-C"
	suspension  = "a suspension"
)

var endings = []string{hang, crash, failedStart, fullDisk, ctrlC, suspension}

// A way runs a bank in virtual time until an ending, and writes its results to dir.
type way func(ctx context.Context, t *testing.T, ending, dir string, screen *screenText) (exitCode int)

var ways = map[string]way{"nodes": runOnNodes, "a console": runOnConsole, "bench": runBench}

// cell is what all views have to say of one ending in one way.
type cell struct {
	exitCode int
	facts    []string
	// lacks names the files that this way does not write.
	lacks []string
}

const nilMap, atLine7, keyError = "panic: assignment to entry in nil map", "bank.go:7", "KeyError: 3"

var noLog, noFiles = []string{mergedlog.File}, []string{mergedlog.File, report.HTMLFile}

var cells = map[string]map[string]cell{
	"nodes": {
		hang:        {result.ExitFail, []string{"line 2 (2, 3, 2) has had no answer from n1", runningtest.Frame}, nil},
		crash:       {result.ExitFail, []string{"n1 has crashed", nilMap, atLine7}, nil},
		failedStart: {result.ExitNodes, []string{"n1 ended right after its start"}, nil},
		fullDisk:    {result.ExitInternal, []string{"the disk was full"}, nil},
		ctrlC:       {result.ExitInterrupted, []string{"interrupted", "line 2 (2, 3, 2) has had no answer from n1", runningtest.Frame}, nil},
		suspension:  {result.ExitPass, nil, nil},
	},
	"a console": {
		hang:        {result.ExitUnknown, []string{"paxbank has waited 20 s for"}, nil},
		crash:       {result.ExitFail, []string{"console has crashed", keyError, "bank.py:7"}, nil},
		failedStart: {result.ExitNodes, []string{"exit status 2"}, nil},
		fullDisk:    {result.ExitInternal, []string{"the disk was full"}, nil},
		ctrlC:       {result.ExitInterrupted, []string{"interrupted", "paxbank has waited"}, nil},
		suspension:  {result.ExitPass, nil, nil},
	},
	"bench": {
		hang:        {result.ExitUnknown, []string{"the bank hangs", runningtest.Frame}, noLog},
		crash:       {result.ExitFail, []string{"n1 has crashed", nilMap, atLine7}, noLog},
		failedStart: {result.ExitNodes, []string{"n1 ended right after its start"}, noFiles},
		fullDisk:    {result.ExitInternal, []string{"is full"}, noFiles},
		ctrlC:       {result.ExitInterrupted, []string{"paxbank has waited", "for a commit", runningtest.Frame}, noFiles},
		suspension:  {result.ExitPass, nil, noLog},
	},
}

// TestEveryViewTellsTheSameEnding crosses the endings with the ways to run a bank. A new one of either needs its cells.
func TestEveryViewTellsTheSameEnding(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	for name, run := range ways {
		for _, ending := range endings {
			t.Run(name+", "+ending, func(t *testing.T) {
				want, exists := cells[name][ending]
				if !exists {
					t.Fatal("the table has no such cell")
				}

				dir, screen := t.TempDir(), &screenText{}
				synctest.Test(t, func(t *testing.T) {
					defer time.Sleep(2 * time.Hour) // the handlers that are left end by themselves
					ctx, interrupt := context.WithCancel(t.Context())
					defer interrupt()
					if ending == ctrlC {
						defer time.AfterFunc(12*time.Second, interrupt).Stop()
					}
					if got := run(ctx, t, ending, dir, screen); got != want.exitCode {
						t.Errorf("the exit code is %d, want %d", got, want.exitCode)
					}
				})
				want.check(t, dir, screen.String(), ending != suspension)
			})
		}
	}
}

// belowTheFold matches all of a page from its first fold inside a set on, and a tag.
var belowTheFold, tag = regexp.MustCompile(`(?s)<details class="(statement|log|tables|repeat)".*|<script.*`), regexp.MustCompile(`<[^>]*>`)

// check compares the views with a cell. Only a bank that has ended early may be said to have.
func (c cell) check(t *testing.T, dir, screen string, endsEarly bool) {
	views := map[string]string{"the screen": screen}
	for _, file := range []string{report.HTMLFile, mergedlog.File} {
		data, err := os.ReadFile(filepath.Join(dir, file))
		if isLacking := strings.Contains(strings.Join(c.lacks, " "), file); (err != nil) != isLacking {
			t.Errorf("%s: %v, want it missing: %t", file, err, isLacking)
		}
		if err == nil {
			views[file] = string(data)
		}
	}
	if page, exists := views[report.HTMLFile]; exists {
		_, body, _ := strings.Cut(page, "<body>")
		views[report.HTMLFile] = html.UnescapeString(tag.ReplaceAllString(belowTheFold.ReplaceAllString(body, ""), ""))
	}

	for name, text := range views {
		words := strings.ToLower(strings.Join(strings.Fields(text), " "))
		for _, fact := range c.facts {
			if !strings.Contains(words, strings.ToLower(fact)) {
				t.Errorf("%s lacks %q:\n%s", name, fact, text)
			}
		}
		if !endsEarly && (strings.Contains(words, "hangs") || strings.Contains(words, "crashed")) {
			t.Errorf("%s blames the bank:\n%s", name, text)
		}
	}
}

// screenText is what a command has printed, from any goroutine.
type screenText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *screenText) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *screenText) String() string { return s.text.String() }

func (s *screenText) columns() int { return 80 }

// nodesWith returns nodes in memory that have an ending at the transfer for which isHit is true, and at all later ones.
func nodesWith(ending string, isHit func(*pb.TransactionRequest) bool) *runningtest.Host {
	host := &runningtest.Host{}
	host.Prepare = func(nodes *runningtest.Nodes) error {
		if ending == failedStart {
			return errors.New("node n1 ended right after its start (exit status 1)")
		}

		var once sync.Once
		var resumes time.Time
		nodes.NoResolve = true
		nodes.Decide = func(id string, q *pb.TransactionRequest) fakebank.Fate {
			if !isHit(q) {
				return fakebank.Serve
			}
			once.Do(func() {
				resumes = time.Now().Add(3 * time.Second)
				host.DiskIsFull.Store(ending == fullDisk)
				if ending == crash {
					time.AfterFunc(time.Millisecond, func() { nodes.Crash(id, nilMap, "  at "+atLine7+" Submit") })
				}
			})
			if ending == suspension {
				return fakebank.Serve
			}
			return fakebank.Swallow
		}
		nodes.OnTransfer = func(q *pb.TransactionRequest) func() {
			pause := 10 * time.Millisecond
			if isHit(q) {
				pause = max(pause, time.Until(resumes))
			}
			time.Sleep(pause)
			return func() {}
		}
		return nil
	}
	return host
}

// memoryHost is a Host whose nodes are in memory, and whose runner is the real one.
type memoryHost struct {
	*testHost
	nodes running.Host
}

func (h memoryHost) Start(ctx context.Context, config launch.Config) (running.Processes, error) {
	return h.nodes.Start(ctx, config)
}

func (h memoryHost) Probe(dir string) error { return h.nodes.Probe(dir) }

func (memoryHost) Follow(string, *mergedlog.Live) *mergedlog.Follower { return nil }

func runOnNodes(ctx context.Context, t *testing.T, ending, dir string, screen *screenText) int {
	sets := t.TempDir()
	testenv.WriteFiles(t, sets, map[string]string{"t.csv": "1,\"(1, 2, 1)\",\n,\"(2, 3, 2)\",\n,\"(3, 4, 1)\",\n"})
	options := plan.Options{Default: "{bank: {clusters: 1, items: 10}}"}
	p, err := options.Read(filepath.Join(sets, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}

	nodes := nodesWith(ending, movesTwo)
	return runAndShow(ctx, t, p, Options{Dir: dir, Host: memoryHost{slowedBy(1), nodes}, TraceLimit: record.TraceLimit}, screen)
}

func runOnConsole(ctx context.Context, t *testing.T, ending, dir string, screen *screenText) int {
	behaviours := map[string]string{crash: "set 1: crashes", failedStart: "starts: fails, fails, fails", suspension: "set 1: commits after 8s"}
	r := &scriptedRun{script: parseScript("options: console\n" + cmp.Or(behaviours[ending], "set 1: hangs")), dir: dir, counts: map[string]int{}}
	r.plan, r.began = r.script.plan(t), time.Now()
	defer r.programs.Wait()

	o := r.options(t, nil)
	var err error
	if o.Console, err = transcript.ParseConsole("c", []byte(strings.Replace(scriptedDescription, "5s", "20s", 1))); err != nil {
		t.Fatal(err)
	}
	disk := &runningtest.Host{}
	o.Host.(*scriptedHost).probe = disk.Probe
	defer time.AfterFunc(2*time.Second, func() { disk.DiskIsFull.Store(ending == fullDisk) }).Stop()
	return runAndShow(ctx, t, r.plan, o, screen)
}

// runAndShow runs a plan, and shows it as paxbank run does.
func runAndShow(ctx context.Context, t *testing.T, p *plan.Plan, o Options, out *screenText) int {
	screen := report.NewScreen(report.Fit(out, out.columns()), p, report.Options{})
	o.Facts, o.Notice = report.Facts(out, out.columns), func(text string) { fmt.Fprintln(out, text) }
	o.After = func(_ context.Context, _ *runner.Runner, set *record.Set, v *result.SetVerdict) (Answer, error) {
		return Go, screen.Set(set, v)
	}

	res, err := Run(ctx, p, o)
	verdict := res.Verdict()
	if err := screen.End(&res.Run, &verdict, func(*result.SetVerdict) string { return "" }, report.HTMLFile); err != nil {
		t.Fatal(err)
	}

	switch {
	case err == nil:
		return res.ExitCode()
	case isError[*NodesError](err):
		fmt.Fprintln(out, err)
		return result.ExitNodes
	}
	fmt.Fprintln(out, err)
	return result.ExitInternal
}

func runBench(ctx context.Context, t *testing.T, ending, dir string, screen *screenText) int {
	var command bench.Command
	args := strings.Fields("--duration 15s --warmup 0s --rate 10 --unary --cross 0")
	if _, err := kong.Must(&command).Parse(args); err != nil {
		t.Fatal(err)
	}
	bank, err := topology.Uniform(1, 3, 100, bench.DefaultInitialBalance)
	if err != nil {
		t.Fatal(err)
	}

	began := time.Now()
	nodes := nodesWith(ending, func(*pb.TransactionRequest) bool { return time.Since(began) > time.Second })
	env := bench.Env{Stdout: screen, Stderr: screen, Facts: report.Facts(screen, screen.columns), Topology: bank, Dir: dir, Machine: nodes}
	code, err := command.Run(ctx, env)
	if err != nil {
		fmt.Fprintln(screen, err)
	}
	return code
}
