package replica

import (
	"fmt"
	"math"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// Items move between clusters, as package bank explains. A request is looked at again
// whenever its place may have changed: at its admission, when it has waited for a lock,
// and when its entry is applied.

// home returns the first cluster of an item.
func (r *Replica) home(item int64) (ids.Cluster, bool) {
	c, ok := r.topo.Items.Cluster(item)
	return ids.Cluster(c), ok
}

func (r *Replica) exists(item int64) bool {
	_, ok := r.home(item)
	return ok
}

// place returns the latest known place of an item. An item that is arriving is still at
// its source: the move may be aborted, and its version used for another one.
func (r *Replica) place(item int64) twopc.Place {
	home, _ := r.home(item)
	p, moved := r.directory.Place(item)
	if !moved {
		p = twopc.Place{Cluster: home, Version: 1}
	}
	if v, here := r.bank.Version(item); here && v >= p.Version {
		return twopc.Place{Cluster: r.cluster, Version: v}
	}
	if to, v, departed := r.bank.Departed(item); departed && v > p.Version {
		p = twopc.Place{Cluster: to, Version: v}
	}
	return p
}

// learnPlace records what another cluster says, and returns the latest known cluster.
func (r *Replica) learnPlace(item int64, p twopc.Place) ids.Cluster {
	if int(p.Cluster) < len(r.clusters) {
		r.directory.Moved(item, p)
	}
	return r.place(item).Cluster
}

// presence says whether a request can be executed that names a version of its sender.
type presence uint8

const (
	itemHere     presence = iota + 1
	itemArriving          // the item gets this version here if its move commits; its lock is held
	itemMoved             // this cluster had the item at this version
	itemAbsent            // this cluster never had the item at this version
)

func (r *Replica) presence(item int64, version uint32) presence {
	if v, here := r.bank.Version(item); here && v == version {
		return itemHere
	}
	if v, arriving := r.bank.Arriving(item); arriving && v == version {
		return itemArriving
	}
	if r.bank.Held(item, version) {
		return itemMoved
	}
	return itemAbsent
}

// misdirected reports whether a request belongs to another cluster. That one decides it
// even if the item has moved on: only a cluster that had the item at the version of the
// request can tell whether the request was executed.
func (r *Replica) misdirected(item int64, version uint32) (to ids.Cluster, yes bool) {
	if version == 1 {
		home, ok := r.home(item)
		return home, ok && home != r.cluster
	}
	if !r.lead.ready || r.presence(item, version) != itemAbsent {
		return 0, false
	}
	return r.place(item).Cluster, true
}

// receiver returns the cluster that has the receiver of a transfer. known is false if other
// clusters say that it is here, and this node does not know of it.
func (r *Replica) receiver(item int64) (cluster ids.Cluster, known bool) {
	if _, here := r.bank.Version(item); here {
		return r.cluster, true
	}
	if _, arriving := r.bank.Arriving(item); arriving {
		return r.cluster, true
	}
	cluster = r.place(item).Cluster
	return cluster, cluster != r.cluster
}

// route finds out which clusters a request concerns. It returns false if the request was
// answered or postponed instead.
func (r *Replica) route(req *request) bool {
	if p := r.presence(req.item, req.version); p != itemHere && p != itemArriving {
		r.answerMoved(req)
		return false
	}
	if req.move {
		return true
	}
	to, known := r.receiver(req.transfer.To)
	if !known {
		r.backOff(req)
		return false
	}
	req.cross = to != r.cluster
	return true
}

// rerouted reports whether an item of a request has moved while the request waited.
func (r *Replica) rerouted(req *request) bool {
	if r.presence(req.item, req.version) != itemHere {
		return true
	}
	if req.move { // one that has waited for the item to arrive needs no lock
		return ids.Cluster(req.transfer.To) == r.cluster
	}
	to, known := r.receiver(req.transfer.To)
	return !known || req.cross != (to != r.cluster)
}

// elsewhere returns the answer to a call for an item that is not here.
func (r *Replica) elsewhere(item int64) Answer {
	p := r.place(item)
	if p.Version == 1 || p.Cluster == r.cluster {
		return r.wrongCluster(p.Cluster)
	}
	return Answer{Outcome: bank.OutcomeMoved, Place: p,
		Message: fmt.Sprintf("item %d has moved to cluster %s", item, r.topo.Clusters[p.Cluster].ID)}
}

// answerMoved answers a request whose item is not here at the version that it names, or not
// any more. The request was not executed at that version, and never will be: all entries
// that could have done so are applied, or void.
func (r *Replica) answerMoved(req *request) {
	a := r.elsewhere(req.item)
	if p := r.place(req.item); p.Cluster == r.cluster && p.Version != req.version {
		a = Answer{Outcome: bank.OutcomeMoved, Place: p, Message: fmt.Sprintf("item %d has moved and come back", req.item)}
	}
	if a.Outcome == bank.OutcomeMoved {
		a.AskedVersion = req.version
	}
	for _, c := range req.calls {
		r.counters.Outcomes[a.Outcome]++
		r.counters.Latency.Record(ids.Duration(r.now - c.start))
		r.answer(c, a)
	}
	for _, c := range req.resolvers {
		r.answer(c, a)
	}
	r.endRequest(req)
}

// mayResolve reports whether a tombstone can settle a request that is not known here.
// Otherwise it answers the call.
func (r *Replica) mayResolve(c call, item int64, version uint32) bool {
	switch r.presence(item, version) {
	case itemHere:
		return true
	case itemArriving:
		r.answer(c, Answer{Outcome: bank.OutcomeUnknown, Message: fmt.Sprintf("item %d is arriving; ask again", item)})
		return false
	}
	r.answerMoved(&request{item: item, version: version, resolvers: []call{c}})
	return false
}

// contentsText describes what a session remembers of a request.
func contentsText(t ids.Transfer) string {
	if t.Amount == 0 {
		return fmt.Sprintf("the move of item %d", t.From)
	}
	return t.String()
}

func (r *Replica) validateMove(e *Event) string {
	switch {
	case !r.exists(e.Item):
		return fmt.Sprintf("no item %d", e.Item)
	case int(e.To) >= len(r.clusters):
		return fmt.Sprintf("no cluster number %d", e.To+1)
	case e.Version == math.MaxUint32:
		return fmt.Sprintf("item %d has moved too often", e.Item)
	}
	return ""
}

// startMove admits or retries a request to move an item that is here or arriving.
func (r *Replica) startMove(req *request) {
	switch {
	case ids.Cluster(req.transfer.To) == r.cluster && r.presence(req.item, req.version) == itemHere:
		req.state = stateProposed
		r.propose(&bank.Entry{Kind: bank.KindMove, Txn: ids.Txn{Request: req.id}, DoneBelow: req.doneBelow, Since: r.since(req),
			Peer: r.cluster, Transfer: ids.Transfer{From: req.item, To: int64(req.version)}, Age: req.age})
	case r.lead.locks.TryMove(req.item, req.age, r.now):
		r.newAttempt(req)
	default:
		r.wait(req, &twopc.Waiter{Kind: twopc.WaitStart, Items: []int64{req.item}, Age: req.age, Owner: req})
	}
}

// misplaced returns why an attempt cannot be prepared here: the receiver is not here, or the
// item that is to arrive has been here already.
func (r *Replica) misplaced(p *participation) twopc.Reason {
	if p.kind == bank.KindMove {
		if r.bank.Knows(p.item, uint32(p.Transfer.To)) {
			return twopc.ReasonVoid
		}
		return twopc.ReasonNone
	}
	if to, known := r.receiver(p.item); !known || to != r.cluster {
		return twopc.ReasonMoved
	}
	return twopc.ReasonNone
}
