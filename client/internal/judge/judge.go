package judge

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// Findings are what the judge has found in a set. Weigh needs them to revise its causes.
type Findings struct{ judgement func() *judgement }

// Examine returns the verdict of a set with its causes. Every source of records goes through it: nodes, adapters,
// consoles, transcripts, stored runs and the browser. It does not modify the set.
func Examine(set *record.Set, expected []testset.Expectation) (SetVerdict, Findings) {
	j := examine(set, expected, historySteps)
	v := j.report()
	v.Causes = j.causes(nil)
	if v.Causes == nil { // nothing can be revised, and a large set need not stay in memory
		return v, Findings{}
	}
	return v, Findings{func() *judgement { return j }}
}

// Judge is Examine for a set that is not weighed against others.
func Judge(set *record.Set, expected []testset.Expectation) SetVerdict {
	v, _ := Examine(set, expected)
	return v
}

// Run judges the sets of a run that has ended.
func Run(sets []record.Set, expected []testset.Expectation) []SetVerdict {
	var verdicts []SetVerdict
	var findings []Findings
	for i := range sets {
		v, found := Examine(After(verdicts, &sets[i]), expected)
		verdicts, findings = append(verdicts, v), append(findings, found)
		Weigh(sets[:i+1], findings, verdicts)
	}
	return verdicts
}

// Set is Judge without the causes.
func Set(set *record.Set, expected []testset.Expectation) SetVerdict {
	return examine(set, expected, historySteps).report()
}

// Quick is Set without the search for a serial order, which can take long. It finds all other failures.
func Quick(set *record.Set, expected []testset.Expectation) SetVerdict {
	return examine(set, expected, 0).report()
}

// FindingsOf returns the findings of a verdict, for the callers of package cause, who have kept only that. They are made
// again when they are needed.
func FindingsOf(set *record.Set, expected []testset.Expectation, v *SetVerdict) Findings {
	return Findings{lazy(func() *judgement {
		madeByQuick := !slices.ContainsFunc(v.Checks, func(c Check) bool { return c.Check == kinds[kindSerialisable].name })
		if madeByQuick {
			return examine(set, expected, 0)
		}
		return examine(set, expected, historySteps)
	})}
}

// Causes explains the findings that did not pass. REQUIRES: they are from FindingsOf.
func (f Findings) Causes() []Cause { return f.judgement().causes(nil) }
