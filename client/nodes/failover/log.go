package failover

import (
	"cmp"
	"slices"
	"time"
)

// Log has what is known about the leaders of one bank since its reset. The zero value is ready to use.
//
// It lists outages: the times in which a cluster had no leader. An outage is a failover if the cluster has lost its
// leader but still has a majority. The log learns of them from faults (Change), from polls of the nodes (NoteStatus),
// and from requests that a leader did not serve (Unserved).
type Log struct {
	clusters map[int]*clusterState
	outages  []*outage // in the order in which they began
	// anyNodeClaimed says that some node has claimed to lead. Some banks work and never do so. Their failovers cannot
	// be timed.
	anyNodeClaimed bool
}

// clusterState is what is known about one cluster now.
type clusterState struct {
	able   []string // the nodes that can reach a majority
	leader string   // "" during an outage
	// leaderChanged is when the cluster last lost or gained a leader. Answers to earlier polls are out of date.
	leaderChanged time.Duration
	latestOutage  *outage

	// ballots are those under which a node has claimed to lead. newBallotAt is when the last of them was first seen.
	ballots     map[string]bool
	newBallotAt time.Duration

	// The next two are failovers that may have begun. They become real if the leader turns out not to lead any more.

	suspectedSinceCut     *Span // a link that the leader needs was cut in one direction
	suspectedSinceRefusal *Span // the leader did not serve a request
}

// isElecting reports whether a failover is in progress: the cluster has lost its leader, and has a majority.
func (c *clusterState) isElecting() bool { return c.leader == "" && c.latestOutage.isFailover }

// suspectedFailover returns the failover that may have begun because a link was cut or the leader did not serve a
// request, although no poll has found the leader gone yet. It returns nil if there is none.
func (c *clusterState) suspectedFailover() *Span {
	return cmp.Or(c.suspectedSinceCut, c.suspectedSinceRefusal)
}

// clearSuspicions forgets that a cut link or an unserved request has suggested that the cluster may have lost its
// leader.
func (c *clusterState) clearSuspicions() {
	c.suspectedSinceCut = nil
	c.suspectedSinceRefusal = nil
}

// cluster returns the state of the cluster with an index. For a cluster that Change has not named yet, it returns an
// empty state that is not kept.
func (l *Log) cluster(index int) *clusterState {
	if c := l.clusters[index]; c != nil {
		return c
	}
	return &clusterState{latestOutage: new(outage)}
}

// beginOutage records that a cluster has no leader from span.Start on, and returns the new outage. isFailover says
// that its duration is to be reported.
func (l *Log) beginOutage(span Span, isFailover bool) *outage {
	c := l.cluster(span.Cluster)
	span.OldLeader = c.leader
	span.End = span.Start
	o := &outage{
		span:          span,
		isFailover:    isFailover,
		lostForSureAt: span.Start,
		claimedAt:     Never,
		executedAt:    Never,
		supersededAt:  Never,
	}

	c.leader = ""
	c.latestOutage = o
	c.clearSuspicions()
	l.outages = append(l.outages, o)
	return o
}

// Change records the state of a cluster from now on, after a fault or a recovery. cause is any number by which the
// caller will recognize the resulting failover. Change reports whether the cluster may have lost its leader, so that
// the caller must poll it.
func (l *Log) Change(cluster int, state State, now time.Duration, cause int) (mustPoll bool) {
	span := Span{Cluster: cluster, Cause: cause, Start: now}
	c, known := l.clusters[cluster]
	if !known {
		l.addCluster(state, span)
		return false
	}

	ableChanged := !slices.Equal(state.PossibleLeaders, c.able)
	c.able = state.PossibleLeaders

	// A leader that is cut off in one direction may stay. Polls will tell.
	if slices.Contains(state.BehindOneWayCut, c.leader) {
		if c.suspectedSinceCut != nil {
			return false
		}
		c.suspectedSinceCut = &span
		return true
	}

	c.suspectedSinceCut = nil
	leaderIsAble := slices.Contains(state.PossibleLeaders, c.leader)
	if !ableChanged || leaderIsAble {
		return false
	}
	c.leaderChanged = now

	// A failover that is in progress simply goes on.
	hasMajority := len(state.PossibleLeaders) > 0
	if hasMajority && c.isElecting() {
		if o := c.latestOutage; o.span.Cause == Unprovoked { // a request met this fault before it was reported here
			o.span.Cause = cause
			o.seenOnlyByPoll = false
		}
		return true
	}

	// Without a majority no bank can elect a leader, so that time is an outage, but no failover.
	l.supersedeOutages(cluster, now)
	o := l.beginOutage(span, hasMajority)
	o.bySuspension = state.Suspended // nodes are only frozen or messages held, so the old leader may survive
	return hasMajority
}

// addCluster records the first state of a cluster. The wait for its first leader is an outage, but no failover.
func (l *Log) addCluster(state State, firstElection Span) {
	if l.clusters == nil {
		l.clusters = map[int]*clusterState{}
	}

	l.clusters[firstElection.Cluster] = &clusterState{able: state.PossibleLeaders, leaderChanged: firstElection.Start}
	l.beginOutage(firstElection, false)
}

// supersedeOutages ends all earlier outages of a cluster at the latest now, because a fault begins a new one.
func (l *Log) supersedeOutages(cluster int, now time.Duration) {
	for _, o := range l.outages {
		if o.span.Cluster == cluster {
			o.supersededAt = min(o.supersededAt, now)
		}
	}
}

// NoteStatus records a node's answer to a poll. ready says that the node claims to be a leader that can serve. It
// reports whether the answer shows that a new failover has begun.
func (l *Log) NoteStatus(cluster int, node string, ready bool, asked, answered time.Duration) (begun bool) {
	c := l.cluster(cluster)

	// A leader that has lost its majority may not have noticed yet, so only able nodes are believed.
	if asked < c.leaderChanged || !slices.Contains(c.able, node) {
		return false
	}

	leaderResigned := node == c.leader && !ready
	leaderReplaced := node != c.leader && ready && c.suspectedSinceCut != nil
	begun = leaderResigned || leaderReplaced
	if begun {
		l.beginFailoverSeenByPoll(cluster, asked)
	}

	o := c.latestOutage
	switch {
	case node == c.leader:
		c.suspectedSinceRefusal = nil // it still leads
	case c.leader != "":
		// Another node leads, so this answer changes nothing.
	case ready:
		o.span.End = answered
		o.claimedAt = answered
		o.leaderSurvived = o.bySuspension && node == o.span.OldLeader
		c.leader = node
		c.leaderChanged = answered
		l.anyNodeClaimed = true
	default:
		o.span.End = max(o.span.End, asked) // the outage has lasted at least until now
	}
	return begun
}

// beginFailoverSeenByPoll records that the poll sent at asked has found the leader of a cluster gone. If a failover
// was suspected, it counts from when the suspicion arose.
func (l *Log) beginFailoverSeenByPoll(cluster int, asked time.Duration) {
	c := l.cluster(cluster)
	suspected := c.suspectedFailover()
	span := Span{Cluster: cluster, Cause: Unprovoked, Start: asked}
	if suspected != nil {
		span = *suspected
	}

	o := l.beginOutage(span, true)
	o.lostForSureAt = asked
	o.seenOnlyByPoll = suspected == nil
	c.leaderChanged = asked
}

// Unserved records that a node got a request at asked, and had not served it when the client moved on at left. If the
// node is the cluster's leader, a failover may have begun at that time. It returns true for the first such request, and
// the caller must then poll the cluster to find out.
func (l *Log) Unserved(cluster int, node string, asked, left time.Duration) (mustPoll bool) {
	c := l.cluster(cluster)

	o := c.latestOutage
	wentToLostLeader := node == o.span.OldLeader && !slices.Contains(c.able, node)
	if wentToLostLeader && o.detour.to == 0 {
		o.detour = interval{asked, left}
	}

	if node != c.leader || c.suspectedSinceRefusal != nil {
		return false
	}
	c.suspectedSinceRefusal = &Span{Cluster: cluster, Cause: Unprovoked, Start: max(asked, c.leaderChanged)}
	return true
}

// NotePrompt records a read that paxbank has sent to trigger an election, while it held the commands of the set back.
// If a node claimed to lead during the read, the claim and the end of the outage move to the end of the read. Otherwise
// nothing changes.
func (l *Log) NotePrompt(cluster int, sent, ended time.Duration) {
	o := l.cluster(cluster).latestOutage
	if sent <= o.claimedAt && o.claimedAt < ended {
		o.span.End = ended
		o.claimedAt = ended
	}
}

// StandIn records that paxbank has told one node of a leaderless cluster to take requests in place of a leader. The
// outage then counts from now, since a bank that elects only on a request was waiting for paxbank. It does nothing if
// the cluster has a leader.
func (l *Log) StandIn(cluster int, now time.Duration) {
	c := l.cluster(cluster)
	if c.leader != "" {
		return
	}

	o := c.latestOutage
	o.span.Start = now
	o.span.End = now
	o.claimWasOrdered = true // paxbank has told a node to act as the leader, so its claim proves nothing
}

// NodesToPoll returns the nodes that the caller should poll to see the end of a cluster's failover, and when one of
// them was last polled. It returns nil if no failover is in progress or suspected.
func (l *Log) NodesToPoll(cluster int) (able []string, asked time.Duration) {
	c := l.cluster(cluster)
	if !c.isElecting() && c.suspectedFailover() == nil {
		return nil, 0
	}
	return c.able, c.latestOutage.span.End
}

// NoteBallot records the ballot of a node that has claimed to lead a cluster. A leader that wins another election
// between two polls shows only in this.
func (l *Log) NoteBallot(cluster int, ballot string, now time.Duration) {
	c := l.cluster(cluster)
	if c.ballots[ballot] {
		return
	}
	if c.ballots == nil {
		c.ballots = map[string]bool{}
	}
	c.ballots[ballot] = true
	c.newBallotAt = now
}

// HasBallotSince returns the time at which the latest ballot of a cluster was first seen.
func (l *Log) HasBallotSince(cluster int) time.Duration { return l.cluster(cluster).newBallotAt }

// HasLeaderSince returns the time since which a cluster has had a majority and a node that claims to lead, or Never.
func (l *Log) HasLeaderSince(cluster int) time.Duration {
	return l.cluster(cluster).latestOutage.claimedAt
}

// NoteAnswer takes a request that has ended. If a new leader has executed it, the latest outage of each of its clusters
// counts as over from the request's end, even if no poll has seen that leader yet.
func (l *Log) NoteAnswer(q Request) {
	for _, cluster := range []int{q.From, q.To} {
		if o := l.cluster(cluster).latestOutage; o.isEndedBy(&q) {
			o.executedAt = min(o.executedAt, q.End)
		}
	}
}

// TimeHeldByFailover takes a command that was due at one time and sent at a later one. It returns how much of that wait
// was for the failover of a cluster, and from when the command was free to be sent. The rest of the wait was paxbank's
// own.
//
// For example, a command is due at 1.0 s, when a failover begins. A node claims to lead at 1.5 s, and the command is
// sent at 1.6 s. It was held for 0.5 s, and free at 1.5 s.
func (l *Log) TimeHeldByFailover(cluster int, due, sent time.Duration) (held, free time.Duration) {
	o := l.cluster(cluster).latestOutage
	if !o.isFailover || !l.anyNodeClaimed {
		return 0, due
	}

	heldFrom := max(due, o.span.Start)
	free = max(due, min(o.claimedAt, o.executedAt, sent))
	return max(0, free-heldFrom), free
}
