package form

import (
	"fmt"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// trait is something that a set asks of a program.
type trait string

const (
	faultsInARow   trait = "fault commands in a row"
	stalledRequest trait = "a request without a majority"
)

// survey follows a set, and collects its traits.
type survey struct {
	bank    *topology.Topology
	traits  []trait
	state   *faults.State
	deposed []int          // by cluster: leaders that LF has failed. Which nodes they are is not known
	used    map[int64]bool // items since the last fault command
	isCut   bool           // a P has come since the last H
	phase   phase
}

// phase says what may block a program before a command. Many wait for all requests at a fault command, and forever
// if one has no majority. So a command is another trait in each phase.
type phase string

const (
	unblocked     phase = ""
	afterStall    phase = " after a request without a majority"
	beyondBarrier phase = " after a fault command that follows a request without a majority"
)

func traitsOf(set *testset.Set, bank *topology.Topology) []trait { return surveyOf(set, bank).traits }

// endsStalled reports whether a cluster has no majority at the end of a set.
func endsStalled(set *testset.Set, bank *topology.Topology) bool {
	s := surveyOf(set, bank)
	for c := range bank.Clusters {
		if !s.hasMajority(c) {
			return true
		}
	}
	return false
}

func surveyOf(set *testset.Set, bank *topology.Topology) *survey {
	s := &survey{bank: bank, state: faults.AtStart(set), deposed: make([]int, len(bank.Clusters)), used: map[int64]bool{}}
	for _, n := range bank.Nodes() {
		down := !set.StartsLive(n.ID)
		s.note(down, "a node is down at the start")
		s.note(down && s.isFirst(n.ID), "the first node of a cluster is down at the start")
	}
	s.countLive()
	for i, c := range set.Commands {
		s.note(true, trait(c.Kind.String()))
		s.note(i == 0, trait("begins with "+c.Kind.String()))
		if !c.Marker() {
			s.request(&c)
			continue
		}
		s.note(i == len(set.Commands)-1, "ends with a fault command")
		s.note(i > 0 && set.Commands[i-1].Marker(), faultsInARow)
		s.note(faults.Does(c.Kind, faults.Starts) && !set.StartsLive(c.Node), "a node joins that was down at the start")
		s.fault(&c)
	}
	return s
}

func (s *survey) note(has bool, t trait) {
	if has && !slices.Contains(s.traits, t) {
		s.traits = append(s.traits, t)
	}
}

// isFirst reports whether a node is the one that usually leads at the start.
func (s *survey) isFirst(node string) bool {
	return slices.ContainsFunc(s.bank.Clusters, func(c topology.Cluster) bool { return c.Nodes[0].ID == node })
}

func (s *survey) request(c *testset.Command) {
	if c.Kind != testset.Transfer {
		owner, _ := s.bank.Items.Cluster(c.Item)
		s.serve(c, s.hasMajority(owner))
		return
	}
	from, _ := s.bank.Items.Cluster(c.From)
	to, _ := s.bank.Items.Cluster(c.To)
	s.serve(c, s.hasMajority(from) && s.hasMajority(to))
	s.note(from == to, "a transfer within a cluster")
	s.note(from != to, "a transfer across clusters")
	s.note(s.used[c.From] || s.used[c.To], "transfers share an item")
	s.used[c.From], s.used[c.To] = true, true
}

// serve notes in which phase a request must be served, or that it stalls.
func (s *survey) serve(c *testset.Command, hasMajority bool) {
	s.note(hasMajority, trait(c.Kind.String()+string(s.phase)))
	s.note(!hasMajority, stalledRequest)
	if !hasMajority && s.phase == unblocked {
		s.phase = afterStall
	}
}

func (s *survey) fault(c *testset.Command) {
	clear(s.used)
	if s.phase != unblocked {
		s.note(true, trait(c.Kind.String()+string(afterStall)))
		s.phase = beyondBarrier
	}
	switch {
	case faults.Does(c.Kind, faults.Switches) && c.Node != "":
		fails := faults.Does(c.Kind, faults.Stops)
		s.note(s.state.Live(c.Node) != fails, trait(c.Kind.String()+" changes nothing"))
		s.note(fails && s.isFirst(c.Node), "the first node of a cluster fails")
		s.note(slices.Max(s.deposed) > 0, "a node is named after LF")
		_, cluster, _ := s.bank.Lookup(c.Node)
		s.note(!fails && !s.hasMajority(cluster), "a node returns to a cluster without a majority")
		s.state.Order(c)
	case faults.Does(c.Kind, faults.Cuts|faults.Heals):
		cuts := faults.Does(c.Kind, faults.Cuts)
		s.note(cuts && s.isCut, "a partition during another")
		s.note(!cuts && !s.isCut, "a heal without a partition")
		s.isCut = cuts
		s.state.Order(c)
	case faults.Does(c.Kind, faults.AtLeader):
		for i := range s.bank.Clusters {
			if c.Concerns(s.bank.Clusters[i].ID) {
				s.note(!s.hasMajority(i), "LF without a majority")
				s.deposed[i]++
				s.note(true, trait(fmt.Sprintf("%d LF in a cluster", s.deposed[i])))
			}
		}
	}
	s.countLive()
}

func (s *survey) live(cluster int) (n int) {
	for _, node := range s.bank.Clusters[cluster].Nodes {
		if s.state.Live(node.ID) {
			n++
		}
	}
	return n - s.deposed[cluster]
}

func (s *survey) hasMajority(cluster int) bool {
	c := &s.bank.Clusters[cluster]
	return 2*s.live(cluster) > len(c.Nodes) && s.state.HasMajority(c)
}

func (s *survey) countLive() {
	for c := range s.bank.Clusters {
		s.note(!s.hasMajority(c), "a cluster has no majority")
		s.note(s.live(c) <= 0, "a whole cluster is down")
	}
}
