// Package failover follows which clusters can serve, and for how long they cannot. It is pure.
//
// A failover begins when a cluster with a majority loses its leader, or when its majority returns. It ends when one of
// the nodes that reach a majority reports to be a ready leader, or when the cluster commits a transfer. The first
// election of a new bank is none.
package failover

import (
	"math"
	"slices"
	"time"
)

// Span is one failover.
type Span struct {
	Cluster int
	// Cause is the number that came with the change, such as the line of a fault command.
	Cause      int
	Start, End time.Duration
	// Unfinished: no leader was found. End is the last time at which that was seen.
	Unfinished bool
}

// Log has what is known of one bank since its reset. The zero value is ready.
type Log struct {
	clusters map[int]*cluster
	spans    []*Span
	// led is set once a node has reported ready. Some banks work and never do, so their failovers cannot be timed.
	led bool
}

type cluster struct {
	able    []string
	changed time.Duration
	leader  string
	// latest is the last failover since the cluster has a majority, or nil.
	latest *Span
	// possible is the failover that has begun if the leader turns out not to stay, or nil.
	possible *Span
}

func (c *cluster) electing() bool { return c.latest != nil && c.latest.Unfinished }

func (l *Log) at(position int) *cluster {
	if c := l.clusters[position]; c != nil {
		return c
	}
	return new(cluster)
}

// Change says which nodes of a cluster reach a majority from now on. It reports whether that begins a failover.
func (l *Log) Change(position int, able []string, now time.Duration, cause int) bool {
	if l.clusters == nil {
		l.clusters = map[int]*cluster{}
	}
	c, known := l.clusters[position]
	if !known {
		l.clusters[position] = &cluster{able: able, changed: now}
		return false
	}
	same := slices.Equal(able, c.able)
	c.able = able
	if same || slices.Contains(able, c.leader) {
		return false
	}
	c.leader, c.changed, c.possible = "", now, nil
	if len(able) == 0 {
		c.latest = nil
		return false
	}
	if c.electing() {
		return false
	}
	c.latest = &Span{Cluster: position, Cause: cause, Start: now, End: now, Unfinished: true}
	l.spans = append(l.spans, c.latest)
	return true
}

// Doubt says which of the able nodes need links that are cut in one direction. Such a leader stays in some banks, and is
// replaced in others. It reports whether the cluster has to be watched from now on.
func (l *Log) Doubt(position int, doubtful []string, now time.Duration, cause int) bool {
	c := l.at(position)
	if !slices.Contains(doubtful, c.leader) {
		c.possible = nil
		return false
	}
	if c.possible != nil {
		return false
	}
	c.possible = &Span{Cluster: position, Cause: cause, Start: now, End: now, Unfinished: true}
	return true
}

// Saw adds a node's answer to Status.
func (l *Log) Saw(position int, node string, ready bool, asked, answered time.Duration) {
	c := l.at(position)
	if asked < c.changed || !slices.Contains(c.able, node) { // a deposed leader may not have noticed
		return
	}
	leaderChanged := ready != (node == c.leader)
	if c.possible != nil && leaderChanged {
		c.latest, c.possible, c.leader = c.possible, nil, ""
		l.spans = append(l.spans, c.latest)
	}
	switch {
	case ready:
		c.leader, l.led = node, true
		l.Served(position, answered)
	case c.electing():
		c.latest.End = max(c.latest.End, asked)
	}
}

// Served says that a cluster was able to serve at some time after its last change.
func (l *Log) Served(position int, at time.Duration) {
	if span := l.at(position).latest; span != nil && (span.Unfinished || at < span.End) {
		span.End, span.Unfinished = at, false
	}
}

// Electing returns the nodes that can end the failover of a cluster, and when one was last asked. It returns nil if there
// is no failover, not even a possible one.
func (l *Log) Electing(position int) (able []string, asked time.Duration) {
	switch c := l.at(position); {
	case c.electing():
		return c.able, c.latest.End
	case c.possible != nil:
		return c.able, c.possible.Start
	}
	return nil, 0
}

// Never is the time from which a cluster serves that does not yet.
const Never time.Duration = math.MaxInt64

// Serving returns the time since which a cluster has had a majority and a leader.
func (l *Log) Serving(position int) time.Duration {
	switch c := l.at(position); {
	case c.latest != nil && !c.latest.Unfinished:
		return c.latest.End
	case c.leader == "":
		return Never
	}
	return 0
}

// Held returns for how long a command has waited for the failover of a cluster, between the time when it was due and that
// when it was sent. free is when it could have been sent. The rest of that wait was for paxbank's own work.
func (l *Log) Held(position int, due, sent time.Duration) (held, free time.Duration) {
	span := l.at(position).latest
	if span == nil || !l.led {
		return 0, due
	}
	free = max(due, min(l.Serving(position), sent))
	return max(0, free-max(due, span.Start)), free
}

// Take returns the failovers since its last call.
func (l *Log) Take() (all []Span) {
	for _, span := range l.spans {
		unseen := span.Unfinished && span.End == span.Start // the next fault came at once
		if l.led && !unseen {
			all = append(all, *span)
		}
		l.at(span.Cluster).latest = nil
	}
	for _, c := range l.clusters {
		c.possible = nil
	}
	l.spans = nil
	return all
}
