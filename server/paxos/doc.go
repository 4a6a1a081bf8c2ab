// Package paxos implements the replicated log of one cluster: Multi-Paxos with a
// stable leader, as a pure and deterministic state machine. It does not write to
// disk, send messages or read a clock; it returns what has to be written and sent.
// The data of an entry is opaque to it.
//
// # Usage
//
// The caller owns a Node and calls it from one goroutine:
//
//	n := paxos.New(cfg, stable, now)   // stable: what Replay found on disk
//	n.SetLive(now, true)
//	for each event {
//	        n.Step(now, from, message) // or PeerReset, Durable, Propose, RequestRound
//	        n.Tick(now)
//	        n.Flush(now)
//	        if i, state, ok := n.TakeCheckpoint(); ok { install it }
//	        for e, ok := n.NextCommitted(); ok; e, ok = n.NextCommitted() { apply e }
//	        out := n.Output()
//	        // Write out.Records in one atomic, synced batch numbered out.Write, and
//	        // call Durable(out.Write) once it is on disk. Send each of out.Sends as
//	        // soon as the write that its After names is durable (0: at once).
//	        n.ClearOutput()
//	        // wait for the next event, or until n.Wake()
//	}
//
// Records must be written in order and none may be omitted, even if the messages of
// the same batch are lost: the Node already relies on them.
//
// # Protocol
//
// A ballot is (counter, node). A node that hears no leader sends PREVOTE to ask
// whether a PREPARE would be promised. If a quorum agrees, it persists its own
// promise and sends PREPARE. Each PROMISE contains the accepted entries above the
// sender's commit index. The candidate first fetches entries that are already chosen
// (FETCH, CATCH-UP) and then merges the rest: at each index the value accepted at the
// highest ballot, or a NO-OP if there is none. The merged entries, followed by the
// leader's own VIEW entry, form the NEW-VIEW message. From then on the leader sends
// proposals with ACCEPT, many entries in a message and many messages in flight.
//
// An acceptor acknowledges its accepted range: the contiguous entries that it has
// accepted at the leader's ballot, from the first index of the leader's view on.
// ACCEPTED names the end of the part that is on disk. Entries above a gap are not
// stored; the acceptor reports the gap and the leader sends them again. The commit
// index is the highest index in the ranges of a quorum, where the leader counts its
// own copy only once that is on disk. COMMIT advances a follower within its range only.
// Chosen entries that a follower lacks below the leader's view arrive as CATCH-UP, and
// entries that the leader no longer has as a CHECKPOINT in chunks. Both start with the
// first answer that shows the need.
//
// A leader needs the answers of a quorum, not of all followers. It sends entries to as
// many active followers as a quorum needs, and to the deferred ones a little later, the
// entries of several milliseconds in one message (Config.ThriftyDelay).
//
// Single links may fail, also in one direction. A cluster gets a leader and keeps it if one live
// node has two-way links to enough others for a quorum. A candidate that cannot win sends only
// PREVOTE, and a leader that hears no quorum steps down, which frees that node from following
// it. The scenario partial_connectivity shows the cases.
//
// A node whose disk the others do not know has no vote until a majority of them has
// accepted a JOIN entry (lostdisk.go).
//
// All queues, messages and retries are bounded, by Config or by a constant in limits.go.
//
// # Files
//
//	node.go        Node: its state, and the methods that the caller drives it with
//	election.go    election timeout, pre-vote, phase 1, becoming leader or follower
//	backoff.go     longer timeouts for elections that fail, and for slow disks
//	quorum.go      what a quorum has reached: rounds, contact
//	commit.go      advancing the commit index
//	leader.go      proposals, heartbeats, leadership rounds, answers of followers
//	lostdisk.go    which disks vote, and how a node with a new one joins
//	disks.go       the disks that a log names
//	acceptloss.go  going on when a majority of the disks is lost
//	progress.go    what a leader knows of a follower, and the follower's state
//	thrifty.go     active and deferred followers
//	window.go      how much is sent to a follower at once, and when again
//	follower.go    accepting entries and acknowledging them
//	catchup.go     sending missing entries again
//	checkpoint.go  taking and transferring checkpoints
//	log.go         the log in memory
//	replay.go      restoring a node from disk
//	views.go       the recorded NEW-VIEW messages
//	messages.go, entry.go, record.go, codec.go   types and their encoding
//	config.go, limits.go   timeouts and bounds
//
// # References
//
// Lamport, Paxos Made Simple (2001), section 3. Pre-vote and the step-down of a leader
// without a quorum are described in Ongaro's thesis on Raft (2014), sections 9.6 and
// 6.2. A leader that sends to a quorum only is called thrifty in Moraru, Andersen and
// Kaminsky, There Is More Consensus in Egalitarian Parliaments (2013).
package paxos
