// Package failover works out when the clusters of a bank served. Test sets and benchmarks take their failovers from it,
// and which of their commands were healthy. It is pure.
//
// While the bank runs, a [Log] follows the faults and what the nodes claim. Afterwards [Log.Take] corrects these claims by
// what became of the requests.
package failover

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Never is the time of what has not happened.
const Never time.Duration = math.MaxInt64

// Unprovoked is the cause of a failover that no fault has begun.
const Unprovoked = -1

// Span is a time in which a cluster did not serve.
type Span struct {
	Cluster int
	// Cause is the number that came with the change, such as the line of a fault command.
	Cause int
	// Lost is the node that led before, or "".
	Lost       string
	Start, End time.Duration
	// Idle is the part in which a node claimed to lead, and paxbank gave it no request.
	Idle time.Duration
	// Unfinished: it was cut short, so Took is a lower bound.
	Unfinished bool
}

// Took returns the time that the bank is charged with.
func (s Span) Took() time.Duration { return s.End - s.Start - s.Idle }

// outage is a span as the nodes tell it.
type outage struct {
	Span
	// timed is false for a first election, and for the time without a majority.
	timed bool
	// certain is the time from which Lost certainly did not lead.
	certain time.Duration
	// claimed is when a node reported to lead, and until when the next fault began another outage.
	claimed, until time.Duration
	// executed is when a request showed that the cluster serves, which may be before a poll does.
	executed time.Duration
	// standIn: paxbank has named that node, so only a request can end the outage.
	standIn bool
	// suspended is that of the State that began it. resumed: the fault was then lifted, and Lost still led.
	suspended, resumed bool
	// unfelt: only a poll has shown it.
	unfelt bool
	// detour is the time that the first request has spent at Lost.
	detour interval
}

type interval struct{ from, to time.Duration }

func (i interval) overlap(other interval) time.Duration {
	return max(0, min(i.to, other.to)-max(i.from, other.from))
}

// State is what the faults leave of a cluster.
type State struct {
	// Able are the nodes that reach a majority.
	Able []string
	// Doubtful are those of them that need links which are cut in one direction. Such a leader stays in some banks, and is
	// replaced in others.
	Doubtful []string
	// Suspended: nodes are frozen or messages held, which a leader may outlast.
	Suspended bool
}

// Log has what is known of one bank since its reset. The zero value is ready.
type Log struct {
	clusters map[int]*cluster
	outages  []*outage // in the order in which they began
	// led is set once a node has reported ready. Some banks work and never do, so their failovers cannot be timed.
	led bool
}

type cluster struct {
	able []string
	// changed is the time of the last change of the leader. Answers to earlier polls are out of date.
	changed time.Duration
	leader  string // "" during an outage
	latest  *outage
	// doubted and refused are the failovers that have begun if the leader turns out not to lead any more: since a cut in one
	// direction, and since it left a request unserved.
	doubted, refused *Span
}

func (l *Log) at(position int) *cluster {
	if c := l.clusters[position]; c != nil {
		return c
	}
	return &cluster{latest: new(outage)}
}

func (l *Log) begin(span Span, timed bool) *outage {
	c := l.at(span.Cluster)
	span.Lost, span.End = c.leader, span.Start
	c.latest = &outage{Span: span, timed: timed, certain: span.Start, claimed: Never, until: Never, executed: Never}
	c.leader, c.doubted, c.refused = "", nil, nil
	l.outages = append(l.outages, c.latest)
	return c.latest
}

// Change gives the state of a cluster from now on. It reports whether the cluster has to be watched because of it.
func (l *Log) Change(position int, state State, now time.Duration, cause int) bool {
	if l.clusters == nil {
		l.clusters = map[int]*cluster{}
	}
	span := Span{Cluster: position, Cause: cause, Start: now}
	c, known := l.clusters[position]
	if !known {
		l.clusters[position] = &cluster{able: state.Able, changed: now}
		l.begin(span, false)
		return false
	}
	same, majority := slices.Equal(state.Able, c.able), len(state.Able) > 0
	c.able = state.Able
	if slices.Contains(state.Doubtful, c.leader) {
		c.doubted = cmp.Or(c.doubted, &span)
		return c.doubted == &span
	}
	c.doubted = nil
	if same || slices.Contains(state.Able, c.leader) {
		return false
	}
	c.changed = now
	if majority && c.electing() {
		if c.latest.Cause == Unprovoked { // a request has met the fault before it was reported
			c.latest.Cause, c.latest.unfelt = cause, false
		}
		return true
	}
	for _, o := range l.outages {
		if o.Cluster == position {
			o.until = min(o.until, now)
		}
	}
	l.begin(span, majority).suspended = state.Suspended
	return majority
}

func (c *cluster) electing() bool { return c.leader == "" && c.latest.timed }

// Saw adds a node's answer to Status. It reports whether that begins a failover.
func (l *Log) Saw(position int, node string, ready bool, asked, answered time.Duration) (begun bool) {
	c := l.at(position)
	if asked < c.changed || !slices.Contains(c.able, node) { // a deposed leader may not have noticed
		return false
	}
	resigned := node == c.leader && !ready
	replaced := node != c.leader && ready && c.doubted != nil
	if begun = resigned || replaced; begun {
		noticed := &Span{Cluster: position, Cause: Unprovoked, Start: asked}
		span := cmp.Or(c.doubted, c.refused, noticed)
		o := l.begin(*span, true)
		o.certain, o.unfelt, c.changed = asked, span == noticed, asked
	}
	switch o := c.latest; {
	case node == c.leader:
		c.refused = nil
	case c.leader != "":
	case ready:
		o.End, o.claimed = answered, answered
		o.resumed = o.suspended && node == o.Lost
		c.leader, c.changed, l.led = node, answered, true
	default:
		o.End = max(o.End, asked)
	}
	return begun
}

// Unserved says that a request has left a node without being served. It reports whether the cluster has to be watched
// because of it.
func (l *Log) Unserved(position int, node string, asked, left time.Duration) bool {
	c := l.at(position)
	if o := c.latest; node == o.Lost && o.detour.to == 0 && !slices.Contains(c.able, node) {
		o.detour = interval{asked, left}
	}
	if node != c.leader || c.refused != nil {
		return false
	}
	c.refused = &Span{Cluster: position, Cause: Unprovoked, Start: max(asked, c.changed)}
	return true
}

// Nudged adds a read that paxbank has sent while it held the commands back. The read waits in their place, so a claim to
// lead counts only once it has ended.
func (l *Log) Nudged(position int, sent, ended time.Duration) {
	if o := l.at(position).latest; sent <= o.claimed && o.claimed < ended {
		o.End, o.claimed = ended, ended
	}
}

// StandIn says that requests can reach a cluster without a leader from now on. They start its election, so the time before
// was paxbank's own.
func (l *Log) StandIn(position int, now time.Duration) {
	if c := l.at(position); c.leader == "" {
		c.latest.Start, c.latest.End, c.latest.standIn = now, now, true
	}
}

// Watched returns the nodes that can end the failover of a cluster, and when one was last asked. It returns nil if there
// is no failover, not even a possible one.
func (l *Log) Watched(position int) (able []string, asked time.Duration) {
	if c := l.at(position); c.electing() || cmp.Or(c.doubted, c.refused) != nil {
		return c.able, c.latest.End
	}
	return nil, 0
}

// Led returns the time since which a cluster has had a majority and a node that claims to lead, or Never.
func (l *Log) Led(position int) time.Duration { return l.at(position).latest.claimed }

// Answered adds a request that has ended. If it was executed, no later command has waited for the failover.
func (l *Log) Answered(q Request) {
	for _, position := range [...]int{q.From, q.To} {
		o := l.at(position).latest
		o.executed = min(o.executed, o.firstExecuted([]Request{q}))
	}
}

// Held returns for how long a command has waited for the failover of a cluster, between the time when it was due and that
// when it was sent. free is when it could have been sent. The rest of that wait was for paxbank's own work.
func (l *Log) Held(position int, due, sent time.Duration) (held, free time.Duration) {
	o := l.at(position).latest
	if !o.timed || !l.led {
		return 0, due
	}
	free = max(due, min(o.claimed, o.executed, sent))
	return max(0, free-max(due, o.Start)), free
}
