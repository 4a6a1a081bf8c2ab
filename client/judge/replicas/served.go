package replicas

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file finds the committed transfers that the nodes of a cluster must still have at the end of a test set,
// whatever faults there were. A node that has executed a transfer keeps it until it restarts. Three kinds of answer
// prove that a node has executed one:
//   - The answer to the transfer. The sender's cluster answers "committed" only after a node has applied it.
//   - The reads of its two items at the end of the set. They come after the transfer, so the nodes that execute them
//     must have applied it, unless a cut link keeps the decision from one of them.
//   - A local read, which a node answers from its own state. If item 1 starts with 10, its only transfer takes 3, and
//     n2 answers a read with 7, then n2 has applied that transfer.
//
// A request of any kind is named by its position in Progression.Transfers.

// commitSet has committed transfers, by their position in Progression.Transfers.
type commitSet map[int]bool

// servedCommits are the commits that the nodes of one cluster must still have, because answers have shown them.
type servedCommits struct {
	bySomeNode commitSet            // at least one node has all of these
	byNode     map[string]commitSet // this very node has these

	progression *Progression
	cluster     int
	// isLeader is true for a node that has itself executed the requests which it answered. Others may have forwarded
	// them.
	isLeader map[string]bool
}

// findServed returns the committed transfers that answers prove to be applied in a cluster.
func findServed(p *Progression, cluster int) *servedCommits {
	served := &servedCommits{
		bySomeNode: commitSet{}, byNode: map[string]commitSet{},
		progression: p, cluster: cluster, isLeader: map[string]bool{},
	}
	for _, node := range p.index.NodesOfCluster[cluster] {
		leadsAtEnd := node.Ready // it has reported that it is ready to lead
		served.isLeader[node.ID] = leadsAtEnd || ledThroughout(p.index, node)
		served.byNode[node.ID] = commitSet{}
	}

	finalReaders := nodesThatAnsweredFinalReads(p)
	for transfer := range p.Transfers {
		if p.Transfers[transfer].Fate == states.Committed {
			served.addAnswerTo(transfer)
			served.addFinalReadsOf(transfer, finalReaders)
		}
	}
	served.addLocalReads()
	return served
}

// ledThroughout reports whether a node led at the start of the set, and nothing shows that another node has led since.
func ledThroughout(index *indexed.Index, node *record.Node) bool {
	for _, failover := range index.Set.Failovers {
		if failover.Cluster == node.Cluster && !failover.Unfinished {
			return false
		}
	}

	peers := index.NodesOfCluster[index.ClusterOfNode[node.ID]]
	namesOtherLeader := func(peer *record.Node) bool { return peer.Live && peer.Leader != "" && peer.Leader != node.ID }
	return slices.Contains(index.Set.Leaders, node.ID) && !slices.ContainsFunc(peers, namesOtherLeader)
}

// keptAllSince reports whether a node's final state has all that the node has executed from a position of Transfers
// on. That is so if it has not restarted since, or if it was down and has executed nothing.
func keptAllSince(p *Progression, node *record.Node, position int) bool {
	bounds := p.bounds[node.ID]
	hasNothingFromThen := bounds.canHave <= position
	executedNothing := !p.state.Live(node.ID) && hasNothingFromThen
	stateIsKnown := node.Complete()
	keptItsState := stateIsKnown && bounds.restartedAt <= position
	return executedNothing || keptItsState
}

// addProof notes that the node answerer has answered the request at a position, and that this proves a transfer to be
// applied. If answerer is a leader, it must have the transfer itself. Another node may have forwarded the request,
// which proves only that some node has the transfer.
func (s *servedCommits) addProof(transfer int, answerer string, position int) {
	p := s.progression
	hasKeptIt := func(node *record.Node) bool { return keptAllSince(p, node, position) }

	switch {
	case s.isLeader[answerer] && hasKeptIt(p.index.Node(answerer)):
		s.byNode[answerer][transfer] = true
		s.bySomeNode[transfer] = true
	case lists.All(p.index.NodesOfCluster[s.cluster], hasKeptIt): // whichever node has executed it
		s.bySomeNode[transfer] = true
	}
}

// addAnswerTo notes what the answer to a committed transfer proves: the sender's cluster has applied it.
func (s *servedCommits) addAnswerTo(transfer int) {
	p := s.progression
	senderCluster, _ := p.Clusters(transfer)
	isOfThisSet := transfer >= len(p.carried)

	// A coordinator may apply its own side with a further log entry, and a fault that is injected while requests are
	// under way can prevent that.
	mayBeInterrupted := p.Transfers[transfer].Cross && p.index.Set.Midflight != nil
	if senderCluster == s.cluster && isOfThisSet && !mayBeInterrupted {
		request := transfer // the proof is the answer to the transfer itself
		s.addProof(transfer, p.Call(transfer).Node, request)
	}
}

// nodesThatAnsweredFinalReads returns, by item, the node that has answered the read at the end of the set.
//
// Such a read is answered either by the bank itself, or by an adapter, which connects a student's bank to paxbank and
// takes the balance that its node has stored. After a restart, a stored balance may be of any age. So an adapter's
// answers are left out if any node has restarted.
func nodesThatAnsweredFinalReads(p *Progression) map[int64]string {
	set := p.index.Set
	anyRestarted := slices.ContainsFunc(set.Nodes, func(node record.Node) bool {
		return !keptAllSince(p, &node, len(p.carried))
	})

	answerers := map[int64]string{}
	for _, read := range set.Audit { // the reads at the end of the set
		isTrustworthy := read.ByBank || !anyRestarted
		if read.Outcome == outcome.Value && isTrustworthy {
			answerers[read.Item] = read.Node
		}
	}
	return answerers
}

// addFinalReadsOf notes a transfer whose two items were both read at the end, at nodes between which a decision can
// pass. answerers has the node that has answered the read of each item.
func (s *servedCommits) addFinalReadsOf(transfer int, answerers map[int64]string) {
	p := s.progression
	senderNode, receiverNode := answerers[p.Transfers[transfer].From], answerers[p.Transfers[transfer].To]
	bothWereRead := senderNode != "" && receiverNode != ""
	if !bothWereRead || p.index.Cuts.Severed(senderNode, receiverNode) {
		return
	}

	endOfSet := len(p.Transfers)
	for _, answerer := range []string{senderNode, receiverNode} {
		if p.index.ClusterOfNode[answerer] == s.cluster {
			s.addProof(transfer, answerer, endOfSet)
		}
	}
}

// maxLocalReads limits the reads that addLocalReads examines, since each takes a search.
const maxLocalReads = 50

// addLocalReads notes the commits that nodes have shown in reads which they answer from their own state. It takes the
// latest reads first, and only those whose value differs from the node's final balance.
func (s *servedCommits) addLocalReads() {
	p := s.progression
	searches := 0
	for position := len(p.Transfers) - 1; position >= len(p.carried) && searches < maxLocalReads; position-- {
		call := p.Call(position)
		isLocalRead := call.Command.Kind == testset.Read && call.Command.Level.Local() && call.Outcome == outcome.Value
		if _, isOfCluster := s.byNode[call.Node]; !isLocalRead || !isOfCluster {
			continue
		}

		node := p.index.Node(call.Node)
		_, mayBeFromEarlierSet := p.index.Set.Outdated[node.ID] // the node lagged when the set began
		stillShowsValue := p.index.Balance(node, call.Command.Item) == call.Value
		if mayBeFromEarlierSet || stillShowsValue || !keptAllSince(p, node, position) {
			continue
		}

		searches++
		if transfer, isProved := commitProvedByRead(p, position); isProved {
			s.byNode[node.ID][transfer] = true
		}
	}
}

// commitProvedByRead returns the last commit on an item before the read at a position. isProved is true if the value of
// the read is impossible without that commit.
func commitProvedByRead(p *Progression, read int) (transfer int, isProved bool) {
	call := p.Call(read)
	item := call.Command.Item
	// Describe the read as a node that shows only this item, may have any of the transfers, and has none as prepared.
	valueRead := states.Node{
		Changes:       map[int64]int64{item: call.Value - p.index.Set.StartBalance(item)},
		AtMost:        len(p.Transfers),
		MayBePrepared: func(int) bool { return false },
	}

	for position, earlier := range slices.Backward(p.Transfers[:read]) {
		changesItem := earlier.From == item || earlier.To == item
		if changesItem && earlier.Fate == states.Committed {
			return position, isImpossibleWithout(p, position, []states.Node{valueRead})
		}
	}
	return 0, false
}

// isImpossibleWithout reports whether no execution gives some nodes their balances if the transfer at a position is
// refused.
func isImpossibleWithout(p *Progression, transfer int, nodes []states.Node) bool {
	// Change the list for a moment, because a set may have a million transfers to copy.
	fate := p.Transfers[transfer].Fate
	p.Transfers[transfer].Fate = states.Refused
	verdict := p.Decide(nodes)
	p.Transfers[transfer].Fate = fate
	return verdict == states.Impossible
}
