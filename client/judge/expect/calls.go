package expect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file checks the rows of the expected file about the outcome of a transfer or the value of a read, such as
// "(1, 2, 5) commits". It compares them with the set's calls, which record what the bank has answered.
//
// A row's target names its commands by their text, such as (1, 2, 5), by their line, such as line:12, or all at once
// with *.

// callFinder finds the calls that a row names, without scanning all calls for each of thousands of rows.
type callFinder struct {
	calls  []record.Call
	all    []int // all these are positions in calls
	byText map[string][]int
	byLine map[int][]int
}

func newCallFinder(set *record.Set) *callFinder {
	finder := &callFinder{calls: set.Calls, byText: map[string][]int{}, byLine: map[int][]int{}}
	for i := range set.Calls {
		command := &set.Calls[i].Command
		finder.all = append(finder.all, i)
		finder.byText[command.Text] = append(finder.byText[command.Text], i)
		finder.byLine[command.Line] = append(finder.byLine[command.Line], i)
	}
	return finder
}

// namedBy returns the positions of the calls that a row about outcomes or values applies to.
func (f *callFinder) namedBy(row *testset.Expectation) []int {
	candidates := f.byText[row.Target]
	switch {
	case row.TargetAll:
		candidates = f.all
	case row.TargetLine > 0:
		candidates = f.byLine[row.TargetLine]
	}
	return lists.Filtered(candidates, func(i int) bool { return row.Matches(f.calls[i].Command) })
}

// compareCalls checks a row about outcomes or values against the calls at some positions. All of them must meet it.
func compareCalls(ev *onnodes.Evidence, row *testset.Expectation, positions []int) finding.Finding {
	f := newFinding(row)
	if len(positions) == 0 {
		f.MakePermanentlyUnknown("no command of the set matches %q", row.Target)
		return f
	}

	var worst *record.Call // the first call with the most severe verdict, unless all pass
	verdict := result.Pass
	misses := 0
	for _, position := range positions {
		callVerdict := compareCall(ev, row, position)
		if callVerdict != result.Pass {
			misses++
		}
		if isWorstSoFar := result.Compare(callVerdict, verdict) < 0; isWorstSoFar {
			verdict = callVerdict
			worst = &ev.Set.Calls[position]
		}
	}

	if worst != nil {
		f.About = finding.Say("%s of %s in line %d", row.Check, worst.Command.Text, worst.Command.Line)
		miss(&f, "%s", describeMiss(row, worst, misses-1))
		f.Verdict = verdict // a call without an outcome makes the row only unknown
	}
	return f.Got("%s", strings.Join(differentAnswers(ev.Set, row, positions), ", "))
}

// differentAnswers lists the different answers to the calls at some positions. After finding.MaxListed answers, "…"
// stands for the others.
func differentAnswers(set *record.Set, row *testset.Expectation, positions []int) (answers []string) {
	for _, position := range positions {
		answers = lists.Including(answers, answerOf(row, &set.Calls[position]))
		if len(answers) > finding.MaxListed {
			return append(answers[:finding.MaxListed], "…")
		}
	}
	return answers
}

// describeMiss says what a call that has missed a row was answered, and how many other calls have missed the row too.
func describeMiss(row *testset.Expectation, call *record.Call, others int) string {
	text := answerOf(row, call)
	if call.Message != "" {
		text += fmt.Sprintf(", and the bank said %q", call.Message)
	}
	if others > 0 {
		text += fmt.Sprintf("; %s missed this row too", textfmt.Count(others, "more command"))
	}
	return text
}

// answerOf returns the part of a call's answer that a row is about: the value that was read, or else the outcome.
func answerOf(row *testset.Expectation, call *record.Call) string {
	if row.Check == testset.CheckValue && call.Outcome == outcome.Value {
		return strconv.FormatInt(call.Value, 10)
	}
	return string(call.Outcome)
}

// compareCall returns whether the call at a position meets a row. It is unknown if the call has no outcome, and the
// final balances do not show the wanted one either.
func compareCall(ev *onnodes.Evidence, row *testset.Expectation, position int) result.Verdict {
	call := &ev.Set.Calls[position]

	var meets bool
	if row.Check == testset.CheckValue {
		meets = call.Outcome == outcome.Value && row.Holds(float64(call.Value))
	} else {
		meets = slices.ContainsFunc(meaningsOfAnswer(ev, row, position), row.HoldsOutcome)
	}

	switch {
	case meets:
		return result.Pass
	case !call.Outcome.Definite(): // the client has not learned the outcome
		return result.Unknown
	}
	return result.Fail
}

// meaningsOfAnswer returns the outcomes that the answer to the call at a position can stand for.
//
//   - A call that the bank does not offer stands for nothing, although it has no effect either.
//   - An answer that the row itself names stands only for itself.
//   - A missing answer stands for the outcome that the final balances show.
//   - A refusal without a reason stands for each reason for which a correct bank could refuse the command. So
//     "failed" meets a row that wants insufficient_funds, if the sender can have lacked the money. Under the lenient
//     rules, "aborted" counts as a refusal without a reason too.
//
// The list does not depend on whether the row demands or forbids an outcome.
func meaningsOfAnswer(ev *onnodes.Evidence, row *testset.Expectation, position int) []outcome.Outcome {
	call := &ev.Set.Calls[position]
	if call.NotOffered() {
		return nil
	}
	if slices.ContainsFunc(row.Conditions, func(c testset.Condition) bool { return c.Outcome == call.Outcome }) {
		return []outcome.Outcome{call.Outcome}
	}

	actual := ev.OutcomeOf(call)
	if !actual.Definite() {
		return nil
	}

	abortedMeansAnything := actual == outcome.Aborted && ev.Index.Lenient()
	if lacksReason := actual == outcome.Failed || abortedMeansAnything; lacksReason {
		return rightRefusals(ev, position)
	}
	return []outcome.Outcome{actual}
}

// rightRefusals returns the reasons for which a correct bank could refuse the call at a position, or only "failed" if
// none is known. A timeout is no such reason, since a slow bank must earn no points by it.
func rightRefusals(ev *onnodes.Evidence, position int) []outcome.Outcome {
	isCommandOfSet := position < len(ev.Index.CommandOfCall)
	if ev.PredictedWithoutTimeouts != nil && isCommandOfSet {
		predicted := ev.PredictedWithoutTimeouts.Commands[ev.Index.CommandOfCall[position]].Outcomes
		if reasons := lists.Filtered(predicted, outcome.Outcome.WithoutEffect); len(reasons) > 0 {
			return reasons
		}
	}
	return []outcome.Outcome{outcome.Failed}
}
