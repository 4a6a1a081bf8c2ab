package paxos

import (
	"math"
	"math/rand/v2"

	"paxbank/server/ids"
)

// Send is a message to another node of the cluster. It may be sent once the write
// numbered After is durable; 0 means at once.
type Send struct {
	To      ids.Node
	Message Message
	After   uint64
}

// Output is what the caller has to do. All Records form one batch, numbered Write,
// or 0 if there are none. Batch numbers increase by one.
type Output struct {
	Write   uint64
	Records []Record
	Sends   []Send
	// Dropped lists messages with implausible ballots, at most one for each other
	// node. They are for the log and need no action.
	Dropped []Dropped
	// Hung is set when this node has stopped leading because its disk has not
	// finished a write for that long.
	Hung ids.Duration
	// Loss is set when the bank goes on after a loss, or when that was refused.
	Loss *Loss
}

// Dropped is a message that was dropped because its ballot is implausibly far above
// all known ones. Highest is the highest counter that would have been accepted.
type Dropped struct {
	From    ids.Node
	Ballot  ids.Ballot
	Highest uint64
}

type role uint8

const (
	roleFollower     role = iota
	rolePreCandidate      // asks whether the others would promise
	roleCandidate         // phase 1
	roleLeader
)

// Node is one node's replica of its cluster's log. It is not safe for concurrent
// use. The package comment shows how to drive it.
type Node struct {
	cfg    Config
	self   ids.Node
	rank   int // position of Self in Nodes
	quorum int
	peers  []*peer // the other nodes, ascending

	live      bool
	role      role
	elections uint64
	malformed uint64

	// State that is on disk, or in a record that is being written.
	promised     ids.Ballot
	promiseWrite uint64 // the write that contains the promise
	log          entryLog
	commit       uint64
	checkpoint   *checkpoint // the last one
	taking       *checkpoint // the one that is being taken; nil: none
	views        []View
	viewEntries  int
	founders     disks
	begin        uint64 // the last entry that the founders need before they accept others
	beginWrite   uint64 // the write that contains it; 0: it was there from the start

	// Whether this node votes (lostdisk.go).
	votes     bool
	voteWrite uint64 // the write after which it begins to; 0: none
	meeting   meeting
	// acceptsLoss: this node is to go on from its own disk, once all others are blank.
	acceptsLoss bool

	out          Output
	outputTaken  bool     // the caller has seen out
	lastAccepted int      // index in out.Sends of the Accepted that a later one may replace, or -1
	write        uint64   // number of the last batch that the caller has taken
	durable      uint64   // number of the last batch on disk
	writeSince   ids.Time // how long the disk has not finished a write; 0: it has nothing to write
	slowWrite    ids.Time // how long the slowest of the recent writes took
	diskHung     bool     // this node has stopped leading because a write hangs

	commitRecorded uint64   // commit index in the latest record
	commitDue      ids.Time // when it is recorded on its own; 0: nothing to record

	applied            uint64 // last index that the caller has
	checkpointReceived bool   // TakeCheckpoint has a checkpoint to return

	// Election state, as a voter and as a candidate.
	highestSeen      ids.Ballot // highest ballot seen that this node has not promised
	leader           ids.Node   // the live leader; 0: none
	heardAt          ids.Time   // last message from leader
	leaderReset      bool       // the connection to leader broke since then
	electionTimeout  ids.Duration
	electionDeadline ids.Time // end of the election timeout, or of the candidacy
	extended         bool     // electionDeadline was missed and extended once
	firstElection    bool     // the cluster has had no leader yet: ranks decide
	preempted        bool     // has preempted a higher-ranked candidate once
	yieldUntil       ids.Time // until then this node lets a lower one become the first leader; 0: none has asked
	heardQuorum      bool
	ballot           ids.Ballot // of the candidacy or the leadership
	prepareAt        ids.Time   // when PREPARE was last sent
	fetch            fetch
	backoff          backoff

	// Replication state, as a follower and as a leader.
	accepted     acceptedRange
	leaderCommit uint64 // highest commit index received at the promised ballot
	incoming     incomingCheckpoint

	// Leader only.
	batchUntil     ids.Time // when waiting proposals are framed at the latest; 0: none wait
	framed         uint64   // last index that was recorded and offered to followers
	viewLast       uint64   // index of the leader's own VIEW
	round          uint64   // last round started
	requestedRound uint64   // highest round requested, at most round+1
	confirmedRound uint64   // highest round confirmed by a quorum
	graceEnd       ids.Time
	notifyAt       ids.Time // when followers are notified of the commit index; 0: all are

	staged []byte                   // data of proposals, until they are in a frame; then it is reused
	recent [keptFrames]encodedFrame // of this leadership, the latest first

	scratch []Entry  // reused by onAccept
	ranks   []uint64 // reused by quorumOf
}

// acceptedRange is the contiguous range of entries accepted at one leader's ballot,
// from the first index of its view on. Chosen entries count as accepted at every
// ballot. A leader keeps the range of its own log here.
type acceptedRange struct {
	ballot  ids.Ballot
	known   bool
	first   uint64
	end     uint64
	durable uint64 // end of the part that is on disk
	marks   []mark // ends that wait for a write
}

type mark struct{ write, end uint64 }

// peer is another node of the cluster: its vote while this node is a candidate, and
// its progress while this node leads.
type peer struct {
	id      ids.Node
	vote    vote
	met     met
	fetched fetched
	progress
}

// New returns a disconnected node with the state found on disk. SetLive(now, true)
// connects it. The caller has restored st.Checkpoint already; NextCommitted
// continues above it. New panics with an ids.Violation if cfg is invalid or st
// contradicts itself.
func New(cfg Config, st Stable, now ids.Time) *Node {
	if err := cfg.Validate(); err != nil {
		panic(ids.Violated("configuration", 0, "%v", err))
	}
	n := &Node{
		cfg: cfg, self: cfg.Self, quorum: quorumSize(len(cfg.Nodes)),
		promised: st.Promised, founders: st.Founders, begin: st.Begin,
		log:    entryLog{base: st.CheckpointIndex + 1},
		commit: max(st.Commit, st.CheckpointIndex), checkpoint: newCheckpoint(st.CheckpointIndex, st.Checkpoint),
		elections:    st.Elections,
		applied:      st.CheckpointIndex,
		lastAccepted: -1, firstElection: true,
		heardAt: now,
	}
	if n.cfg.Rand == nil {
		n.cfg.Rand = rand.New(rand.NewPCG(uint64(cfg.Self), 0))
	}
	for i, id := range cfg.Nodes {
		if id == cfg.Self {
			n.rank = i
		} else {
			n.peers = append(n.peers, &peer{id: id})
		}
	}
	n.commitRecorded = n.commit
	for _, e := range st.Entries {
		if e.Index < n.log.base {
			continue
		}
		n.log.put(e)
	}
	for i := n.log.base; i <= n.commit; i++ {
		if n.log.at(i) == nil {
			panic(ids.Violated("committed entries are on disk", i, "it is missing, commit index %d", n.commit))
		}
	}
	named, _, err := splitCheckpoint(st.Checkpoint)
	if err != nil {
		panic(ids.Violated("checkpoint", st.CheckpointIndex, "%v", err))
	}
	n.log.setBefore(named)
	n.acceptsLoss = cfg.AcceptLoss && len(n.peers) > 0 && (!n.blank() || n.founders.of(n.self) == n.cfg.Disk)
	n.votes = n.mayVote()
	for _, v := range st.Views {
		v.Sent = v.Ballot.Node == n.self
		n.views = append(n.views, v)
		n.viewEntries += len(v.Entries)
	}
	n.boundViews()
	return n
}

// SetLive connects or disconnects the node. A disconnected node has no volatile
// state and neither receives nor sends messages. Connected again, it starts as a
// follower with a new election timeout.
func (n *Node) SetLive(now ids.Time, live bool) {
	if live == n.live {
		return
	}
	n.live = live
	n.becomeFollower(now)
	n.leader, n.heardAt, n.leaderReset, n.extended = 0, 0, false, false
	n.heardQuorum, n.backoff = false, backoff{}
	n.incoming = incomingCheckpoint{}
	n.highestSeen, n.meeting = n.promised, meeting{}
	for _, p := range n.peers {
		p.met = met{}
	}
	if !live {
		n.firstElection = false // only the first connection counts
		clear(n.out.Sends)
		n.out.Sends, n.lastAccepted = n.out.Sends[:0], -1
		n.recordCommit(true)
		return
	}
	n.firstElection = n.firstElection && n.empty()
	n.startFirstTimer(now)
}

// startFirstTimer starts the election timer of a node that has just begun to take part. It
// is short: after a failure of all nodes nobody leads. If there is a leader, its cluster
// refuses the PREVOTE. The ranks keep two nodes from starting at once. The first leader of a
// bank should be its lowest node, so the others give it more time.
func (n *Node) startFirstTimer(now ids.Time) {
	delay := n.cfg.FirstElection * ids.Duration(n.rank+1)
	if !n.firstElection {
		delay = min(delay/3, n.electionTimeout)
	}
	n.electionDeadline = now + ids.Time(delay)
	if n.quorum == 1 {
		n.electionDeadline = now // there is no other node to wait for
	}
}

func (n *Node) empty() bool { return n.log.base == 1 && n.log.end() == 0 && n.commit == 0 }

// Step processes one message. It ignores messages from unknown senders, and those
// that carry a ballot of another node where only the sender's own is valid.
func (n *Node) Step(now ids.Time, from ids.Node, m Message) {
	p := n.peer(from)
	if !n.live || p == nil {
		return
	}
	switch m := m.(type) {
	case *PreVote:
		n.onPreVote(now, p, m)
	case *PreVoteReply:
		n.onPreVoteReply(now, p, m)
	case *Prepare:
		n.onPrepare(now, p, m)
	case *Promise:
		n.onPromise(now, p, m)
	case *Reject:
		n.onReject(now, p, m)
	case *Accept:
		n.onAccept(now, p, m)
	case *Accepted:
		n.onReply(now, p, reply{m.Ballot, m.UpTo, m.CommitIndex, m.Round, m.Gap, m.Voter})
	case *Commit:
		n.onCommit(now, p, m)
	case *Heartbeat:
		n.onHeartbeat(now, p, m)
	case *HeartbeatReply:
		n.onReply(now, p, reply{m.Ballot, m.UpTo, m.CommitIndex, m.Round, m.Gap, m.Voter})
	case *Meet:
		n.onMeet(p, m)
	case *MeetReply:
		n.onMeetReply(now, p, m)
	case *Fetch:
		n.onFetch(now, p, m)
	case *CatchUp:
		n.onCatchUp(now, p, m)
	case *CheckpointChunk:
		n.onChunk(now, p, m)
	}
}

// PeerReset reports that the connection to a node broke, or that there is a new one.
// Messages sent before are lost. If that node was the leader, it may have crashed.
func (n *Node) PeerReset(now ids.Time, from ids.Node) {
	p := n.peer(from)
	if !n.live || p == nil {
		return
	}
	p.reset, p.met = true, met{}
	p.catchUp, p.transfer = catchUp{}, transfer{of: p.transfer.of}
	p.gap, p.window.latest = retry{}, 0
	if n.role == roleFollower && n.backoff.doublings > 0 && n.promised.Node == from {
		// The candidate may have crashed, and is not worth a long wait.
		n.electionDeadline = min(n.electionDeadline, now+ids.Time(n.electionTimeout))
	}
	if n.role == rolePreCandidate && !p.vote.answered {
		n.send(p.id, &PreVote{Ballot: n.ballot}, 0)
	}
	if n.role == roleFollower && n.leader == from && !n.leaderReset {
		n.leaderReset = true
		n.electionDeadline = min(n.electionDeadline, now+ids.Time(resetDelayMin+n.random(resetDelaySpread)))
	}
}

// Durable reports that all batches up to a number are on disk.
func (n *Node) Durable(now ids.Time, write uint64) {
	if write < n.durable || write > n.write {
		panic(ids.Violated("writes become durable in order", 0,
			"write %d reported, %d is durable and %d the last", write, n.durable, n.write))
	}
	if write > n.durable {
		if n.durable < n.promiseWrite && n.promiseWrite <= write {
			n.promiseWritten(now)
		}
		n.timeWrite(now)
		if n.diskHung && n.quorum == 1 {
			n.electionDeadline = now // there is no other node to wait for
		}
		n.writeSince, n.diskHung = 0, false
		if write < n.lastWrite() {
			n.writeSince = now
		}
	}
	n.durable = write
	if n.voteWrite != 0 && n.voteWrite <= write {
		n.beginVoting(now)
	}
	r, done := &n.accepted, 0
	for done < len(r.marks) && r.marks[done].write <= write {
		r.durable = max(r.durable, r.marks[done].end)
		done++
	}
	if done > 0 {
		r.marks = append(r.marks[:0], r.marks[done:]...)
	}
	switch n.role {
	case roleLeader:
		n.maybeCommit(now)
	case roleCandidate:
		n.tryBecomeLeader(now)
	}
}

// Tick processes expired timers.
func (n *Node) Tick(now ids.Time) {
	if n.commitDue != 0 && now >= n.commitDue {
		n.recordCommit(true)
	}
	if !n.live {
		return
	}
	n.tickJoining(now)
	switch n.role {
	case roleFollower:
		n.tickFollower(now)
	case rolePreCandidate, roleCandidate:
		n.tickCandidate(now)
	case roleLeader:
		n.tickLeader(now)
	}
}

// Wake returns the time at which Tick has to be called next, or 0 if only an event
// can change anything.
func (n *Node) Wake() ids.Time {
	w := n.commitDue
	if !n.live {
		return w
	}
	sooner := func(t ids.Time) {
		if w == 0 || t < w {
			w = t
		}
	}
	if !n.Votes() && n.voteWrite == 0 {
		sooner(n.meeting.at + ids.Time(n.meeting.every))
	}
	switch n.role {
	case roleLeader:
		if n.batchUntil != 0 {
			sooner(n.batchUntil)
		}
		if n.notifyAt != 0 {
			sooner(n.notifyAt)
		}
		for _, p := range n.peers {
			sooner(n.heartbeatAt(p))
			if p.sendAt != 0 {
				sooner(p.sendAt)
			}
		}
		if limit := n.leadsUntil(); limit != math.MaxInt64 {
			sooner(max(limit, n.graceEnd))
		}
	case roleCandidate:
		sooner(n.electionDeadline)
		if n.promiseWrite <= n.durable {
			sooner(n.prepareAt + n.backedOff(prepareRetry))
		}
		if n.fetch.from != 0 {
			sooner(n.fetch.at + n.fetch.every)
		}
	default:
		sooner(n.electionDeadline)
	}
	return w
}

// Flush ends a step. It sends new proposals, starts a requested leadership round,
// sends deferred followers what they lack once it is due, notifies followers of the
// commit index and records it.
func (n *Node) Flush(now ids.Time) {
	if n.role == roleLeader {
		n.flushLeader(now)
	}
	n.endBackoff(now)
	n.recordCommit(false)
	if n.writeSince == 0 && n.lastWrite() > n.durable {
		n.writeSince = now
	}
}

// Output returns what has to be written and sent. It is valid until the next call
// that changes the node. The caller calls ClearOutput once it has taken it.
func (n *Node) Output() *Output {
	n.outputTaken = true
	n.out.Write = 0
	if len(n.out.Records) > 0 {
		n.out.Write = n.write + 1
	}
	return &n.out
}

// ClearOutput discards what the last call of Output returned. Without such a call
// it does nothing, so that no record is lost.
func (n *Node) ClearOutput() {
	if !n.outputTaken {
		return
	}
	n.outputTaken = false
	if len(n.out.Records) > 0 {
		n.write++
	}
	clear(n.out.Records)
	clear(n.out.Sends)
	n.out = Output{Records: n.out.Records[:0], Sends: n.out.Sends[:0]}
	n.lastAccepted = -1
}

// NextCommitted returns the next chosen entry. Each entry is returned once, in
// order of index.
func (n *Node) NextCommitted() (Entry, bool) {
	if n.checkpointReceived || n.applied >= n.commit {
		return Entry{}, false
	}
	e := n.log.at(n.applied + 1)
	if e == nil {
		panic(ids.Violated("entries are applied without a gap", n.applied+1,
			"it is missing, commit index %d", n.commit))
	}
	n.applied++
	return *e, true
}

// record adds a record to the next batch.
func (n *Node) record(r Record) { n.out.Records = append(n.out.Records, r) }

// lastWrite is the number of the write that contains the latest record.
func (n *Node) lastWrite() uint64 {
	if len(n.out.Records) > 0 {
		return n.write + 1
	}
	return n.write
}

// pendingWrite returns the write that a message has to wait for: 0 if it is durable
// already.
func (n *Node) pendingWrite(write uint64) uint64 {
	if write <= n.durable {
		return 0
	}
	return write
}

func (n *Node) send(to ids.Node, m Message, after uint64) {
	n.out.Sends = append(n.out.Sends, Send{To: to, Message: m, After: after})
}

func (n *Node) random(below ids.Duration) ids.Duration {
	if below <= 0 {
		return 0
	}
	return ids.Duration(n.cfg.Rand.Int64N(int64(below)))
}

// peer returns another node of the cluster, or nil for an unknown one.
func (n *Node) peer(id ids.Node) *peer {
	for _, p := range n.peers {
		if p.id == id {
			return p
		}
	}
	return nil
}
