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

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/rest"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
)

// consoleSet is one set of a console: it says what its readings mean, and makes its record.
type consoleSet struct {
	*operator.Run
	c   *consoleRun
	set *plan.Set

	reading  *transcript.Reading
	record   record.Set
	assessed func() judge.Reading // what the wait makes of record

	hung     bool    // the client has not ended the set by the deadline
	lockFree bool    // its transfers were typed so that none can have met a lock
	replay   bool    // to rebuild kept balances
	before   *ending // how the set ended before, if it is replayed and did not pass
	sharing  sharing
	failed   error // why the program cannot go on
}

// ending is what the wait for a set that did not pass has come to.
type ending struct {
	balances map[rest.Balance]bool
	changed  time.Duration
}

// observe runs the set at position i in the present session.
func (c *consoleRun) observe(ctx context.Context, i int) *consoleSet {
	s := &consoleSet{c: c, set: &c.plan.Sets[i], replay: c.plan.KeepState && i < len(c.res.Verdicts)}
	if s.replay {
		c.do("replaying set %d", s.set.Number)
	} else {
		c.do("set %d", s.set.Number)
	}
	if e, failed := c.endings[i]; failed && s.replay {
		s.before = &e
	}
	started := time.Since(c.res.Run.Started)
	s.failed = s.fill(ctx, i)
	s.noteUnanswered(i)
	s.record.Started, s.record.Ended = started, time.Since(c.res.Run.Started)
	if s.Outlasted() {
		s.record.Console.Outlasted = c.Console.Deadline
	}
	s.sharing, c.since = c.sharing(c.since, c.excuse()), time.Now()
	c.logSet(c.output, &s.record, &judge.SetVerdict{Verdict: s.assessed().Verdict})
	s.keepProjectLogs()
	return s
}

// graceDeadlines bounds the wait for a slow set in a run without a limit.
const graceDeadlines = 9

// grace returns how long a set is awaited beyond the deadline. With kept balances, the later sets depend on it. A
// part of the run's limit is left, so that a program that hangs still gets its results.
func (c *consoleRun) grace() time.Duration {
	switch {
	case !c.plan.KeepState || c.unfit():
		return 0
	case c.Limit == 0:
		return graceDeadlines * c.Console.Deadline
	}
	left := c.Limit*4/5 - time.Since(c.res.Run.Started) - c.Console.Deadline
	return max(left, 0).Round(time.Second)
}

// typesInTurn reports whether a transfer of the set at position i waits for the earlier ones with its items. With
// local execution, the balances do not show when one has ended.
func (c *consoleRun) typesInTurn(i int) bool {
	return c.Console.Type != nil && !c.atOnce && !timed(c.plan, i) && !c.plan.Rules.LocalExecution
}

// fill fills in the record. The error says why the program cannot go on.
func (s *consoleSet) fill(ctx context.Context, i int) (err error) {
	c, given := s.c, s.set.Set
	numbers := c.numbersInFile()
	if at := slices.Index(c.given, given.Number); at >= 0 { // the plan may have grown
		given.Number = numbers[at]
	}
	// A client may wait without limit for a cluster that has no majority. The nodes can still be asked.
	clientMayHang := !c.Console.AsksClient() && !c.plan.KeepState
	c.session.Grace, c.session.Extension = c.grace(), nil
	if !clientMayHang {
		c.extendDeadline(ctx)
	}
	bank, at := s.set.Topology, operator.Position{First: i == c.first, Last: i == c.last, Among: numbers}
	if c.typesInTurn(i) {
		kept := c.bank.Record(c.Console, &testset.Set{}, bank, nil).StartBalances
		s.Run, s.lockFree, err = operator.GiveInTurn(ctx, c.session, &given, bank, at, kept)
	} else {
		s.Run, err = c.session.Give(ctx, &given, bank, at)
	}
	_, s.hung = errors.AsType[*operator.TimeoutError](err)
	c.extendDeadline(ctx)
	switch {
	case err == nil:
		err = s.settle(ctx)
	case s.hung && clientMayHang:
		if s.settle(ctx) == nil && !s.assessed().Mendable {
			return c.stop()
		}
		if c.Graded && c.Console.Type == nil {
			err = s.awaitAgain(ctx)
		}
	}
	if err == nil {
		return nil
	}
	s.Answers = []transcript.Part{{Asked: true}} // balances that have not settled prove nothing
	s.read()
	s.record.Console.End = s.LastLines()
	if ctx.Err() == nil {
		s.explain(err)
	}
	return err
}

// read makes the record of the output so far.
func (s *consoleSet) read() {
	s.c.bank.Wanted = s.items()
	s.c.bank.Rules.NoLockAborts = s.c.plan.Rules.NoLockAborts || s.lockFree
	s.reading = s.c.bank.Read(s.c.operator.Console, &s.set.Set, s.set.Topology, s.Parts())
	s.keep(s.reading.Record)
}

func (s *consoleSet) keep(r record.Set) {
	s.record, s.assessed = r, sync.OnceValue(func() judge.Reading { return s.c.assess(&r) })
}

// reread makes the record again, with all that is known by now.
func (s *consoleSet) reread() {
	old := s.record
	s.read()
	s.restore(&old)
}

// restore gives the record what an earlier one had besides the output.
func (s *consoleSet) restore(old *record.Set) {
	r, c, was := &s.record, s.record.Console, old.Console
	r.Started, r.Ended, r.Problems = old.Started, old.Ended, old.Problems
	c.End, c.Exit, c.Crashed, c.Outlasted = was.End, was.Exit, was.Crashed, was.Outlasted
	c.Doubt, c.NoEffect = cmp.Or(was.Doubt, c.Doubt), was.NoEffect
	c.Unanswered, c.Quit, c.Untested = was.Unanswered, was.Quit, was.Untested
}

// settle asks until the balances rest.
func (s *consoleSet) settle(ctx context.Context) error {
	deadline, crash := s.c.Console.Deadline, ""
	end, err := s.Rest(ctx, deadline, func(waited time.Duration) (rest.Reading, error) {
		err := s.Ask(ctx, s.items())
		s.read()
		balances := operator.Balances(s.record.Console.Balances)
		return rest.Reading{Balances: balances, Outlook: func() rest.Outlook {
			if crash = s.crashOnScreen(); crash != "" {
				return rest.Final
			}
			return s.outlook(balances, waited)
		}}, err
	})
	if end == rest.Earlier {
		crash = s.crashOnScreen()
		s.read()
	}
	switch {
	case err != nil:
		return err
	case crash != "":
		return &operator.CrashError{Process: "a server", How: "it no longer shows balances", End: crash}
	case end == rest.Restless && s.wrongAfterAnyDelay():
		// The last reading counts, and fails the set.
	case end == rest.Restless:
		s.record.Console.Doubt = fmt.Sprintf("the balances were still changing after %s; if the set needs more time, raise `deadline`", deadline)
	case end == rest.Abandoned && !s.replay:
		s.record.Console.Doubt = "the balances were not right yet, and other programs had held up the bank"
	case s.CutShort() && s.assessed().Verdict == judge.Fail && s.assessed().Mendable:
		s.record.Console.Doubt = fmt.Sprintf("the set was still running when `on_timeout` was typed after %s; raise `deadline`", deadline)
	}
	return nil
}

// assessedWithoutSuspects judges the last reading. If no delay explains it, the numbers that may be no balances are left
// out: such a number must not end the wait for those that are.
func (s *consoleSet) assessedWithoutSuspects() judge.Reading {
	judged := s.assessed()
	if judged.Verdict == judge.Fail && !judged.Mendable {
		if suspects := s.reading.Suspects(); suspects != nil {
			return s.c.assess(&s.reading.Without(suspects).Record)
		}
	}
	return judged
}

// wrongAfterAnyDelay reports whether the last reading has a balance that no right bank shows, however slow it is.
func (s *consoleSet) wrongAfterAnyDelay() bool {
	judged := s.assessedWithoutSuspects()
	return judged.Verdict == judge.Fail && !judged.Mendable
}

// outlook says what more time can do to a reading that has come twice.
func (s *consoleSet) outlook(balances map[rest.Balance]bool, waited time.Duration) rest.Outlook {
	c, judged := s.c, s.assessedWithoutSuspects()
	cannotChange := c.unfit() || s.hung || s.WentOn() || s.Ended() && !c.Console.HasProcesses()
	// The verdict of a replayed set stands, so it only has to get as far as it did.
	asBefore := s.before != nil && maps.Equal(balances, s.before.balances)
	switch {
	case cannotChange, asBefore, judged.Verdict == judge.Pass && s.concluded(&judged):
		return rest.Final
	case judged.Verdict == judge.Pass:
		return rest.Provisional
	case judged.Verdict == judge.Unknown: // an answer may have been late, or a table lists an item only once it has changed
		return rest.Incomplete
	case !judged.Mendable, s.CutShort(), c.idle != 0 && c.bank.Unchanged(&s.record):
		return rest.Final
	case s.willBeRepeated(), s.before != nil && waited >= 2*s.before.changed:
		return rest.Doomed
	}
	return rest.Pending
}

// willBeRepeated reports whether a first try cannot count as it is. The next one has the whole deadline.
func (s *consoleSet) willBeRepeated() bool {
	c := s.c
	first := c.try == firstTry && !s.replay && !c.Once && c.Before == nil
	return first && s.assessed().Void && c.sharing(c.since, c.excuse()) == heldUp
}

// concluded reports whether every transfer of a set that passes has committed or is known to be over.
func (s *consoleSet) concluded(judged *judge.Reading) bool {
	mayStillCommit := func(i int) bool { return !transcript.Refused(s.record.Console, i) }
	return s.Concluded() || !slices.ContainsFunc(judged.LeftOut, mayStillCommit)
}

// facts returns what the operator needs to know of the set at position i.
func (s *consoleSet) facts(i int) trust.Set {
	c, r := s.c, &s.record
	c.operator.Prove(s.reading.Proves())
	judged := c.verdict(r)
	// A calibration tells whether the nodes were misnamed, or the bank has put a balance on the wrong node.
	misnamed := judged.Verdict != judge.Pass && c.operator.Console.MayMisnameNodes(s.Parts(), r.Topology)
	return trust.Set{
		Passed: judged.Verdict == judge.Pass, Failed: judged.Verdict == judge.Fail, Mendable: judged.Mendable,
		Crashed: r.Console.Crashed != "", ShowsItRan: transcript.ShowsItRan(r), Read: r.Console.Read > 0, Unchanged: c.bank.Unchanged(r),
		First: i == c.first, Announced: c.Console.Announces(s.Log, r.Set.Number), Suspects: misnamed || s.suspects() != nil,
	}
}

// suspects returns the balances that may have been misread, if the verdict rests on them.
func (s *consoleSet) suspects() []record.Printed {
	c := s.c
	suspects := s.reading.WithForms(c.operator.Console.Forms).Suspects()
	if suspects == nil || s.failed != nil {
		return nil
	}
	with, without := c.verdict(&s.record).Verdict, c.verdict(&s.reading.Without(suspects).Record).Verdict
	if with == without || with == judge.Unknown {
		return nil
	}
	return suspects
}

// testSuspects lets only proven forms decide the set.
func (s *consoleSet) testSuspects(ctx context.Context) {
	suspects := s.suspects()
	if suspects == nil {
		return
	}
	var down []string
	for _, n := range s.record.Nodes {
		if !n.Live {
			down = append(down, n.ID)
		}
	}
	s.c.operator.TestForms(ctx, suspects, down)
	s.reread()
	if suspects = s.suspects(); suspects != nil {
		old := s.record
		s.keep(s.reading.Doubted(suspects))
		s.restore(&old)
	}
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
	if !missing || s.Console.OneReplica || s.assessed().Verdict == judge.Pass {
		return ""
	}
	var text strings.Builder
	for _, p := range s.Log {
		text.WriteString(p.Text)
	}
	return cmp.Or(transcript.Crash(text.String()), s.PrintedCrash())
}

// explain records why the set could not be finished.
func (s *consoleSet) explain(err error) {
	c := s.record.Console
	if operator.Exited(err) {
		// A limit ends all processes, so the one whose end was seen first is not to blame.
		if c.Exit = string(operator.EndAtLimit(s.Session)); c.Exit != "" {
			return
		}
	}
	var reason interface{ Reason() string }
	crash, crashed := errors.AsType[*operator.CrashError](err)
	ended, exited := errors.AsType[*operator.EndedError](err)
	switch {
	case crashed:
		c.Crashed, c.Exit, c.End = crash.Process, string(crash.How), crash.End
	case exited && ended.How != sandbox.Success:
		c.Exit = string(ended.How)
	case errors.As(err, &reason) && s.Outlasted():
		s.record.Problems = []record.Problem{{Kind: record.NoPrompt, Text: "it outlasted `deadline`: " + reason.Reason()}}
	case errors.As(err, &reason):
		s.record.Problems = []record.Problem{{Kind: record.NoPrompt, Text: reason.Reason()}}
	default:
		_, untyped := errors.AsType[*operator.UntypedError](err)
		_, limited := errors.AsType[*operator.LimitError](err)
		c.Doubt, c.Untested = err.Error(), untyped || limited
	}
}

// items returns the items that the set and its expected rows name, and those of earlier transfers
// that may commit now.
func (s *consoleSet) items() []int64 {
	all := testset.Set{Commands: slices.Concat(s.set.Commands, s.c.bank.Pending())}
	for i := range s.c.plan.Expected {
		if e := &s.c.plan.Expected[i]; e.Check == testset.CheckBalance && e.Applies(s.set.Number) {
			all.Commands = append(all.Commands, testset.Command{Kind: testset.Read, Item: e.Item})
		}
	}
	return transcript.Items(&all, s.set.Topology)
}
