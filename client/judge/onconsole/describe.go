package onconsole

import (
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/witness"
	"paxbank/client/support/textfmt"
)

// This file describes a witness in words, for the report of a passed set. An example is "committed, in this order: line
// 2, 4; no money: line 3".
//
// Transfers cancel each other if together they change no balance, like (1, 2, 5) and (2, 1, 5). A witness may commit
// them, but the balances cannot show that they ran, so they are listed apart from the commits.

// maxLinesInWitness is how many transfers of each fate the description of a witness lists.
const maxLinesInWitness = 400

// What became of a transfer, in the words and in the order of the description of a witness.
const (
	labelCommitted  = "committed, in this order"
	labelNoMoney    = "no money"
	labelLocked     = "locked by another transfer"
	labelNoMajority = "no majority"
	labelEarlier    = "left from an earlier set, and not committed in this one"
	labelNoStart    = "left out, and the sender's balance at the start is unknown"
	labelCancelling = "cancel each other"
)

// describeWitness returns the passed finding that lists what became of each transfer in the witness, ev.Best.
func describeWitness(ev *Evidence) finding.Finding {
	lines := map[string][]int{} // by label
	for i := range ev.Best.Steps {
		step := &ev.Best.Steps[i]
		label := labelOf(ev, step)
		lines[label] = append(lines[label], ev.Commands[step.ID].Line)
	}

	var parts []string
	labels := []string{labelCommitted, labelNoMoney, labelLocked, labelNoMajority, labelEarlier, labelNoStart, labelCancelling}
	for _, label := range labels {
		if len(lines[label]) > 0 {
			parts = append(parts, label+": line "+textfmt.List(lines[label], maxLinesInWitness))
		}
	}

	f := finding.Pass(kindWitness).Want(finding.OneExecution)
	f = f.Got("%d of %d transfers committed", len(lines[labelCommitted]), len(ev.Best.Steps))
	if cancelling := len(lines[labelCancelling]); cancelling > 0 {
		f = f.Got("%s, and %d cancel each other", f.Seen, cancelling)
	}
	f.Explain("%s", strings.Join(parts, "; "))
	return f
}

// labelOf says in words what became of a transfer in the execution that explains the output, such as "no money".
func labelOf(ev *Evidence, step *witness.Step) string {
	switch {
	case ev.Best.cancelling[step.ID]:
		return labelCancelling
	case step.Fate == witness.Committed:
		return labelCommitted
	case step.Fate == witness.NoMoney:
		return labelNoMoney
	case ev.isFromEarlierSet(step.ID): // it may have lacked a majority, or the program may have dropped it
		return labelEarlier
	case step.Fate == witness.WithoutReason && mayCommitLater(ev, ev.Best.Hypothesis, step.ID):
		return labelNoMajority
	case ev.UnknownStart[ev.Commands[step.ID].From]:
		return labelNoStart
	}
	return labelLocked // also for a lock that the search does not know, such as a move's
}
