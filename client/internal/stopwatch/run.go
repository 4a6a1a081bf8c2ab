package stopwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/pace"
	"paxbank/client/record"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
)

const (
	// quietSettles is how many times `settle` the probes must stay the same if transfers are missing, as in a run.
	quietSettles = 8
	// minReadings are made of balances that do not pass, since an answer may have been late.
	minReadings = 3
	// chunk is the number of items that are asked for between two readings of the clock.
	chunk = 25
	// idleLooks is how often a question is timed after the set.
	idleLooks = 3
	// maxNote is the number of characters of a reason, which may quote a whole table.
	maxNote = 150
	// maxOldAnswer is the size up to which an outdated answer is kept for the messages between its lines.
	maxOldAnswer = 16 << 10
)

// timed is one set on a newly started program.
type timed struct {
	pace.Run
	set  *pace.Set
	bank transcript.Bank

	session *console.Session
	// The commands of `ask` that name an item, and the others.
	byItem, tables []transcript.Command
	began          time.Time
	watch          *pace.Watch
	log, answers   []transcript.Part // what was printed besides the last reading of all items, and that reading
	record         record.Set
	outcomes       []pace.Outcome
}

// run fills in the verdict and the times. The error is none of the program.
func (t *timed) run(ctx context.Context, o console.Options) (err error) {
	o.Progress("starting")
	var stopped error
	if t.session, stopped = console.Start(ctx, o); t.session == nil {
		return stopped
	}
	defer func() { err = errors.Join(err, t.session.Close(), ctx.Err()) }()
	if stopped == nil {
		stopped = t.observe(ctx)
	}
	if _, machine := errors.AsType[*sandbox.Error](stopped); machine {
		return stopped
	}
	if stopped != nil {
		t.Verdict = check.Unknown
		if _, crashed := errors.AsType[*console.CrashError](stopped); crashed {
			t.Verdict = check.Fail
		}
		t.Note, _, _ = strings.Cut(stopped.Error(), "\n")
		if late, is := errors.AsType[*console.TimeoutError](stopped); is {
			t.Note = late.Reason()
		}
		return nil
	}
	if t.Committed = t.set.Committed(t.record.Console.Balances); t.Verdict == check.Pass {
		t.outcomes = t.printedOutcomes()
	} else {
		t.Note = firstProblem(&t.record)
	}
	t.log, t.answers = nil, nil
	return nil
}

func firstProblem(r *record.Set) string {
	v := check.Set(r, nil)
	for _, c := range v.Checks {
		if c.Verdict == v.Verdict {
			note, _, _ := strings.Cut(c.Message, "\n")
			if r := []rune(note); len(r) > maxNote {
				note = string(r[:maxNote]) + "…"
			}
			return note
		}
	}
	return string(v.Verdict)
}

func (t *timed) now() time.Duration { return time.Since(t.began) }

// observe runs the set and watches a few items until they are done or stay the same. Only then it reads all
// items, which takes long and is not part of the time.
func (t *timed) observe(ctx context.Context) (err error) {
	c := t.session.Console
	for _, command := range c.Ask {
		if byItem, _ := command.Each(); byItem {
			t.byItem = append(t.byItem, command)
		} else {
			t.tables = append(t.tables, command)
		}
	}
	t.session.Progress("running")
	t.began = time.Now()
	if t.log, err = t.session.RunSet(ctx, &t.set.Set, true, true); err != nil {
		return err
	}
	t.watch = pace.NewWatch(t.set, t.now())
	settle, deadline := cmp.Or(c.Settle, transcript.DefaultSettle), t.now()+c.Deadline
	quiet := quietSettles * settle
	if t.session.Concluded() {
		quiet = settle
	}
	var read, before time.Duration // when the last reading of all items began, and when the one before it ended
	for readings := 1; ; readings++ {
		if err := t.follow(ctx, quiet, deadline); err != nil {
			return err
		}
		if t.Verdict == check.Pass && t.watch.Changed() <= read { // the missing transfers have stayed out
			break
		}
		if t.Verdict == check.Pass && t.now() > deadline && readings > minReadings {
			return t.stillChanging()
		}
		read, before = t.now(), read+t.Asking
		reading, err := t.readAll(ctx)
		if err != nil {
			return err
		}
		t.Verdict, t.Asking = reading.Verdict, t.now()-read
		if t.Verdict == check.Pass && t.set.Committed(t.record.Console.Balances) == t.Size {
			break
		}
		t.watch.AddStragglers()
		if t.Verdict == check.Pass {
			continue
		}
		if readings >= minReadings && (t.now() > deadline || !reading.Mendable) {
			if reading.Mendable && t.watch.Changed() > before {
				return t.stillChanging()
			}
			return nil
		}
		if err := console.Sleep(ctx, settle); err != nil {
			return err
		}
	}
	idle, err := t.idleLook(ctx)
	t.Took = t.watch.End(idle)
	return err
}

func (t *timed) stillChanging() error {
	return fmt.Errorf("the balances were still changing after %s", pace.Round(t.now()))
}

// follow asks for the open probes in turn, until there are none or they have stayed the same for some time.
func (t *timed) follow(ctx context.Context, quiet, deadline time.Duration) error {
	for open := t.watch.Open(); len(open) > 0; open = t.watch.Open() {
		t.session.Progress(fmt.Sprintf("waiting for the balances, %s", t.now().Round(time.Second)))
		if t.byItem == nil { // one answer has all of them
			open = open[:1]
		}
		for _, item := range open {
			look, err := t.probe(ctx, item)
			if t.watch.See(look); err == nil && slices.Contains(t.watch.Open(), item) {
				err = console.Sleep(ctx, pace.Pause(look))
			}
			if err != nil {
				return err
			}
		}
		if t.now()-t.watch.Changed() >= quiet || t.now() > deadline {
			break
		}
	}
	return nil
}

// probe asks for one item, with as few commands as possible.
func (t *timed) probe(ctx context.Context, item int64) (pace.Look, error) {
	commands, items := t.byItem, []int64{item}
	if commands == nil {
		commands, items = t.tables, t.set.Probes
	}
	look, answers, err := t.ask(ctx, commands, items)
	look.Probe = true
	for i := range answers {
		answers[i].Item = "" // no command reads a sender, so a line that answers a read is no balance
	}
	t.outdate(answers)
	return look, err
}

// outdate keeps answers for the outcomes between their lines.
func (t *timed) outdate(answers []transcript.Part) {
	for _, p := range answers {
		if p.Asked = false; p.File == "" && len(p.Text) < maxOldAnswer {
			t.log = append(t.log, p)
		}
	}
}

// ask types some commands of `ask`.
func (t *timed) ask(ctx context.Context, commands []transcript.Command, items []int64) (look pace.Look, answers []transcript.Part, err error) {
	c := t.session.Console // this run's copy
	c.Ask, look.Asked = commands, t.now()
	parts, err := t.session.Ask(ctx, t.session.Topology, items)
	look.Answered = t.now()
	for _, p := range parts {
		if p.Asked {
			answers = append(answers, p)
		} else {
			t.log = append(t.log, p)
		}
	}
	look.Balances = c.ReadSet(answers, readsOf(items), t.session.Topology).Balances
	return look, answers, cmp.Or(err, t.session.Crashed())
}

// readAll asks for all items of the set, and judges them.
func (t *timed) readAll(ctx context.Context) (judge.Reading, error) {
	t.outdate(t.answers)
	t.answers = nil
	items := transcript.Items(&t.set.Set, t.session.Topology)
	read := func(commands []transcript.Command, items []int64) error {
		look, answers, err := t.ask(ctx, commands, items)
		t.watch.See(look)
		t.answers = append(t.answers, answers...)
		return err
	}
	for i := 0; i < len(items) && t.byItem != nil; i += chunk {
		t.session.Progress(fmt.Sprintf("asking for balances: %d of %d", i, len(items)))
		if err := read(t.byItem, items[i:min(i+chunk, len(items))]); err != nil {
			return judge.Reading{}, err
		}
	}
	if err := read(t.tables, items); err != nil {
		return judge.Reading{}, err
	}
	t.record = t.recordOf(slices.Concat(t.log, t.answers))
	return judge.Read(&t.record, nil), nil
}

func (t *timed) recordOf(parts []transcript.Part) record.Set {
	return t.bank.Record(t.session.Console, &t.set.Set, t.session.Topology, parts)
}

// idleLook returns how long the question for a probe takes now that the set is over.
func (t *timed) idleLook(ctx context.Context) (time.Duration, error) {
	var times []time.Duration
	for i := range idleLooks {
		look, err := t.probe(ctx, t.set.Probes[i%len(t.set.Probes)])
		if err != nil {
			return 0, err
		}
		times = append(times, look.Answered-look.Asked)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

func readsOf(items []int64) *testset.Set {
	set := &testset.Set{}
	for _, item := range items {
		set.Commands = append(set.Commands, testset.Command{Kind: testset.Read, Item: item})
	}
	return set
}
