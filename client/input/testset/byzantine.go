package testset

import "slices"

// otherProtocol reports a test set with Byzantine nodes, once for the whole file.
func (p *parser) otherProtocol(c cell) {
	if p.byzantine || len(p.diag.errors) >= MaxErrors {
		return
	}
	p.byzantineError = len(p.diag.errors)
	p.diag.Error(c.Place(), otherProtocolError, c.Text)
	p.byzantine = true
}

// examineLists recognises Byzantine nodes in a fourth column without a header: the bank has the size for them,
// 3f + 1 nodes in a cluster, and most of the lists do not name one node of each cluster, as contacts would.
func (p *parser) examineLists() {
	nodes := 0
	for i := 0; i < len(p.file.Sets) && p.unnamedLists != nil; i++ {
		for _, id := range p.file.Sets[i].Live {
			nodes = max(nodes, NodeNumber(id))
		}
	}
	if nodes < 4 || nodes%3 != 1 && (nodes%4 != 0 || nodes < 12) {
		return
	}
	var odd []cell
	named := false
	for _, c := range p.unnamedLists {
		list, _ := nodeList(c, contactList, &diagnostics{})
		if named = named || list.nodes != nil; !likeContacts(list.nodes, nodes) {
			odd = append(odd, c)
		}
	}
	if named && 2*len(odd) >= len(p.unnamedLists) && !p.byzantine {
		c := odd[len(odd)-1]
		p.file.LikelyByzantine = Errors{p.diag.make(c.Place(), otherProtocolError+" (if this column has contact nodes, name it in a header)", []any{c.Text})}
	}
}

// likeContacts reports whether a list has one node of each cluster, or of the first ones, for some usual size.
func likeContacts(list []string, nodes int) bool {
	if nodes == 4 && len(list) == 1 { // the smallest bank for Byzantine faults, and an unusual one for Paxos
		return NodeNumber(list[0]) == 1
	}
	return list != nil && slices.ContainsFunc([]int{3, 4, 5, 7}, func(size int) bool {
		for cluster, id := range list {
			if (NodeNumber(id)-1)/size != cluster {
				return false
			}
		}
		return len(list)*size == nodes || NodeNumber(list[0]) == 1 || 3*len(list) >= nodes
	})
}

const otherProtocolError = "%q: this test set is for another protocol, in which nodes may lie (Byzantine faults, as in PBFT); here nodes only fail and recover, so it cannot be run"
