package harness

import (
	"context"
	"errors"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/record"
	"paxbank/client/transcript"
)

// This file has what a grading needs to tell a bank that hangs from a description that does not fit.

// maxExtension bounds the wait beyond a deadline, unless that is long itself.
const maxExtension = 3 * time.Minute

// extendDeadline lets a graded program outlast its deadline. A second attempt would give a rare deadlock a second chance.
func (c *consoleRun) extendDeadline(ctx context.Context) {
	if !c.Graded {
		return
	}
	deadline := c.Console.Deadline
	extra := max(2*deadline, min(graceDeadlines*deadline, maxExtension))
	c.session.Extension = func() (time.Duration, func()) {
		return extra, c.Machine.Repeat(ctx, false) // the wait costs no time of the later sets
	}
}

func (s *consoleSet) awaitAgain(ctx context.Context) error {
	if err := s.AwaitAgain(ctx); err != nil {
		return err
	}
	s.hung = false
	return s.settle(ctx)
}

// noteUnanswered records that a graded program has hung or quit in the set at position i.
func (s *consoleSet) noteUnanswered(i int) {
	c, r := s.c, s.record.Console
	if !c.Graded || r.Exit != "" {
		return
	}
	late, isLate := errors.AsType[*operator.TimeoutError](s.failed)
	_, ended := errors.AsType[*operator.EndedError](s.failed)
	switch {
	case isLate && s.Hung():
		r.Unanswered = late.Reason()
	case ended, r.Read == 0 && c.session != nil && s.Ended() && c.hasFurtherSet(i):
		r.Unanswered, r.Quit = "it ended before it had shown the balances", true
	}
}

// hasFurtherSet reports whether a program was started for the set at position i with a file that goes on after it.
// Otherwise it may end there.
func (c *consoleRun) hasFurtherSet(i int) bool {
	whole := c.operator.TestSet
	padded := len(transcript.Padded(c.plan.File, whole, whole, len(c.plan.File.Sets)+1, c.plan.Sets[i].Topology)) > len(whole)
	return padded && i == c.first && c.Console.RestartEachSet && !c.Console.RunsWholeFile()
}

func (s *consoleSet) showsThatItWorks() bool {
	if s.c.operator.Known().Standing() == trust.Proven {
		return true
	}
	return s.record.Console.Read > 0 && s.c.verdict(&s.record).Verdict != judge.Unknown
}

func (c *consoleRun) hasWorked() bool {
	return slices.ContainsFunc(c.res.Run.Sets, func(set record.Set) bool { return set.Console != nil && set.Console.Worked })
}
