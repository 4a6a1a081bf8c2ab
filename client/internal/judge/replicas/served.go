package replicas

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file finds the commits that answers vouch for. The node that has executed a request keeps it until it restarts,
// whatever happens to its links and to the other nodes.

// vouched has committed transfers, by their position in Transfers.
type vouched map[int]bool

// service is what a cluster was seen to serve.
type service struct {
	p       *Progression
	cluster int
	// leaders are the nodes that executed the requests which they answered. Any other may have forwarded them.
	leaders map[string]bool
	// byAny is what one of the nodes has. byNode is what single nodes have.
	byAny  vouched
	byNode map[string]vouched
}

func (p *Progression) serviceOf(cluster int) *service {
	s := &service{p: p, cluster: cluster, leaders: map[string]bool{}, byAny: vouched{}, byNode: map[string]vouched{}}
	for _, n := range p.x.NodesOfCluster[cluster] {
		s.leaders[n.ID] = n.Ready || p.ledThroughout(n)
		s.byNode[n.ID] = vouched{}
	}
	audit := p.auditedItems()
	for i := range p.Transfers {
		if p.Transfers[i].Fate == states.Committed {
			s.addAnswer(i)
			s.addAudit(i, audit)
		}
	}
	s.addLocalReads()
	return s
}

// ledThroughout reports whether a node led at the start, and nothing shows that another has led since.
func (p *Progression) ledThroughout(n *record.Node) bool {
	set := p.x.Set
	for _, f := range set.Failovers {
		if f.Cluster == n.Cluster && !f.Unfinished {
			return false
		}
	}
	namesAnother := func(peer *record.Node) bool { return peer.Live && peer.Leader != "" && peer.Leader != n.ID }
	return slices.Contains(set.Leaders, n.ID) && !slices.ContainsFunc(p.x.NodesOfCluster[p.x.ClusterOfNode[n.ID]], namesAnother)
}

// keeps reports whether a node shows all that it has executed of the requests from a position on.
func (p *Progression) keeps(n *record.Node, position int) bool {
	wasDown := !p.state.Live(n.ID) && p.bounds[n.ID].until <= position
	return wasDown || n.Complete() && p.bounds[n.ID].restartedAt <= position
}

// add notes that a transfer was applied when a node answered the request at a position.
func (s *service) add(transfer int, answerer string, position int) {
	keeps := func(n *record.Node) bool { return s.p.keeps(n, position) }
	if s.leaders[answerer] && keeps(s.p.x.Node(answerer)) {
		s.byNode[answerer][transfer] = true
		s.byAny[transfer] = true
	} else if lists.All(s.p.x.NodesOfCluster[s.cluster], keeps) {
		s.byAny[transfer] = true
	}
}

// addAnswer notes what the answer to a transfer vouches for: its effect in the sender's cluster.
func (s *service) addAnswer(transfer int) {
	p := s.p
	coordinator, _ := p.Clusters(transfer)
	// A coordinator may apply its own side with a further entry, which a mid-flight fault can prevent.
	interruptible := p.Transfers[transfer].Cross && p.x.Set.Midflight != nil
	if coordinator == s.cluster && transfer >= len(p.carried) && !interruptible {
		s.add(transfer, p.Call(transfer).Node, transfer)
	}
}

// auditedItems returns the nodes that have answered the reads at the end of the set, by item. An adapter answers from the
// stored balances of its node, which after a restart may be those of any time.
func (p *Progression) auditedItems() map[int64]string {
	restarted := slices.ContainsFunc(p.x.Set.Nodes, func(n record.Node) bool { return !p.keeps(&n, len(p.carried)) })
	answerers := map[int64]string{}
	for _, a := range p.x.Set.Audit {
		if a.Outcome == outcome.Value && (a.ByBank || !restarted) {
			answerers[a.Item] = a.Node
		}
	}
	return answerers
}

// addAudit notes a transfer both of whose items were read at the end, at nodes between which a decision can pass.
func (s *service) addAudit(transfer int, answerers map[int64]string) {
	t := &s.p.Transfers[transfer]
	ends := []string{answerers[t.From], answerers[t.To]}
	if slices.Contains(ends, "") || s.p.x.Cuts.Severed(ends[0], ends[1]) {
		return
	}
	for _, answerer := range ends {
		if s.p.x.ClusterOfNode[answerer] == s.cluster {
			s.add(transfer, answerer, len(s.p.Transfers))
		}
	}
}

// maxLocalReads bounds the searches of addLocalReads, which takes the latest reads first.
const maxLocalReads = 50

// addLocalReads notes what nodes have shown in reads that they answer from their own state.
func (s *service) addLocalReads() {
	p, searches := s.p, 0
	for i := len(p.Transfers) - 1; i >= len(p.carried) && searches < maxLocalReads; i-- {
		c := p.Call(i)
		isOwn := c.Command.Kind == testset.Read && c.Command.Level.Local() && s.byNode[c.Node] != nil
		if !isOwn || c.Outcome != outcome.Value {
			continue
		}
		n := p.x.Node(c.Node)
		_, outdated := p.x.Set.Outdated[n.ID] // the value may then be of an earlier set
		if outdated || !p.keeps(n, i) || p.x.Balance(n, c.Command.Item) == c.Value {
			continue
		}
		searches++
		if transfer, found := p.latestIn(i); found {
			s.byNode[n.ID][transfer] = true
		}
	}
}

// latestIn returns the last commit on its item before a read, if the value of the read is impossible without it.
func (p *Progression) latestIn(read int) (transfer int, found bool) {
	c := p.Call(read)
	item := c.Command.Item
	for i, t := range slices.Backward(p.Transfers[:read]) {
		if t.Fate != states.Committed || t.From != item && t.To != item {
			continue
		}
		value := states.Node{
			Changes: map[int64]int64{item: c.Value - p.x.Set.StartBalance(item)}, Until: len(p.Transfers),
			Undecided: func(int) bool { return false },
		}
		p.Transfers[i].Fate = states.Refused
		found = states.Decide(p.Transfers, []states.Node{value}) == states.Impossible
		p.Transfers[i].Fate = states.Committed
		return i, found
	}
	return 0, false
}
