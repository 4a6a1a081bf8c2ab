package examine

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// checkReasonsOfRefusals checks that one execution gives a reason for all transfers that nodes have refused. It
// concerns only sets that send their commands all at once, under the lenient rules.
//
// These rules allow a bank to abort a transfer that meets a lock, and the prediction judges each transfer alone. If the
// transfers (1, 2, 5) and (2, 3, 5), each written as sender, receiver and amount, run at the same time, it allows each
// to be aborted because the other has locked item 2. But in no execution are both aborted for that reason.
func checkReasonsOfRefusals(evidence *onnodes.Evidence) (results finding.Results) {
	set, index := evidence.Set, evidence.Index
	if evidence.Predicted == nil || set.Order != record.OrderFree || !index.Lenient() {
		return results
	}

	var answers []record.Answer
	refusals := 0
	// An undecided transfer of an earlier set or a timeout can be the reason for any refusal, so none is judged then.
	disturbed := len(set.Carried) > 0 || len(set.Problems) > 0
	for command, call := range index.Calls {
		if call.Command.Kind != testset.Transfer {
			continue
		}

		answers = append(answers, record.Answer{Command: command, Outcome: call.Outcome})
		if call.Outcome.GivenUp() {
			refusals++
		}
		if index.TimedOut(call) && !evidence.PredictedWithoutTimeouts.LacksQuorum(command) {
			disturbed = true
		}
	}
	if refusals == 0 || disturbed {
		results.NotJudged(gap.Reasons, refusals)
		return results
	}

	// The search for an execution reads a console's output. So present the answers as lines, in the order of arrival.
	slices.SortStableFunc(answers, func(a, b record.Answer) int {
		return cmp.Compare(index.CallOfCommand[a.Command].End, index.CallOfCommand[b.Command].End)
	})
	for i := range answers {
		answers[i].Line = i + 1
	}

	unexplained := onconsole.CheckAnswersAlone(index, evidence.Predicted.Oracle, answers)
	results.Add(finding.Limit(unexplained, "groups of items without a witness")...)
	return results
}
