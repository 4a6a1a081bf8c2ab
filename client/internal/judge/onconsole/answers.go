package onconsole

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file checks the answers that a console has printed to single commands. A console is a student's own program,
// which runs a test set by itself and prints balances. The oracle says which outcome each command must have, if only
// one is right.
//
// The console's description has patterns that recognise answers in the output. But if a set reads item (account) 3
// twice, a line such as "balance of 3: 7" may belong to either read. Such an answer is unattributed. What cannot be
// judged is counted as a gap, which the report lists.

// checkAnswers returns findings for reads that a console has refused or not answered although they had to return a
// value, and for invalid transfers that it reports as committed. Reads without a recognisable answer are otherwise
// counted as not judged. It does not check the values of reads.
func checkAnswers(ev *Evidence) (results finding.Results) {
	reads := newEqualReads(ev)
	notJudged := map[gap.Kind]int{}

	for position := range ev.Index.Commands {
		answer := ev.AnswerTo[position]
		required, _ := ev.Oracle.Commands[position].Must()

		switch isRead := ev.Commands[position].Kind == testset.Read; {
		case !isRead:
			if required == outcome.Invalid && answer.Outcome == outcome.Committed {
				results.Add(wrongAnswer(ev, position, answer))
			}

		case answer.Outcome != "": // the read has an answer of its own
			if required == outcome.Value && answer.Outcome != outcome.Value {
				results.Add(wrongAnswer(ev, position, answer))
			}

		case !ev.Set.Console.ReadPattern: // the description has no pattern for the answers to reads
			notJudged[gap.ReadPattern]++

		default:
			findings, whyNot := checkReadWithoutOwnAnswer(ev, position, reads)
			results.Add(findings...)
			notJudged[whyNot]++
		}
	}

	for _, kind := range []gap.Kind{gap.ReadPattern, gap.ReadsUnanswered, gap.ReadsUnattributed} {
		results.NotJudged(kind, notJudged[kind])
	}
	results.Findings = finding.Limit(results.Findings, "commands with a wrong outcome")
	return results
}

// equalReads describes the items that a set reads several times. A printed answer may belong to any of these reads.
type equalReads struct {
	answers  map[int64][]record.Answer // by item: the answers that belong to no certain read
	required map[int64]int             // by item: how many reads must return a value
}

func newEqualReads(ev *Evidence) equalReads {
	reads := equalReads{answers: map[int64][]record.Answer{}, required: map[int64]int{}}
	for _, answer := range ev.Set.Console.Unattributed {
		if 0 <= answer.Command && answer.Command < len(ev.Commands) {
			item := ev.Commands[answer.Command].Item
			reads.answers[item] = append(reads.answers[item], answer)
		}
	}

	for position := range ev.Oracle.Commands {
		if required, _ := ev.Oracle.Commands[position].Must(); required == outcome.Value {
			reads.required[ev.Commands[position].Item]++
		}
	}
	return reads
}

// checkReadWithoutOwnAnswer judges the read at a position, to which no printed line certainly belongs. It returns
// either one finding, or the reason why the read is not judged.
func checkReadWithoutOwnAnswer(ev *Evidence, position int, reads equalReads) (_ []finding.Finding, whyNot gap.Kind) {
	read := &ev.Commands[position]
	answers := reads.answers[read.Item]
	required, _ := ev.Oracle.Commands[position].Must()
	allRefused := lists.All(answers, func(answer record.Answer) bool { return answer.Outcome.WithoutEffect() })

	switch {
	case required == outcome.Value && len(answers) < reads.required[read.Item]:
		f := finding.Unknown(onboth.KindOutcome).WantOutcome(required).Got("no answer").OnCommand(read)
		f.Explain("%s had a majority, and `read` finds no answer to it in the output", read.Text)
		return []finding.Finding{f}, ""
	case required == outcome.Value && allRefused: // so it was refused, whichever line is its answer
		return []finding.Finding{wrongAnswer(ev, position, answers[0])}, ""
	case len(answers) > 0:
		return nil, gap.ReadsUnattributed
	}
	return nil, gap.ReadsUnanswered
}

// wrongAnswer returns the finding for the command at a position, whose printed answer is not the one that the
// prediction requires. It is unknown if the console reports a timeout, and fails otherwise.
func wrongAnswer(ev *Evidence, position int, answer record.Answer) finding.Finding {
	command := &ev.Commands[position]
	required, _ := ev.Oracle.Commands[position].Must()

	f := finding.Fail(onboth.KindOutcome).WantOutcome(required).GotOutcome(answer.Outcome).OnCommand(command)
	if !answer.Outcome.Definite() {
		f.Verdict = result.Unknown
	}
	f.Explain("%s: want %s (%s)", command.Text, required, ev.Oracle.Why(position))
	f.Quote = finding.Quoted(answer.Text)
	return f
}

// CheckAnswersAlone searches for one execution that gives the transfers of a set these answers. It looks at no balance,
// so it also serves for a set that ran on nodes. It returns no findings if there is such an execution.
func CheckAnswersAlone(index *indexed.Index, predicted *oracle.Expectation, answers []record.Answer) []finding.Finding {
	ev := NewEvidence(index, predicted, &record.Console{Answers: answers})
	best := solve(ev, WitnessSteps)

	onlyUnsettled := len(best.OutOfSteps) > 0 && len(best.Refuted) == 0
	if best.hypothesesLeft || onlyUnsettled { // either way, the search ran out of steps and has proved nothing
		return []finding.Finding{searchGaveUp(ev, best)}
	}

	best.Reasons = findReasons(ev, best)
	return reasonsInOrder(best)
}
