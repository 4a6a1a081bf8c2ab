package operator

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

var update = flag.Bool("update", false, "rewrite the transcripts in testdata/transcripts")

const transcriptSets = `1,"(1, 2, 3)","[n1, n2, n3]"
,"(2, 3, 20)",
2,"(4, 5, 7)","[n1, n2]"
,"(5, 6, 1)",
3,"(1, 6, 2)","[n1, n2, n3]"
`

// Parts of descriptions.
const (
	withServers = `servers: {start: 'node{number}', prompt: 'node> '}, `
	withPrompt  = `prompt: '> ', next: go, `
	withOutcome = `outcome: '(?P<from>\d+) to (?P<to>\d+) (?P<outcome>committed|aborted)', `
)

// transcriptCases has a description for each transcript, and the way in which the program is used.
var transcriptCases = map[string]struct {
	use         func(*transcriber, context.Context, Options) error
	description string
}{
	"menu":      {runSets, withPrompt + `start: 'bank {testset} menu', ask: [[show, '{item}']]`},
	"questions": {runSets, withPrompt + `setup: prepare, start: bank sure, load: 'load {testset}', answers: {'Sure\?': y}, ask: [db]`},
	"no-prompt": {runSets, `start: 'bank {testset} bare', next: go, ask: ['show {item}']`},
	"done":      {runSets, withPrompt + `start: 'bank {testset} early', done: finished, ready: 2s, ask: [db]`},
	"silence":   {runSets, withPrompt + `start: 'bank {testset} early late', silence: 2s, ask: ['show {item}']`},
	"first-set": {runSets, withPrompt + withServers + `start: 'bank {testset} runs', first_set: runs, ask: [db]`},
	"servers":   {runSets, withPrompt + withServers + `port: 5001, start: 'bank {testset}', ask: ['@{node} db']`},
	"kept":      {runSets, `start: 'bank {testset} all', next: None, ask: [None]`},
	"turns": {runSets, withOutcome + `start: bank, prompt: '> ', ask: [db], ` +
		`type: {transfer: 'pay {from} {to} {amount}', fail: 'fail {node}', recover: 'recover {node}'}`},
	"node-commands": {runSets, withServers + `start: bank, prompt: '> ', ask: ['@{node} db'], ` +
		`type: {transfer: 'pay {from} {to} {amount}', fail: '` + transcript.KillServer + `', recover: '` + transcript.StartServer + `'}`},
	"untyped":      {runSets, `start: bank, prompt: '> ', ask: [db], type: {transfer: 'pay {from} {to} {amount}'}`},
	"slow":         {runSets, withPrompt + `start: 'bank {testset} slow', deadline: 10s, ask: [db]`},
	"hang":         {runSets, withPrompt + `start: 'bank {testset} hangs', deadline: 5s, ask: [db]`},
	"busy-hang":    {runSets, withPrompt + `start: 'bank {testset} spins', deadline: 5s, ask: [db]`},
	"on-timeout":   {runSets, withPrompt + `start: 'bank {testset} hangs', on_timeout: skip, timeout: 4s, ask: [db]`},
	"client-crash": {runSets, withPrompt + `start: 'bank {testset} quits', ask: [db]`},
	"server-crash": {runSets, withPrompt + withServers + `start: 'bank {testset} kills', ask: [db]`},
	"calibration":  {calibrate, withPrompt + `start: 'bank {testset}', ask: [db]`},
	"wrong-ask":    {calibrate, withPrompt + `start: 'bank {testset}', deadline: 6s, ask: [tables]`},
	"recording":    {recordLines, withServers + `start: 'bank {testset} sure'`},
}

// A transcript has all that paxbank starts, types, waits for and reads, each with its virtual time. A change in one can
// move grades, so read the difference before you accept it with -update.
func TestTranscripts(t *testing.T) {
	for name, c := range transcriptCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ""
			for seed := range uint64(2) {
				got += fmt.Sprintf("# seed %d\n%s", seed, transcribe(t, "{"+c.description+"}", seed, c.use))
			}

			path := filepath.Join("testdata", "transcripts", name+".txt")
			if *update {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if want := testenv.ReadFile(t, path); got != want {
				t.Errorf("the transcript differs from %s:\n%s", path, got)
			}
		})
	}
}

// The bank's deadline is 5 s, and it may take 105 s.
func TestOnlyTheLimitEndsAWait(t *testing.T) {
	for habit, want := range map[string]string{
		"hangs":  "ends: waited 1m45s for the prompt after the set;",
		"spins":  "ends: waited 1m45s for the prompt after the set;",
		"sleeps": "ends: <nil>",
	} {
		got := transcribe(t, "{"+withPrompt+"start: 'bank {testset} "+habit+"', deadline: 5s, ask: [db]}", 0, runSets)
		if hung := strings.Contains(got, "hung true"); !strings.Contains(got, want) || hung == strings.HasSuffix(want, "<nil>") {
			t.Errorf("a bank that %s: want %q in\n%s", habit, want, got)
		}
	}
}

// transcriber writes one transcript.
type transcriber struct {
	mu       sync.Mutex
	text     strings.Builder
	began    time.Time
	progress string // the last one, without its numbers
}

func (w *transcriber) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	fmt.Fprintf(&w.text, "%7.3f %s\n", time.Since(w.began).Seconds(), fmt.Sprintf(format, args...))
}

// noteProgress leaves out a message that only counts the seconds of the one before.
func (w *transcriber) noteProgress(message string) {
	if PatternOf(message) != w.progress {
		w.note("(%s)", message)
	}
	w.progress = PatternOf(message)
}

func (w *transcriber) Write(text []byte) (int, error) {
	w.note("shows %q", text)
	return len(text), nil
}

func transcribe(t *testing.T, description string, seed uint64, use func(*transcriber, context.Context, Options) error) string {
	bank, err := topology.Uniform(1, 3, 9, 10)
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Console: described(t, description), Topology: bank, TestSet: []byte(transcriptSets), Name: "t.csv", Dir: t.TempDir()}
	o.Sandbox = &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()}

	w := &transcriber{}
	random := rand.New(rand.NewPCG(seed, 0))
	o.Progress = w.noteProgress
	o.Host = func(sandbox.Step) (Host, error) {
		empty := &stage{exits: map[int]sandbox.Result{}}
		return &simulatedBank{stage: empty, random: random, note: w.note, closed: make(chan struct{}), balances: map[int64]int64{}}, nil
	}
	synctest.Test(t, func(t *testing.T) {
		w.began = time.Now()
		w.note("ends: %v", use(w, t.Context(), o))
	})
	return strings.ReplaceAll(w.text.String(), o.Dir, "DIR")
}

// runSets does what a graded run with kept balances does.
func runSets(w *transcriber, ctx context.Context, o Options) error {
	file, err := testset.Parse(o.Name, o.TestSet)
	if err != nil {
		return err
	}
	o.AwaitsEverySet = true
	o.Extension = func() (time.Duration, func()) { return 20 * o.Console.Deadline, func() {} }
	s, err := Start(ctx, o)
	if s != nil {
		defer s.Close()
	}

	kept := map[int64]int64{}
	for i := 0; i < len(file.Sets) && err == nil; i++ {
		set := &file.Sets[i]
		at := Position{First: i == 0, Last: i == len(file.Sets)-1, Among: []int{1, 2, 3}}
		run, lockFree, giveErr := give(ctx, s, set, at, kept)
		w.note("set %d: lock-free %t, timed out %t, cut short %t, outlasted %t, hung %t, concluded %t",
			set.Number, lockFree, run.TimedOut(), run.CutShort(), run.Outlasted(), run.Hung(), run.Concluded())
		if giveErr != nil {
			return giveErr
		}
		_, err = run.Rest(ctx, o.Console.Deadline, func(time.Duration) (settle.Reading, error) {
			err := run.Ask(ctx, transcript.Items(set, o.Topology))
			printed := o.Console.ReadSet(run.Parts(), set, o.Topology).Balances
			var shown []string
			for _, b := range printed {
				kept[b.Item] = b.Balance
				shown = append(shown, fmt.Sprintf("%s/%d=%d", b.Node, b.Item, b.Balance))
			}
			w.note("reads %s in %d parts", shown, len(run.Parts()))
			return settle.Reading{Balances: Balances(printed), Outlook: func() settle.Outlook { return settle.Final }}, err
		})
	}
	return err
}

func give(ctx context.Context, s *Session, set *testset.Set, at Position, kept map[int64]int64) (_ *Run, lockFree bool, _ error) {
	if s.Console.Type != nil {
		return GiveInTurn(ctx, s, set, s.Topology, at, kept)
	}
	run, err := s.Give(ctx, set, s.Topology, at)
	return run, false, err
}

func calibrate(w *transcriber, ctx context.Context, o Options) error {
	file, err := testset.Parse(o.Name, o.TestSet)
	if err != nil {
		return err
	}
	c, err := transcript.NewCalibration(file, o.TestSet, o.Topology, true)
	if err != nil {
		return err
	}
	trial, err := Calibrate(ctx, o, c)
	if err == nil {
		w.note("%d of %d right, fault %+v", trial.Right, trial.Read, trial.Defect)
	}
	return err
}

func recordLines(w *transcriber, ctx context.Context, o Options) error {
	keyboard := NewKeyboard(strings.NewReader("go\ny\nshow 1\n@n2 db\n@n7 db\n"), false)
	defer keyboard.Close()
	r, err := Record(ctx, o, Desk{Keyboard: keyboard, Out: w})
	if r == nil {
		return errors.Join(err, errors.New("no recording"))
	}
	for i, typed := range r.Typed {
		w.note("recorded %q after %q, %+v", typed.Line, typed.Before, r.Timings[i])
	}
	return err
}
