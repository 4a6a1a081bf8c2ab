package harness

import (
	"cmp"
	"slices"
	"sync"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// consoleSet is one execution of a set on a console, which is a student's own client program. It has what the program
// printed, and makes the record from that: a line such as "n1: 10" becomes a balance of node n1. The record is made
// anew whenever there is more output, or paxbank has learned more about which lines show balances.
type consoleSet struct {
	plan        *plan.Plan
	description *transcript.Console // what to type and how to read the output, as the user gave it
	setJudge    *setJudge
	operator    *operator.Operator // types and reads, and knows the patterns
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
	// preview returns the record's preliminary verdict, and whether more time can change it. It is computed once for
	// each record, because judging takes long.
	preview func() judge.Reading

	interference interference // whether other sets or runs have slowed the set down
	failure      error        // why the program cannot go on, or nil
}

// executionPurpose says why a set is executed.
type executionPurpose int

const (
	forVerdict executionPurpose = iota
	// forReplay is for a set that already has its verdict, and only runs to rebuild the balances for a later set.
	forReplay
)

// passesSoFar reports whether the balances that were read last pass the set.
func (s *consoleSet) passesSoFar() bool { return s.preview().Verdict == result.Pass }

// mayStillTurnRight reports whether the balances that were read last do not pass the set, but transfers or messages
// under way could still make them right.
func (s *consoleSet) mayStillTurnRight() bool { return s.preview().MayStillPass }

// readOutput parses what the student's program has printed so far, and replaces the set's record with the result.
func (s *consoleSet) readOutput() {
	reader := &s.bank.reader
	reader.Wanted = s.relevantItems()
	reader.Rules.NoLockAborts = s.plan.Rules.NoLockAborts || s.noLockConflicts

	s.reading = reader.Read(s.operator.Console, &s.planned.Set, s.planned.Topology, s.run.Parts())
	s.setRecord(s.reading.Record)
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
	s.preview = sync.OnceValue(func() judge.Reading { return s.setJudge.previewWithoutExpected(&r) })
}

// copyObservations copies the fields that parsing a program's output cannot restore from one record of a set to
// another: the start and end times, the problems, whether the program exited, crashed or hung, and the notes on why its
// output may not be trusted. to keeps its own Console.Doubt if from has none.
func copyObservations(to, from *record.Set) {
	to.Started = from.Started
	to.Ended = from.Ended
	to.Problems = from.Problems
	to.Stall = from.Stall
	to.Crashes = from.Crashes
	to.EndedBy, to.Unfinished = from.EndedBy, from.Unfinished

	to.Console.End = from.Console.End
	to.Console.Exit = from.Console.Exit
	to.Console.Crashed = from.Console.Crashed
	to.Console.Exception = from.Console.Exception
	to.Console.Replies = from.Console.Replies
	to.Console.Outlasted = from.Console.Outlasted
	to.Console.ForcedEnd = from.Console.ForcedEnd
	to.Console.WaitRanOut = from.Console.WaitRanOut
	to.Console.AtLimit = from.Console.AtLimit
	to.Console.Unanswered = from.Console.Unanswered
	to.Console.Quit = from.Console.Quit

	to.Console.Doubt = cmp.Or(from.Console.Doubt, to.Console.Doubt)
	to.Console.DoubtKind = from.Console.DoubtKind
	to.Console.DoubtExit = from.Console.DoubtExit
	to.Console.NoEffect = from.Console.NoEffect
	to.Console.Untested = from.Console.Untested
}

// relevantItems returns the items whose balances the verdict needs: the items that the set or its expected rows name,
// and the items of earlier transfers that may still commit.
func (s *consoleSet) relevantItems() []int64 {
	commands := slices.Concat(s.planned.Commands, s.bank.reader.Pending())

	// transcript.Items collects the items of commands, so each expected balance is added as a read of its item.
	for i := range s.plan.Expected {
		expected := &s.plan.Expected[i]
		if expected.Check == testset.CheckBalance && expected.Applies(s.planned.Number) {
			commands = append(commands, testset.Command{Kind: testset.Read, Item: expected.Item})
		}
	}
	return transcript.Items(&testset.Set{Commands: commands}, s.planned.Topology)
}

// summaryForOperator returns the facts from which paxbank decides whether to accept a set's output or run the set
// again: whether it passes or fails, whether the program crashed, whether balances were read and have changed, and
// whether numbers or nodes may have been misread. isFirstAfterStart says that the program had run no set before.
func (s *consoleSet) summaryForOperator(isFirstAfterStart bool) trust.Set {
	r := &s.record
	preview := s.setJudge.previewWithExpected(r)
	passed := preview.Verdict == result.Pass

	// Only a trial set with known results can tell whether paxbank has mixed up the nodes, or the bank has a balance on
	// the wrong one.
	nodesMayBeMixedUp := !passed && s.operator.Console.MayMisnameNodes(s.run.Parts(), r.Topology)

	return trust.Set{
		Passed:     passed,
		Failed:     preview.Verdict == result.Fail,
		Mendable:   preview.MayStillPass, // more time could change the verdict
		Crashed:    r.Console.Crashed != "",
		ShowsItRan: transcript.ShowsItRan(r), // the output proves by itself that the set was run
		Read:       r.Console.Read > 0,
		Unchanged:  s.bank.reader.Unchanged(r),
		First:      isFirstAfterStart,
		Announced:  s.description.Announces(s.run.Log, r.Set.Number), // the program has printed the set's number
		Suspects:   nodesMayBeMixedUp || s.decisiveSuspects() != nil,
	}
}

// showsThatDescriptionWorks reports whether paxbank evidently types the right commands into a student's program and
// reads its output correctly. That is so if a trial set or an earlier set has proved it, or this set has shown enough
// balances to pass or fail.
func (s *consoleSet) showsThatDescriptionWorks() bool {
	if descriptionIsProven(s.operator) {
		return true
	}
	return s.record.Console.Read > 0 && s.setJudge.previewWithExpected(&s.record).Verdict != result.Unknown
}
