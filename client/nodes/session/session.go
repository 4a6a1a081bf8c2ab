package session

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Result is the result of one request.
type Result struct {
	outcome.Reply
	// Client and Timestamp identify a transfer. They are zero for reads.
	Client    outcome.ClientID
	Timestamp uint64
	// Epoch is the epoch in which the request was sent.
	Epoch uint64
	// Errored: no answer decided the request, and a node ended a send with an error, which Message quotes.
	Errored bool
	// Asked is the node that got a request whose outcome is Unknown.
	Asked string
	// Final: the outcome of a transfer holds for all its sends.
	Final bool
	// Answered is when the answer arrived that decided a transfer; zero if none did. Transfer
	// returns later if the answers of other nodes had to be waited for.
	Answered time.Time

	at      place // of the sender's item at the last send
	receipt       // of a committed transfer
}

// Request identifies a transfer whose outcome is to be resolved.
type Request struct {
	Client           outcome.ClientID
	Timestamp, Epoch uint64
	From             int64 // the sender; its cluster knows the outcome
}

// Session is one client of the bank. Its methods may be called concurrently.
type Session struct {
	nodes    *Nodes
	topology *topology.Topology
	leader   []atomic.Int32 // by cluster: position of the presumed leader
	first    []atomic.Int32 // by cluster: 1 + position of the node that AskFirst names, or 0
	active   atomic.Int64   // requests in flight
	unused   []sync.Pool    // by cluster: the *retry of operations that have ended
	streams  atomic.Bool    // see StreamReads
	// live are the nodes that should serve requests; nil if that is not known.
	live atomic.Pointer[map[string]bool]
	// reached are the nodes for session and eventual reads, and turn counts these by cluster.
	reached atomic.Pointer[map[string]bool]
	turn    []atomic.Uint32

	mu    sync.Mutex
	epoch uint64
	hash  uint64 // fingerprint of the topology, as reported by the nodes
	id    *identity
	past  map[uint64]*identity // by client id: those that the bank has forgotten
	// places are those of the items that have moved, and asked are the places at which
	// transfers were sent whose outcome is unknown.
	places map[int64]place
	asked  map[requestID]place
	// heard has what answers said of the logs, by cluster. indexed: they do name indexes.
	heard   []heard
	indexed bool
}

// identity is a client id with its requests. A session has one, until the bank answers that
// it may have forgotten the client.
type identity struct {
	client uint64
	ids    ledger
	// since is, by cluster, a commit index from before the first request. It proves to a
	// bank that has forgotten clients that this one is new. It is not known for the first
	// identity, because few banks have so many clients.
	since []uint64
}

func newIdentity(since []uint64) *identity {
	var id [8]byte
	for binary.BigEndian.Uint64(id[:]) == 0 {
		rand.Read(id[:]) // never fails
	}
	return &identity{client: binary.BigEndian.Uint64(id[:]), since: since, ids: newLedger(uint64(time.Now().UnixMicro()))}
}

// ledger assigns timestamps and tracks the lowest one without a final outcome. Requests
// contain the number before it as done_below, so that nodes can forget the outcomes below.
//
// Timestamps are even, done_below is odd, and both are so large that nothing else in a message
// has their value by chance: package trace finds the messages that a request has caused by its
// timestamp, in any encoding. They stay below 2^53, which every language can represent.
type ledger struct {
	next, low uint64
	closed    []bool // of the timestamps from low on
}

// step is the distance of two timestamps.
const step = 2

func newLedger(first uint64) ledger {
	first += first % step
	return ledger{next: first, low: first}
}

func (l *ledger) open() uint64 {
	t := l.next
	l.next += step
	return t
}

func (l *ledger) doneBelow() uint64 { return l.low - 1 }

func (l *ledger) close(t uint64) {
	if t < l.low || t >= l.next {
		return
	}
	at := int((t - l.low) / step)
	for len(l.closed) <= at {
		l.closed = append(l.closed, false)
	}
	l.closed[at] = true
	for len(l.closed) > 0 && l.closed[0] {
		l.closed = l.closed[1:]
		l.low += step
	}
}

// New returns a session that uses the connections of nodes. Its client id is random, so
// that requests of different sessions and processes never have the same identity.
func New(nodes *Nodes) (*Session, error) {
	t := nodes.topology
	return &Session{
		nodes:    nodes,
		topology: t,
		hash:     t.Hash(),
		leader:   make([]atomic.Int32, len(t.Clusters)),
		first:    make([]atomic.Int32, len(t.Clusters)),
		unused:   make([]sync.Pool, len(t.Clusters)),
		id:       newIdentity(make([]uint64, len(t.Clusters))),
		past:     map[uint64]*identity{},
		places:   map[int64]place{},
		asked:    map[requestID]place{},
		turn:     make([]atomic.Uint32, len(t.Clusters)),
		heard:    make([]heard, len(t.Clusters)),
	}, nil
}

// SetEpoch begins a new epoch. Requests of earlier epochs can no longer have an effect,
// so they no longer hold back DoneBelow. hash is the topology's fingerprint, as reported
// by the nodes.
func (s *Session) SetEpoch(epoch, hash uint64) {
	s.nodes.abandoned.Store(0)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.epoch, s.hash = epoch, hash
	s.id.ids.low = s.id.ids.next
	s.id.ids.closed = nil
	clear(s.id.since) // the index begins again
	clear(s.heard)
	clear(s.past)
	clear(s.places) // a reset undoes all moves
	clear(s.asked)
}

// SetLeader sets the node of a cluster that is tried first. This is only a hint.
func (s *Session) SetLeader(cluster int, node string) {
	if at := s.position(cluster, node); at >= 0 {
		s.leader[cluster].Store(int32(at))
	}
}

// Leader returns the node of a cluster that is tried first.
func (s *Session) Leader(cluster int) string {
	return s.topology.Clusters[cluster].Nodes[s.leader[cluster].Load()].ID
}

// AskFirst lets reads in a cluster go to this node first, until it does not answer one with a
// balance; "" to none in particular. If it is a leader that was cut off, this shows whether it
// answers with what it cannot know to be current.
func (s *Session) AskFirst(cluster int, node string) {
	s.first[cluster].Store(int32(s.position(cluster, node) + 1))
}

// SetLive sets the nodes that should serve requests. The session then knows which clusters
// have a quorum, and can tell a cluster without one from live nodes that refuse requests.
// If SetLive was never called, the answers of the nodes decide.
func (s *Session) SetLive(ids []string) {
	live := map[string]bool{}
	for _, id := range ids {
		live[id] = true
	}
	s.live.Store(&live)
}

// StreamReads lets the reads that a leader answers share the messages of a ReadStream, where the node
// has one. A call for each read costs both sides several times as much.
func (s *Session) StreamReads(on bool) { s.streams.Store(on) }

// majorityLive reports whether a majority of a cluster's nodes is live. known is false if
// SetLive was never called.
func (s *Session) majorityLive(cluster int) (yes, known bool) {
	live := s.live.Load()
	if live == nil {
		return false, false
	}
	nodes, n := s.topology.Clusters[cluster].Nodes, 0
	for _, node := range nodes {
		if (*live)[node.ID] {
			n++
		}
	}
	return n > len(nodes)/2, true
}

// shouldServe reports whether a node is known to be live.
func (s *Session) shouldServe(id string) bool {
	live := s.live.Load()
	return live != nil && (*live)[id]
}

// DoneBelow returns a number below which every timestamp has a final outcome.
func (s *Session) DoneBelow() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.id.ids.doneBelow()
}

// doneBelow is DoneBelow for an identity.
func (s *Session) doneBelow(id *identity) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return id.ids.doneBelow()
}

// Transfer moves amount from one item to another. It returns after deadline at the
// latest, plus a short grace period for an answer that is in transit. The caller should
// Resolve a transfer with the outcome Unknown: until then DoneBelow does not advance
// beyond it, and the nodes must remember all later outcomes.
func (s *Session) Transfer(ctx context.Context, from, to, amount int64, deadline time.Duration) Result {
	r := s.submit(ctx, from, time.Now().Add(deadline), func(c *call, nc *nodeConn, at int, h header) {
		nc.submit(&delivery{call: c, at: at, request: h.request(&pb.Transfer{From: from, To: to, Amount: amount})})
	})
	s.hearTransfer(&r, to)
	return r
}

// header contains what every request names.
type header struct {
	epoch, topology, client, timestamp, doneBelow, since uint64
	version, deadlineMillis                              uint32
}

func (h *header) request(t *pb.Transfer) *pb.TransactionRequest {
	return &pb.TransactionRequest{
		Epoch:       h.epoch,
		Topology:    h.topology,
		ClientId:    h.client,
		Timestamp:   h.timestamp,
		DoneBelow:   h.doneBelow,
		Since:       h.since,
		ItemVersion: h.version,
		Transfer:    t,
		DeadlineMs:  h.deadlineMillis,
	}
}

// submit executes a request about an item. send makes one attempt.
func (s *Session) submit(ctx context.Context, item int64, until time.Time, send func(*call, *nodeConn, int, header)) Result {
	for {
		r, again := s.submitOnce(ctx, item, until, aim{}, send)
		if !again || ctx.Err() != nil || !time.Now().Before(until) {
			return r
		}
	}
}

// submitOnce is submit with one client id. again: the bank has refused the request because
// it may have forgotten the client. It has had no effect and never will, so it can be sent
// with the new id of the session. An old id must not claim to be new: a request that was
// sent twice could then be executed twice.
func (s *Session) submitOnce(ctx context.Context, item int64, until time.Time, target aim, send func(*call, *nodeConn, int, header)) (_ Result, again bool) {
	s.mu.Lock()
	epoch, hash, id, timestamp := s.epoch, s.hash, target.id, target.timestamp
	if id == nil {
		id, timestamp = s.id, s.id.ids.open()
	}
	s.mu.Unlock()
	r := Result{Client: outcome.ClientID(id.client), Timestamp: timestamp, Epoch: epoch}
	at, ok := s.whereIs(item)
	if !ok {
		s.close(epoch, id, timestamp)
		r.Outcome, r.Message = outcome.Invalid, fmt.Sprintf("no cluster owns item %d", item)
		return r, false
	}
	var e conclusion
	for moved := true; moved; {
		s.mu.Lock()
		since := id.since[at.cluster]
		s.mu.Unlock()
		e = s.sendWithRetry(ctx, s.aimed(target, operation{
			cluster: at.cluster,
			until:   until,
			send: func(c *call, nc *nodeConn, node int, left time.Duration) {
				send(c, nc, node, header{epoch: epoch, topology: hash, client: id.client, timestamp: timestamp,
					doneBelow: s.doneBelow(id), since: since, version: at.named(), deadlineMillis: millis(left)})
			},
			call:    replies.Transfer,
			follows: func(a *answer) bool { return s.follows(at, a) && a.asked == at.version },
		}))
		r.Attempts += e.attempts
		// The request was not executed at this version, and never will be. It goes on at the
		// next one with the same timestamp.
		if moved = e.decided && e.answer.result == pb.Result_RESULT_MOVED; moved {
			at = s.learn(item, &e.answer)
		}
	}
	r.Node, r.Message, r.Unanswered, r.Reason, r.at = e.node, e.message, e.unanswered, e.reason, at
	meaning := e.answer.means(replies.Transfer)
	switch {
	case !e.decided && e.unclear:
		r.Outcome, r.Asked, r.Errored = outcome.Unknown, e.unclearAt, e.nodeError != ""
	case !e.decided:
		r.Outcome = outcome.Unavailable
	case tentative(&e.answer) && e.unclear:
		// This attempt had no effect, but an earlier one may have had one.
		r.Outcome, r.Asked = outcome.Unknown, e.unclearAt
		r.Message = fmt.Sprintf("one attempt was answered %s, another may still take effect", meaning.Outcome)
		if e.message != "" && e.message != string(meaning.Outcome) {
			r.Message += " (" + e.message + ")"
		}
	case meaning.Kind == replies.Forgotten:
		r.Outcome = outcome.Unknown
		return r, s.renew(ctx, epoch, id) && !e.unclear
	default:
		r.Outcome = meaning.Outcome
		r.Final = !tentative(&e.answer)
		r.receipt = receipt{at.cluster, e.answer.index, e.answer.peerIndex, e.answer.cluster}
	}
	if r.Outcome != outcome.Unknown {
		r.Answered = e.answered
		if target.id == nil {
			s.close(epoch, id, timestamp)
		}
	} else if at.version > 1 {
		s.mu.Lock()
		s.asked[requestID{id.client, timestamp}] = at
		s.mu.Unlock()
	}
	return r, false
}

// statusTimeout bounds how long renew waits for a node.
const statusTimeout = time.Second

// renew gives the session a new client id, unless it has one already. It returns false if
// that is not possible.
func (s *Session) renew(ctx context.Context, epoch uint64, forgotten *identity) bool {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	since := make([]uint64, len(s.topology.Clusters))
	var wg sync.WaitGroup
	for c := range s.topology.Clusters {
		wg.Go(func() {
			// Any node of the cluster knows a commit index from before the first request.
			for _, n := range s.topology.Clusters[c].Nodes {
				if st, err := s.nodes.Control(n.ID).Status(ctx, &pb.StatusRequest{}); err == nil && st.GetEpoch() == epoch {
					since[c] = max(since[c], st.GetCommitIndex())
				}
			}
		})
	}
	wg.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.epoch != epoch:
		return false
	case s.id == forgotten:
		s.past[forgotten.client], s.id = forgotten, newIdentity(since)
	}
	return true
}

// Read returns the balance of item by a linearizable read. The outcome is Unavailable if
// no node could answer, and Unknown if an attempt remained without an answer. A read
// never has an effect.
func (s *Session) Read(ctx context.Context, item int64, deadline time.Duration) Result {
	return s.ReadAt(ctx, item, pb.ReadLevel_READ_LEVEL_UNSPECIFIED, deadline)
}

// ReadAt is Read with a consistency level.
func (s *Session) ReadAt(ctx context.Context, item int64, level pb.ReadLevel, deadline time.Duration) Result {
	until := time.Now().Add(deadline)
	if at, ok := s.whereIs(item); ok && (level == pb.ReadLevel_READ_LEVEL_SESSION || level == pb.ReadLevel_READ_LEVEL_EVENTUAL) {
		return s.readLocal(ctx, item, at, level, until)
	}
	return s.read(ctx, item, level, until, aim{})
}

// read reads from the leader.
func (s *Session) read(ctx context.Context, item int64, level pb.ReadLevel, until time.Time, target aim) Result {
	s.mu.Lock()
	epoch, hash := s.epoch, s.hash
	s.mu.Unlock()
	r := Result{Epoch: epoch}
	place, ok := s.whereIs(item)
	if !ok {
		r.Outcome, r.Message = outcome.Invalid, fmt.Sprintf("no cluster owns item %d", item)
		return r
	}
	var e conclusion
	for moved := true; moved; {
		first := s.first[place.cluster].Load()
		s.mu.Lock()
		missing := s.heard[place.cluster].missing
		s.mu.Unlock()
		e = s.sendWithRetry(ctx, s.aimed(target, operation{
			cluster: place.cluster,
			first:   int(first),
			until:   until,
			send: func(c *call, nc *nodeConn, at int, left time.Duration) {
				q := &pb.ReadRequest{Epoch: epoch, Topology: hash, Item: item, DeadlineMs: millis(left), Level: level}
				if !s.streams.Load() || !nc.enqueue(readStream, &delivery{call: c, at: at, read: q}) {
					nc.read(c, at, q, 0)
				}
			},
			call:    replies.Read,
			follows: func(a *answer) bool { return s.follows(place, a) },
		}))
		r.Attempts += e.attempts
		if first > 0 && (!e.decided || e.answer.at != int(first)-1) {
			s.first[place.cluster].CompareAndSwap(first, 0)
		}
		if moved = e.decided && e.answer.result == pb.Result_RESULT_MOVED; moved {
			place = s.learn(item, &e.answer)
		} else if e.decided {
			s.hearAll(epoch, place.cluster, e.answer.index, missing)
		}
	}
	r.concludeRead(&e)
	return r
}

// concludeRead sets the outcome of a read.
func (r *Result) concludeRead(e *conclusion) {
	r.Node, r.Message, r.Unanswered, r.Reason = e.node, e.message, e.unanswered, e.reason
	switch {
	case e.decided && e.answer.result == pb.Result_RESULT_COMMITTED:
		r.Outcome, r.Value = outcome.Value, e.answer.balance
	case e.decided:
		r.Outcome = outcome.Invalid
	case e.unclear:
		r.Outcome, r.Asked, r.Errored = outcome.Unknown, e.unclearAt, e.nodeError != ""
	default:
		r.Outcome = outcome.Unavailable
	}
}

func (s *Session) close(epoch uint64, id *identity, timestamp uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if epoch == s.epoch {
		id.ids.close(timestamp)
	}
}

func millis(d time.Duration) uint32 {
	return uint32(max(d.Milliseconds(), 1))
}
