package paxos

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"paxbank/server/ids"
)

// TestScenarios runs the scenarios in testdata, which show every message as text.
// The network takes exactly 1 ms and the disk no time, and heartbeats are shown
// only on request. After a change of the protocol, rewrite them with -rewrite and
// review the difference.
//
//	cluster nodes=N [checkpoint=K] [frame=K] [blank]
//	                                 a new cluster of disconnected nodes, with a
//	                                 checkpoint every K and frames of K entries.
//	                                 With blank, none is told that the bank is new
//	live NODES, disconnect NODES     SetLive
//	cut NODES, heal                  these nodes neither receive nor send; all do again
//	cut-links n1-n3 …                these links carry nothing, in both directions
//	crash NODES, start NODES         kill -9; restart from disk, connected
//	wipe NODES                       crashed nodes get an empty disk
//	go-back NODE k=K                 a crashed node loses its last K records, and
//	                                 notices it
//	set-aside NODE, put-back NODE    as wipe; it gets that disk back
//	accept-loss NODE                 a crashed node starts and goes on from its own disk
//	notes                            what the nodes would log, once each
//	hang NODES, unhang NODES         their disks finish no write; they do again
//	lose TYPE from=N to=M            lose such messages from now on
//	forge TYPE from=N to=M counter=K [times=T]
//	                                 M receives such messages that N has not sent, each
//	                                 with a counter that is higher by K; max is the
//	                                 highest possible. Shows what M has dropped
//	propose VALUES                   at the leader of the highest ballot
//	run DURATION [heartbeats] [quiet]
//	                                 advance the time, show what arrives
//	log NODES, views NODE, state     show the contents of nodes
func TestScenarios(t *testing.T) {
	datadriven.Walk(t, "testdata/scenarios", func(t *testing.T, path string) {
		var c *cluster
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			if d.Cmd != "cluster" && c == nil {
				d.Fatalf(t, "begin with cluster")
			}
			switch d.Cmd {
			case "cluster":
				nodes, checkpoint := 3, 0
				d.MaybeScanArgs(t, "nodes", &nodes)
				d.MaybeScanArgs(t, "checkpoint", &checkpoint)
				c = newCluster(t, nodes, 1)
				c.checkpoint, c.pad = uint64(checkpoint), 6000 // two of the smallest chunks
				if d.HasArg("frame") {
					c.resize(func(b *Config) { d.ScanArgs(t, "frame", &b.MaxFrameEntries) })
				}
				if d.HasArg("blank") {
					for _, s := range c.nodes {
						s.disk = nil
						c.start(s.id)
					}
				}
				c.delay, c.disk = [2]ids.Duration{ms, ms}, [2]ids.Duration{0, 0}
			case "live":
				c.live(true, nodesOf(t, d)...)
			case "disconnect":
				c.live(false, nodesOf(t, d)...)
			case "cut":
				for _, id := range nodesOf(t, d) {
					c.isolate(id, true)
				}
			case "cut-links":
				for _, arg := range d.CmdArgs {
					var a, b ids.Node
					if _, err := fmt.Sscanf(arg.Key, "n%d-n%d", &a, &b); err != nil {
						d.Fatalf(t, "%s is no link: %v", arg.Key, err)
					}
					c.cut[[2]ids.Node{a, b}], c.cut[[2]ids.Node{b, a}] = true, true
				}
			case "heal":
				clear(c.cut)
				c.drop = nil
			case "hang":
				for _, id := range nodesOf(t, d) {
					c.node(id).hung = true
				}
			case "unhang":
				for _, id := range nodesOf(t, d) {
					s := c.node(id)
					if s.hung = false; len(s.batches) > 0 {
						c.sync(s)
					}
				}
			case "lose":
				var from, to int
				d.ScanArgs(t, "from", &from)
				d.ScanArgs(t, "to", &to)
				name, before := d.CmdArgs[0].Key, c.drop
				c.drop = func(f, to2 ids.Node, m Message) bool {
					return before != nil && before(f, to2, m) ||
						int(f) == from && int(to2) == to && strings.HasPrefix(describe(m), name+" ")
				}
			case "crash":
				for _, id := range nodesOf(t, d) {
					c.crash(id)
				}
			case "wipe":
				for _, id := range nodesOf(t, d) {
					c.wipe(id)
				}
			case "go-back":
				var k int
				d.ScanArgs(t, "k", &k)
				c.goBack(nodesOf(t, d)[0], k)
			case "set-aside":
				s := c.node(nodesOf(t, d)[0])
				s.aside, s.asideNumber = s.disk, s.number
				c.wipe(s.id)
			case "put-back":
				s := c.node(nodesOf(t, d)[0])
				s.disk, s.number = s.aside, s.asideNumber
			case "accept-loss":
				id := nodesOf(t, d)[0]
				c.node(id).accepts = true
				c.start(id)
				c.forget(c.px(id).LastIndex())
				c.live(true, id)
				c.node(id).accepts = false
			case "notes":
				slices.Sort(c.notes)
				for _, l := range slices.Compact(c.notes) {
					out.WriteString(l + "\n")
				}
				c.notes = nil
			case "start":
				for _, id := range nodesOf(t, d) {
					c.start(id)
				}
				c.live(true, nodesOf(t, d)...)
			case "forge":
				out.WriteString(forge(t, c, d))
			case "propose":
				id := c.leader()
				if id == 0 {
					d.Fatalf(t, "no node leads")
				}
				for _, a := range d.CmdArgs {
					fmt.Fprintf(&out, "index %d\n", c.px(id).Propose([]byte(a.Key)))
				}
				c.after(c.node(id))
			case "run":
				lines := runAndTrace(t, c, d)
				if !d.HasArg("quiet") {
					return lines
				}
			case "log":
				for _, id := range nodesOf(t, d) {
					n := c.px(id)
					fmt.Fprintf(&out, "n%d: checkpoint %d, commit %d, %s\n", id, n.Checkpointed(), n.CommitIndex(), describeEntries(n.Entries(0), true))
				}
			case "views":
				for _, v := range c.px(nodesOf(t, d)[0]).Views() {
					fmt.Fprintf(&out, "%s from %d, commit %d, sent %v, %s\n", v.Ballot, v.FirstIndex, v.CommitIndex, v.Sent, describeEntries(v.Entries, false))
				}
			case "state":
				for _, s := range c.nodes {
					n := s.px
					fmt.Fprintf(&out, "n%d: leads %v, leader n%d, ballot %s, quorum %v, commit %d of %d, idle %v",
						s.id, n.IsLeader(), n.Leader(), n.Ballot(), n.Quorum(), n.CommitIndex(), n.LastIndex(), n.Idle())
					if j, joining := n.Joining(); joining {
						fmt.Fprintf(&out, ", joining %+v", j)
					}
					out.WriteByte('\n')
				}
			default:
				d.Fatalf(t, "unknown command %s", d.Cmd)
			}
			return out.String()
		})
	})
}

// forge delivers messages that no node has sent.
func forge(t *testing.T, c *cluster, d *datadriven.TestData) string {
	var from, to ids.Node
	var counter string
	times := 1
	d.ScanArgs(t, "from", &from)
	d.ScanArgs(t, "to", &to)
	d.ScanArgs(t, "counter", &counter)
	d.MaybeScanArgs(t, "times", &times)
	var out strings.Builder
	for range times {
		n := c.px(to)
		b := ids.Ballot{Counter: math.MaxUint64, Node: from}
		if counter != "max" {
			by, err := strconv.ParseUint(counter, 10, 64)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			b.Counter = n.Ballot().Counter + by
		}
		var m Message
		switch name := d.CmdArgs[0].Key; name {
		case "PRE-VOTE":
			m = &PreVote{Ballot: b}
		case "PRE-VOTE-REPLY":
			m = &PreVoteReply{Ballot: n.ballot, Promised: b}
		case "PREPARE":
			m = &Prepare{Ballot: b, FirstIndex: 1}
		case "REJECT":
			m = &Reject{Ballot: n.ballot, Promised: b}
		case "HEARTBEAT":
			m = &Heartbeat{Ballot: b, ViewFirst: 1}
		default:
			d.Fatalf(t, "cannot forge %s", name)
		}
		n.Step(c.now, from, m)
		for _, x := range n.Output().Dropped {
			fmt.Fprintf(&out, "n%d does not believe n%d: %s is above %d\n", to, x.From, x.Ballot, x.Highest)
		}
		c.after(c.node(to))
	}
	if out.Len() == 0 {
		return "believed\n"
	}
	return out.String()
}

// runAndTrace runs the cluster and returns what arrived, with times relative to the
// start of the command. The same message to several nodes at the same time takes
// one line.
func runAndTrace(t *testing.T, c *cluster, d *datadriven.TestData) string {
	length, err := time.ParseDuration(d.CmdArgs[0].Key)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	type line struct{ at, from, to, what string }
	var lines []line
	begin := c.now
	c.trace = func(from, to ids.Node, m Message) {
		switch m.(type) {
		case *Heartbeat, *HeartbeatReply:
			if !d.HasArg("heartbeats") {
				return
			}
		}
		l := line{fmt.Sprintf("%4d ms", (c.now-begin)/ids.Time(ms)), fmt.Sprintf("n%d", from), fmt.Sprintf("n%d", to), describe(m)}
		for i := range lines {
			if o := &lines[i]; o.at == l.at && o.from == l.from && o.what == l.what {
				o.to += " " + l.to
				return
			}
		}
		lines = append(lines, l)
	}
	c.run(ids.Duration(length))
	c.trace = nil
	var out strings.Builder
	for _, l := range lines {
		fmt.Fprintf(&out, "%s  %s -> %-5s  %s\n", l.at, l.from, l.to, l.what)
	}
	if out.Len() == 0 {
		return "nothing\n"
	}
	return out.String()
}

func nodesOf(t *testing.T, d *datadriven.TestData) []ids.Node {
	var list []ids.Node
	for _, a := range d.CmdArgs {
		var n ids.Node
		if _, err := fmt.Sscanf(a.Key, "n%d", &n); err == nil {
			list = append(list, n)
		}
	}
	if len(list) == 0 {
		d.Fatalf(t, "%s which nodes?", d.Cmd)
	}
	return list
}
