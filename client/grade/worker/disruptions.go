package worker

import (
	"math"
	"slices"
	"strings"

	"paxbank/client/console/handout"
	"paxbank/client/console/operator"
	"paxbank/client/grade/score"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// disruptionsOfConsole returns the signs that a console has lost points to what others gave it. stopped is why its run has
// ended early, or nil.
func (w *worker) disruptionsOfConsole(all []record.Set, stopped error) []score.Disruption {
	if w.console == nil || w.console.Type != nil {
		return nil
	}
	sets := slices.DeleteFunc(slices.Clone(all), func(set record.Set) bool { return set.Console == nil })
	if w.console.TakesTestSet() {
		return w.disruptionsOfTestSet(sets, stopped)
	}
	// No calibration can tell a wrong description from a wrong bank.
	survived := func(set record.Set) bool { return set.Console.Crashed == "" }
	if len(sets) == 0 || slices.ContainsFunc(sets, survived) {
		return nil
	}
	return []score.Disruption{score.NewDisruption(score.Obstacle, score.DescriptionFails, sets[0].Console.Crashed)}
}

func (w *worker) disruptionsOfTestSet(sets []record.Set, stopped error) (disruptions []score.Disruption) {
	o := operator.OptionsFor(w.plan, w.console)
	o.Project = w.Built
	// A program may read the whole file at its start, or when its first set begins.
	endedFirst := operator.Exited(stopped)
	if len(sets) > 0 {
		endedFirst = clientEnded(sets[0].Console)
	}
	signs := linesEndedOn(w.plan.File, handout.OddLines(w.plan.File, o.TestSet), sets)
	if endedFirst {
		signs = handout.Oddities(w.plan.File, o.TestSet)
	}
	switch difference := operator.OtherForm(o); {
	case difference == "":
	case endedFirst:
		signs = append(signs, difference)
	case len(sets) > 0:
		disruptions = append(disruptions, score.NewDisruption(score.Doubt, score.OtherForm, difference))
	}
	switch {
	case signs != nil:
		return append(disruptions, score.NewDisruption(score.Mismatch, score.OddTestSet, strings.Join(signs, "; ")))
	case endedFirst && onlyCalibrates(sets):
		return append(disruptions, score.NewDisruption(score.Mismatch, score.EndedOnTestSet, "it may not be able to read the file"))
	}
	return disruptions
}

func clientEnded(c *record.Console) bool { return c.Crashed == "" && brokeOff(c) }

// onlyCalibrates reports whether a program has worked with the calibration's file, and has shown no balance since.
func onlyCalibrates(sets []record.Set) bool {
	showsBalances := func(set record.Set) bool { return set.Console.Read > 0 }
	return len(sets) > 0 && sets[0].Console.Worked && !slices.ContainsFunc(sets, showsBalances)
}

// linesEndedOn names an odd line for each set that has one, and in which a process has ended. The first row of the
// next set counts too, since only that tells a reader where a set ends.
func linesEndedOn(file *testset.File, odd []handout.OddLine, sets []record.Set) (named []string) {
	for _, set := range sets {
		first, last := set.Set.Line, math.MaxInt
		if next := slices.IndexFunc(file.Sets, func(s testset.Set) bool { return s.Line > first }); next >= 0 {
			last = file.Sets[next].Line
		}
		at := slices.IndexFunc(odd, func(o handout.OddLine) bool { return first <= o.Line && o.Line <= last })
		if at >= 0 && brokeOff(set.Console) {
			named = append(named, odd[at].String())
		}
	}
	return slices.Compact(named)
}
