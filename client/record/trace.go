package record

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// TraceLimit is the number of commands of a set up to which traces are recorded and drawn,
// unless the user chooses another one.
const TraceLimit = 1000

// TraceOf returns what the record says about a set as a trace: its commands, and balances and
// logs at the end. started is the start of the run. trace.Join adds what nodes have recorded.
func TraceOf(started time.Time, set *Set) *trace.Trace {
	micros := func(at time.Duration) int64 { return (at - set.Started).Microseconds() }
	t := &trace.Trace{
		Schema: trace.Schema, Set: set.Set.Number, Title: set.Set.Title, End: micros(set.Ended),
		Initial: map[int64]int64{}, Final: map[string]map[int64]int64{}, Live: append([]string{}, set.Live...), Leaders: set.Leaders,
		Commands: []trace.Command{},
	}
	if !started.IsZero() {
		t.Started = started.Add(set.Started).UTC().Format("2006-01-02T15:04:05.000000Z07:00")
	}
	if set.Topology == nil {
		return t
	}
	for i, cl := range set.Topology.Clusters {
		c := trace.Cluster{ID: cl.ID, Nodes: topology.IDs(cl.Nodes), Items: rangesOf(set.Topology, i)}
		t.Clusters = append(t.Clusters, c)
	}
	defer addHolds(t, set)
	calls, executed := set.Calls, set.Executed()
	links := linkState{set: set, state: faults.AtStart(&set.Set), alone: map[string]bool{}, cut: map[faults.Link]bool{}}
	last := int64(0)
	owners, reshards := set.Owners(), set.Reshards
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		out := trace.Command{Line: c.Line, Text: c.Text, Kind: c.Kind.String(), From: c.From, To: c.To, Amount: c.Amount, Item: c.Item, Start: last, End: last}
		if c.Kind == testset.Move {
			out.Cluster = c.Cluster
		}
		for _, item := range [...]int64{c.From, c.To, c.Item} {
			home, _ := set.Topology.Items.Cluster(item)
			if now, ok := owners.At(item, i); ok && now != home {
				if out.Owners == nil {
					out.Owners = map[int64]int{}
				}
				out.Owners[item] = now
			}
		}
		if c.Kind == testset.Reshard && len(reshards) > 0 {
			out.Message = reshards[0].summary()
			reshards = reshards[1:]
		}
		switch {
		case c.Marker() && len(executed) > 0:
			event := executed[i]
			if event == nil {
				break // it was not executed
			}
			out.Nodes, out.Start, out.End = event.Nodes, micros(event.At), micros(event.At)
			if c.Step != nil {
				out.Message = event.Effect(c)
			}
			for _, e := range links.after(c, event.Nodes) {
				e.Time, e.Commands = out.End, []int{i + 1}
				t.Events = append(t.Events, e)
			}
			delete(executed, i)
		case !c.Marker() && len(calls) > 0:
			setCall(&out, &calls[0])
			out.Start, out.End = micros(calls[0].Start), micros(calls[0].End)
			if out.Answerer != "" { // it may not have led before
				out.End = micros(max(calls[0].End, calls[0].ResolvedAt))
			}
			calls = calls[1:]
			for _, item := range [...]int64{c.From, c.To, c.Item} {
				addItem(t, set, item)
			}
		default: // the set ended before
			addEnd(t, set)
			return t
		}
		last = out.End
		t.Commands = append(t.Commands, out)
	}
	addEnd(t, set)
	return t
}

// linkState is which nodes cannot call each other.
type linkState struct {
	set   *Set
	state *faults.State
	alone map[string]bool // cut off by F or LF
	cut   map[faults.Link]bool
}

// after returns the links that a fault command cuts or heals. nodes are those that it failed or
// recovered.
func (s *linkState) after(c *testset.Command, nodes []string) (changed []trace.Event) {
	fresh := map[string]bool{}
	switched := s.state.Apply(c, nodes)
	if s.set.Fault == setting.Partition {
		for _, id := range switched {
			// A node without others in its cluster is disconnected instead.
			_, cl, ok := s.set.Topology.Lookup(id)
			isolated := !faults.Does(c.Kind, faults.Starts|faults.EndsProcess)
			fresh[id] = ok && isolated && len(s.set.Topology.Clusters[cl].Nodes) > 1
			s.alone[id] = fresh[id]
		}
	}
	all := s.set.Topology.Nodes()
	for _, from := range all {
		for _, to := range all {
			l := faults.Link{From: from.ID, To: to.ID}
			cut := from.ID != to.ID && (s.alone[l.From] || s.alone[l.To] || s.state.Cuts.Cut(l.From, l.To))
			if cut != s.cut[l] || cut && (fresh[l.From] || fresh[l.To]) {
				s.cut[l] = cut
				changed = append(changed, trace.Event{Kind: trace.Link, Node: l.From, To: l.To, On: !cut})
			}
		}
	}
	return changed
}

// setCall adds what became of a command.
func setCall(out *trace.Command, c *Call) {
	out.Outcome, out.Node, out.Attempts, out.Message = string(c.Outcome), cmp.Or(c.Asked, c.Node), c.Attempts, c.Message
	if c.Node != out.Node && c.Outcome.Definite() {
		out.Answerer = c.Node
	}
	if c.ClientID != 0 {
		text, _ := c.ClientID.MarshalText() // has no error
		out.Client, out.Timestamp = string(text), c.Timestamp
	}
	if c.Outcome == outcome.Value {
		out.Value = new(c.Value)
	}
}

// addItem adds the balance at the start of an item that a command names.
func addItem(t *trace.Trace, set *Set, item int64) {
	if _, ok := set.Topology.Items.Cluster(item); !ok {
		return
	}
	t.Initial[item] = set.StartBalance(item)
	if name, ok := set.Topology.ItemNames[item]; ok {
		if t.Names == nil {
			t.Names = map[int64]string{}
		}
		t.Names[item] = name
	}
}

// addEnd adds what the nodes reported at the end of the set.
func addEnd(t *trace.Trace, set *Set) {
	type key struct {
		command int
		seq     uint64
		phase   string
	}
	type request struct {
		client    string
		timestamp uint64
	}
	commands := map[request]int{}
	for i := range t.Commands {
		if c := &t.Commands[i]; c.Client != "" {
			commands[request{c.Client, c.Timestamp}] = i + 1
		}
	}
	at := map[key]int{} // position in t.Logs
	for i := range set.Nodes {
		n := &set.Nodes[i]
		if n.Reachable {
			balances := map[int64]int64{}
			for item := range t.Initial {
				if b, ok := n.Balances[item]; ok {
					balances[item] = b
				}
			}
			t.Final[n.ID] = balances
		}
		for j := range n.Log {
			row := &n.Log[j]
			client, _ := row.ClientID.MarshalText() // has no error
			command := commands[request{string(client), row.Timestamp}]
			if command == 0 || !row.IsTransfer() {
				continue
			}
			k := key{command, row.Seq, row.Phase}
			l, known := at[k]
			if !known {
				l = len(t.Logs)
				at[k] = l
				t.Logs = append(t.Logs, trace.Logged{Command: command, Seq: row.Seq, Phase: row.Phase})
			}
			if entry := &t.Logs[l]; !slices.Contains(entry.Nodes, n.ID) {
				entry.Nodes = append(entry.Nodes, n.ID)
				entry.Applied = entry.Applied || row.Status == "E"
			}
		}
	}
}
