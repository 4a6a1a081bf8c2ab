package harness

import (
	"context"
	"fmt"

	"paxbank/client/input/plan"
	"paxbank/client/support/textfmt"
)

// With kept balances, a set can only be repeated after the sets before it have run again. That is a replay. It can go
// wrong like any execution, and later sets must not fail for that. A set that passed before keeps its verdict, and a doubt.

// A replayer is a source that can execute a set for its effect on the balances alone.
type replayer interface {
	// canExecute reports whether the source supports all commands of a set.
	canExecute(set *plan.Set) bool
	// prepareBank starts a bank for a set, unless a suitable one is running.
	prepareBank(ctx context.Context, position int) error
	// replay executes and judges a set that already has its verdict. The attempt is neither stored nor reported.
	replay(ctx context.Context, position int) *attempt
	// startOver gives up the kept balances, after the set of an attempt.
	startOver(ctx context.Context, last *attempt) error
}

// replay brings a new bank to the state in which the set at a position began.
type replay struct {
	plan     *plan.Plan
	source   replayer
	kept     *keptBalances
	output   *userOutput
	position int
}

// restoreStartingState replays the earlier sets, if balances carry over from them, and prepares the bank for the set
// itself. A replay that goes wrong is begun once more.
func (r *replay) restoreStartingState(ctx context.Context) error {
	const mayBeginAgain = true
	wentWrong, err := r.replayEarlierSets(ctx, mayBeginAgain)
	if err != nil {
		return err
	}

	if wentWrong != nil {
		if err := r.source.startOver(ctx, wentWrong); err != nil {
			return err
		}
		if _, err := r.replayEarlierSets(ctx, !mayBeginAgain); err != nil {
			return err
		}
	}
	return r.source.prepareBank(ctx, r.position)
}

// replayEarlierSets tells the user of each set that does not end as it did before. With mayBeginAgain it returns the
// first one. Otherwise it goes on, and notes that later sets begin with other balances.
func (r *replay) replayEarlierSets(ctx context.Context, mayBeginAgain bool) (wentWrong *attempt, err error) {
	repeated := r.plan.Sets[r.position].Number

	for earlier := r.firstPosition(); earlier < r.position; earlier++ {
		if !r.source.canExecute(&r.plan.Sets[earlier]) {
			continue
		}
		if err := r.source.prepareBank(ctx, earlier); err != nil {
			return nil, err
		}

		replayed := r.source.replay(ctx, earlier)
		number := r.plan.Sets[earlier].Number
		if replayed.failure != nil {
			return nil, &NodesError{fmt.Errorf("replaying set %d to run set %d again: %w", number, repeated, replayed.failure)}
		}

		difference, inBalances := r.kept.compareReplay(replayed)
		if difference == "" || ctx.Err() != nil {
			continue
		}
		note := fmt.Sprintf("set %d went wrong in the replay for set %d: %s", number, repeated, textfmt.OneLine(difference))
		r.output.notice(note)
		r.kept.noteBadReplay(repeated, replayed, note)
		if mayBeginAgain {
			return replayed, nil
		}
		if inBalances {
			r.kept.noteDeviation(fmt.Sprintf("set %d ended with other balances when it was replayed", number))
		}
	}
	return nil, nil
}

// firstPosition returns where the replay begins. A change of the topology has started a new bank, so sets before that
// change have left no balances.
func (r *replay) firstPosition() int {
	first := r.position
	for r.plan.KeepState && first > 0 && r.plan.Sets[first-1].Topology == r.plan.Sets[r.position].Topology {
		first--
	}
	return first
}
