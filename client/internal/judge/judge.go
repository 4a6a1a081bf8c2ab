package judge

import (
	"slices"

	"paxbank/client/internal/judge/diagnosis"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Findings are what the judge has found in a set. Weigh needs them to revise its causes.
type Findings struct{ judgement func() *examine.Judgement }

// Examine returns the verdict of a set with its causes. Every source of records goes through it: nodes, adapters,
// consoles, transcripts, stored runs and the browser. It does not modify the set.
func Examine(set *record.Set, expected []testset.Expectation) (SetVerdict, Findings) {
	j := examine.Set(set, expected, examine.HistorySteps)
	v := j.Report()
	diagnosis.Of(j, nil).Store(&v)
	if v.Causes == nil { // nothing can be revised, and a large set need not stay in memory
		return v, Findings{}
	}
	return v, Findings{func() *examine.Judgement { return j }}
}

// Diagnose returns the causes and statements of a stored set, in a verdict without checks. earlier are the sets of its run
// before it.
func Diagnose(set *record.Set, expected []testset.Expectation, earlier []record.Set) (v SetVerdict) {
	diagnosis.Of(examine.Set(set, expected, examine.HistorySteps), earlier).Store(&v)
	return v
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
		v, found := Examine(onconsole.After(verdicts, &sets[i]), expected)
		verdicts, findings = append(verdicts, v), append(findings, found)
		Weigh(sets[:i+1], findings, verdicts)
	}
	return verdicts
}

// Set is Judge without the causes.
func Set(set *record.Set, expected []testset.Expectation) SetVerdict {
	return examine.Set(set, expected, examine.HistorySteps).Report()
}

// Quick is Set without the search for a serial order, which can take long. It finds all other failures.
func Quick(set *record.Set, expected []testset.Expectation) SetVerdict {
	return examine.Set(set, expected, 0).Report()
}

// FindingsOf returns the findings of a verdict, for the callers of package cause, who have kept only that. They are made
// again when they are needed.
func FindingsOf(set *record.Set, expected []testset.Expectation, v *SetVerdict) Findings {
	return Findings{lists.Lazy(func() *examine.Judgement {
		madeByQuick := !slices.ContainsFunc(v.Checks, func(c Check) bool { return c.Check == onnodes.KindSerialisable.Name })
		if madeByQuick {
			return examine.Set(set, expected, 0)
		}
		return examine.Set(set, expected, examine.HistorySteps)
	})}
}

// Causes explains the findings that did not pass. REQUIRES: they are from FindingsOf.
func (f Findings) Causes() []Cause { return diagnosis.Of(f.judgement(), nil).Causes }

// Weigh revises the causes and statements of a run after its last set was judged. Verdicts and points do not change.
func Weigh(sets []record.Set, findings []Findings, verdicts []SetVerdict) {
	diagnosis.Revise(sets, func(set int) *examine.Judgement { return findings[set].judgement() }, verdicts)
}

// Weaknesses returns the wrong banks that pass a set, and the balances that a right one has after it. blank is its record
// without results.
func Weaknesses(blank *record.Set) (list []Weakness, after map[int64]int64) {
	return onconsole.Weaknesses(blank, func(set *record.Set) Verdict { return examine.Set(set, nil, 0).Verdict })
}
