package transcript

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// numbering says by which numbers a program calls its servers. It is "" if the description does not say: the numbers
// are then read as with fromOne, until a calibration shows another numbering.
type numbering string

// The comments give the numbers of n1 to n6, in two clusters of three nodes.
const (
	fromOne            numbering = "from_1"             // 1 2 3, 4 5 6
	fromZero           numbering = "from_0"             // 0 1 2, 3 4 5
	perClusterFromOne  numbering = "per_cluster_from_1" // 1 2 3, 1 2 3
	perClusterFromZero numbering = "per_cluster_from_0" // 0 1 2, 0 1 2
)

// numberings has the most common one first, because the first wins a tie.
var numberings = []numbering{fromOne, fromZero, perClusterFromOne, perClusterFromZero}

func (n numbering) startsAtZero() bool { return n == fromZero || n == perClusterFromZero }
func (n numbering) perCluster() bool   { return n == perClusterFromOne || n == perClusterFromZero }

// placeholder returns what stands for a server's number in a typed command.
func (n numbering) placeholder() string {
	if n.startsAtZero() {
		return "{number-1}"
	}
	return NumberPlace
}

// serverZero matches the names that testset.NodeNumber would accept, if it had a node 0.
var serverZero = regexp.MustCompile(`^(?i:node|server|replica|n|s)?[ _-]?0$`)

// position returns the number of a printed name, counted from 1. It returns 0 if the name has no number.
func (n numbering) position(name string) int {
	name = strings.TrimSpace(name)
	number := testset.NodeNumber(name)

	isNumbered := number > 0 || serverZero.MatchString(name)
	if n.startsAtZero() && isNumbered {
		return number + 1
	}
	return number
}

func (c *Console) withNumbering(n numbering) *Console {
	other := *c
	other.numbering = n
	return &other
}

// StatesNumbering reports whether the description says by which numbers the program calls its servers.
func (c *Console) StatesNumbering() bool { return c.numbering != "" }

// changedReplicas counts the balances that were read on a node of their item's cluster, and are not the initial ones.
// An initial balance says nothing about names, since many servers print it for the items of other clusters too.
// Rows of mixed tables count, or else a numbering that overlooks a heading would seem better.
func (c *Console) changedReplicas(parts []Part, t *topology.Topology) (count int) {
	shown := c.Read(parts, t)
	for _, b := range append(shown.Balances, shown.mixing.ownerless...) {
		if b.Node != "" && b.Balance != t.Balance(b.Item) {
			count++
		}
	}
	return count
}

// betterNumbering returns the numbering by which an output shows the most replicas, or "" if the description's own
// numbering shows as many.
func (c *Console) betterNumbering(parts []Part, t *topology.Topology) (better numbering) {
	most := c.changedReplicas(parts, t)
	for _, n := range numberings {
		if count := c.withNumbering(n).changedReplicas(parts, t); count > most {
			better, most = n, count
		}
	}
	return better
}

// MayMisnameNodes reports whether another numbering of the servers fits an output better than the description's.
func (c *Console) MayMisnameNodes(parts []Part, t *topology.Topology) bool {
	return c.betterNumbering(parts, t) != ""
}

// withBestNumbering returns the learner with the numbering that fits a recording best. The numbering is learned first,
// because it decides which typed numbers are servers.
func (l *learner) withBestNumbering(steps []step) *learner {
	best, most := l, l.replicasShown(steps)
	for _, n := range numberings[1:] {
		other := *l
		other.base = l.base.withNumbering(n)
		other.names = other.base.names(l.names.bank)

		if count := other.replicasShown(steps); count > most {
			best, most = &other, count
		}
	}
	return best
}

// withNumbering returns the proposal with a numbering, unless that is "" or the user gave one.
func (p *Proposal) withNumbering(n numbering) *Proposal {
	if n == "" {
		return p
	}
	return p.with(guess("numbering", string(n), "the numbers by which the program calls its servers"))
}

func (l *learner) replicasShown(steps []step) (count int) {
	for _, command := range l.commandMaker().withArguments(steps) {
		count += l.base.changedReplicas(command.answer(false), l.names.bank)
	}
	return count
}
