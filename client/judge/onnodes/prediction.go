package onnodes

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// The oracle predicts the results of a test set from its commands alone. But a run has timeouts, and a command that has
// timed out may take effect later or never. This file finds the prediction that allows for the timeouts of one run.
//
// For example, item 1 has 10, and sends 8 twice. Without timeouts, the first transfer commits and the second lacks the
// money. If the first times out without effect, the second rightly commits. So the first is marked as late: the oracle
// allows it any outcome, and then allows both results for the second.
//
// Every command that is marked as late weakens the checks. So commands are marked only if the run does not fit
// otherwise.

// Prediction is the oracle's prediction for a set, which allows for the timeouts of one run.
type Prediction struct {
	Oracle *oracle.Expectation
	// LateCommands has the positions of the commands that were late. The oracle allows them any outcome.
	LateCommands map[int]bool
}

// Predict returns the oracle's prediction for a set that ran on nodes, allowing for its timeouts. It returns nil if the
// record cannot be compared with a prediction.
func Predict(set *record.Set) *oracle.Expectation {
	ev, err := withPrediction(Gather(set))
	if err != nil {
		return nil
	}
	return ev.Predicted.Oracle
}

// withPrediction returns a copy of the evidence that also has the predictions. If the record cannot be compared with a
// prediction, the error says why, and the copy has no Predicted.
func withPrediction(gathered *Evidence) (*Evidence, error) {
	ev := new(*gathered)
	set := ev.Set

	if notRun := len(ev.Index.CommandOfCall) - len(set.Calls); notRun > 0 {
		first := &ev.Index.Commands[ev.Index.CommandOfCall[len(set.Calls)]]
		return ev, fmt.Errorf("%d commands of the set were not run, the first on line %d", notRun, first.Line)
	}

	withoutTimeouts, err := oracle.Expect(&set.Set, set.Topology, ev.OracleOptions())
	if err != nil {
		return ev, fmt.Errorf("the oracle cannot evaluate the set: %w", err)
	}
	ev.PredictedWithoutTimeouts = withoutTimeouts
	ev.InferredOutcomes = trustworthyInferences(ev)

	predicted := markLateCommands(ev, Prediction{Oracle: withoutTimeouts, LateCommands: map[int]bool{}})
	predicted = markUncertainTransfersIfBetter(ev, predicted)
	if err := compareLiveNodes(set, predicted.Oracle); err != nil {
		return ev, err
	}

	ev.Predicted = &predicted
	return ev, nil
}

// PredictWithLateCommands returns the oracle's prediction in which the commands at some positions may have any outcome.
// ev.PredictedWithoutTimeouts must not be nil.
func (ev *Evidence) PredictWithLateCommands(late map[int]bool) Prediction {
	options := ev.OracleOptions()
	options.Open = late
	predicted, _ := oracle.Expect(&ev.Set.Set, ev.Set.Topology, options) // the oracle has accepted the set before
	return Prediction{Oracle: predicted, LateCommands: late}
}

// markLateCommands widens a prediction until it allows the outcome of every command that was late. Marking one command
// changes what others may return, so that can take several rounds.
func markLateCommands(ev *Evidence, predicted Prediction) Prediction {
	for {
		var unmarked []int
		for command := range ev.Index.Calls {
			if !predicted.LateCommands[command] && wasLate(ev, command) {
				unmarked = append(unmarked, command)
			}
		}

		unexpected := lists.Filtered(unmarked, func(command int) bool { return !ev.Allows(predicted.Oracle, command) })
		if len(unexpected) == 0 {
			return predicted
		}

		// Each round costs a whole prediction. So only the first round marks as few commands as it can.
		if isFirstRound := len(predicted.LateCommands) == 0; isFirstRound {
			predicted = withLateCommands(ev, predicted, unexpected)
		} else {
			predicted = withLateCommands(ev, predicted, unmarked)
		}
	}
}

// markUncertainTransfersIfBetter tries a prediction that also marks as late the transfers whose time of effect is
// uncertain. It returns that prediction if it explains more of the run, and otherwise the one that it was given.
//
// A transfer without an answer may have taken effect later than its place in the set. And a receiver may still show an
// aborted transfer, if its cluster cannot learn of the abort.
func markUncertainTransfersIfBetter(ev *Evidence, predicted Prediction) Prediction {
	var uncertain []int
	for command, call := range ev.Index.Calls {
		if call.Kind == record.ReadCall || predicted.LateCommands[command] {
			continue
		}
		if !call.Outcome.Definite() || receiverMayKeepCredit(ev, call) {
			uncertain = append(uncertain, command)
		}
	}
	if len(uncertain) == 0 {
		return predicted
	}

	unexplained := countUnexplained(ev, predicted.Oracle)
	if unexplained == 0 {
		return predicted
	}

	wider := markLateCommands(ev, withLateCommands(ev, predicted, uncertain))
	if countUnexplained(ev, wider.Oracle) < unexplained {
		return wider
	}
	return predicted
}

// withLateCommands returns a new prediction in which the commands at some further positions are marked as late.
func withLateCommands(ev *Evidence, predicted Prediction, commands []int) Prediction {
	late := maps.Clone(predicted.LateCommands)
	for _, command := range commands {
		late[command] = true
	}
	return ev.PredictWithLateCommands(late)
}

// countUnexplained returns how many outcomes and final balances of the run a prediction does not allow. It leaves out
// the commands that were late.
func countUnexplained(ev *Evidence, predicted *oracle.Expectation) (count int) {
	for command := range ev.Index.Calls {
		if !wasLate(ev, command) && !ev.Allows(predicted, command) {
			count++
		}
	}

	didNotPass := func(f finding.Finding) bool { return f.Verdict != result.Pass }
	return count + lists.Count(checkPredictedBalances(ev, predicted), didNotPass)
}

// trustworthyInferences returns the outcomes that were inferred from the final balances, without those that would hide
// a bank which does not answer.
//
// A slow machine may miss a single answer. But if 3 cross-shard transfers had their majorities and got no answer, and
// only 2 got one, then the bank is the reason. These 3 stay without an outcome.
func trustworthyInferences(ev *Evidence) map[*record.Call]outcome.Outcome {
	unanswered := map[record.CallKind][]*record.Call{}
	answered := map[record.CallKind]int{}
	for command, call := range ev.Index.Calls {
		hasExcuse := ev.PredictedWithoutTimeouts.LacksQuorum(command) || ev.MayHaveMetLock(call)
		if call.Kind == record.ReadCall || hasExcuse {
			continue
		}

		if call.Outcome.Definite() {
			answered[call.Kind]++
		} else {
			unanswered[call.Kind] = append(unanswered[call.Kind], call)
		}
	}

	inferred := maps.Clone(ev.InferredOutcomes)
	for kind, calls := range unanswered {
		const toleratedMisses = 1 // even if no other transfer of the kind was answered
		if len(calls) > max(answered[kind], toleratedMisses) {
			for _, call := range calls {
				delete(inferred, call)
			}
		}
	}
	return inferred
}

// compareLiveNodes returns an error if other nodes are live at the end of a run than the prediction assumes.
func compareLiveNodes(set *record.Set, predicted *oracle.Expectation) error {
	word := map[bool]string{true: "live", false: "not live"}
	for _, node := range set.Topology.Nodes() {
		live, certain := predicted.Live(node.ID)
		if certain && live != slices.Contains(set.LiveAtEnd, node.ID) {
			return fmt.Errorf("at the end node %s is %s according to the test set, but %s in the run",
				node.ID, word[live], word[!live])
		}
	}
	return nil
}
