package course

import (
	"cmp"
	"fmt"
	"slices"
)

// sign is something in a test set that shows that it was written for another bank.
type sign struct {
	shows  func(*examination) bool
	advise func(*examination, *advice)
	// guess: the test set could run, but a number that nobody chose looks wrong. That is asked only if no earlier
	// sign has shown.
	guess bool
}

// signs are asked in this order.
var signs = []sign{
	{shows: (*examination).hasUnknownNames, advise: nameItems},
	{shows: (*examination).suggestsOneCluster, advise: useOneCluster},
	{shows: (*examination).hasUnknownNodes, advise: addNodes},
	{shows: (*examination).hasUnknownItems, advise: addItems},
	{shows: (*examination).contactsUnusedClusters, advise: spreadToContacts, guess: true},
	{shows: (*examination).leavesClustersDown, advise: dropClusters, guess: true},
	{shows: (*examination).neverCrosses, advise: spreadTransfers, guess: true},
	{shows: (*examination).usesOneCluster, advise: spreadItems, guess: true},
	{shows: (*examination).lacksMoney, advise: raiseBalance},
}

// usualNodes is the size of a single cluster whose nodes the test set does not name.
const usualNodes = 5

// Signs that an initial balance is wrong: of at least minTransfers, more than half lack the
// money, and at most a quarter would with ten times as much.
const (
	minTransfers = 5
	balanceStep  = 10
)

// shapeIsOpen reports whether nobody has chosen the clusters or their size.
func (x *examination) shapeIsOpen() bool {
	return cmp.Or(x.said.Clusters, x.said.NodesPerCluster) == nil
}

// itemsAreOpen reports whether it matters how many items the bank has, and nobody has chosen that.
func (x *examination) itemsAreOpen() bool {
	chosen := x.said.Items != nil || len(x.names) > 0 || len(x.q.Course.Topologies) > 0
	return !chosen && x.clusters > 1 && x.transfers > 0
}

// fewerItemsFit reports whether a smaller bank would do, where no contact nodes speak for this one.
func (x *examination) fewerItemsFit() bool {
	return x.itemsAreOpen() && x.spreadSet < 0 && x.fittingItems(x.clusters) < x.last
}

// explain gives a reason that concerns the whole file.
func (a *advice) explain(x *examination, format string, args ...any) {
	a.Line, a.Column = x.q.Sets[0].Line, 1
	a.Why = fmt.Sprintf(format, args...)
}

func (x *examination) hasUnknownNames() bool {
	return slices.ContainsFunc(x.names, func(name string) bool { return !slices.Contains(x.q.Course.ItemNames, name) })
}

func nameItems(x *examination, a *advice) { a.fix.ItemNames = series(x.names, x.node) }

// Courses whose items have names have no shards.
func (x *examination) suggestsOneCluster() bool { return x.hasUnknownNames() && x.shapeIsOpen() }

func useOneCluster(x *examination, a *advice) {
	nodes := max(cmp.Or(x.node, usualNodes), 3)
	a.shapes = []Bank{shape{1, nodes}.bank()}
}

func (x *examination) hasUnknownNodes() bool {
	return !x.suggestsOneCluster() && len(x.beyond(x.q.On)) > 0
}

// addNodes offers each shape that has the nodes: for the whole file or, if the other sets fit their bank better,
// for the sets that need it.
func addNodes(x *examination, a *advice) {
	beyond := x.beyond(x.q.On)
	a.shapes = nil
	for _, s := range x.shapes(beyond) {
		if !x.mixed(s, x.q.On) {
			a.shapes = append(a.shapes, s.bank())
			continue
		}
		bySet := Course{Topologies: map[int]Bank{}}
		for _, set := range beyond {
			bySet.Topologies[set.number] = s.bank()
		}
		a.Answers = append(a.Answers, bySet)
	}
}

func (x *examination) hasUnknownItems() bool { return x.item > x.last }

func addItems(_ *examination, a *advice) { a.otherItems = true }

func (x *examination) contactsUnusedClusters() bool {
	return x.itemsAreOpen() && x.spreadSet >= 0 && x.first
}

func spreadToContacts(x *examination, a *advice) {
	a.otherItems = true
	a.Line, a.Column = x.sets[x.spreadSet].set.ContactsPlace()
	a.Why = fmt.Sprintf("the contact nodes are in several clusters, but with %d items all items of the file belong to the first one", x.last)
}

func (x *examination) leavesClustersDown() bool {
	return x.itemsAreOpen() && x.shapeIsOpen() && x.spreadSet < 0 && x.idle(x.q.On)
}

func dropClusters(x *examination, a *advice) {
	a.shapes = []Bank{shape{1, x.node}.bank()}
	a.Warning, a.Meant = true, shape{len(x.bank.Clusters), len(x.bank.Clusters[0].Nodes)}.bank()
	a.Line, a.Column = x.q.Sets[0].LiveLine, x.q.Sets[0].LiveColumn
	a.Why = fmt.Sprintf("all sets name n%d at most, so some clusters never have a live node", x.node)
}

func (x *examination) neverCrosses() bool {
	return x.fewerItemsFit() && !x.crosses && x.q.crosses(x.fittingItems(x.clusters))
}

func spreadTransfers(x *examination, a *advice) {
	a.otherItems = true
	a.Warning, a.Meant = true, Bank{Items: new(x.last)}
	a.explain(x, "with %d items no transfer is between clusters; with %d there would be some", x.last, x.fittingItems(x.clusters))
}

func (x *examination) usesOneCluster() bool {
	return x.fewerItemsFit() && x.first && x.item > x.fittingItems(x.clusters)/x.clusters
}

func spreadItems(x *examination, a *advice) {
	a.otherItems = true
	a.Warning, a.Hint = true, true
	a.explain(x, "with %d items only the first cluster is used; with %d others would be", x.last, x.fittingItems(x.clusters))
}

func (x *examination) lacksMoney() bool {
	mostAreBroke := x.transfers >= minTransfers && 2*x.broke > x.transfers
	moreWouldDo := 4*x.broke10 <= x.transfers
	return x.said.InitialBalance == nil && mostAreBroke && moreWouldDo
}

func raiseBalance(x *examination, a *advice) {
	balance := balanceStep * x.bank.InitialBalance
	a.fix.Bank.InitialBalance, a.poor = &balance, true
	if a.Warning { // this sign is the stronger one, and takes its place
		a.Warning, a.otherItems, a.Why = false, false, ""
	}
	if a.Why == "" {
		a.explain(x, "%d of %d transfers lack the money if every item starts at %d, and %d if it starts at %d",
			x.broke, x.transfers, x.bank.InitialBalance, x.broke10, balance)
	}
}
