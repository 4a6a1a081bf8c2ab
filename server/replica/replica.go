package replica

import (
	"fmt"
	"math/rand/v2"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// Replica is one node's deterministic core: events in, effects out.
type Replica struct {
	cfg           Config
	lim           Limits
	topo          *topology.Topology
	self          ids.Node
	cluster       ids.Cluster
	clusters      [][]ids.Node // the nodes of every cluster
	clusterOfNode []ids.Cluster
	rng           *rand.Rand

	px   *paxos.Node
	bank *bank.State

	now  ids.Time
	live bool
	out  Effects

	// Effects of the applied entries from effectsFrom on, for PrintLog.
	effects     []bank.Effect
	effectsFrom uint64
	snapshot    snapshot
	entry       bank.Entry // reused by apply
	entryBuffer []byte     // reused by propose

	// State that only a leader has. It is dropped when the leader steps down.
	lead leadership

	// Reads that any replica serves.
	local localReads

	directory *twopc.Directory
	timelines timelines
	counters  Counters
}

// New returns a disconnected replica with the state stored in st; EventSetLive
// connects it. All entries known to be chosen are applied, so that the state can be
// inspected before.
func New(cfg Config, st paxos.Stable, now ids.Time) (*Replica, error) {
	r := &Replica{cfg: cfg, lim: cfg.Limits, topo: cfg.Topology, self: cfg.Self, now: now}
	r.rng = rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.Self)))
	n := ids.Node(0)
	found := false
	r.clusterOfNode = append(r.clusterOfNode, 0) // nodes are numbered from 1
	for c := range r.topo.Clusters {
		var nodes []ids.Node
		for range r.topo.Clusters[c].Nodes {
			n++
			nodes = append(nodes, n)
			r.clusterOfNode = append(r.clusterOfNode, ids.Cluster(c))
			if n == cfg.Self {
				r.cluster, found = ids.Cluster(c), true
			}
		}
		r.clusters = append(r.clusters, nodes)
	}
	if !found {
		return nil, fmt.Errorf("node %d is not in the topology", cfg.Self)
	}
	var ranges []bank.Range
	for _, rg := range r.topo.Items.Ranges {
		if rg.Cluster == int(r.cluster) {
			ranges = append(ranges, bank.Range{First: rg.First, Last: rg.Last})
		}
	}
	r.bank = bank.New(ranges, r.topo.Balance)
	if st.Checkpoint != nil {
		if err := r.bank.Restore(st.State()); err != nil {
			return nil, fmt.Errorf("checkpoint at index %d: %w", st.CheckpointIndex, err)
		}
		if r.bank.Applied() != st.CheckpointIndex {
			return nil, fmt.Errorf("checkpoint at index %d contains the state at index %d", st.CheckpointIndex, r.bank.Applied())
		}
	}
	r.effectsFrom = r.bank.Applied() + 1
	r.directory = twopc.NewDirectory(r.clusters)
	r.lead.reset(r.lim)
	log := paxos.Config{
		Self:              cfg.Self,
		Nodes:             r.clusters[r.cluster],
		Disk:              cfg.Disk,
		AcceptLoss:        cfg.AcceptLoss,
		Format:            bank.Format,
		HeartbeatEvery:    r.lim.HeartbeatEvery,
		CommitNotifyDelay: r.lim.CommitNotifyDelay,
		ThriftyDelay:      r.lim.ThriftyDelay,
		BatchDelay:        r.lim.BatchDelay,
		ElectionMin:       r.lim.ElectionMin,
		FirstElection:     r.lim.FirstElection,
		MaxFrameEntries:   r.lim.MaxFrameEntries,
		MaxFrameBytes:     r.lim.MaxFrameBytes,
		MaxInFlight:       r.lim.MaxInFlight,
		ChunkBytes:        r.lim.ChunkBytes,
		MaxGap:            r.lim.MaxGap,
		Rand:              r.rng,
	}
	if err := log.Validate(); err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	r.px = paxos.New(log, st, now)
	r.advance()
	return r, nil
}

// Step processes events in order, then expired timers. It is deterministic: the
// same calls have the same effects on every machine. It panics with an
// ids.Violation if an invariant does not hold.
func (r *Replica) Step(now ids.Time, events []Event) {
	r.now = max(r.now, now)
	r.out.Write, r.out.Wake = 0, 0
	r.out.Records = r.out.Records[:0]
	r.out.Sends = r.out.Sends[:0]
	r.out.Answers = r.out.Answers[:0]
	r.px.ClearOutput()
	for i := range events {
		r.event(&events[i])
		r.lead.recycle()
	}
	if r.live {
		r.px.Tick(r.now)
		r.advance()
		r.grantWaiters()
		r.lead.timers.run(r, r.now)
		r.local.timers.run(r, r.now)
		r.grantWaiters()
		r.proposeEnds(false)
		r.boundSessions()
	}
	r.checkpoint()
	r.px.Flush(r.now)
	r.advance()
	r.serveReads()
	r.serveLocalReads()
	r.collect()
	r.lead.recycle()
}

// collect adds the output of paxos to the effects.
func (r *Replica) collect() {
	out := r.px.Output()
	r.out.Write, r.out.Dropped, r.out.Hung, r.out.Loss = out.Write, out.Dropped, out.Hung, out.Loss
	r.out.Joining = !r.px.Votes()
	r.out.Records = append(r.out.Records, out.Records...)
	for _, s := range out.Sends {
		if m, ok := s.Message.(*paxos.Commit); ok {
			m.Phase = uint8(bank.PhaseOf(r.px.Data(m.CommitIndex)))
		}
		r.out.Sends = append(r.out.Sends, Send{To: s.To, Message: s.Message, After: s.After})
	}
	if !r.live {
		r.out.Sends = r.out.Sends[:0]
		r.out.Answers = r.out.Answers[:0]
	}
	r.out.Wake = earliest(earliest(r.px.Wake(), r.lead.timers.next()), r.local.timers.next())
	if !r.live {
		r.out.Wake = 0
	}
	if r.snapshot.index != 0 && r.px.QueuedWrites() <= maxQueuedPieces {
		r.out.Wake = earliest(r.out.Wake, max(r.nextPiece(), r.now+1))
	}
}

func earliest(a, b ids.Time) ids.Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// Effects returns the effects of the last Step. The next Step reuses the slices.
// Messages are never changed after they were returned.
func (r *Replica) Effects() *Effects { return &r.out }

func (r *Replica) event(e *Event) {
	switch e.Kind {
	case EventDurable:
		r.px.Durable(r.now, e.Write)
		r.advance()
		r.grantWaiters()
		return
	case EventSetLive:
		r.setLive(e.Live)
		return
	}
	if !r.live {
		return
	}
	switch e.Kind {
	case EventMessage:
		r.message(e.From, e.Message)
	case EventPeerReset:
		if r.validNode(e.From) && r.clusterOfNode[e.From] == r.cluster {
			r.px.PeerReset(r.now, e.From)
			r.advance()
		}
	case EventSubmit, EventMove:
		r.submit(e)
	case EventRead:
		r.read(e)
	case EventResolve:
		r.resolve(e)
	}
	r.grantWaiters()
}

func (r *Replica) validNode(n ids.Node) bool {
	return n > 0 && int(n) < len(r.clusterOfNode) && n != r.self
}

func (r *Replica) setLive(live bool) {
	if live == r.live {
		return
	}
	if !live {
		// The calls of a disconnected node have been broken already.
		r.observeLeading(false)
		r.keepOpenTimelines()
		r.lead.reset(r.lim)
		r.out.Answers = r.out.Answers[:0]
		r.out.Sends = r.out.Sends[:0]
		r.local = localReads{}
		r.directory = twopc.NewDirectory(r.clusters)
	}
	r.live = live
	r.px.SetLive(r.now, live)
	r.advance()
}

func (r *Replica) message(from ids.Node, m any) {
	if !r.validNode(from) {
		return
	}
	switch m := m.(type) {
	case paxos.Message:
		if r.clusterOfNode[from] == r.cluster {
			r.px.Step(r.now, from, m)
			r.advance()
		}
	case *twopc.TwoPCPrepareRequest:
		r.onPrepare(from, m)
	case *twopc.TwoPCPrepareReply:
		r.onPrepareReply(from, m)
	case *twopc.TwoPCMoveRequest:
		r.onMove(from, m)
	case *twopc.TwoPCCommitRequest:
		r.onCommit(from, m)
	case *twopc.TwoPCCommitReply:
		r.onCommitReply(from, m)
	case *twopc.TwoPCAbortRequest:
		r.onAbort(from, m)
	case *twopc.TwoPCAbortReply:
		r.onAbortReply(from, m)
	case *twopc.TwoPCInquiryRequest:
		r.onInquiry(from, m)
	case *twopc.TwoPCInquiryReply:
		r.onInquiryReply(from, m)
	case *twopc.LeaderAnnouncement:
		if int(m.Cluster) < len(r.clusters) && r.clusterOfNode[from] == m.Cluster && m.Ballot.Node == from {
			r.directory.Announced(m.Cluster, m.Ballot, r.now)
			r.resendTo(m.Cluster)
		}
	}
}

func (r *Replica) send(to ids.Node, m twopc.Message) {
	if to != r.self {
		r.out.Sends = append(r.out.Sends, Send{To: to, Message: m})
	}
}

// propose appends an entry to the log. It is sent together with all other proposals
// of this step. If the node lost its leadership in this step, entries applied
// afterwards can still lead to proposals. They are ignored, because the next leader
// makes them.
func (r *Replica) propose(e *bank.Entry) {
	if !r.px.IsLeader() || r.px.Ballot() != r.lead.ballot {
		return
	}
	if r.px.AllKnowFormat() {
		r.entryBuffer = e.AppendShort(r.entryBuffer[:0])
	} else {
		r.entryBuffer = e.Append(r.entryBuffer[:0])
	}
	r.px.Propose(r.entryBuffer)
}

// advance applies the results of the last call to paxos: a lost leadership, chosen
// entries and received checkpoints, in this order.
func (r *Replica) advance() {
	if r.lead.won && (!r.px.IsLeader() || r.px.Ballot() != r.lead.ballot) {
		// Chosen entries are applied first, so that their outcomes are answered.
		r.applyCommitted()
		r.stepDown()
	}
	if !r.lead.won && r.px.IsLeader() {
		r.lead.won, r.lead.ballot = true, r.px.Ballot()
	}
	r.applyCommitted()
}

func (r *Replica) applyCommitted() {
	if index, state, ok := r.px.TakeCheckpoint(); ok {
		if err := r.bank.Restore(state...); err != nil {
			panic(ids.Violated("checkpoint", index, "%v", err))
		}
		if r.bank.Applied() != index {
			panic(ids.Violated("checkpoint", index, "it contains the state at index %d", r.bank.Applied()))
		}
		r.effects, r.effectsFrom, r.snapshot = r.effects[:0], index+1, snapshot{}
	}
	for {
		e, ok := r.px.NextCommitted()
		if !ok {
			break
		}
		r.apply(&e)
	}
}

func (r *Replica) apply(pe *paxos.Entry) {
	effect := bank.EffectNone
	switch pe.Kind {
	case paxos.KindNoop, paxos.KindJoin:
		r.bank.Skip(pe.Index)
	case paxos.KindView:
		r.bank.ApplyView(pe.Index, pe.Origin)
	default:
		e := &r.entry
		if err := e.Decode(pe.Index, pe.Origin, pe.Data); err != nil {
			panic(ids.Violated("log entry", pe.Index, "%v", err))
		}
		effect = r.bank.Apply(e)
		if r.cfg.Observer.Applied != nil {
			r.cfg.Observer.Applied(e, effect)
		}
	}
	r.effects = append(r.effects, effect)
	switch {
	case pe.Kind == paxos.KindView && r.lead.won && pe.Origin == r.lead.ballot:
		r.becomeReady()
	case pe.Kind == paxos.KindApp && r.lead.ready:
		r.applied(&r.entry, effect)
	}
}

// applied continues the request that waits for an applied entry at this leader.
func (r *Replica) applied(e *bank.Entry, effect bank.Effect) {
	switch {
	case effect == bank.EffectFenced:
		// Proposed by an earlier leader. No request here waits for it.
	case e.Kind == bank.KindEnd:
		r.endsApplied(e.Ended)
	case e.Phase == bank.PhaseNone:
		if req := r.lead.requests.Get(e.Txn.Request); req != nil && req.state == stateProposed {
			r.complete(req, effect)
		}
	case e.Role == bank.RoleCoordinator:
		r.coordinatorApplied(e, effect)
	default:
		r.participantApplied(e, effect)
	}
}
