package worker

import (
	"slices"
	"strings"

	"paxbank/client/harness"
	"paxbank/client/internal/consoles/handout"
	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/grading/score"
	"paxbank/client/record"
)

// faultsOfConsole returns the signs that a console has lost points to what others gave it.
func (w *worker) faultsOfConsole(all []record.Set) []score.Fault {
	sets := slices.DeleteFunc(slices.Clone(all), func(set record.Set) bool { return set.Console == nil })
	if len(sets) == 0 || w.console.Type != nil {
		return nil
	}
	if w.console.TakesTestSet() {
		return w.faultsOfTestSet(sets)
	}
	// No calibration can tell a wrong description from a wrong bank.
	if survived := func(set record.Set) bool { return set.Console.Crashed == "" }; slices.ContainsFunc(sets, survived) {
		return nil
	}
	return []score.Fault{score.NewFault(score.Obstacle, score.Misfit, sets[0].Console.Crashed)}
}

func (w *worker) faultsOfTestSet(sets []record.Set) (faults []score.Fault) {
	o := harness.ConsoleOptions(w.plan, w.console, "")
	o.Project = w.Built
	signs := handout.Oddities(w.plan.File, o.TestSet)
	if difference := operator.OtherForm(o); difference != "" {
		faults = append(faults, score.NewFault(score.Doubt, score.OtherForm, difference))
		signs = append(signs, difference)
	}
	if mayHaveRefused(sets, signs != nil) {
		detail := strings.Join(slices.Insert(signs, 0, "it may not be able to read the file"), "; ")
		faults = append(faults, score.NewFault(score.Mismatch, score.RefusedTestSet, detail))
	}
	return faults
}

// mayHaveRefused reports whether a client has ended at its first set, which looks the same from outside as an end
// while it reads its file. Balances in a later set show that it can read the file, unless some rows are odd: a new
// start gets only the sets that are left.
func mayHaveRefused(sets []record.Set, odd bool) bool {
	first := sets[0].Console
	clientEnded := first.Crashed == "" && (endedByItself(first.Exit) || first.Quit)
	showedBalances := slices.ContainsFunc(sets, func(set record.Set) bool { return set.Console.Read > 0 })
	return clientEnded && (odd || first.Worked && !showedBalances)
}
