package session

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	"paxbank/internal/clock"
	"paxbank/internal/topology"
)

// The timeouts of a session.
const (
	// silenceTimeout: if a node has answered no request at all for this time, the other
	// nodes of its cluster are tried as well.
	silenceTimeout = time.Second
	// recheck: if the other nodes confirm that the node with an outstanding answer is the
	// leader, it has this time before they are asked again.
	recheck = 250 * time.Millisecond
	// pauseMin and pauseMax bound the pause between two passes over a cluster that is
	// electing a leader.
	pauseMin, pauseMax = 10 * time.Millisecond, 50 * time.Millisecond
	// With every requestsPerPause requests in flight the pause grows by its initial
	// length, up to maxPauseFactor times that. Otherwise thousands of waiting clients
	// would slow down the election that they wait for.
	requestsPerPause, maxPauseFactor = 256, 8
	// noQuorumDelay: a majority of the nodes answers, but all of them report that there
	// is no quorum. An election may be about to start, so the cluster counts as without a
	// quorum only after this delay. If a majority is known to be live, an election is more
	// likely, and the nodes have half of the request's time.
	noQuorumDelay = 800 * time.Millisecond
	// grace allows for answers that the nodes send at the deadline.
	grace = 250 * time.Millisecond
)

// operation is a transfer, a read or a resolve, as a parameter of sendWithRetry.
type operation struct {
	call    replies.Call
	cluster int
	first   int  // 1 + position of the node to try first; 0: the presumed leader
	once    bool // no other node is tried, and that one only once
	// members are the nodes that may answer, whether they lead or not. nil: the leader answers.
	members []bool
	until   time.Time
	// send starts one attempt at a node. Its answer arrives in c.answers.
	send func(c *call, nc *nodeConn, at int, left time.Duration)
	// follows reports whether the operation can go on where an answer says that its item has moved.
	follows func(*answer) bool
}

// decides reports whether an answer ends the operation in this cluster.
func (op *operation) decides(a *answer) bool {
	m := a.means(op.call)
	return m.Ends() || m.Kind == replies.Moved && op.follows(a)
}

// conclusion is the result of sendWithRetry.
type conclusion struct {
	decided bool
	answer  answer // if decided
	// answered is when this answer arrived. Answers of other nodes may have been waited for
	// afterwards.
	answered time.Time
	// unclear: an attempt without a definite answer may have had an effect, or may still
	// have one.
	unclear bool
	// unclearAt is the first node of such an attempt. nodeError is the last error with which a node ended one.
	unclearAt, nodeError string
	// reason is NotImplemented if the last node that was asked lacks the call.
	reason     outcome.Reason
	unanswered string // as in outcome.Reply
	attempts   int
	node       string
	message    string
}

// The state of a node in the current pass.
const (
	notAsked uint8 = iota
	unresponsive
	notLeader   // it is not the leader, or it does not know
	noQuorum    // it reports that its cluster has no quorum
	refusing    // it refused the request
	unreachable // it could not be reached
	wrongEpoch
)

// whyNotServed says what the nodes of a cluster answered whose majority is live: "n1 n2 could
// not serve the request (item is locked), n3 refused the request".
func (s *Session) whyNotServed(cluster int, states []uint8, said []string) string {
	c := &s.topology.Clusters[cluster]
	var texts []string
	by := map[string][]string{} // text → nodes
	for i, node := range c.Nodes {
		if !s.shouldServe(node.ID) {
			continue
		}
		text := map[uint8]string{
			refusing: "refused the request", unreachable: "could not be reached", noQuorum: "could not serve the request",
			wrongEpoch: "answered for another epoch",
		}[states[i]]
		if text == "" {
			continue
		}
		if said[i] != "" {
			text += " (" + said[i] + ")"
		}
		if by[text] == nil {
			texts = append(texts, text)
		}
		by[text] = append(by[text], node.ID)
	}
	var parts []string
	for _, text := range texts {
		parts = append(parts, strings.Join(by[text], " ")+" "+text)
	}
	return fmt.Sprintf("a majority of %s is live, but %s", c.ID, strings.Join(parts, ", "))
}

// position returns the position of a node in its cluster, -1 if it is not a member.
func (s *Session) position(cluster int, id string) int {
	return slices.IndexFunc(s.topology.Clusters[cluster].Nodes, func(n topology.Node) bool { return n.ID == id })
}

// nextNode returns the node to try after node from: the leader that it named, or else a
// node that was not tried in this pass. It returns -1 if all were tried.
func nextNode(conns []*nodeConn, states []uint8, leader string, from int) int {
	if i := slices.IndexFunc(conns, func(nc *nodeConn) bool { return nc.id == leader }); i >= 0 && states[i] == notAsked {
		return i
	}
	for d := 1; d < len(conns); d++ {
		if i := (from + d) % len(conns); states[i] == notAsked {
			return i
		}
	}
	return -1
}

// exclude marks the nodes that are not to be asked.
func (op *operation) exclude(states []uint8) {
	for i, member := range op.members {
		if !member {
			states[i] = unreachable
		}
	}
}

// newPass starts a new pass and returns its first node. Nodes with an outstanding answer
// are not asked again.
func (op *operation) newPass(states []uint8, asked []bool, first int) int {
	for i := range states {
		states[i] = notAsked
		if asked[i] {
			states[i] = unresponsive
		}
	}
	op.exclude(states)
	for d := range states {
		if i := (first + d) % len(states); states[i] == notAsked {
			return i
		}
	}
	return first // all answers are outstanding: wait for the first
}

// passResult evaluates a pass. down: no node can answer soon. few: less than a majority of
// the nodes could be reached. Nodes that refuse requests count as not reached, unless a
// majority is known to be live.
func passResult(states []uint8, majority bool) (down, few bool) {
	unreached := 0
	for _, v := range states {
		switch v {
		case unreachable:
			unreached++
		case refusing:
			if !majority {
				unreached++
			}
		case noQuorum, wrongEpoch:
		default:
			return false, false
		}
	}
	return true, len(states)-unreached < len(states)/2+1
}

// pause returns a pause between two passes, with jitter. It grows with the number of
// requests in flight.
func (s *Session) pause() time.Duration {
	// The jitter is seeded with the clock, so that a run in virtual time repeats exactly.
	dice := rand.NewPCG(uint64(clock.Now().UnixNano()), 0)
	p := pauseMin + time.Duration(dice.Uint64()%uint64(pauseMax-pauseMin))
	return p * time.Duration(min(1+s.active.Load()/requestsPerPause, maxPauseFactor))
}

// noQuorumMessage quotes the last message of a node, unless it is known anyway that too few nodes are live.
func noQuorumMessage(cluster, last string, isKnown bool) string {
	m := cluster + " has no majority"
	if last != "" && !isKnown {
		m += " (" + last + ")"
	}
	return m
}

// unanswered lists the nodes with an outstanding answer and for how long it has been
// outstanding: "n1 for 5.3 s, n2 for 2.1 s".
func unanswered(conns []*nodeConn, asked []bool, since []time.Time) string {
	var outstanding []string
	for i, nc := range conns {
		if asked[i] {
			outstanding = append(outstanding, fmt.Sprintf("%s for %.1f s", nc.id, time.Since(since[i]).Seconds()))
		}
	}
	return strings.Join(outstanding, ", ")
}
