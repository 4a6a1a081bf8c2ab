package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
)

const (
	// minReadings are made also after the deadline: asking for many items can take that long.
	minReadings = 3
	// maxUnknown is how often a reading is repeated that lacks balances: for about ten times `settle`.
	maxUnknown = 6
	// leftOutSettles is how many times `settle` a transfer must stay without effect, unless the program says
	// that it is done with it. That covers usual retries, and a timeout after which a bank commits wrongly.
	leftOutSettles = 8
	// maxBackoff bounds the pause between readings that stay the same, which load the bank.
	maxBackoff = 5 * time.Second
	// maxOldAnswer is the size up to which an outdated answer is kept for the messages between its lines.
	maxOldAnswer = 4 << 10
)

// consoleSet runs one set and reads its balances until they can be judged.
type consoleSet struct {
	*consoleRun
	set      *plan.Set
	log      []transcript.Part // what was printed besides the latest answers
	answers  []transcript.Part
	record   record.Set
	parts    []transcript.Part    // that record was read from
	assessed func() judge.Reading // what the loop makes of record
	hung     bool                 // the client has not ended the set by the deadline
	replay   bool                 // to rebuild kept balances
	replays  *ending              // how the set ended before, if it is replayed and did not pass
	moved    time.Duration        // from the first reading until the last change
	sharing  sharing
	failed   error // why the program cannot go on
}

// ending is what the wait for a set that did not pass has come to.
type ending struct {
	balances map[record.Printed]bool
	moved    time.Duration
}

// observe runs the set at position i in the present session.
func (c *consoleRun) observe(ctx context.Context, i int) *consoleSet {
	s := &consoleSet{consoleRun: c, set: &c.plan.Sets[i], replay: c.plan.KeepState && i < len(c.res.Verdicts)}
	if s.replay {
		c.do("replaying set %d", s.set.Number)
		if e, failed := c.endings[i]; failed {
			s.replays = &e
		}
	} else {
		c.do("set %d", s.set.Number)
	}
	started := time.Since(c.res.Run.Started)
	s.failed = s.fill(ctx, i)
	s.record.Started, s.record.Ended = started, time.Since(c.res.Run.Started)
	s.sharing, c.since = c.sharing(c.since, c.excuse()), time.Now()
	return s
}

// fill fills in the record. The error says why the program cannot go on.
func (s *consoleSet) fill(ctx context.Context, i int) (err error) {
	given := s.set.Set
	if s.renumbers() {
		given.Number = i - s.first + 1 // as in the file that the program has
	}
	if s.log, err = s.session.RunSet(ctx, &given, i == s.first, i == s.last); err == nil {
		err = s.settle(ctx)
	} else if _, s.hung = errors.AsType[*console.TimeoutError](err); s.hung && !s.Console.AsksClient() && !s.plan.KeepState {
		// A client may wait without limit for a cluster that has no majority. The nodes can still be asked.
		if s.settle(ctx) == nil && !s.assessed().Mendable {
			return s.closeSession()
		}
	}
	if err != nil {
		s.answers = []transcript.Part{{Asked: true}} // balances that have not settled prove nothing
		s.read()
		s.record.Console.End = transcript.End(string(s.session.Text()))
	}
	if err != nil && ctx.Err() == nil {
		s.explain(err)
	}
	return err
}

func (s *consoleSet) read() {
	s.keep(slices.Concat(s.log, s.answers))
}

// keep makes the record of an output.
func (s *consoleSet) keep(parts []transcript.Part) {
	s.bank.Wanted = s.items()
	r := s.bank.Record(s.Console, &s.set.Set, s.set.Topology, parts)
	s.record, s.parts, s.assessed = r, parts, sync.OnceValue(func() judge.Reading { return s.assess(&r) })
}

// reread makes the record again after the lines of its output were renumbered.
func (s *consoleSet) reread() {
	old := s.record
	s.keep(s.parts)
	r, c := &s.record, s.record.Console
	r.Started, r.Ended, r.Problems = old.Started, old.Ended, old.Problems
	c.End, c.Exit, c.Crashed, c.Doubt = old.Console.End, old.Console.Exit, old.Console.Crashed, old.Console.Doubt
}

// settle asks until two readings agree, and beyond that while pending transfers can still make a wrong
// state right: many consoles prompt before their transfers are done.
func (s *consoleSet) settle(ctx context.Context) error {
	settle, began := cmp.Or(s.Console.Settle, transcript.DefaultSettle), time.Now()
	var before map[record.Printed]bool
	var changed time.Time
	var passed []transcript.Part // a stable reading that is only being watched
	for readings, same := 1, 0; ; readings++ {
		if err := s.ask(ctx); err != nil {
			return err
		}
		now, late := balancesOf(s.record.Console), readings >= minReadings && time.Since(began) > s.Console.Deadline
		if passed != nil && onlyLacks(now, before) && s.crashOnScreen() == "" { // more questions must not cost a pass
			s.keep(passed)
			return nil
		}
		if same++; before == nil || !maps.Equal(before, now) {
			before, same, changed, passed = now, 0, time.Now(), nil
			s.moved = changed.Sub(began)
		}
		if same > 0 {
			lasting := same >= minReadings && time.Since(changed) >= leftOutSettles*settle
			if done, err := s.decide(same, lasting, late); done {
				return err
			}
			if lasting && s.willBeRepeated() {
				s.record.Console.Doubt = "the balances were not right yet, and other programs had held up the bank"
				return nil
			}
			// The verdict of a replayed set stands, so it only has to get as far as it did.
			if e := s.replays; e != nil && (maps.Equal(now, e.balances) || lasting && time.Since(began) >= 2*e.moved) {
				return nil
			}
			if passed == nil && s.assessed().Verdict == check.Pass {
				passed = s.parts
			}
			if passed != nil {
				s.detail(fmt.Sprintf("the balances must stay right, %s of %s", time.Since(changed).Round(time.Second), leftOutSettles*settle))
			} else {
				s.detail(fmt.Sprintf("waiting for pending transfers, %s of %s", time.Since(began).Round(time.Second), s.Console.Deadline))
			}
		} else if late && time.Since(began) > s.Console.Deadline+2*max(settle, maxBackoff) {
			s.record.Console.Doubt = fmt.Sprintf("the balances were still changing after %s; if the set needs more time, raise `deadline`", s.Console.Deadline)
			return nil
		}
		pause := min(time.Duration(same)*settle/2, maxBackoff)
		if passed != nil {
			pause = min(pause, leftOutSettles*settle-time.Since(changed))
		}
		if err := console.Sleep(ctx, max(settle, pause)); err != nil {
			return err
		}
	}
}

// decide reports whether a reading is final that has been repeated so many times. lasting: it has
// stayed the same for leftOutSettles.
func (s *consoleSet) decide(same int, lasting, late bool) (bool, error) {
	verdict := s.assessed().Verdict
	if reason := s.crashOnScreen(); reason != "" {
		return true, &console.CrashError{Process: "a server", How: "it no longer shows balances", End: reason}
	}
	switch {
	case s.unfit() || s.hung || s.session.Ended() && !s.Console.HasProcesses():
		return true, nil
	case verdict == check.Pass:
		return lasting || late || s.concluded(), nil
	case verdict == check.Unknown: // an answer may have been late, or a table lists an item only once it has changed
		return late || same >= maxUnknown, nil
	case !s.assessed().Mendable || s.idle != 0 && s.bank.Unchanged(&s.record):
		return true, nil
	case s.session.CutShort():
		s.record.Console.Doubt = fmt.Sprintf("the set was still running when `on_timeout` was typed after %s; raise `deadline`", s.Console.Deadline)
		return true, nil
	}
	return late, nil
}

// willBeRepeated reports whether a first try cannot count as it is. The next one has the whole deadline.
func (s *consoleSet) willBeRepeated() bool {
	first := !s.repeating && !s.replay && !s.Once && s.Before == nil
	return first && s.assessed().Verdict != check.Pass && s.consoleRun.sharing(s.since, s.excuse()) == heldUp
}

// concluded reports whether every transfer of a set that passes has committed or is known to be over.
func (s *consoleSet) concluded() bool {
	return s.session.Concluded() || !slices.ContainsFunc(s.assessed().LeftOut, func(i int) bool { return !transcript.Refused(s.record.Console, i) })
}

// ask replaces the answers by new ones, unless the program can no longer be asked.
func (s *consoleSet) ask(ctx context.Context) error {
	parts, err := s.session.Ask(ctx, s.set.Topology, s.items())
	if slices.ContainsFunc(parts, func(p transcript.Part) bool { return p.Asked }) {
		for _, p := range s.answers {
			if p.Asked = false; p.File == "" && len(p.Text) < maxOldAnswer {
				s.log = append(s.log, p)
			}
		}
		s.answers = nil
	}
	for _, p := range parts {
		if p.Asked {
			s.answers = append(s.answers, p)
		} else {
			s.log = append(s.log, p)
		}
	}
	s.read()
	return cmp.Or(err, s.session.Crashed())
}

// crashOnScreen returns why a server died that shares the client's terminal, or "". Programs survive
// many a stack trace, so a live node must also be missing from the answers.
func (s *consoleSet) crashOnScreen() string {
	t, r := s.set.Topology, &s.record
	shown, used := map[string]bool{}, map[int]bool{}
	for _, b := range r.Console.Balances {
		owner, _ := t.Items.Cluster(b.Item)
		shown[b.Node], used[owner] = true, true
	}
	missing := slices.ContainsFunc(r.LiveAtEnd, func(id string) bool {
		_, cluster, _ := t.Lookup(id)
		return used[cluster] && !shown[id]
	})
	if !missing || s.Console.OneReplica || s.assessed().Verdict == check.Pass {
		return ""
	}
	var text strings.Builder
	for _, p := range s.log {
		text.WriteString(p.Text)
	}
	return cmp.Or(transcript.Crash(text.String()), s.session.PrintedCrash())
}

// explain records why the set could not be finished.
func (s *consoleSet) explain(err error) {
	c := s.record.Console
	var reason interface{ Reason() string }
	crash, crashed := errors.AsType[*console.CrashError](err)
	ended, exited := errors.AsType[*console.EndedError](err)
	switch {
	case crashed:
		c.Crashed, c.Exit, c.End = crash.Process, string(crash.How), crash.End
	case exited && ended.How != sandbox.Success:
		c.Exit = string(ended.How)
	case errors.As(err, &reason):
		s.record.Problems = []record.Problem{{Kind: record.NoPrompt, Text: reason.Reason()}}
	default:
		c.Doubt = err.Error()
	}
}

// items returns the items that the set and its expected rows name, and those of earlier transfers
// that may commit now.
func (s *consoleSet) items() []int64 {
	all := testset.Set{Commands: slices.Concat(s.set.Commands, s.bank.Pending())}
	for i := range s.plan.Expected {
		if e := &s.plan.Expected[i]; e.Check == testset.CheckBalance && e.Applies(s.set.Number) {
			all.Commands = append(all.Commands, testset.Command{Kind: testset.Read, Item: e.Item})
		}
	}
	return transcript.Items(&all, s.set.Topology)
}

// onlyLacks reports whether a reading has fewer balances than an earlier one, and no others.
func onlyLacks(now, before map[record.Printed]bool) bool {
	for b := range now {
		if !before[b] {
			return false
		}
	}
	return len(now) < len(before)
}

// balancesOf returns the balances without the lines that showed them.
func balancesOf(c *record.Console) map[record.Printed]bool {
	all := map[record.Printed]bool{}
	for _, p := range c.Balances {
		all[record.Printed{Node: p.Node, Item: p.Item, Balance: p.Balance}] = true
	}
	return all
}
