package shrink

import (
	"slices"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

// Halving needs a dozen runs to find the few commands that matter, and each run of a console takes a start. But a
// failed check mostly names an item, and so says where to look first.

// maxFocused bounds the commands of a set on nodes that focus takes, since its time grows with their square.
const maxFocused = 2000

// isWorthFocus reports whether focus is a shortcut for a set on nodes. Mid-flight sets have their own, and an
// expected row may fail just because its commands are gone.
func (s *shrinking) isWorthFocus() bool {
	size := len(s.set.Commands)
	return size > longSet && size <= maxFocused && len(s.before) == 0 && !s.set.Midflight() && !s.failure.Expected()
}

// focus offers the focused candidates. Once one has failed, the larger ones are in vain.
func (s *shrinking) focus(l *loop) {
	_, items := evidence(s.verdict)
	if items == nil || s.Check != "" {
		items = itemsOfCheck(&s.seen)
	}
	for _, sets := range focused(append(slices.Clip(s.before), s.set), items, s.allows) {
		last := len(sets) - 1
		l.offer(to(candidate{sets[last].Set, sets[:last]}))
	}
}

// focused returns ever larger parts of some sets: the requests with one of the items, those that shared items connect
// to them, and all in their clusters. Each has the faults of its clusters, and stays in the form. No part is the whole.
func focused(sets []plan.Set, items []int64, inForm func(*testset.Set) bool) (parts [][]plan.Set) {
	bank := sets[0].Topology
	var all []testset.Command
	for _, set := range sets {
		all = append(all, set.Commands...)
	}
	direct := naming(items)
	for _, wanted := range []cut{direct, naming(connected(all, items)), within(clustersOfAll(all, direct, bank), bank)} {
		part := keeping(sets, withFaults(all, wanted, bank), inForm)
		isNew := func(other []plan.Set) bool { return countCommands(other) != countCommands(part) }
		if part != nil && isNew(sets) && (parts == nil || isNew(parts[len(parts)-1])) {
			parts = append(parts, part)
		}
	}
	slices.SortStableFunc(parts, func(a, b []plan.Set) int { return countCommands(a) - countCommands(b) })
	return parts
}

// aroundContradiction returns cuts of a history that leave only the items of a failure, only the first of its clusters,
// or only the part that one cluster plays in the transfers of these.
func aroundContradiction(all []testset.Command, seen *result.Check, causes []result.Cause, bank *topology.Topology) (cuts []cut) {
	items, nodes := itemsOfCheck(seen), seen.Nodes
	if seen.Check == result.CheckProgress { // a stuck bank has only its clusters
		nodes = slices.Concat(strings.Split(seen.Target, ","), nodes)
	}
	for _, c := range causes {
		items, nodes = slices.Concat(items, c.Items), slices.Concat(nodes, c.Nodes)
	}
	var concerned []int
	for _, node := range nodes {
		concerned = append(concerned, clustersOf(testset.Command{Node: node}, bank)...)
	}
	concerned = append(concerned, clustersOfAll(all, naming(items), bank)...)
	if concerned == nil {
		return nil
	}
	isOther := func(cluster int) bool { return cluster != concerned[0] }
	elsewhere := func(c testset.Command) bool { return slices.ContainsFunc(clustersOf(c, bank), isOther) }
	if seen.Check == result.CheckProgress {
		cuts = append(cuts, faultsAlone(all, elsewhere))
	}
	if slices.ContainsFunc(all, naming(items)) {
		cuts = append(cuts, otherItems(all, items, bank))
	}
	cuts = append(cuts, elsewhere)
	for _, cluster := range clustersOfAll(all, within(concerned, bank), bank) { // another's fault may leave a lock here
		cuts = append(cuts, asParty(all, cluster, sender, bank), asParty(all, cluster, receiver, bank))
	}
	return append(cuts, endingEarly(all, elsewhere, bank)...)
}

// otherItems cuts all but the requests with some items, their resends and the faults of their clusters.
func otherItems(all []testset.Command, items []int64, bank *topology.Topology) cut {
	kept := withFaults(all, naming(items), bank)
	return func(c testset.Command) bool { return !kept(c) && c.Kind != testset.Resend }
}

// endingEarly extends a cut by all that follows an election, the first one first. Such candidates soon have a result.
func endingEarly(all []testset.Command, others cut, bank *topology.Topology) (cuts []cut) {
	for _, tail := range slices.Backward(byTail(slices.DeleteFunc(slices.Clone(all), others), bank)) {
		cuts = append(cuts, func(c testset.Command) bool { return others(c) || tail(c) })
	}
	return cuts
}

// The parties of a transfer, as positions in Command.Items.
const sender, receiver = 0, 1

// asParty leaves the requests in which a cluster is one party, its own faults, and its links to the other parties.
func asParty(all []testset.Command, cluster, party int, bank *topology.Topology) cut {
	isParty := func(c testset.Command) bool {
		items := c.Items()
		if items == nil {
			return false
		}
		home, _ := bank.Items.Cluster(items[min(party, len(items)-1)])
		return home == cluster
	}
	parties := append(clustersOfAll(all, isParty, bank), cluster)
	uninvolved := func(other int) bool { return !slices.Contains(parties, other) }
	return func(c testset.Command) bool {
		if c.Items() != nil {
			return !isParty(c)
		}
		named := clustersOf(c, bank)
		return named != nil && (!slices.Contains(named, cluster) || slices.ContainsFunc(named, uninvolved))
	}
}

// faultsAlone extends a cut by all requests during the faults. A bank often gets stuck by the faults alone.
func faultsAlone(all []testset.Command, others cut) cut {
	duringFaults := among(beforeAudit(all))
	return func(c testset.Command) bool { return others(c) || isRequest(c) && duringFaults(c) }
}

// keeping returns the sets with the wanted commands, or nil if the last has no request left. An earlier set without
// one is dropped.
func keeping(sets []plan.Set, wanted cut, inForm func(*testset.Set) bool) (kept []plan.Set) {
	isWantedRequest := func(c testset.Command) bool { return isRequest(c) && wanted(c) }
	for i, set := range sets {
		switch {
		case slices.ContainsFunc(set.Commands, isWantedRequest):
			set.Set = allBut(wanted).asFarAs(inForm, set.Set)
			kept = append(kept, set)
		case i == len(sets)-1:
			return nil
		}
	}
	return kept
}

// withFaults selects the wanted requests, and the faults that can concern their clusters.
func withFaults(all []testset.Command, wanted cut, bank *topology.Topology) cut {
	nearby := within(clustersOfAll(all, wanted, bank), bank)
	return func(c testset.Command) bool {
		if isRequest(c) {
			return wanted(c)
		}
		anywhere := clustersOf(c, bank) == nil
		return anywhere || nearby(c)
	}
}

func naming(items []int64) cut {
	return func(c testset.Command) bool {
		return slices.ContainsFunc(c.Items(), func(item int64) bool { return slices.Contains(items, item) })
	}
}

func within(clusters []int, bank *topology.Topology) cut {
	return func(c testset.Command) bool {
		return slices.ContainsFunc(clustersOf(c, bank), func(i int) bool { return slices.Contains(clusters, i) })
	}
}

// connected returns the items, and all that a chain of transfers links to one of them.
func connected(all []testset.Command, items []int64) []int64 {
	items = slices.Clone(items)
	for i := 0; i < len(items); i++ {
		for _, c := range all {
			if named := c.Items(); slices.Contains(named, items[i]) {
				items = append(items, slices.DeleteFunc(named, func(item int64) bool { return slices.Contains(items, item) })...)
			}
		}
	}
	return items
}

// clustersOfAll returns the clusters of the wanted requests.
func clustersOfAll(all []testset.Command, wanted cut, bank *topology.Topology) (clusters []int) {
	for _, c := range all {
		if isRequest(c) && wanted(c) {
			clusters = append(clusters, clustersOf(c, bank)...)
		}
	}
	slices.Sort(clusters)
	return slices.Compact(clusters)
}

func itemsOfCheck(c *result.Check) []int64 {
	if c.Item != 0 {
		return []int64{c.Item}
	}
	return c.Items
}

func countCommands(sets []plan.Set) (n int) {
	for _, set := range sets {
		n += len(set.Commands)
	}
	return n
}
