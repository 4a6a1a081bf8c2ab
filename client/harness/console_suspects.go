package harness

import (
	"context"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file keeps a misread number from deciding a verdict. paxbank finds balances in the output of a student's client
// program by patterns. The line "n1: 10" may be a balance, but it may also be the length of n1's log. Such a number is
// a suspect until something has proven that its pattern shows balances.

// decisiveSuspects returns the numbers in the program's output that were read as balances but may be something else, if
// the set passes or fails with them and would get another verdict without them. Otherwise, or if the set broke off, it
// returns nil.
func (s *consoleSet) decisiveSuspects() []record.Printed {
	knownPatterns := s.operator.Console.LinePatterns // some may have been proven since the output was read
	suspects := s.reading.WithLinePatterns(knownPatterns).Suspects()
	if suspects == nil || s.failure != nil {
		return nil
	}

	verdictWith := s.setJudge.previewWithExpected(&s.record).Verdict
	verdictWithout := s.setJudge.previewWithExpected(&s.reading.Without(suspects).Record).Verdict
	if verdictWith == verdictWithout || verdictWith == result.Unknown {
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
	s.operator.TestLinePatterns(ctx, suspects, downNodes) // runs the trial set
	s.readOutputAgain()

	if stillSuspect := s.decisiveSuspects(); stillSuspect != nil {
		previous := s.record
		s.setRecord(s.reading.Doubted(stillSuspect))
		copyObservations(&s.record, &previous)
	}
}
