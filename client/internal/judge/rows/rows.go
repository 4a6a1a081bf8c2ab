// Package rows examines an expected file before any bank is compared with it. check, run, regrade and diff all
// print its warnings. Without one, the reference server passes every row that is not about speed.
package rows

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/reading/condition"
	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Warnings returns one for each row of a plan that the reference server misses, or may miss. order is that of the
// run, or "" for that of the plan. It also marks the rows of the plan that are Impossible.
func Warnings(p *plan.Plan, order string) []string {
	order = cmp.Or(order, p.Order)
	ofReference := doubts(p, order, cmp.Or(p.Semantics, oracle.Strict))
	if len(ofReference) == 0 {
		return nil
	}
	for i := range p.Expected {
		p.Expected[i].Impossible = ofReference[p.Expected[i].Line].impossible
	}

	ofAny := doubts(p, order, cmp.Or(p.Semantics, oracle.Course))
	var warnings []string
	for _, line := range slices.Sorted(maps.Keys(ofReference)) {
		d, claim := ofReference[line], "a correct bank may give another result"
		if ofAny[line].impossible {
			claim = "this row is wrong"
		}
		// The reason under the strict rules names the one right result, where the lenient rules may list several.
		if ofAny[line].impossible && !d.impossible {
			d = ofAny[line]
		}
		warnings = append(warnings, fmt.Sprintf("%s:%d: warning: in set %d, %s: %s", filepath.Base(p.ExpectedPath), line, d.set, claim, d.why))
	}
	return warnings
}

// doubt is what speaks against a row, in the first set where anything does.
type doubt struct {
	set        int
	why        string
	impossible bool
}

// everySet is the key of the rows whose set number is *.
const everySet = -1

// doubts returns those under some rules, by the line of the row.
func doubts(p *plan.Plan, order, semantics string) map[int]doubt {
	bySet := map[int][]*testset.Expectation{}
	for i := range p.Expected {
		e := &p.Expected[i]
		bySet[setOf(e)] = append(bySet[setOf(e)], e)
	}
	fresh := oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts}
	needed := slices.ContainsFunc(p.Expected, func(e testset.Expectation) bool { return !slices.Contains(condition.Latencies, e.Check) })
	f := forecast{plan: p, fresh: fresh, lost: !needed || p.Rules.LocalExecution && semantics == oracle.Course}
	found := map[int]doubt{}
	for i := range p.Sets {
		number, prospect := p.Sets[i].Number, f.next(&p.Sets[i])
		for _, row := range slices.Concat(bySet[number], bySet[everySet]) {
			e := new(row.Under(&p.Sets[i].Set, p.Sets[i].Topology, nil))
			impossible := prospect.Impossible(e)
			if why := cmp.Or(impossible, prospect.Uncertain(e)); why != "" {
				found[e.Line] = cmp.Or(found[e.Line], doubt{number, why, impossible != ""})
			}
		}
	}
	return found
}

// forecast predicts the sets of a plan, one after the other.
type forecast struct {
	plan  *plan.Plan
	fresh oracle.Options
	// last is the prediction of the set before, and bank its topology.
	last *oracle.Expectation
	bank *topology.Topology
	lost bool // no further set is predicted
}

func (f *forecast) next(s *plan.Set) *judge.Prospect {
	blank := &record.Set{Set: s.Set, Topology: s.Topology, Order: f.fresh.Order, Semantics: f.fresh.Semantics, Rules: f.plan.Rules}
	opt := f.fresh
	if f.plan.KeepState && f.bank != nil && f.bank.Hash() == s.Topology.Hash() {
		f.lost = f.last == nil || f.plan.Rules.LateCommits && opt.Semantics == oracle.Course && lacksQuorum(f.last)
		if !f.lost {
			opt = after(f.last)
		}
	}
	f.last, f.bank, blank.StartBalances = nil, s.Topology, opt.Start
	if !f.lost && !s.Midflight() && s.Departure == "" {
		f.last, _ = oracle.Expect(&s.Set, s.Topology, opt) // a run reports the error
	}
	return judge.NewProspect(blank, f.last)
}

// after returns what a set leaves to the next. The reference server elects the first live nodes only when it is new.
func after(e *oracle.Expectation) oracle.Options {
	if e.Options().Kept {
		e = e.WithAnyLeaders()
	}
	return e.After()
}

func lacksQuorum(e *oracle.Expectation) bool {
	for i := range e.Commands {
		if e.LacksQuorum(i) {
			return true
		}
	}
	return false
}
