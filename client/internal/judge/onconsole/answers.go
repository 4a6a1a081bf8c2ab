package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// answerFindings checks the answers that balances say nothing about: reads that were refused or have no
// answer, and invalid transfers. The witness explains the values of reads.
func (j *Inspection) answerFindings(p *Evidence) (list []finding.Finding) {
	equal, due := p.readsByItem()
	unjudged := map[gap.Kind]int{}
	for i := range p.Set.Set.Commands {
		command, a := &p.Set.Set.Commands[i], p.AnswerTo[i]
		want, _ := p.Oracle.Commands[i].Must()
		wrong := func(a record.Answer) finding.Finding {
			f := finding.New(onboth.KindOutcome, result.Fail, finding.Answered(want), finding.Answered(a.Outcome), "%s: want %s (%s)", command.Text, want, p.Oracle.Why(i))
			f.Quote = finding.Quoted(a.Text)
			return f.OnCommand(command)
		}
		switch {
		case command.Kind != testset.Read:
			if want == outcome.Invalid && a.Outcome == outcome.Committed {
				list = append(list, wrong(a))
			}
		case a.Outcome != "":
			if want == outcome.Value && a.Outcome != want {
				f := wrong(a)
				if !a.Outcome.Definite() {
					f.Verdict = result.Unknown
				}
				list = append(list, f)
			}
		case !p.Set.Console.ReadPattern:
			unjudged[gap.ReadPattern]++
		default:
			switch lines := equal[command.Item]; {
			case want == outcome.Value && len(lines) < due[command.Item]:
				list = append(list, finding.New(onboth.KindOutcome, result.Unknown, finding.Answered(want), finding.Words("no answer"),
					"%s had a majority, and `read` finds no answer to it in the output", command.Text).OnCommand(command))
			case want == outcome.Value && !slices.ContainsFunc(lines, func(a record.Answer) bool { return !a.Outcome.WithoutEffect() }):
				list = append(list, wrong(lines[0])) // whichever line is its answer
			case len(lines) > 0:
				unjudged[gap.ReadsUnattributed]++
			default:
				unjudged[gap.ReadsUnanswered]++
			}
		}
	}
	for _, kind := range [...]gap.Kind{gap.ReadPattern, gap.ReadsUnanswered, gap.ReadsUnattributed} {
		j.Skip(kind, unjudged[kind])
	}
	return finding.Limit(list, "commands with a wrong outcome")
}

// readsByItem returns the answers that belong to any of several equal reads, and how many reads must be answered.
func (p *Evidence) readsByItem() (equal map[int64][]record.Answer, due map[int64]int) {
	equal, due = map[int64][]record.Answer{}, map[int64]int{}
	for _, a := range p.Set.Console.Unattributed {
		if a.Command >= 0 && a.Command < len(p.Commands) {
			item := p.Commands[a.Command].Item
			equal[item] = append(equal[item], a)
		}
	}
	for i := range p.Oracle.Commands {
		if want, _ := p.Oracle.Commands[i].Must(); want == outcome.Value {
			due[p.Commands[i].Item]++
		}
	}
	return equal, due
}
