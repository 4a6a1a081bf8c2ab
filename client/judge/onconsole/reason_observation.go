package onconsole

import (
	"cmp"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/witness"
)

// This file explains a failure in which a console has printed possible final balances, but one further observation
// contradicts them. That observation is the answer to a command, or the state of a node that lags.
//
// For example, items 1 and 2 start with 10, (1, 2, 3) commits, and then n3 is stopped. If n3 shows 10 and 10, its state
// is too old. If it shows 7 and 10, that is a state which it cannot have had at any time.

// explainLastObservation returns the finding for a problem whose last observation contradicts the others.
func (r *Refutation) explainLastObservation(problem *witness.Problem) finding.Finding {
	observation := lastObservation(problem)
	contradicting := r.shrinkContradiction(problem)
	if isOfReplica(observation) {
		return r.explainLaggingNode(problem, contradicting)
	}

	position := observation.ID // of the command that was answered
	f := r.explainAnswer(position, itemsOf(contradicting))
	if printedLine := r.Evidence.AnswerTo[position].Text; printedLine != "" {
		f.Quote = finding.Quoted(printedLine)
	}
	return f.OnCommand(&r.Evidence.Commands[position])
}

// explainAnswer returns the finding for the impossible answer to the command at a position.
func (r *Refutation) explainAnswer(position int, items []int64) finding.Finding {
	command := &r.Evidence.Commands[position]

	// The answer to a transfer becomes an observation in only one case: it says "committed", although the transfer's
	// clusters could not commit anything. See Evidence.Problem.
	if command.Kind == testset.Transfer {
		f := r.newFinding(finding.WithoutMajority, items)
		f.Explain("%s is %s", command.Text, finding.ReportedWithoutMajority)
		return f
	}

	f := r.newFinding(finding.WrongAnswer, items)
	value := r.Evidence.AnswerTo[position].Value
	f.Explain("%s returned %d, which no execution with these balances gives", command.Text, value)
	return f
}

// explainLaggingNode returns the finding for a problem whose last observation is a state that its node cannot have.
// contradicting is a part of that state which is enough to show it.
func (r *Refutation) explainLaggingNode(problem *witness.Problem, contradicting []witness.Balance) finding.Finding {
	f := r.classifyWrongState(problem, contradicting)

	if node := r.Hypothesis.ReplicaOf(lastObservation(problem)).ID; node != unnamedNode {
		f.Nodes = []string{node}
		f.Detail = finding.Say("\n%s", r.Evidence.Oracle.WhyBalance(node))
	}
	return f
}

// classifyWrongState returns one of three findings for the node of a problem's last observation: its state is too old,
// it has committed transfers without a majority, or its state is impossible for no known reason.
func (r *Refutation) classifyWrongState(problem *witness.Problem, contradicting []witness.Balance) finding.Finding {
	name := cmp.Or(r.Hypothesis.ReplicaOf(lastObservation(problem)).ID, "a node")
	state := listBalances(r.Evidence, contradicting)

	if r.stateFitsEarlier(problem) {
		tooOld := r.newFinding(finding.WrongLag, itemsOf(contradicting))
		tooOld.StateIsTooOld = true
		tooOld.Explain("%s shows %s: it has not executed all transfers before the failure", name, state)
		return tooOld
	}

	impossible := r.newFinding(finding.WrongLag, itemsOf(contradicting))
	impossible.Explain("%s shows %s, a state that it cannot have had", name, state)

	if committedAlone := r.blameCutOffNode(problem); committedAlone != nil {
		committedAlone.Add(": %s", impossible.Message)
		return *committedAlone
	}
	return impossible
}

// stateFitsEarlier reports whether a refuted problem has an execution once its last observation may be from any earlier
// moment of the set.
func (r *Refutation) stateFitsEarlier(problem *witness.Problem) bool {
	const startOfSet = 0
	if lastObservation(problem).AfterPhase == startOfSet {
		return false // it may be from any earlier moment already
	}

	relaxed := problem.Clone()
	lastObservation(relaxed).AfterPhase = startOfSet
	return r.hasWitness(relaxed)
}

// blameCutOffNode tests whether the node of a problem's last observation is live but cut off from its majority, and has
// gone on committing alone. If so, it returns a finding that names these transfers. Otherwise it returns nil.
func (r *Refutation) blameCutOffNode(problem *witness.Problem) *finding.Finding {
	observation := lastObservation(problem)
	replica := r.Hypothesis.ReplicaOf(observation)
	if !replica.Live {
		return nil
	}

	// Take the node's state as the final one, and ignore what the other nodes show.
	onlyThisNode := problem.Clone()
	onlyThisNode.Observations = []witness.Observation{observeAtEnd(r.Evidence, observation.Balances)}
	f := r.blameCommitsWithoutMajority(onlyThisNode)

	// The set's faults divide it into batches, and replica.Until is the last one that the node can have applied. A node
	// that can have applied them all is not cut off.
	if isCutOff := replica.Until < r.Evidence.Oracle.Batches(); !isCutOff {
		return nil
	}
	return f
}
