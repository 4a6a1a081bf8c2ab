package examine

import (
	"cmp"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
)

// checkReasonsOfRefusals checks that one execution gives a reason for all transfers that nodes have refused. It
// concerns only sets that send their commands all at once, under the lenient rules.
// These rules allow a bank to abort a transfer that meets a lock. Say one transfer from item 1 to item 2 and one from
// item 2 to item 3 run at the same time. The prediction judges each alone, so it allows each to be aborted because the
// other has locked item 2. But in no execution are both aborted for that reason.
func checkReasonsOfRefusals(evidence *onnodes.Evidence) (results finding.Results) {
	set, index := evidence.Set, evidence.Index
	if evidence.Predicted == nil || set.Order != setting.Free || !index.Lenient() {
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

	numberByArrival(answers, index)
	unexplained := onconsole.CheckAnswersAlone(index, evidence.Predicted.Oracle, answers)
	results.Add(finding.Limit(unexplained, "groups of items without a witness")...)
	return results
}

// numberByArrival sorts answers by when they arrived, and numbers them as if a console had printed one in each line.
// The search for an execution was written for consoles, and takes the order from these numbers.
func numberByArrival(answers []record.Answer, index *indexed.Index) {
	slices.SortStableFunc(answers, func(a, b record.Answer) int {
		return cmp.Compare(index.CallOfCommand[a.Command].End, index.CallOfCommand[b.Command].End)
	})
	for i := range answers {
		answers[i].Line = i + 1
	}
}
