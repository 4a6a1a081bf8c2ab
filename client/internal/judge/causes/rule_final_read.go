package causes

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule is about the audit: the reads with which the runner ends a set. If the model and the nodes have 7 for item
// 1 and the audit reads 10, the balance is right and reading is broken.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "final_read", rank: rankFinalReads, find: findWrongFinalReads}) }

// unresponsive are the mistakes that leave reads without an answer, the most fundamental first.
var unresponsive = []*mistake{
	notImplemented, brokenAnswer, nodeExits, nodeHangs, noAbort, lockNotReleased, noNewLeader, noLeader, noAnswer,
}

// findWrongFinalReads explains the audit, that is the reads with which the runner ends a set: the ones that got no
// value, and the ones whose value is neither right nor what the nodes have.
func findWrongFinalReads(e *evidence, known *theory) (found []explanation) {
	if e.midflight() { // findMidflightRead has explained them
		return nil
	}

	reads := &readNamer{evidence: e, theory: known}
	someSayLocked := false
	for k, audit := range e.set.Audit {
		cluster, exists := e.index.OwnerAtEnd(audit.Item)
		if !exists {
			continue
		}

		x := explanation{audits: []int{k}}
		if audit.Outcome == outcome.Value {
			if audit.Value != known.model.balance(audit.Item) && differsFromSomeNode(e, cluster, audit) {
				x = explainFinalValue(e, known, reads, k)
			}
		} else if !e.nodes.MayStayLocked(audit.Item) {
			x.mistake = known.firstFound(nil, unresponsive...)
			someSayLocked = someSayLocked || mentionsLock(audit.Message)
			if x.mistake == nil && someSayLocked {
				x.mistake = lockNotReleased
				x.items = []int64{audit.Item}
			}
		}

		if x.mistake != nil {
			found = append(found, x)
		}
	}
	return found
}

// differsFromSomeNode reports whether a read of the audit has returned another balance than a live node of a cluster
// has.
func differsFromSomeNode(e *evidence, cluster int, audit record.AuditRead) bool {
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return e.mustBeCurrent(n) && n.Complete() && e.decidedBalance(n, audit.Item) != audit.Value
	})
}

// explainFinalValue returns the explanation of a wrong value that a read at the end of the set has returned. position
// is its index among these reads. If the answering node is known to have a wrong balance of the item, that mistake is
// blamed, and otherwise one of reading, such as a stale or dirty read.
func explainFinalValue(e *evidence, known *theory, reads *readNamer, position int) explanation {
	audit := &e.set.Audit[position]
	ofNode := known.first(func(x *explanation) bool { return x.nodeErrors[audit.Node][audit.Item] != 0 })
	if ofNode != nil { // the node has only told its own wrong balance
		return explanation{mistake: ofNode.mistake, audits: []int{position}}
	}

	x := explanation{audits: []int{position}, items: []int64{audit.Item}}
	x.mistake = reads.mistakeOfValue(audit.Item, audit.Value, len(e.set.Calls), audit.Node)
	if x.mistake == dirtyRead {
		x.calls = lists.Filtered(e.index.TransfersOf(x.items, 0), func(call int) bool {
			return e.call(call).Outcome != outcome.Committed
		})
	}
	return x
}
