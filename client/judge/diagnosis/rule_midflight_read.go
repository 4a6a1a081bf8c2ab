package diagnosis

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file explains wrong reads in a mid-flight set, which injects faults while requests are under way. Say the leader
// n1 is cut off, the other nodes commit a debit that takes item 1 from 10 to 7, and n1 still answers a read with 10.
// The mistake is then that a deposed leader answers reads.
//
// The requests of such a set overlap, so no replay tells what a read should have returned. Instead this file takes the
// wrong read from the statements, the reports that package statement has made about each wrong item.

func init() { register(rule{name: "midflight_read", rank: rankAnswers, find: findMidflightRead}) }

// findMidflightRead returns one explanation for all wrong reads of a mid-flight set. The explanation shows the clearest
// of these reads. It returns nil for other sets, if no read is certainly wrong, or if final balances are wrong too.
func findMidflightRead(e *evidence, _ *theory) []explanation {
	// A read is proven wrong if it is wrong whether the unanswered transfers have committed or not.
	wrong := e.statements.clearest(func(s *result.Statement) bool { return s.Read.Proven })
	// If a balance is wrong, a read of it is wrong too, and that is no second mistake.
	balancesAreWrong := e.failedChecks(onnodes.KindCommittedBalance) != nil ||
		e.failedChecks(onnodes.KindAgreement) != nil
	if !e.hasMidflightFaults() || wrong == nil || balancesAreWrong {
		return nil
	}

	read := readOfStatement(e, wrong)
	isFinalRead := read.Command.Line == 0 // the runner's own reads are on no line of the test set
	return []explanation{{
		mistake: mistakeOfMidflightRead(e, wrong, read),
		checks:  slices.Concat(e.failedChecks(onnodes.KindSerialisable), e.failedChecks(onnodes.KindFinalRead)),
		line:    read.Command.Line,
		items:   []int64{wrong.Item},
		text:    textfmt.If(isFinalRead, "at the end, ") + wrong.Title,
	}}
}

// mistakeOfMidflightRead returns whether the wrong read of a statement was stale, dirty or just wrong. A stale read is
// blamed on a deposed leader if the answering node had led before, and was cut off during the read.
func mistakeOfMidflightRead(e *evidence, s *result.Statement, read *record.Call) *mistake {
	m := staleOrDirty(s.Read.Stale, s.Read.Dirty)
	if m == staleRead && e.index.IsolatedDuring(read.Node, read.Start, read.End) && e.hadLedBefore(read) {
		return deposedRead
	}
	return m
}

// readOfStatement returns the call of the wrong read that a statement is about. The reads with which the runner ends a
// set are not among the calls, so for such a read it returns a call that has only the answering node and the time.
func readOfStatement(e *evidence, s *result.Statement) *record.Call {
	if blamesCommand := len(s.Marks) > 0 && s.Marks[0].Effect == "wrong-read"; blamesCommand {
		return e.index.CallOfCommand[s.Marks[0].Command]
	}

	firstNode := cmp.Or(s.Nodes...) // "" if the statement names none
	return &record.Call{Reply: outcome.Reply{Node: firstNode}, Start: e.set.Ended, End: e.set.Ended}
}
