package onconsole

import (
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file checks the answers that a console has printed to single commands. The oracle says which outcome each
// command must have, if only one is right.
//
// An answer cannot always be matched to its command. If a set reads item 3 twice, a line such as "balance of 3: 7" may
// belong to either read. Such an answer is unattributed. What cannot be judged is counted as a gap, which the report
// lists.

// checkAnswers returns findings for two kinds of command: reads that had to return a value and were refused or not
// answered, and invalid transfers that are reported as committed. It counts the other reads without an answer of their
// own as not judged. It does not check the values of reads.
func checkAnswers(ev *Evidence) (results finding.Results) {
	reads := collectReadsByItem(ev)
	notJudged := map[gap.Kind]int{}

	for position := range ev.Index.Commands {
		answer, required := ev.AnswerTo[position], requiredOutcome(ev, position)

		if ev.Commands[position].Kind != testset.Read {
			if required == outcome.Invalid && answer.Outcome == outcome.Committed {
				results.Add(wrongAnswer(ev, position, answer))
			}
			continue
		}

		switch hasOwnAnswer := answer.Outcome != ""; {
		case required == outcome.Value && answer.Outcome != outcome.Value && ev.Best.blocked.mayHoldUp(ev, position):
			notJudged[gap.HeldUp]++

		case hasOwnAnswer:
			if required == outcome.Value && answer.Outcome != outcome.Value {
				results.Add(wrongAnswer(ev, position, answer))
			}

		case !ev.Set.Console.ReadPattern: // the console's description does not say how to find the answers to reads
			notJudged[gap.ReadPattern]++

		default:
			findings, whyNotJudged := checkReadWithoutOwnAnswer(ev, position, reads)
			results.Add(findings...)
			notJudged[whyNotJudged]++ // "" if it was judged, and that count is not reported
		}
	}

	for _, kind := range []gap.Kind{gap.ReadPattern, gap.ReadsUnanswered, gap.ReadsUnattributed, gap.HeldUp} {
		results.NotJudged(kind, notJudged[kind])
	}
	results.Findings = finding.Limit(results.Findings, "commands with a wrong outcome")
	return results
}

// requiredOutcome returns the outcome that the oracle demands of the command at a position, if only one is right.
func requiredOutcome(ev *Evidence, position int) outcome.Outcome {
	required, _ := ev.Oracle.Commands[position].Must()
	return required
}

// readsByItem has what is needed to judge the reads of one item together, when their answers cannot be told apart.
type readsByItem struct {
	unattributed map[int64][]record.Answer // the answers that belong to no certain read
	valuesDue    map[int64]int             // how many reads must return a value
}

func collectReadsByItem(ev *Evidence) readsByItem {
	reads := readsByItem{unattributed: map[int64][]record.Answer{}, valuesDue: map[int64]int{}}
	for _, answer := range ev.Set.Console.Unattributed {
		if isPositionIn(ev.Commands, answer.Command) {
			item := ev.Commands[answer.Command].Item
			reads.unattributed[item] = append(reads.unattributed[item], answer)
		}
	}

	for position := range ev.Oracle.Commands {
		if requiredOutcome(ev, position) == outcome.Value {
			reads.valuesDue[ev.Commands[position].Item]++
		}
	}
	return reads
}

// checkReadWithoutOwnAnswer judges the read at a position, to which no printed line certainly belongs. It returns
// either one finding, or the reason why the read is not judged.
func checkReadWithoutOwnAnswer(ev *Evidence, position int, reads readsByItem) ([]finding.Finding, gap.Kind) {
	read := &ev.Commands[position]
	answers := reads.unattributed[read.Item]

	if requiredOutcome(ev, position) == outcome.Value {
		if tooFewAnswers := len(answers) < reads.valuesDue[read.Item]; tooFewAnswers {
			f := finding.Unknown(finding.KindOutcome).WantOutcome(outcome.Value).Got("no answer").OnCommand(read)
			f.Explain("%s had a majority, and `read` finds no answer to it in the output", read.Text)
			return []finding.Finding{f}, ""
		}

		isRefusal := func(answer record.Answer) bool { return answer.Outcome.WithoutEffect() }
		if lists.All(answers, isRefusal) { // so this read was refused, whichever line is its answer
			return []finding.Finding{wrongAnswer(ev, position, answers[0])}, ""
		}
	}

	if len(answers) > 0 {
		return nil, gap.ReadsUnattributed
	}
	return nil, gap.ReadsUnanswered
}

// wrongAnswer returns the finding for the command at a position, whose printed answer is not the one that the
// prediction requires. It is unknown if the console reports a timeout, and fails otherwise.
func wrongAnswer(ev *Evidence, position int, answer record.Answer) finding.Finding {
	command := &ev.Commands[position]
	required := requiredOutcome(ev, position)

	f := finding.Fail(finding.KindOutcome).WantOutcome(required).GotOutcome(answer.Outcome).OnCommand(command)
	f.SetDelayByAnswer(answer.Outcome, ev.Oracle.Commands[position].Outcomes)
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
	best := solve(ev, indexed.Steps(ev.Set, WitnessSteps))

	// In both of these cases, the search ran out of steps before it had proved anything.
	unfinishedWithoutFailure := len(best.OutOfSteps) > 0 && len(best.Refuted) == 0
	if best.refutationIsInconclusive || unfinishedWithoutFailure {
		return []finding.Finding{searchGaveUp(ev, best)}
	}

	best.Reasons = findReasons(ev, best)
	return reasonsInOrder(best)
}
