package harness

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/support/load"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// shellBank keeps its balances in files below $DB. A transfer is left to the function `pay`, which may call `move`.
const shellBank = `get() { cat $DB/item$1 2>/dev/null || echo 10; }
move() { echo $(($(get $1)-$3)) >$DB/item$1; echo $(($(get $2)+$3)) >$DB/item$2; }
pay() { move $*; }
%s
while printf '> '; read a b; do case $a in pay) pay $b;; *) v=$(get $a); echo "n1: $v, n2: $v, n3: $v";; esac; done`

// roomyMachine always has room.
type roomyMachine struct{ shared bool }

func (m *roomyMachine) Admit(ctx context.Context) error     { return ctx.Err() }
func (m *roomyMachine) Shared(time.Time) bool               { return m.shared }
func (m *roomyMachine) Repeat(context.Context, bool) func() { return func() {} }

// shellRun is a run of shellBank.
type shellRun struct {
	Options
	t    *testing.T
	plan *plan.Plan
	work string
}

// newShellRun prepares a run of sets, each of which is a row. functions replace those of the bank.
func newShellRun(t *testing.T, functions, fields string, sets ...string) *shellRun {
	testenv.NeedLinux(t)
	r, rows := &shellRun{t: t, work: t.TempDir()}, ""
	for i, set := range sets {
		rows += fmt.Sprintf("%d,%q,\"[n1, n2, n3]\"\n", i+1, set)
	}
	testenv.WriteFiles(t, r.work, map[string]string{"t.csv": rows, "bank.sh": "DB=.\n" + fmt.Sprintf(shellBank, functions)})
	var err error
	if r.plan, err = (&plan.Options{Default: "{bank: {clusters: 1, items: 100}}"}).Read(filepath.Join(r.work, "t.csv")); err != nil {
		t.Fatal(err)
	}
	r.Console, err = transcript.ParseConsole("c", []byte("start: sh bank.sh\nprompt: '> '\ntype: {transfer: 'pay {from} {to} {amount}'}\nask: ['{item}']\nsettle: 100ms\n"+fields))
	if err != nil {
		t.Fatal(err)
	}
	r.Sandbox, r.Dir, r.Machine = &sandbox.Policy{Mode: sandbox.None, Work: r.work}, t.TempDir(), &roomyMachine{}
	r.Host = slowedBy(1)
	r.Host.(*testHost).delay = func(*load.Watch, time.Time) load.Delay { return load.NoDelay }
	return r
}

func (r *shellRun) overlap() {
	if err := operator.CanSeparate(); err != nil || !load.Measurable() {
		testenv.Unsupported(r.t, fmt.Sprint("sets cannot run side by side: ", err))
	}
	r.Overlap = true
}

func (r *shellRun) expect(verdicts string) *Result {
	r.t.Helper()
	res, err := Run(r.t.Context(), r.plan, r.Options)
	var got []string
	for _, v := range res.Verdicts {
		got = append(got, string(v.Verdict))
	}
	if strings.Join(got, " ") != verdicts || err != nil {
		r.t.Fatalf("got %s, want %s: %v\n%+v", got, verdicts, err, res.Verdicts)
	}
	return res
}

func overlapped(res *Result, i int) bool { return res.Run.Sets[i].Started < res.Run.Sets[i-1].Ended }

func TestConsoleSetsOverlapAndShareNothing(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	outside, port := t.TempDir(), listening(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	// All copies use one port and one directory. The third set applies its transfer twice. The first one
	// stays until another copy has printed its last balance.
	r := newShellRun(t, "DB="+outside+"\npay() { move $*; case $1$3 in 17) move $*;; 11) until [ -e $TESTSET.go ]; do sleep .1; done;; esac; }",
		fmt.Sprintf("processes: {store: {start: '%s listen %d', ready: %d}}", self, port, port), "(1, 2, 1)", "(1, 2, 2)", "(1, 2, 7)")
	r.overlap()
	r.Console.Env = []string{"TESTSET={testset}"}
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(tickInterval) {
			log, _ := os.ReadFile(filepath.Join(r.Dir, "nodes", "ahead-1", "console.log"))
			if strings.Contains(string(log), "n1: 12") && os.WriteFile(filepath.Join(r.Dir, "data", "files", "t.csv.go"), nil, 0o644) == nil {
				return
			}
		}
	}()
	res := r.expect("pass pass fail")
	if left, _ := os.ReadDir(outside); len(left) > 0 || !overlapped(res, 1) {
		t.Errorf("written outside the copies: %v; sets: %+v", left, res.Run.Sets)
	}
	log := strings.Split(testenv.ReadFile(t, filepath.Join(r.Dir, ConsoleFile)), "\n")
	for _, set := range res.Run.Sets {
		for _, b := range set.Console.Balances {
			if line := log[b.Line-1]; !strings.Contains(line, fmt.Sprintf("%s: %d", b.Node, b.Balance)) {
				t.Errorf("set %d: %+v is not in that line: %q", set.Set.Number, b, line)
			}
		}
	}
	if left, _ := filepath.Glob(filepath.Join(r.Dir, "*", "ahead-*")); len(left) > 0 {
		t.Errorf("left: %s", left)
	}
}

// watchfulMachine always has room, and notes how many copies had started their program whenever it was asked.
type watchfulMachine struct {
	roomyMachine
	started func() int
	mu      sync.Mutex
	seen    []int
}

func (m *watchfulMachine) Admit(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seen = append(m.seen, m.started())
	return ctx.Err()
}

// The processors are free while a copy is in `setup`. That must not count as room for a further one.
func TestNoSetStartsWhileAnotherIsPrepared(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	r := newShellRun(t, "pay() { sleep 100; }", "setup: sleep .5; echo prepared\n", "(1, 2, 1)", "(1, 2, 2)", "(1, 2, 3)", "(1, 2, 4)")
	r.overlap()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	machine := &watchfulMachine{}
	machine.started = func() (prepared int) {
		first, _ := filepath.Glob(filepath.Join(r.Dir, "nodes", "setup*.log"))
		ahead, _ := filepath.Glob(filepath.Join(r.Dir, "nodes", "ahead-*", "setup*.log"))
		for _, log := range append(first, ahead...) {
			if text, _ := os.ReadFile(log); bytes.Contains(text, []byte("prepared")) {
				prepared++
			}
		}
		if len(machine.seen) == 2 {
			interrupt()
		}
		return prepared
	}
	r.Machine = machine
	if _, err := Run(ctx, r.plan, r.Options); err != nil || !slices.Equal(machine.seen, []int{1, 2, 3}) {
		t.Errorf("room was asked for when %v copies were prepared: %v", machine.seen, err)
	}
}

// heavyMachine has room once it has been told that the run is heavy.
type heavyMachine struct {
	roomyMachine
	told chan struct{}
}

func (m *heavyMachine) Heavy() { close(m.told) }

func (m *heavyMachine) Admit(ctx context.Context) error {
	select {
	case <-m.told:
	case <-ctx.Done():
	}
	return ctx.Err()
}

func TestSetsOfAHeavyProjectRunInTurn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	r := newShellRun(t, "pay() { sleep .5; move $*; }", "", "(1, 2, 1)", "(1, 2, 2)", "(1, 2, 3)")
	r.overlap()
	machine := &heavyMachine{told: make(chan struct{})}
	r.Machine = machine
	machine.shared = true // so that every set asks its watch
	r.Host.(*testHost).delay = func(w *load.Watch, _ time.Time) load.Delay {
		w.OnHeavy()
		return load.NoDelay
	}
	if res := r.expect("pass pass pass"); overlapped(res, 1) || overlapped(res, 2) {
		t.Errorf("sets ran side by side: %+v", res.Run.Sets)
	}
	select {
	case <-machine.told:
	default:
		t.Error("the machine was not told")
	}
}

func TestLogsOfOverlappingSetsSurviveAnInterruption(t *testing.T) {
	t.Parallel()
	r := newShellRun(t, "pay() { echo paying $3; sleep 100; }", "", "(1, 2, 1)", "(1, 2, 2)")
	r.overlap()
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		defer interrupt()
		for log := []byte{}; ctx.Err() == nil && !bytes.Contains(log, []byte("paying 2")); time.Sleep(tickInterval) {
			log, _ = os.ReadFile(filepath.Join(r.Dir, "nodes", "ahead-1", "console.log"))
		}
	}()
	_, err := Run(ctx, r.plan, r.Options)
	if log := testenv.ReadFile(t, filepath.Join(r.Dir, ConsoleFile)); err != nil || !strings.Contains(log, "paying 2") {
		t.Errorf("%v; the log has:\n%s", err, log)
	}
}

// listening returns a port that is taken on this machine.
func listening(t *testing.T) int {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l.Addr().(*net.TCPAddr).Port
}

func TestConsoleThatNeedsTheMachineRunsInTurn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	testenv.NeedLinux(t)
	ours := fmt.Sprintf(`grep -q ':%04X ' /proc/net/tcp`, listening(t)) // stands for its database
	for name, functions := range map[string]string{"to start": ours + " || exit 1", "to commit": "pay() { " + ours + " || exit 1; move $*; }"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newShellRun(t, functions, "", "(1, 2, 1)", "(1, 2, 2)")
			if r.overlap(); overlapped(r.expect("pass pass"), 1) {
				t.Error("the sets overlap")
			}
		})
	}
}

// The bank loses what is sent before its first election. The sets that ran ahead without a pause must not count.
func TestSetsAheadGetThePauseThatTheCalibrationFinds(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	r := newShellRun(t, "(sleep 1; touch leader) &\npay() { [ -e leader ] && move $*; }", "deadline: 9s", "(1, 2, 1)", "(1, 2, 2)")
	r.overlap()
	sets := r.expect("pass pass").Run.Sets
	log := testenv.ReadFile(t, r.Dir, ConsoleFile)
	for i, set := range sets {
		if typed := strings.Count(log, fmt.Sprint("pay 1 2 ", i+1)); typed != len(set.Earlier)+1 || len(set.Earlier) != len(sets[0].Earlier) {
			t.Errorf("set %d was typed %d times, and has the earlier tries %+v", i+1, typed, set.Earlier)
		}
	}
}

// The transfer commits only in the second try, and later than the first one was awaited.
func TestHeldUpAttemptIsNotAwaitedAndTheNextOneIs(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tried := filepath.Join(t.TempDir(), "tried")
	r := newShellRun(t, fmt.Sprintf("pay() { [ $1$3 = 17 ] || { move $*; return; }; mkdir %s 2>/dev/null || { (sleep 3; move $*) & }; }", tried), "deadline: 1h", "(1, 2, 7)")
	r.Machine, r.Host.(*testHost).delay = &roomyMachine{shared: true}, func(*load.Watch, time.Time) load.Delay { return load.LongDelay }
	if earlier := r.expect("pass").Run.Sets[0].Earlier; len(earlier) != 1 || earlier[0].Verdict != string(result.Unknown) {
		t.Errorf("earlier tries: %+v", earlier)
	}
}

func TestHeldUpSetAheadEndsAlone(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	r := newShellRun(t, "pay() { [ $1$3 = 17 ] || move $*; }", "deadline: 2s", "(1, 2, 1)", "(1, 2, 7)", "(1, 2, 2)")
	r.overlap()
	r.Machine, r.Host.(*testHost).delay = &roomyMachine{shared: true}, func(*load.Watch, time.Time) load.Delay { return load.LongDelay }
	sets := r.expect("pass fail pass").Run.Sets
	if beside := sets[2].Started < sets[1].Ended && sets[1].Started < sets[2].Ended; len(sets[1].Earlier) != heldUpLimit || beside {
		t.Errorf("%+v", sets)
	}
}

// Set 1 loses its transfer, and is awaited until the deadline. Set 2 loses it once, and so runs again.
func TestReplaySkipsTheWaitOfAFailedSet(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tried := filepath.Join(t.TempDir(), "tried")
	r := newShellRun(t, fmt.Sprintf("pay() { case $1$3 in 56) ;; 17) [ -e %s ] && move $*; touch %[1]s;; *) move $*;; esac; }", tried), "deadline: 4s", "(5, 6, 6)", "(1, 2, 7)")
	var waits [2]atomic.Int32
	r.Progress = func(text string) {
		for i, step := range []string{"set 1: waiting for pending", "set 1 again: waiting for pending"} {
			if strings.HasPrefix(text, step) {
				waits[i].Add(1)
			}
		}
	}
	r.plan.KeepState, r.Machine = true, &roomyMachine{shared: true}
	r.Host.(*testHost).delay = func(*load.Watch, time.Time) load.Delay {
		if _, err := os.Stat(tried); err != nil {
			return load.NoDelay
		}
		return load.LongDelay
	}
	if res := r.expect("fail pass"); len(res.Run.Sets[1].Earlier) != 1 || waits[0].Load() == 0 || waits[1].Load() > 0 {
		t.Errorf("%d waits, and %d in the replay: %+v", waits[0].Load(), waits[1].Load(), res.Run.Sets)
	}
}

func TestSetThatCannotBeTypedCostsNoOther(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for _, keep := range []bool{false, true} {
		r := newShellRun(t, "", "", "(1, 2, 1)", "LF", "LF", "LF", "(2, 3, 2)")
		r.plan.KeepState = keep
		res := r.expect("pass unknown unknown unknown pass")
		if text := res.Verdicts[1].Checks[0].Message; !strings.Contains(text, "`fail_leader`") || res.ExitCode() != result.ExitUnknown {
			t.Errorf("exit code %d: %s", res.ExitCode(), text)
		}
	}
}

func TestExpectedBalanceAfterASetThatCannotBeTyped(t *testing.T) {
	t.Parallel()
	r := newShellRun(t, "", "", "(1, 2, 1)")
	testenv.WriteFiles(t, r.work, map[string]string{
		"t.csv":          "1,\"(1, 2, 1)\",\n,LF,\n2,\"(1, 2, 2)\",\n",
		"t.expected.csv": "set,check,target,expected\n2,balance,1,7\n",
	})
	var err error
	if r.plan, err = (&plan.Options{Default: "{bank: {clusters: 1, items: 100}, sets: kept}"}).Read(filepath.Join(r.work, "t.csv")); err != nil {
		t.Fatal(err)
	}
	if text := fmt.Sprint(r.expect("unknown unknown").Verdicts[1].Checks); !strings.Contains(text, "set 1 was not run") {
		t.Error(text)
	}
}
