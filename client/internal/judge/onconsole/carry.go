package onconsole

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Carry follows a bank whose balances are kept through the sets that a console showed. Each set starts from
// what was read after the one before, so a mistake counts once. The zero value is a new bank.
type Carry struct {
	start          map[int64]int64 // nil for a new bank
	open, disputed map[int64]bool
	stale          map[string]map[int64][2]int64 // as in record.Console
	deviated       map[string]map[int64]bool     // by node: the items that it had wrong while it was current
	pending        []testset.Command
	// past are the sets since a node began to lag. pastUnknown: they are too many, or one has no witness.
	past        []*record.Set
	pastUnknown bool
	passed      map[int64][2]int64 // as in record.Console
}

// Pending returns the transfers of earlier sets that may still commit.
func (k *Carry) Pending() []testset.Command { return k.pending }

// Balances returns those that the next set starts from, as in record.Set.StartBalances.
func (k *Carry) Balances() map[int64]int64 { return maps.Clone(k.start) }

// Follows reports whether earlier sets may have changed an item.
func (k *Carry) Follows(item int64) bool {
	_, changed := k.start[item]
	return changed || k.open[item]
}

// Begin writes into the record of a set what it starts from. The record has its balances already.
func (k *Carry) Begin(set *record.Set) {
	if k.start == nil {
		return
	}
	set.StartBalances, set.Disputed = k.Balances(), slices.Sorted(maps.Keys(k.disputed))
	set.Console.Open, set.Console.Pending = slices.Sorted(maps.Keys(k.open)), k.pending
	set.Outdated, set.Console.Stale = map[string]map[int64]int64{}, map[string]map[int64][2]int64{}
	for node, spans := range k.stale {
		if len(spans) == 0 {
			continue
		}
		set.Console.Stale[node], set.Outdated[node] = maps.Clone(spans), map[int64]int64{}
		for item, span := range spans {
			if set.Outdated[node][item] = span[0]; span[0] != span[1] {
				set.Outdated[node] = nil
				break
			}
		}
	}
	set.Deviations, set.Console.NeverHad, set.Console.Passed = nil, k.neverHad(set), maps.Clone(k.passed)
	for node, spans := range k.stale {
		for item, span := range spans {
			if k.disputed[item] && span[0] == span[1] && k.deviated[node][item] {
				set.Deviate(node, item, span[0])
			}
		}
	}
	set.Down = record.DownBalances(&set.Set, set.Topology, func(node string, item int64) (int64, bool) {
		if span, lags := k.stale[node][item]; lags {
			return span[0], span[0] == span[1]
		}
		return set.StartBalance(item), !k.open[item]
	})
}

// End takes over what a set has left.
func (k *Carry) End(set *record.Set) {
	judged, err := searchPrinted(indexed.WithoutEarlierErrors(set, nil), (*Evidence).plainest)
	if err != nil {
		return
	}
	if k.start == nil {
		*k = Carry{start: map[int64]int64{}, open: map[int64]bool{}, disputed: map[int64]bool{}, stale: map[string]map[int64][2]int64{}, deviated: map[string]map[int64]bool{}}
		for _, n := range set.Topology.Nodes() {
			k.stale[n.ID], k.deviated[n.ID] = map[int64][2]int64{}, map[int64]bool{}
		}
	}
	e, s := judged.Oracle, judged.Best
	all, explained := NewEvidence(judged.Index, e, set.Console), s.distance == 0
	if len(s.Refuted) > 0 {
		s = cmp.Or(judged.withoutStale(), s)
	}
	if set.Semantics == record.SemanticsCourse {
		k.pending = judged.stillPending(s)
		overdue := judged.overdue(s)
		if len(k.pending)+len(overdue) <= maxOverdue {
			k.pending = append(k.pending, overdue...)
		}
	}
	p, predicted := all.Problem(s.Hypothesis), e.After()
	reach, ambiguous := reachable(p), judged.ambiguous(s)
	for _, r := range s.Hypothesis.Replicas {
		if all.Current(r.Replica) {
			maps.DeleteFunc(k.stale[r.ID], func(item int64, _ [2]int64) bool { return !k.disputed[item] })
		}
	}
	items := slices.AppendSeq(p.Items(), maps.Keys(all.Printed))
	slices.Sort(items)
	for _, item := range slices.Compact(items) {
		span, named := reach[item]
		if !named {
			span = [2]int64{all.StartBalance(item), all.StartBalance(item)}
		}
		balance, known := k.vote(all, s, item)
		switch {
		case known || all.UnknownStart[item]:
		case span[0] == span[1]:
			balance, known = span[0], true
		case s.distance == 0 && s.compared > 0:
			balance, known = s.result[item]
			known = known && !ambiguous[item]
		default:
			balance, known = predicted.Start[item]
		}
		if k.start[item] = balance; known {
			delete(k.open, item)
		} else {
			k.open[item] = true
			delete(k.start, item)
		}
		k.lag(all, s.Hypothesis, item, span)
	}
	k.remember(indexed.WithoutEarlierErrors(set, nil), explained, reach)
}

// plainest returns a solution without late commits if one passes, and else the best.
func (v *Evidence) plainest() *Solution {
	without := *v
	without.withheld = map[int]bool{}
	for i := len(v.Set.Set.Commands); i < len(v.Commands); i++ {
		without.withheld[i] = true
	}
	best := v.solve(WitnessSteps)
	if len(without.withheld) == 0 {
		return best
	}
	anchored := func(s *Solution) bool { // by a node that shows the final state
		return slices.ContainsFunc(s.Hypothesis.Replicas, func(r Replica) bool { return v.Current(r.Replica) })
	}
	if s := without.solve(RefutationSteps); s.distance == 0 && (anchored(s) || !anchored(best)) {
		return s
	}
	return best
}

// ambiguous returns the items that end with another balance in another witness, because their cluster has no
// node that must show the final one.
func (v *Evidence) ambiguous(s *Solution) map[int64]bool {
	unseen := func(item int64) bool {
		home, _ := v.Oracle.Cluster(item)
		return !slices.ContainsFunc(s.Hypothesis.scenarios[home].Replicas, v.Current)
	}
	items, budget, committed := map[int64]bool{}, RefutationSteps, s.committed()
	for _, g := range v.Problem(s.Hypothesis).Groups() {
		if s.distance > 0 || !slices.ContainsFunc(g.Items(), unseen) {
			continue
		}
		for i, t := range g.Transfers {
			// A transfer that may still commit in a later set is Carry.pending, and leaves the start certain.
			pending := v.Set.Rules.LateCommits && v.retried(s.Hypothesis, t.ID)
			if t.Known != witness.Undecided || pending || budget <= 0 {
				continue
			}
			other := g.Clone()
			if other.Transfers[i].Known = witness.Commit; committed[t.ID] {
				other.Transfers[i].Known = witness.Omit
			}
			budget -= 100 * len(g.Transfers)
			if verdict, steps := witness.Solve(other, &budget); verdict == witness.Found {
				change := v.Replay(steps)
				for _, item := range g.Items() {
					items[item] = items[item] || unseen(item) && v.StartBalance(item)+change[item] != s.result[item]
				}
			}
		}
	}
	return items
}

// withoutStale returns a solution for a failed set that explains all nodes but one, or else one live node of a
// cluster; or nil. Stale nodes could otherwise hand their state to the next set, in which they catch up.
func (v *Evidence) withoutStale() *Solution {
	set, console := *v.Set, *v.Set.Console
	set.Console, console.OneReplica = &console, true
	x := indexed.New(&set)
	for _, alone := range []bool{false, true} {
		for _, id := range slices.Sorted(maps.Keys(v.byNode)) {
			_, home, _ := set.Topology.Lookup(id)
			rest := *v
			rest.Set, rest.Index, rest.byNode = &set, x, maps.Clone(v.byNode)
			for _, n := range set.Topology.Clusters[home].Nodes {
				if (n.ID == id) != alone {
					delete(rest.byNode, n.ID)
				}
			}
			s := rest.solve(probeSteps)
			if s.distance == 0 && slices.ContainsFunc(s.Hypothesis.Replicas, func(r Replica) bool {
				return r.Cluster == home && v.Current(r.Replica) && rest.byNode[r.ID] != nil
			}) {
				return s
			}
		}
	}
	return nil
}

// vote returns the balance of an item on the nodes with the final state: that of the witness if one shows
// it, else that of most.
func (k *Carry) vote(v *Evidence, h *Solution, item int64) (balance int64, known bool) {
	votes, most, differs := map[int64]int{}, 0, false
	for _, r := range h.Hypothesis.Replicas {
		b := v.Printed[item][r.ID]
		if b == nil || !v.Current(r.Replica) || !v.Oracle.Holds(r.Cluster, r.Replica, item) {
			continue
		}
		if _, deviated := v.Set.Deviations[r.ID][item]; deviated && b.Balance != v.judgedBalance(r.ID, item) {
			differs = true // by its old error, so it has no say
			continue
		}
		// In a tie, the node that has not changed is the one that lags.
		if votes[b.Balance]++; votes[b.Balance] > most || votes[b.Balance] == most && balance == v.StartBalance(item) {
			balance, most = b.Balance, votes[b.Balance]
		}
		if most == len(h.Hypothesis.scenarios[r.Cluster].Replicas) {
			delete(k.disputed, item)
		}
	}
	if len(votes) > 1 || differs {
		k.disputed[item] = true
	}
	if result, witnessed := h.result[item]; witnessed && votes[result] > 0 {
		return result, true
	}
	return balance, most > 0
}

// judgedBalance returns the balance of an item on a node after its old error was forgiven.
func (v *Evidence) judgedBalance(node string, item int64) int64 {
	if k := slices.IndexFunc(v.Set.Console.Balances, func(b record.Printed) bool { return b.Node == node && b.Item == item }); k >= 0 {
		return v.Set.Console.Balances[k].Balance
	}
	return v.Printed[item][node].Balance
}

// lag notes which nodes may have another balance of an item than their cluster. span has all that the item
// can have had during the set.
func (k *Carry) lag(v *Evidence, h *Hypothesis, item int64, span [2]int64) {
	home, ok := v.Oracle.Cluster(item)
	if !ok {
		return
	}
	for _, r := range h.scenarios[home].Replicas {
		has := span
		switch {
		case v.UnknownStart[item]:
			has = [2]int64{0, plenty}
		case r.Until == 0:
			has = [2]int64{v.StartBalance(item), v.StartBalance(item)}
		}
		old, lagged := k.stale[r.ID][item]
		switch b := v.Printed[item][r.ID]; {
		case b != nil:
			has = [2]int64{b.Balance, b.Balance}
			k.deviated[r.ID][item] = b.Balance != k.start[item] && (v.Current(r) || k.deviated[r.ID][item])
		case v.Current(r):
			continue
		case lagged:
			has = [2]int64{min(has[0], old[0]), max(has[1], old[1])}
		}
		if k.stale[r.ID][item] = has; !k.open[item] && has == [2]int64{k.start[item], k.start[item]} {
			delete(k.stale[r.ID], item)
		}
	}
}

// reachable returns the lowest and the highest balance that the items of transfers can have at any moment.
func reachable(p *witness.Problem) map[int64][2]int64 {
	spans := map[int64][2]int64{}
	for _, t := range p.Transfers {
		for side, item := range [...]int64{t.From, t.To} {
			span, seen := spans[item]
			if !seen {
				span = [2]int64{p.Start(item), p.Start(item)}
			}
			switch {
			case t.Known == witness.Omit && !t.Prepares[side]:
			case side == 0:
				span[0] -= min(t.Amount, max(span[0], 0))
			default:
				span[1] += min(t.Amount, plenty)
			}
			spans[item] = span
		}
	}
	return spans
}

// stillPending returns the transfers without a majority that may not have committed yet. The witness is only
// one of several, so a transfer is used up only if no witness does without it. Equal transfers are tested
// together, since each could stand in for the other.
func (v *Evidence) stillPending(s *Solution) (pending []testset.Command) {
	committed, spared := s.committed(), map[[3]int64]map[int]bool{}
	budget := RefutationSteps
	for i := range v.Commands {
		c := &v.Commands[i]
		inherited := i >= len(v.Set.Set.Commands)
		if !v.valid(c) || !v.retried(s.Hypothesis, i) || !inherited && !v.Set.Rules.LateCommits {
			continue
		}
		kind, without := [3]int64{c.From, c.To, c.Amount}, *v
		without.withheld = map[int]bool{i: true}
		maps.Copy(without.withheld, spared[kind])
		if (committed[i] || spared[kind] != nil) && budget > 0 {
			if budget -= 50 * len(v.Commands); len(without.solveWith(s.Hypothesis, &budget).Refuted) > len(s.Refuted) {
				continue
			}
		}
		spared[kind], pending = without.withheld, append(pending, *c)
	}
	return pending
}

// maxOverdue bounds the search of later sets. A bank that leaves out more transfers has stopped executing them.
const maxOverdue = 24

// overdue returns the transfers that a set has failed by leaving out, unless the program has refused them. The set has
// paid for them, so they may commit in a later one.
func (v *Evidence) overdue(s *Solution) (transfers []testset.Command) {
	budget := RefutationSteps
	for _, g := range s.Refuted {
		_, steps := witness.Solve(relaxed(g, func(t *witness.Transfer) { t.Excused = true }), &budget)
		for _, step := range steps {
			refused := v.AnswerTo[step.ID].Outcome.WithoutEffect()
			if step.Fate != witness.Committed && !refused && !v.retried(s.Hypothesis, step.ID) {
				transfers = append(transfers, v.Commands[step.ID])
			}
		}
	}
	return transfers
}

// noteLateCommits adds a remark to a pass that needs transfers of earlier sets.
func (j *Inspection) noteLateCommits() {
	p := j.Console
	var late []string
	for _, step := range p.Best.Steps {
		if c := &p.Commands[step.ID]; step.ID >= len(p.Set.Set.Commands) && step.Fate == witness.Committed {
			late = append(late, fmt.Sprintf("%s of line %d", c.Text, c.Line))
		}
	}
	if late == nil {
		return
	}
	f := finding.New(onboth.KindProblem, result.Pass, finding.Words("in its own set"), finding.Words("later"),
		"committed late, from an earlier set: %s", sentence.FirstFew(late, sentence.MaxNamed, strings.Clone))
	f.Remark = true
	j.Findings = append(j.Findings, f.Titled("late commit"))
}
