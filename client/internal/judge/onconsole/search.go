package onconsole

import (
	"math"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Predict predicts a set that was run with a console. Which leaders failed is not known.
func Predict(set *record.Set) (*oracle.Expectation, error) {
	may := map[int64]oracle.Values{}
	for _, item := range set.Console.Open {
		may[item] = oracle.Values{Hi: math.MaxInt64}
	}
	opt := oracle.Options{Order: set.Order, Semantics: set.Semantics, Start: set.StartBalances, May: may, Kept: set.StartBalances != nil, Outdated: set.Outdated, Down: set.Down}
	opt.Unsupervised, opt.NoLockAborts = true, set.Rules.NoLockAborts
	return oracle.Expect(&set.Set, set.Topology, opt)
}

// printedBy indexes what a console showed, without a search.
func printedBy(set *record.Set) (*Evidence, error) {
	e, err := Predict(set)
	if err != nil {
		return nil, err
	}
	return NewEvidence(indexed.New(set), e, set.Console), nil
}

// searchPrinted searches for the witness of a console's set. A leader that LF stopped may be back when the
// set has ended, so that is tried if nothing else explains the balances.
func searchPrinted(set *record.Set, solve func(*Evidence) *Solution) (*Evidence, error) {
	p, err := printedBy(set)
	if err != nil {
		return nil, err
	}
	if p.Best = solve(p); p.Best.distance == 0 || !p.Index.Lenient() || leaderFailures(set) == 0 {
		return p, nil
	}
	back, err := printedBy(withLeadersBack(set))
	if err != nil {
		return nil, err
	}
	back.leadersBackAfter = p.Oracle.Batches()
	back.Best = solve(back)
	evidentlyBack := p.allEqual() || p.stoppedLeaderIsCurrent()
	if back.Best.distance < p.Best.distance || back.Best.distance == p.Best.distance && evidentlyBack {
		return back, nil
	}
	return p, nil
}

func wholeBudget(v *Evidence) *Solution { return v.solve(WitnessSteps) }

// withLeadersBack returns the set with an R at its end for each node that only an LF can have stopped.
func withLeadersBack(set *record.Set) *record.Set {
	out, last := *set, set.Set.Commands[len(set.Set.Commands)-1].Line
	out.Set.Commands = slices.Clone(set.Set.Commands)
	for _, id := range inOrderOfReturn(set) {
		back := faults.Switch(id, true)
		back.Line = last
		out.Set.Commands = append(out.Set.Commands, back)
	}
	return &out
}

// liveWithoutLF reports whether a node is live at the end of a set, unless an LF has stopped it.
func liveWithoutLF(set *testset.Set, node string) bool { return faults.Ordered(set).Live(node) }

// inOrderOfReturn returns the nodes that only an LF can have stopped. The first to return may restore a majority, and
// must then have what that commits. So those come first whose balances most nodes share.
func inOrderOfReturn(set *record.Set) (ids []string) {
	showing, agreement := map[witness.Balance]int{}, map[string]int{}
	for _, b := range set.Console.Balances {
		showing[witness.Balance{Item: b.Item, Value: b.Balance}]++
	}
	for _, b := range set.Console.Balances {
		agreement[b.Node] += showing[witness.Balance{Item: b.Item, Value: b.Balance}]
	}
	ids = lists.Filtered(topology.IDs(set.Topology.Nodes()), func(id string) bool { return liveWithoutLF(&set.Set, id) })
	slices.SortStableFunc(ids, func(a, b string) int { return agreement[b] - agreement[a] })
	return ids
}

// stoppedLeaderIsCurrent reports whether a node that the best hypothesis lets an LF stop shows the final state.
func (p *Evidence) stoppedLeaderIsCurrent() bool {
	for _, stopped := range p.Best.Hypothesis.Replicas {
		if stopped.Live || !liveWithoutLF(&p.Set.Set, stopped.ID) {
			continue
		}
		isModel := func(r Replica) bool { return p.Current(r.Replica) && p.showTheSame(stopped.ID, r.ID) }
		if slices.ContainsFunc(p.Best.Hypothesis.Replicas, isModel) {
			return true
		}
	}
	return false
}

// showTheSame reports whether two nodes show balances, and the same ones.
func (p *Evidence) showTheSame(node, other string) bool {
	differs := func(b *record.Printed) bool {
		theirs := p.Printed[b.Item][other]
		return theirs == nil || theirs.Balance != b.Balance
	}
	shown := p.byNode[node]
	return len(shown) > 0 && len(shown) == len(p.byNode[other]) && !slices.ContainsFunc(shown, differs)
}

// allEqual reports whether every node that was live at the start shows the same balances.
func (p *Evidence) allEqual() bool {
	shown := map[int64]int64{}
	for _, b := range p.balances {
		if !p.Set.Set.StartsLive(b.Node) {
			continue
		}
		if other, seen := shown[b.Item]; seen && other != b.Balance {
			return false
		}
		shown[b.Item] = b.Balance
	}
	return true
}

// Printed returns how many of the balances that a console showed of a set are what the test set gives, and
// how many are not.
func Printed(set *record.Set) (right, wrong int) {
	p, err := printedBy(set)
	if err != nil {
		return 0, 0
	}
	for i := range p.Set.Console.Balances {
		b := &p.Set.Console.Balances[i]
		if allowed, known := p.Possible(b.Node, b.Item); known && allowed.Contains(b.Balance) {
			right++
		} else if known {
			wrong++
		}
	}
	return right, wrong
}

// LeftOut returns the positions of the transfers that the witness of a console's set does not commit.
func LeftOut(set *record.Set) (commands []int) {
	p, _ := searchPrinted(indexed.WithoutEarlierErrors(set, nil), wholeBudget) // nil with an error
	return p.LeftOut()
}

// LeftOut is the function LeftOut for an output that has been searched.
func (p *Evidence) LeftOut() (commands []int) {
	if p == nil {
		return nil
	}
	for _, step := range p.Best.Steps {
		if step.Fate != witness.Committed && step.ID < len(p.Set.Set.Commands) {
			commands = append(commands, step.ID)
		}
	}
	return commands
}
