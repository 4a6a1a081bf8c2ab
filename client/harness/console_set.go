package harness

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
)

// consoleSet is one execution of a set on a console, which is a student's own client program. It has what the program
// printed, and makes the record from that.
//
// paxbank finds balances in the output by patterns, such as "n1: 10". A balance is suspect if nothing has proven yet
// that its pattern shows balances and not other numbers. A suspect balance must not decide a verdict.
type consoleSet struct {
	plan        *plan.Plan
	description *transcript.Console // what to type and how to read the output, as the user gave it
	setJudge    *setJudge
	operator    *operator.Operator // types and reads, and knows the patterns (it calls them forms)
	bank        *consoleBank       // knows the earlier sets

	position int
	planned  *plan.Set
	// isReplay says that the set already has its verdict, and only runs to rebuild kept balances.
	isReplay bool

	// run has the output of the program since the set began, and can ask it for balances.
	run *operator.Run
	// noLockConflicts says that the transfers were typed so that none can have met the lock of another.
	noLockConflicts bool

	// reading is the latest interpretation of the output, with the pattern of each balance. record is made from it.
	reading *transcript.Reading
	record  record.Set
	// assessment returns the record's preliminary verdict, and whether more time can change it. It is computed once.
	assessment func() judge.Reading

	interference interference // whether other sets or runs have slowed the set down
	failure      error        // why the program cannot go on, or nil
}

// readOutput parses what the student's program has printed so far, and replaces the set's record with the result.
func (s *consoleSet) readOutput() {
	reader := &s.bank.reader
	reader.Wanted = s.relevantItems()
	reader.Rules.NoLockAborts = s.plan.Rules.NoLockAborts || s.noLockConflicts

	s.reading = reader.Read(s.operator.Console, &s.planned.Set, s.planned.Topology, s.run.Parts())
	s.setRecord(s.reading.Record)
}

// readWithoutBalances makes the record of a set that has broken off. It leaves out the balances, which prove nothing
// unless they have settled, and adds the last lines of the output.
func (s *consoleSet) readWithoutBalances() {
	s.run.Answers = []transcript.Part{{Asked: true}} // one empty answer
	s.readOutput()
	s.record.Console.End = s.run.LastLines()
}

// readOutputAgain parses the output of a finished set again, with the patterns for balances that are known by now, and
// replaces its record. It keeps the old record's times, problems, notes on how the program ended, and any reason not to
// trust the output.
func (s *consoleSet) readOutputAgain() {
	previous := s.record
	s.readOutput()
	copyObservations(&s.record, &previous)
}

// setRecord replaces the record of the set, and arranges for its preliminary verdict to be computed anew on the next
// use.
func (s *consoleSet) setRecord(r record.Set) {
	s.record = r
	s.assessment = sync.OnceValue(func() judge.Reading { return s.setJudge.previewWithoutExpected(&r) })
}

// copyObservations copies the fields that parsing a program's output cannot restore from one record of a set to
// another: the start and end times, the problems, whether the program exited, crashed or hung, and the notes on why its
// output may not be trusted. to keeps its own Console.Doubt if from has none.
func copyObservations(to, from *record.Set) {
	to.Started = from.Started
	to.Ended = from.Ended
	to.Problems = from.Problems

	to.Console.End = from.Console.End
	to.Console.Exit = from.Console.Exit
	to.Console.Crashed = from.Console.Crashed
	to.Console.Outlasted = from.Console.Outlasted
	to.Console.Unanswered = from.Console.Unanswered
	to.Console.Quit = from.Console.Quit

	to.Console.Doubt = cmp.Or(from.Console.Doubt, to.Console.Doubt)
	to.Console.NoEffect = from.Console.NoEffect
	to.Console.Untested = from.Console.Untested
}

// relevantItems returns the items whose balances the verdict needs: the items that the set or its expected rows name,
// and the items of earlier transfers that may still commit.
func (s *consoleSet) relevantItems() []int64 {
	commands := slices.Concat(s.planned.Commands, s.bank.reader.Pending())
	for i := range s.plan.Expected {
		expected := &s.plan.Expected[i]
		if expected.Check == testset.CheckBalance && expected.Applies(s.planned.Number) {
			commands = append(commands, testset.Command{Kind: testset.Read, Item: expected.Item})
		}
	}
	return transcript.Items(&testset.Set{Commands: commands}, s.planned.Topology)
}

// recordFailure notes in the record why the set broke off: a resource limit, a crash, an exit, a missing prompt, or a
// reason that is not the program's fault.
func (s *consoleSet) recordFailure(err error) {
	console := s.record.Console

	// A resource limit kills all processes, so the one whose end was seen first is not to blame.
	if operator.Exited(err) {
		console.Exit = string(operator.EndAtLimit(s.run.Session))
		if console.Exit != "" {
			return
		}
	}

	crash, serverCrashed := errors.AsType[*operator.CrashError](err)
	exit, clientExited := errors.AsType[*operator.EndedError](err)
	noPrompt, promptIsMissing := errors.AsType[missingPromptError](err)
	switch {
	case serverCrashed:
		console.Crashed = crash.Process
		console.Exit = string(crash.How)
		console.End = crash.End
	case clientExited && exit.How != sandbox.Success:
		console.Exit = string(exit.How)
	case promptIsMissing:
		text := noPrompt.Reason()
		if s.run.Outlasted() {
			text = "it outlasted `deadline`: " + text
		}
		s.record.Problems = []record.Problem{{Kind: record.NoPrompt, Text: text}}
	default:
		// This is not held against the program. Untested says that paxbank could not type the set, or met a limit of
		// its own.
		console.Doubt = err.Error()
		console.Untested = isError[*operator.UntypedError](err) || isError[*operator.LimitError](err)
	}
}

// missingPromptError is an error of the operator for a prompt that never came, because of a timeout or an exit.
type missingPromptError interface {
	error
	// Reason returns the message without the text on the screen.
	Reason() string
}

// summaryForOperator returns the facts from which paxbank decides whether to accept a set's output or run the set
// again: whether it passes or fails, whether the program crashed, whether balances were read and have changed, and
// whether numbers or nodes may have been misread. isFirstAfterStart says that the program had run no set before.
func (s *consoleSet) summaryForOperator(isFirstAfterStart bool) trust.Set {
	r := &s.record
	preview := s.setJudge.previewWithExpected(r)
	passed := preview.Verdict == judge.Pass

	// Only a trial set with known results can tell whether paxbank has mixed up the nodes, or the bank has a balance on
	// the wrong one.
	nodesMayBeMixedUp := !passed && s.operator.Console.MayMisnameNodes(s.run.Parts(), r.Topology)

	return trust.Set{
		Passed:     passed,
		Failed:     preview.Verdict == judge.Fail,
		Mendable:   preview.Mendable, // more time could change the verdict
		Crashed:    r.Console.Crashed != "",
		ShowsItRan: transcript.ShowsItRan(r),
		Read:       r.Console.Read > 0,
		Unchanged:  s.bank.reader.Unchanged(r),
		First:      isFirstAfterStart,
		Announced:  s.description.Announces(s.run.Log, r.Set.Number),
		Suspects:   nodesMayBeMixedUp || s.decisiveSuspects() != nil,
	}
}

// decisiveSuspects returns the numbers in the program's output that were read as balances but may be something else, if
// the set passes or fails with them and would get another verdict without them. Otherwise, or if the set broke off, it
// returns nil.
func (s *consoleSet) decisiveSuspects() []record.Printed {
	suspects := s.reading.WithForms(s.operator.Console.Forms).Suspects()
	if suspects == nil || s.failure != nil {
		return nil
	}

	verdictWith := s.setJudge.previewWithExpected(&s.record).Verdict
	verdictWithout := s.setJudge.previewWithExpected(&s.reading.Without(suspects).Record).Verdict
	if verdictWith == verdictWithout || verdictWith == judge.Unknown {
		return nil
	}
	return suspects
}

// verifySuspectBalances checks numbers in the output that may not be balances, if they decide the verdict. It runs a
// small trial set to test the patterns that matched them, and updates the record. If they are still in doubt, the
// record says so, and they cost no points.
func (s *consoleSet) verifySuspectBalances(ctx context.Context) {
	suspects := s.decisiveSuspects()
	if suspects == nil {
		return
	}

	// A program may print other things while nodes are down, so the trial set takes the same nodes down.
	var downNodes []string
	for _, node := range s.record.Nodes {
		if !node.Live {
			downNodes = append(downNodes, node.ID)
		}
	}
	s.operator.TestForms(ctx, suspects, downNodes)
	s.readOutputAgain()

	if stillSuspect := s.decisiveSuspects(); stillSuspect != nil {
		previous := s.record
		s.setRecord(s.reading.Doubted(stillSuspect))
		copyObservations(&s.record, &previous)
	}
}

// showsThatDescriptionWorks reports whether paxbank evidently types the right commands into a student's program and
// reads its output correctly. That is so if a trial set or an earlier set has proved it, or this set has shown enough
// balances to pass or fail.
func (s *consoleSet) showsThatDescriptionWorks() bool {
	if descriptionIsProven(s.operator) {
		return true
	}
	return s.record.Console.Read > 0 && s.setJudge.previewWithExpected(&s.record).Verdict != judge.Unknown
}
