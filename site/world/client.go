package world

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/trace"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

func sortedKeys[V any](m map[uint64]V) []uint64 { return slices.Sorted(maps.Keys(m)) }

const (
	// deadline of a command. The nodes answer until then; grace is for answers in transit.
	deadline = 5 * replica.Second
	grace    = 250 * replica.Millisecond
	// electing is the pause before a cluster without a leader is asked again.
	electing = 40 * replica.Millisecond
)

// clientID names the client in the logs.
const clientID = 1

// reply is what came of one call.
type reply struct {
	kind   replyKind
	answer replica.Answer
}

type replyKind int

const (
	silent   replyKind = iota // no answer in time
	answered                  // answer is set
	refused                   // the node is not connected and has not seen the call
	broken                    // the connection broke; the call may have had an effect
)

// task is something that takes virtual time. Several can be in progress at once: each is a
// coroutine that lets the others go on while it waits.
type task struct {
	wait   func()
	resume func()
	done   bool
}

// begin runs f until it waits for the first time. What it waits for calls resume.
func begin(f func(*task)) *task {
	t := &task{}
	next, _ := iter.Pull(func(yield func(struct{}) bool) {
		t.wait = func() { yield(struct{}{}) }
		f(t)
		t.done = true
	})
	t.resume = func() { next() }
	next()
	return t
}

// pause lets some time pass.
func (t *task) pause(w *world, d ids.Duration) {
	w.after(d, t.resume)
	t.wait()
}

// open is a transfer whose outcome is unknown.
type open struct {
	call    int // position in the record
	command int
}

// client is the client that sends the commands.
type client struct {
	w         *world
	leader    []*node // by cluster, as far as the client knows
	calls     uint64
	timestamp uint64
	unknown   []open
	sent      []trace.Event
	heard     []heard // by cluster
	turn      int     // counts the nodes that were asked for session and eventual reads
	places    map[int64]place
	asked     map[uint64]place // where a transfer or move was sent last, by timestamp
}

var requests = map[replica.EventKind]trace.Message{replica.EventSubmit: trace.Submit, replica.EventMove: trace.Submit, replica.EventRead: trace.ReadItem, replica.EventResolve: trace.Resolve}

// request is a command in progress.
type request struct {
	*task
	call    *record.Call
	command int // position in the set, from 1
}

// ask makes one call and waits for what comes of it.
func (c *client) ask(q *request, n *node, e replica.Event, until ids.Time) (r reply) {
	c.calls++
	e.Call, e.Deadline = c.calls, until
	done := false
	end := func(got reply) {
		if !done {
			r, done = got, true
			q.resume()
		}
	}
	w := c.w
	sent := len(c.sent)
	c.sent = append(c.sent, trace.Event{Time: int64(w.now) / 1000, Kind: trace.Send, To: n.name, Message: requests[e.Kind], Commands: []int{q.command}, Item: e.Item, Lost: true})
	w.after(clientDelay, func() {
		if !n.live {
			w.after(clientDelay, func() { end(reply{kind: refused}) })
			return
		}
		c.sent[sent].Arrived, c.sent[sent].Lost = int64(w.now)/1000, false
		n.calls[e.Call] = end
		n.step(e)
	})
	w.at(until+ids.Time(grace), func() { end(reply{kind: silent}) })
	q.wait()
	return r
}

// tryResult is what the nodes of a cluster made of a command.
type tryResult struct {
	answer   *replica.Answer // that decided it, or nil
	node     *node           // that answered last
	attempts int
	unclear  bool // an attempt without an answer may have had an effect
}

// try asks the nodes of a cluster until an answer decides the command: first the leader, then
// the node that is named as leader, then the others. It gives up at the deadline, or when the
// cluster has no majority.
func (c *client) try(q *request, cluster int, e replica.Event, decides func(*replica.Answer) bool) (r tryResult) {
	w, members := c.w, c.w.clusters[cluster]
	until := w.now + ids.Time(deadline)
	next := c.leader[cluster]
	for {
		asked := map[*node]bool{}
		for next != nil && w.now < until {
			n := next
			asked[n] = true
			r.attempts++
			got := c.ask(q, n, e, until)
			named := (*node)(nil)
			switch got.kind {
			case answered:
				r.node = n
				if decides(&got.answer) {
					c.leader[cluster], r.answer = n, &got.answer
					c.hear(q, cluster, r.answer)
					return r
				}
				r.unclear = r.unclear || got.answer.Outcome == bank.OutcomeUnknown
				if l := got.answer.Leader; l != 0 {
					named = w.nodes[l-1]
					c.leader[cluster] = named
				}
			case broken, silent:
				r.unclear = true
			}
			if got.kind != answered && c.leader[cluster] == n {
				c.leader[cluster] = members[(slices.Index(members, n)+1)%len(members)]
			}
			next = nil
			if named != nil && !asked[named] {
				next = named
				continue
			}
			for _, m := range members {
				if !asked[m] {
					next = m
					break
				}
			}
		}
		if w.now >= until || !w.quorum(cluster) {
			return r
		}
		q.pause(w, electing)
		next = c.leader[cluster]
	}
}

// decided reports whether an answer settles a transfer.
func decided(a *replica.Answer) bool {
	switch a.Outcome {
	case bank.OutcomeCommitted, bank.OutcomeInsufficientFunds, bank.OutcomeAborted, bank.OutcomeInvalid:
		return true
	}
	return a.Final
}

// run sends a command and records what came of it.
func (c *client) run(q *request) {
	call := q.call
	cmd := &call.Command
	call.Start = c.w.since()
	defer func() { call.End = c.w.since() }()
	item := cmd.From
	if cmd.Kind != testset.Transfer {
		item = cmd.Item
	}
	at, ok := c.whereIs(item)
	if !ok {
		call.Outcome, call.Message = outcome.Invalid, fmt.Sprintf("no cluster owns item %d", item)
		return
	}
	if cmd.Kind == testset.Read {
		var r tryResult
		e := replica.Event{Kind: replica.EventRead, Item: item}
		if cmd.Level == testset.Eventual || cmd.Level == testset.Session && !c.heard[at.cluster].missing {
			e.Level, e.Version = levels[cmd.Level], at.version
			r = c.local(q, at.cluster, e)
		} else {
			r, _ = c.follow(q, item, e, func(a *replica.Answer) bool {
				return a.Outcome == bank.OutcomeCommitted || a.Outcome == bank.OutcomeInvalid
			})
		}
		c.note(call, &r)
		switch {
		case r.answer == nil:
			call.Outcome = outcome.Unavailable
		case r.answer.Outcome == bank.OutcomeCommitted:
			call.Outcome, call.Value = outcome.Value, r.answer.Balance
		}
		return
	}
	c.timestamp++
	call.ClientID, call.Timestamp = clientID, c.timestamp
	e := transfer(call)
	if cmd.Kind == testset.Move {
		e = c.move(call)
	}
	r, at := c.follow(q, item, e, decided)
	c.asked[call.Timestamp] = at
	c.note(call, &r)
	switch {
	case r.answer == nil && !r.unclear:
		call.Outcome = outcome.Unavailable
	case r.answer == nil, r.answer.Outcome == bank.OutcomeAborted && !r.answer.Final && r.unclear:
		// No attempt that was answered had an effect, but another one may have had one.
		call.Outcome = outcome.Unknown
		if c.w.quorum(at.cluster) {
			c.resolve(q)
		}
	}
	if cmd.Kind == testset.Move {
		c.moved(call, at)
	}
}

func transfer(call *record.Call) replica.Event {
	t := ids.Transfer{From: call.Command.From, To: call.Command.To, Amount: call.Command.Amount}
	return replica.Event{Kind: replica.EventSubmit, Request: ids.Request{Client: clientID, Timestamp: call.Timestamp}, DoneBelow: 1, Transfer: t}
}

func (c *client) note(call *record.Call, r *tryResult) {
	call.Attempts += r.attempts
	if r.node != nil {
		call.Node = r.node.name
	}
	if r.answer != nil {
		call.Outcome, call.Message = outcome.Outcome(r.answer.Outcome.String()), r.answer.Message
	}
}

// resolve asks for the final outcome of a transfer.
func (c *client) resolve(q *request) {
	call := q.call
	at := c.asked[call.Timestamp] // only this cluster can have executed it
	item := cmp.Or(call.Command.From, call.Command.Item)
	r := c.try(q, at.cluster, replica.Event{Kind: replica.EventResolve, Request: ids.Request{Client: clientID, Timestamp: call.Timestamp}, DoneBelow: 1, Item: item, Version: at.version},
		func(a *replica.Answer) bool { return a.Outcome == bank.OutcomeMoved || decided(a) })
	if r.answer == nil || r.answer.Outcome == bank.OutcomeUnknown {
		return
	}
	c.note(call, &r)
	if r.answer.Outcome == bank.OutcomeMoved {
		call.Outcome = outcome.Aborted // it was not executed, and is not sent again
	}
	if call.Command.Kind == testset.Move {
		c.moved(call, at)
	}
	call.Resolved, call.ResolvedAt = true, c.w.since()
}
