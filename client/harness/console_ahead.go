package harness

import (
	"context"
	"errors"
	"os"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/trust"
	"paxbank/client/harness/schedule"
)

// This file lets the later sets of a console run ahead, each on a new copy of the project with its own network and
// files, and cleans up after those whose results are never used.

// maxConsoleCopies limits how many copies of a project run ahead at a time.
const maxConsoleCopies = 10

// consoleResult is the result of a set that has run in the pool.
type consoleResult struct {
	set    *consoleSet // nil if the program did not start
	logDir string
	// isComplete says that the set ran to its end, and was not cancelled.
	isComplete bool
}

// runLaterSetsAhead lets the sets after a position run ahead, unless copies cannot run side by side. It first discards
// the sets that were started before paxbank's latest discovery about how to operate the program, such as that it needs
// a pause after its start.
func (s *consoleSource) runLaterSetsAhead(ctx context.Context, position int) {
	known := s.operator.Known()
	if isOutdated := s.pool.Load() != nil && known.Version != s.poolVersion; isOutdated {
		s.dropOutdatedSets()
	}

	if s.pool.Load() == nil && known.Copies != trust.InTurn && s.load.mode != repeatingAlone {
		copier := &consoleCopier{s.copies, s.operator.CopyForAnotherSet()}
		s.pool.Store(startPool(ctx, position, s.scheduleRules(), copier, s.output))
		s.poolVersion = known.Version
	}
	s.pool.Load().reach(position)
}

func (s *consoleSource) scheduleRules() schedule.Rules {
	rules := schedule.Rules{Room: maxConsoleCopies, Processors: s.options.Host.Processors(), EndsAtFailure: s.options.EndsAtFailure}
	for position := range s.plan.Sets {
		alone := consoleMeasuresSpeed(s.plan, s.options.Console, position)
		rules.Sets = append(rules.Sets, schedule.Set{Alone: alone, Unsupported: !s.canExecute(&s.plan.Sets[position])})
	}
	return rules
}

// dropOutdatedSets stops all sets that run ahead. Those that are worth it are stored as results that give no points. The
// logs of the others are deleted, because these sets will run again.
func (s *consoleSource) dropOutdatedSets() {
	for _, ranAhead := range s.pool.Swap(nil).close() {
		if s.isWorthStoring(ranAhead) {
			s.storeAheadUncounted(ranAhead.result, discardedBeforeCalibration)
		}
		_ = os.RemoveAll(ranAhead.result.logDir) // what is left belongs to no verdict
	}
	s.lastDropped = time.Now()
}

// keepLeftOverSets handles the sets that the loop had not taken when the run ended. Those that are worth it are stored as
// results that give no points. The others will not run again, so their output is kept with the logs of the first copy.
func (s *consoleSource) keepLeftOverSets(left []*execution[consoleResult]) (err error) {
	for _, ranAhead := range left {
		if s.isWorthStoring(ranAhead) {
			s.storeAheadUncounted(ranAhead.result, discardedAtEarlyEnd)
		} else {
			_, moveErr := operator.MoveLogs(ranAhead.result.logDir, s.program.dirs.logs)
			err = errors.Join(err, moveErr)
		}
		err = errors.Join(err, os.RemoveAll(ranAhead.result.logDir))
	}
	return err
}

// isWorthStoring reports whether a set that has run ahead ran to its end, and the run has no other result for it yet.
func (s *consoleSource) isWorthStoring(ranAhead *execution[consoleResult]) bool {
	reported := s.results.result.Run.Sets
	alreadyHasResult := ranAhead.Position < len(reported) && !reported[ranAhead.Position].Skipped
	return ranAhead.result.isComplete && !alreadyHasResult
}

// otherSetsRanSince reports whether any set has been running ahead at any time since a moment.
func (s *consoleSource) otherSetsRanSince(moment time.Time) bool {
	return s.pool.Load().hasRunSince(moment) || s.lastDropped.After(moment)
}
