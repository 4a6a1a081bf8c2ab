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

// reasons checks that the refused transfers of a set with answers have their reasons in one execution. The
// prediction allows each of them alone to lose a lock or to lack the money. The other invariants are the rest
// of the witness there, and they also respect real time.
func (j *examination) reasons(f *onnodes.Evidence) []finding.Finding {
	if f.Predicted == nil || f.Set.Order != record.OrderFree || !f.Index.Lenient() {
		return nil
	}
	seen, refused, disturbed := &record.Console{}, 0, len(f.Set.Carried)+len(f.Set.Problems) > 0
	for i, call := range f.Index.CallOfCommand {
		if call == nil || call.Command.Kind != testset.Transfer {
			continue
		}
		disturbed = disturbed || f.Index.TimedOut(call) && !f.Strict.LacksQuorum(i)
		seen.Answers = append(seen.Answers, record.Answer{Command: i, Outcome: call.Outcome})
		if call.Outcome.GivenUp() {
			refused++
		}
	}
	if refused == 0 || disturbed {
		j.Skip(gap.Reasons, refused)
		return nil
	}
	slices.SortStableFunc(seen.Answers, func(a, b record.Answer) int {
		return cmp.Compare(f.Index.CallOfCommand[a.Command].End, f.Index.CallOfCommand[b.Command].End)
	})
	for k := range seen.Answers {
		seen.Answers[k].Line = k + 1 // as if a console had printed them
	}
	return onconsole.RefuteAnswers(f.Index, f.Predicted.Oracle, seen)
}
