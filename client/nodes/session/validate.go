package session

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/quota"
	pb "paxbank/proto/paxbank/v1"
)

// maxViolations bounds the number of different violations that are stored. More would not
// help to find the cause.
const maxViolations = 64

// violations collects answers that violate the protocol.
type violations struct {
	mu   sync.Mutex
	list []outcome.Violation
}

// note adds a violation. Violations with the same node, call, field and rule are stored
// once and counted.
func (v *violations) note(found outcome.Violation) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i := range v.list {
		if k := &v.list[i]; k.Node == found.Node && k.Call == found.Call && k.Field == found.Field && k.Rule == found.Rule {
			k.Count++
			return
		}
	}
	if len(v.list) < maxViolations {
		found.Count = 1
		v.list = append(v.list, found)
	}
}

// Violations returns the violations of the protocol that were found in answers since the
// last call, sorted by node, call and field. It returns nil if there were none.
func (n *Nodes) Violations() []outcome.Violation {
	n.violations.mu.Lock()
	defer n.violations.mu.Unlock()
	list := n.violations.list
	n.violations.list = nil
	slices.SortFunc(list, func(a, b outcome.Violation) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Call, b.Call), cmp.Compare(a.Field, b.Field), cmp.Compare(a.Rule, b.Rule))
	})
	return list
}

// HasViolations reports whether Violations would return any.
func (n *Nodes) HasViolations() bool {
	n.violations.mu.Lock()
	defer n.violations.mu.Unlock()
	return len(n.violations.list) > 0
}

// The calls whose answers are checked.
const (
	callSubmit  = "Submit"
	callStream  = "SubmitStream"
	callRead    = "Read"
	callReads   = "ReadStream"
	callResolve = "Resolve"
	callMove    = "Move"
)

// checkAnswer checks one answer against the protocol. client and timestamp identify the
// request and are zero for a read.
func (nc *nodeConn) checkAnswer(call string, a *answer, client, timestamp uint64) {
	note := func(field, got, rule string) {
		nc.violations.note(outcome.Violation{Node: nc.id, Call: call, Field: field, Got: got, Rule: rule, Client: outcome.ClientID(client), Timestamp: timestamp})
	}
	_, known := pb.Result_name[int32(a.result)]
	switch {
	case a.result == pb.Result_RESULT_UNSPECIFIED:
		note("result", a.result.String(), "an answer contains the result of the request; RESULT_UNSPECIFIED is never sent")
	case !known:
		note("result", fmt.Sprint(int32(a.result)), "an answer contains one of the results that the protocol defines")
	case (call == callRead || call == callReads) && (a.result == pb.Result_RESULT_INSUFFICIENT_FUNDS || a.result == pb.Result_RESULT_ABORTED):
		note("result", a.result.String(), "the result of a read is RESULT_COMMITTED, RESULT_UNAVAILABLE, RESULT_FAILED, RESULT_INVALID, RESULT_NOT_LEADER, RESULT_WRONG_EPOCH or RESULT_MOVED")
	}
	if a.success && a.result != pb.Result_RESULT_COMMITTED {
		note("success", fmt.Sprintf("true with %s", a.result), "success is true exactly when result is RESULT_COMMITTED")
	}
	if a.leader != "" && a.result == pb.Result_RESULT_NOT_LEADER && !nc.exists(a.leader) {
		note("leader", fmt.Sprintf("%.40q", a.leader), "leader is the id of a node of the topology, or empty if no leader is known")
	}
}

// wrongRequestID records an answer with the id of a request that was not sent to this node.
func (nc *nodeConn) wrongRequestID(call string, got, sent requestID) {
	text := fmt.Sprintf("client_id %d, timestamp %d", got.client, got.timestamp)
	if sent != (requestID{}) {
		text += fmt.Sprintf(" for client_id %d, timestamp %d", sent.client, sent.timestamp)
	}
	nc.violations.note(outcome.Violation{Node: nc.id, Call: call, Field: "client_id, timestamp", Got: text,
		Rule: "an answer contains the id of its request", Client: outcome.ClientID(sent.client), Timestamp: sent.timestamp})
}

// wrongNumber records an answer on ReadStream with the number of no read.
func (nc *nodeConn) wrongNumber(got uint64) {
	nc.violations.note(outcome.Violation{Node: nc.id, Call: callReads, Field: "number", Got: fmt.Sprint(got),
		Rule: "an answer contains the number of its read"})
}

// malformed records an answer that cannot be decoded.
func (nc *nodeConn) malformed(call string, err error) {
	if errors.Is(err, quota.ErrMalformed) {
		nc.violations.note(outcome.Violation{Node: nc.id, Call: call, Field: "message", Got: "bytes that cannot be decoded",
			Rule: "an answer is a message of proto/paxbank/v1"})
	}
}
