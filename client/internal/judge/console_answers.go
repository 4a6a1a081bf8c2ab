package judge

import (
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// answerFindings checks the answers that balances say nothing about: reads that were refused or have no
// answer, and invalid transfers. The witness explains the values of reads.
func (j *judgement) answerFindings(p *printed) (list []finding) {
	equal, due := p.readsByItem()
	unjudged := map[gapKind]int{}
	for i := range p.set.Set.Commands {
		command, a := &p.set.Set.Commands[i], p.answers[i]
		want, _ := p.e.Commands[i].Must()
		wrong := func(a record.Answer) finding {
			f := found(kindOutcome, Fail, answered(want), answered(a.Outcome), "%s: want %s (%s)", command.Text, want, p.e.Why(i))
			f.quote = quoted(a.Text)
			return f.onCommand(command)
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
					f.verdict = Unknown
				}
				list = append(list, f)
			}
		case !p.ReadPattern:
			unjudged[gapReadPattern]++
		default:
			switch lines := equal[command.Item]; {
			case want == outcome.Value && len(lines) < due[command.Item]:
				list = append(list, found(kindOutcome, Unknown, answered(want), words("no answer"),
					"%s had a majority, and `read` finds no answer to it in the output", command.Text).onCommand(command))
			case want == outcome.Value && !slices.ContainsFunc(lines, func(a record.Answer) bool { return !a.Outcome.WithoutEffect() }):
				list = append(list, wrong(lines[0])) // whichever line is its answer
			case len(lines) > 0:
				unjudged[gapReadsUnattributed]++
			default:
				unjudged[gapReadsUnanswered]++
			}
		}
	}
	for _, kind := range [...]gapKind{gapReadPattern, gapReadsUnanswered, gapReadsUnattributed} {
		j.skip(kind, unjudged[kind])
	}
	return limited(list, "commands with a wrong outcome")
}

// readsByItem returns the answers that belong to any of several equal reads, and how many reads must be answered.
func (p *printed) readsByItem() (equal map[int64][]record.Answer, due map[int64]int) {
	equal, due = map[int64][]record.Answer{}, map[int64]int{}
	for _, a := range p.Unattributed {
		if a.Command >= 0 && a.Command < len(p.commands) {
			item := p.commands[a.Command].Item
			equal[item] = append(equal[item], a)
		}
	}
	for i := range p.e.Commands {
		if want, _ := p.e.Commands[i].Must(); want == outcome.Value {
			due[p.commands[i].Item]++
		}
	}
	return equal, due
}
