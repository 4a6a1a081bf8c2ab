package judge_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// smallSet is a set on two clusters of three nodes with two items each, and one fault command between its two
// batches. Its methods enumerate what the rules allow, with no code of the judge.
type smallSet struct {
	transfers []smallTransfer
	live      [2][6]bool // by batch
	changed   int        // the node that fails or recovers
	locks     bool
}

type smallTransfer struct {
	from, to, batch int
	amount          int64
}

var smallItems = [4]int64{1, 2, 3001, 3002}

// smallState is a moment of an execution.
type smallState struct {
	balances  [4]int64
	batch     int
	committed uint
}

func randomSmallSet(r *rand.Rand) *smallSet {
	s := &smallSet{locks: r.IntN(3) > 0, changed: r.IntN(6)}
	for n := range 6 {
		s.live[0][n] = r.IntN(6) > 0
	}
	s.live[1] = s.live[0]
	s.live[1][s.changed] = !s.live[0][s.changed]
	n, second := 1+r.IntN(5), r.IntN(6)
	for i := range n {
		from := r.IntN(4)
		s.transfers = append(s.transfers, smallTransfer{from, (from + 1 + r.IntN(3)) % 4, min(max(i-second+1, 0), 1), 1 + r.Int64N(12)})
	}
	return s
}

func (s *smallSet) liveIn(batch, cluster int) (n int) {
	for _, live := range s.live[batch][3*cluster : 3*cluster+3] {
		if live {
			n++
		}
	}
	return n
}

func (s *smallSet) majorities(t smallTransfer, batch int) bool {
	return s.liveIn(batch, t.from/2) >= 2 && s.liveIn(batch, t.to/2) >= 2
}

// executions returns all that continue a path.
func (s *smallSet) executions(path []smallState) (all [][]smallState) {
	now := path[len(path)-1]
	for i, t := range s.transfers {
		due := t.batch == now.batch || t.batch < now.batch && !s.majorities(t, t.batch)
		if now.committed>>i&1 == 0 && due && s.majorities(t, now.batch) && now.balances[t.from] >= t.amount {
			next := now
			next.balances[t.from] -= t.amount
			next.balances[t.to] += t.amount
			next.committed |= 1 << i
			all = append(all, s.executions(append(slices.Clip(path), next))...)
		}
	}
	if !s.justified(path) {
		return all
	}
	if now.batch++; now.batch == 2 {
		return append(all, path)
	}
	return append(all, s.executions(append(slices.Clip(path), now))...)
}

// justified reports whether every transfer that the last batch leaves out has a reason. It tries for each loser
// both items as the one that it found locked.
func (s *smallSet) justified(path []smallState) bool {
	now := path[len(path)-1]
	var losers []smallTransfer
	var won [4]bool
	for i, t := range s.transfers {
		done := now.committed>>i&1 == 1
		poor := slices.ContainsFunc(path, func(at smallState) bool { return at.batch == t.batch && at.balances[t.from] < t.amount })
		if t.batch == now.batch && !done && !poor && s.majorities(t, t.batch) && !s.heldUp(t) {
			losers = append(losers, t)
		} else if t.batch == now.batch || done && !s.majorities(t, t.batch) {
			won[t.from], won[t.to] = true, true
		}
	}
	for sides := 0; sides < 1<<len(losers) && s.locks; sides++ {
		held, lost := won, []int{}
		for k, t := range losers {
			if sides>>k&1 == 1 {
				t.from, t.to = t.to, t.from
			}
			lost, held[t.to] = append(lost, t.from), held[t.to] || t.from/2 != t.to/2
		}
		if !slices.ContainsFunc(lost, func(item int) bool { return !held[item] }) {
			return true
		}
	}
	return len(losers) == 0
}

// states returns the balances of its two items that a node may show after an execution.
func (s *smallSet) states(path []smallState, node int) (list [][2]int64, current bool) {
	c, end := node/3, len(path)-1
	barrier := slices.IndexFunc(path, func(at smallState) bool { return at.batch == 1 })
	member := func(batch int) bool { return s.live[batch][node] && s.liveIn(batch, c) >= 2 }
	since := slices.ContainsFunc(path[barrier:], func(at smallState) bool {
		return [2]int64(at.balances[2*c:]) != [2]int64(path[barrier].balances[2*c:])
	})
	moments, batches := path[:1], 0                   // batches: those whose transfers it may have prepared
	current = member(1) && (s.live[0][node] || since) // a node that never failed has missed nothing
	switch {
	case current:
		moments = path[end:]
	case member(1):
		moments, batches = path, 2
	case member(0) && s.live[1][node]:
		moments, batches = path[barrier:barrier+1], 1
	case member(0):
		moments, batches = path[:barrier], 1
	}
	values := func(at smallState, item int) []int64 {
		if current {
			return s.onCurrentNode(at, item)
		}
		return s.inDoubt(at, item, batches)
	}
	for _, at := range moments {
		for _, a := range values(at, 2*c) {
			for _, b := range values(at, 2*c+1) {
				list = append(list, [2]int64{a, b})
			}
		}
	}
	return list, current
}

// blocks reports whether the receiver's cluster can have prepared a transfer, and can never reach its coordinator.
func (s *smallSet) blocks(t smallTransfer) bool {
	return t.from/2 != t.to/2 && !s.majorities(t, t.batch) && !s.majorities(t, 1) && s.liveIn(t.batch, t.to/2) >= 2
}

// heldUp reports whether a transfer names an item that a transfer of the batch before may keep locked.
func (s *smallSet) heldUp(t smallTransfer) bool {
	return slices.ContainsFunc(s.transfers, func(holder smallTransfer) bool {
		return s.blocks(holder) && holder.batch < t.batch && (holder.to == t.from || holder.to == t.to)
	})
}

// onCurrentNode returns the final balances of an item, with at most one blocked credit whose lock was not passed.
func (s *smallSet) onCurrentNode(end smallState, item int) []int64 {
	values := []int64{end.balances[item]}
	for _, t := range s.transfers {
		passed := false
		for i, later := range s.transfers {
			passed = passed || end.committed>>i&1 == 1 && later.batch > t.batch && (later.from == item || later.to == item)
		}
		if t.to == item && s.blocks(t) && !passed {
			values = append(values, values[0]+t.amount)
		}
	}
	return values
}

// explains reports whether all nodes may show these balances after an execution.
func (s *smallSet) explains(path []smallState, shown [6][2]int64) bool {
	onCurrent := map[int][2]int64{} // by cluster
	for n := range shown {
		states, current := s.states(path, n)
		if other, seen := onCurrent[n/3]; !slices.Contains(states, shown[n]) || current && seen && other != shown[n] {
			return false
		}
		if current {
			onCurrent[n/3] = shown[n]
		}
	}
	return true
}

// inDoubt returns the balances of an item with at most one prepared transfer of the first batches.
func (s *smallSet) inDoubt(at smallState, item, batches int) []int64 {
	values := []int64{at.balances[item]}
	for i, t := range s.transfers {
		switch {
		case at.committed>>i&1 == 1 || t.batch >= batches || t.from/2 == t.to/2 || s.liveIn(t.batch, item/2) < 2:
		case t.to == item:
			values = append(values, values[0]+t.amount)
		case t.from == item && values[0] >= t.amount:
			values = append(values, values[0]-t.amount)
		}
	}
	return values
}

func (s *smallSet) record(shown [6][2]int64) *record.Set {
	set := judgetest.PrintedSet(outcome.Rules{NoLockAborts: !s.locks})
	set.Set.Live = []string{}
	for n, balances := range shown {
		if s.live[0][n] {
			set.Set.Live = append(set.Set.Live, judgetest.NodeName(n))
		}
		for k, b := range balances {
			set.Console.Balances = append(set.Console.Balances, record.Printed{Node: judgetest.NodeName(n), Item: smallItems[n/3*2+k], Balance: b})
		}
	}
	first := 0
	for _, t := range s.transfers {
		set.Set.Commands = append(set.Set.Commands, transferCommand(smallItems[t.from], smallItems[t.to], t.amount))
		first += 1 - t.batch
	}
	fault := testset.Command{Kind: testset.Recover, Node: judgetest.NodeName(s.changed)}
	if s.live[0][s.changed] {
		fault.Kind = testset.Fail
	}
	set.Set.Commands = slices.Insert(set.Set.Commands, first, fault)
	return set
}

// damage returns what the nodes show with one of four faults, or with none.
func (s *smallSet) damage(r *rand.Rand, shown [6][2]int64) [6][2]int64 {
	t := s.transfers[r.IntN(len(s.transfers))]
	add := func(item int, by int64) {
		for n := item / 2 * 3; n < item/2*3+3; n++ {
			if s.live[1][n] {
				shown[n][item%2] += by
			}
		}
	}
	switch r.IntN(7) {
	case 0:
		shown[r.IntN(6)][r.IntN(2)] += 1 + r.Int64N(3)
	case 1: // a lost credit
		add(t.to, -t.amount)
	case 2: // a doubled debit
		add(t.from, -t.amount)
	case 3: // a stale replica
		shown[r.IntN(6)] = [2]int64{10, 10}
	case 4, 5: // a transfer is dropped, or executed once more
		by := t.amount * (2*r.Int64N(2) - 1)
		add(t.from, by)
		add(t.to, -by)
	}
	return shown
}

func TestWitnessAgreesWithEnumeration(t *testing.T) {
	seen := map[Verdict]int{}
	for seed := range testenv.Seeds[uint64](t, 3000) {
		r := rand.New(rand.NewPCG(seed, 1))
		s := randomSmallSet(r)
		all := s.executions([]smallState{{balances: [4]int64{10, 10, 10, 10}}})
		var shown [6][2]int64
		path := all[r.IntN(len(all))]
		for n := range shown {
			states, _ := s.states(path, n)
			shown[n] = states[r.IntN(len(states))]
		}
		shown = s.damage(r, shown)
		want := Fail
		for _, path := range all {
			if s.explains(path, shown) {
				want = Pass
			}
		}
		if v := judge.Judge(s.record(shown), nil); v.Verdict != want {
			t.Errorf("seed %d: %s, want %s: %+v shows %v: %s", seed, v.Verdict, want, *s, shown, v.Checks[0].Message)
		}
		seen[want]++
	}
	if !testenv.Quick(t) && min(seen[Pass], seen[Fail]) < testenv.Seeds(t, 500) {
		t.Errorf("one-sided: %v", seen)
	}
}
