package sim

import (
	"strings"

	"paxbank/server/ids"
	"paxbank/server/replica"
	"paxbank/server/twopc"
)

// lockCoverage counts which branch of wait-die was taken, and why requests were
// refused. It derives this from messages. checkWaitDie uses it.
type lockCoverage struct {
	prepares map[ids.Txn]twopc.TwoPCPrepareRequest // the last TwoPCPrepare of each attempt
	waits    map[waitKey]int64                     // item that an attempt waits for at a node
	decided  map[ids.Txn]bool                      // a decision of the attempt was sent to the participant
}

type waitKey struct {
	node ids.Node
	txn  ids.Txn
}

// The branches of wait-die and of granting a lock.
const (
	branchOlderWaits   = "an older prepare waits"
	branchYoungerGives = "a younger prepare gives way"
	branchDecided      = "a younger prepare waits for a decided transaction"
	branchYoungerWaits = "a younger prepare waits for an undecided transaction"
	branchOwnWaits     = "a prepare waits for another attempt of its own request"
	branchStandsBack   = "an older prepare yields to an urgent transfer"
	branchGranted      = "a waiting prepare gets the lock"
	branchOldestFirst  = "the oldest of several waiting prepares gets the lock"
	branchRefusedLater = "a waiting prepare is refused after all"
	branchCalledOff    = "a waiting prepare is called off"
)

var waitDieBranches = []string{branchOlderWaits, branchYoungerGives, branchDecided, branchOwnWaits, branchStandsBack,
	branchYoungerWaits, branchGranted, branchOldestFirst, branchRefusedLater, branchCalledOff}

// refusals are parts of the messages with which a client's call is refused or ends
// without success.
var refusals = []string{
	"no item", "amount must be positive", "sender and receiver are both", "too old",
	"requests are under way already", "wait for item",
	"the receiver's item stayed locked", "stayed locked until the deadline", "no decision before the deadline", "before anything was proposed",
	"while the request was under way", "no majority of the cluster", "election under way",
	"holds less than", "can no longer execute", "could not be served before its deadline",
	"locked by an older transaction", "belongs to cluster", "too many calls wait",
	"has moved to cluster", "has moved and come back", "is arriving",
	"the participant's cluster has no majority", "did not answer in time", "wait for the receiver's item",
}

func newLockCoverage() *lockCoverage {
	return &lockCoverage{prepares: map[ids.Txn]twopc.TwoPCPrepareRequest{}, waits: map[waitKey]int64{}, decided: map[ids.Txn]bool{}}
}

// countRefusal counts why a call failed.
func (w *world) countRefusal(a *replica.Answer) {
	if a.Message == "" {
		return
	}
	for _, part := range refusals {
		if strings.Contains(a.Message, part) {
			w.cov.add("refusal", part)
			return
		}
	}
	w.cov.add("refusal", "other")
}

// twoPCSent is called for every message that a node sends.
func (w *world) twoPCSent(from *node, m any) {
	b := from.epoch.locks
	switch m := m.(type) {
	case *twopc.TwoPCPrepareRequest:
		b.prepares[m.Txn] = *m
	case *twopc.TwoPCMoveRequest:
		b.prepares[m.Txn] = *asPrepare(m)
	case *twopc.TwoPCPrepareReply:
		if m.Success {
			w.cov.add("vote", "yes")
		} else {
			w.cov.add("vote", m.Reason.Name())
		}
		w.voted(from, b, m)
	case *twopc.TwoPCCommitRequest:
		b.decided[m.Txn] = true
		w.commitSent(from, m)
	case *twopc.TwoPCAbortRequest:
		b.decided[m.Txn] = true
		w.cov.add("abort", m.Reason.Name())
	case *twopc.TwoPCAbortReply:
		key := waitKey{from.id, m.Txn}
		if _, waited := b.waits[key]; waited && m.Success {
			w.cov.add("wait-die", branchCalledOff)
			delete(b.waits, key)
		}
	case *twopc.LeaderAnnouncement:
		from.dropWaiters() // it has just become ready
	case *twopc.TwoPCInquiryReply:
		b.decided[m.Txn] = b.decided[m.Txn] || m.Answer == twopc.AnswerCommit || m.Answer == twopc.AnswerAbort
		w.cov.add("inquiry", m.Answer.Name())
	}
}

func (w *world) voted(from *node, b *lockCoverage, m *twopc.TwoPCPrepareReply) {
	key := waitKey{from.id, m.Txn}
	ask, ok := b.prepares[m.Txn]
	_, waited := b.waits[key]
	if !ok {
		return
	}
	item := ask.Transfer.To
	// The holder of the item, if its P is applied already.
	holder, held := ids.Age{}, false
	own, decided := false, false
	log := &from.epoch.model.logs[from.cluster]
	if seq, ok := log.undecided[item]; ok {
		p := log.prepared[seq]
		holder, held, own = p.Age, true, p.Txn.Request == m.Txn.Request && p.Txn != m.Txn
		decided = b.decided[p.Txn]
	}
	switch {
	case m.Success && waited:
		w.cov.add("wait-die", branchGranted)
		if b.oldest(from.id, item, ask.Age) {
			w.cov.add("wait-die", branchOldestFirst)
		}
	case m.Reason == twopc.ReasonWaiting && !waited:
		b.waits[key] = item
		switch {
		case own:
			w.cov.add("wait-die", branchOwnWaits)
		case held && ask.Age.Older(holder):
			w.cov.add("wait-die", branchOlderWaits)
		case decided:
			w.cov.add("wait-die", branchDecided)
		case held:
			w.cov.add("wait-die", branchYoungerWaits)
		}
	case m.Reason == twopc.ReasonConflict && waited:
		w.cov.add("wait-die", branchRefusedLater)
	case m.Reason == twopc.ReasonConflict && held && ask.Age.Older(holder):
		w.cov.add("wait-die", branchStandsBack)
	case m.Reason == twopc.ReasonConflict && held:
		w.cov.add("wait-die", branchYoungerGives)
	}
	if m.Reason != twopc.ReasonWaiting {
		delete(b.waits, key)
	}
}

// oldest reports whether other attempts wait for the item at a node, and all of
// them are younger.
func (b *lockCoverage) oldest(at ids.Node, item int64, age ids.Age) bool {
	others := false
	for key, i := range b.waits {
		if key.node != at || i != item {
			continue
		}
		if a := b.prepares[key.txn].Age; a != age {
			if a.Older(age) {
				return false
			}
			others = true
		}
	}
	return others
}

// dropWaiters is called when a node has lost its volatile state.
func (n *node) dropWaiters() {
	if n.epoch == nil {
		return
	}
	for key := range n.epoch.locks.waits {
		if key.node == n.id {
			delete(n.epoch.locks.waits, key)
		}
	}
}
