package variant

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// Variant is a randomised variant of a test set, so that a submission cannot pass by
// knowing the file. It permutes the items of each cluster and shuffles the sets. The
// cluster of an item, conflicts between commands and initial balances are preserved, and
// so are the permitted results.
type Variant struct {
	Plan     *plan.Plan // as it is executed
	original map[int]*plan.Set
	Renamed  map[int]*permutation // by set
}

// permutation maps the items of one topology.
type permutation struct {
	topology         *topology.Topology // with the balances and names of permuted items
	Forward, inverse map[int64]int64
}

// New derives a variant from the seed. Without randomise the plan stays
// unchanged.
func New(p *plan.Plan, randomise bool, seed uint64) *Variant {
	d := &Variant{original: map[int]*plan.Set{}, Renamed: map[int]*permutation{}}
	run := *p
	run.Sets = slices.Clone(p.Sets)
	d.Plan = &run
	random := rand.New(rand.NewPCG(seed, 0))
	byTopology := map[*topology.Topology]*permutation{}
	for i := range p.Sets {
		set := &p.Sets[i]
		d.original[set.Number] = set
		if !randomise {
			continue
		}
		perm := byTopology[set.Topology]
		if perm == nil {
			perm = permute(set.Topology, random)
			byTopology[set.Topology] = perm
		}
		d.Renamed[set.Number] = perm
		run.Sets[i] = perm.set(set)
	}
	if randomise {
		random.Shuffle(len(run.Sets), func(i, j int) { run.Sets[i], run.Sets[j] = run.Sets[j], run.Sets[i] })
	}
	return d
}

// permute returns a random permutation of the items of every cluster.
func permute(t *topology.Topology, random *rand.Rand) *permutation {
	p := &permutation{Forward: map[int64]int64{}, inverse: map[int64]int64{}}
	for c := range t.Clusters {
		own := slices.Collect(t.Items.Of(c))
		to := slices.Clone(own)
		random.Shuffle(len(to), func(i, j int) { to[i], to[j] = to[j], to[i] })
		for i, item := range own {
			p.Forward[item], p.inverse[to[i]] = to[i], item
		}
	}
	renamed := *t
	renamed.Balances = renameKeys(t.Balances, p.Forward)
	renamed.ItemNames = renameKeys(t.ItemNames, p.Forward)
	p.topology = &renamed
	return p
}

func renameKeys[V any](values map[int64]V, names map[int64]int64) map[int64]V {
	if values == nil {
		return nil
	}
	renamed := make(map[int64]V, len(values))
	for item, v := range values {
		renamed[rename(names, item)] = v
	}
	return renamed
}

// rename returns the new number of an item. Unknown items stay unchanged, because nodes
// may report any number.
func rename(names map[int64]int64, item int64) int64 {
	if to, ok := names[item]; ok {
		return to
	}
	return item
}

// set returns the set with renamed items.
func (p *permutation) set(s *plan.Set) plan.Set {
	renamed := *s
	renamed.Topology = p.topology
	renamed.Commands = slices.Clone(s.Commands)
	for i := range renamed.Commands {
		c := &renamed.Commands[i]
		switch c.Kind {
		case testset.Transfer:
			c.From, c.To = p.Forward[c.From], p.Forward[c.To]
			c.Text = testset.NewTransfer(p.topology, c.From, c.To, c.Amount).Text
		case testset.Read:
			c.Item = p.Forward[c.Item]
			c.Text = testset.ReadText(p.topology.ItemName(c.Item), c.Level)
		case testset.Move:
			c.Item = p.Forward[c.Item]
			c.Text = testset.MoveText(p.topology.ItemName(c.Item), c.Cluster)
		}
	}
	return renamed
}

// Restore replaces the items in the results of a set by those of the file, so that
// reports match the file. Free text of the nodes stays unchanged.
func (d *Variant) Restore(r *record.Set) record.Set {
	out := *r
	set := d.original[r.Set.Number]
	out.Set, out.Topology = set.Set, set.Topology
	if r.Console == nil { // the runner has put the elected nodes in place of roles, and may have added a warm-up
		out.Set.Commands = r.Set.Commands
	}
	perm := d.Renamed[r.Set.Number]
	if perm == nil {
		out.Topology = r.Topology // has the addresses of the nodes
		return out
	}
	perm.calls(&out, set)
	out.StartBalances, out.StartOwners = renameKeys(r.StartBalances, perm.inverse), renameKeys(r.StartOwners, perm.inverse)
	out.Borrowed = renameKeys(r.Borrowed, perm.inverse)
	perm.unfinished(&out)
	out.Stall, out.Crashes = perm.stall(r.Stall, out.Set.Commands), lists.Map(r.Crashes, withoutLaterLine)
	if r.Console != nil {
		out.Console = perm.console(r.Console)
	}
	out.Reshards = slices.Clone(r.Reshards)
	for i := range out.Reshards {
		perm.reshard(&out.Reshards[i], set.Topology)
	}
	out.Nodes = slices.Clone(r.Nodes)
	for i := range out.Nodes {
		n := &out.Nodes[i]
		n.Balances = renameKeys(n.Balances, perm.inverse)
		n.Log = perm.log(n.Log, set.Topology)
		n.Statuses = slices.Clone(n.Statuses)
		n.LockTable = slices.Clone(n.LockTable)
		for j := range n.Statuses {
			n.Statuses[j].Text = perm.text(n.Statuses[j].Text, set.Topology)
		}
		for j := range n.LockTable {
			n.LockTable[j].Item = rename(perm.inverse, n.LockTable[j].Item)
		}
	}
	out.Views = slices.Clone(r.Views)
	for i := range out.Views {
		out.Views[i].Entries = perm.log(out.Views[i].Entries, set.Topology)
	}
	out.Audit = slices.Clone(r.Audit)
	for i := range out.Audit {
		out.Audit[i].Item = rename(perm.inverse, out.Audit[i].Item)
	}
	slices.SortFunc(out.Audit, func(a, b record.AuditRead) int { return int(a.Item - b.Item) })
	if len(r.Trace) > 0 {
		out.Trace = perm.trace(&out)
	}
	return out
}

// trace restores the items in the trace of a set that is restored otherwise. What messages say is
// left out, since it has other items.
func (p *permutation) trace(set *record.Set) []byte {
	seen, err := trace.Unpack(set.Trace)
	if err != nil {
		return nil // the diagram shows less
	}
	t := record.TraceOf(time.Time{}, set)
	t.Started, t.Recorded, t.Linked, t.Dropped, t.Events = seen.Started, seen.Recorded, seen.Linked, seen.Dropped, seen.Events
	if len(t.Recorded) > 0 {
		t.Logs = nil
	}
	for i := range t.Events {
		t.Events[i].Item = rename(p.inverse, t.Events[i].Item)
		t.Events[i].Body = nil
	}
	packed, err := trace.Pack(t)
	if err != nil {
		return nil
	}
	return packed
}

// calls replaces every request, and the command of its call, by the one at the same position in the file.
func (p *permutation) calls(out *record.Set, set *plan.Set) {
	type place struct{ line, column int }
	at := make(map[place]testset.Command, len(set.Commands))
	for _, c := range set.Commands {
		at[place{c.Line, c.Column}] = c
	}
	restore := func(c *testset.Command) {
		switch {
		case c.WarmUp:
			*c = testset.WarmUp(set.Topology, c.Line, p.inverse[c.From], p.inverse[c.To])
		case !c.Marker():
			*c = at[place{c.Line, c.Column}]
		}
	}
	out.Set.Commands, out.Calls = slices.Clone(out.Set.Commands), slices.Clone(out.Calls)
	for i := range out.Set.Commands {
		restore(&out.Set.Commands[i])
	}
	for i := range out.Calls {
		restore(&out.Calls[i].Command)
	}
}

// stall restores the items in the facts of a stall, given the restored commands. What the nodes have printed last is
// left out, like their logs.
func (p *permutation) stall(renamed *record.Stall, commands []testset.Command) *record.Stall {
	if renamed == nil {
		return nil
	}

	out := *renamed
	out.Typed = "" // it has the renamed items
	isAwaited := func(c testset.Command) bool { return c.Line == out.Line && c.Column == out.Column }
	if at := slices.IndexFunc(commands, isAwaited); at >= 0 {
		out.Command = commands[at].Text
	} else if out.Command != "" {
		out.Command = "a final read"
	}

	out.Nodes = slices.Clone(out.Nodes)
	for i := range out.Nodes {
		node := &out.Nodes[i]
		node.Locked = lists.Map(node.Locked, func(item int64) int64 { return rename(p.inverse, item) })
		node.Printed = nil
	}
	return &out
}

// withoutLaterLine leaves out what a node has printed after its exception, which may have the renamed items.
func withoutLaterLine(crash record.Crash) record.Crash {
	crash.PrintedLater = ""
	return crash
}

// unfinished restores the items in what a record says of transfers that are not among its calls, and of locks.
func (p *permutation) unfinished(out *record.Set) {
	out.Carried, out.LockHolders = slices.Clone(out.Carried), slices.Clone(out.LockHolders)
	out.FreeItems = slices.Clone(out.FreeItems)

	for i := range out.Carried {
		c := &out.Carried[i].Command
		c.From, c.To, c.Item = rename(p.inverse, c.From), rename(p.inverse, c.To), rename(p.inverse, c.Item)
		c.Text = p.text(c.Text, out.Topology)
	}
	for i := range out.LockHolders {
		holder := &out.LockHolders[i]
		holder.Sender, holder.Receiver = rename(p.inverse, holder.Sender), rename(p.inverse, holder.Receiver)
	}
	for i := range out.FreeItems {
		free := &out.FreeItems[i]
		free.Item, free.Lender = rename(p.inverse, free.Item), rename(p.inverse, free.Lender)
	}
}

// reshard restores the items of a plan.
func (p *permutation) reshard(r *record.Reshard, t *topology.Topology) {
	r.Earlier, r.Planned, r.Moves = slices.Clone(r.Earlier), slices.Clone(r.Planned), slices.Clone(r.Moves)
	for i := range r.Earlier {
		r.Earlier[i][0], r.Earlier[i][1] = rename(p.inverse, r.Earlier[i][0]), rename(p.inverse, r.Earlier[i][1])
	}
	for i := range r.Planned {
		r.Planned[i].Item = rename(p.inverse, r.Planned[i].Item)
	}
	for i := range r.Moves {
		c := &r.Moves[i].Command
		c.Item = rename(p.inverse, c.Item)
		c.Text = testset.MoveText(t.ItemName(c.Item), c.Cluster)
	}
}

func (p *permutation) log(rows []record.LogRow, t *topology.Topology) []record.LogRow {
	rows = slices.Clone(rows)
	for i := range rows {
		r := &rows[i]
		if r.From == 0 && r.To == 0 {
			continue // not a transfer
		}
		r.From, r.To = rename(p.inverse, r.From), rename(p.inverse, r.To)
		r.Text = testset.NewTransfer(t, r.From, r.To, r.Amount).Text
	}
	return rows
}

// text restores the items in the text of a transfer. Item names are not changed by the
// permutation.
func (p *permutation) text(text string, t *topology.Topology) string {
	words := strings.Split(strings.TrimSuffix(strings.TrimPrefix(text, "("), ")"), ", ")
	if len(words) != 3 {
		return text
	}
	for i := range 2 {
		if item, err := strconv.ParseInt(words[i], 10, 64); err == nil {
			words[i] = t.ItemName(rename(p.inverse, item))
		}
	}
	return "(" + strings.Join(words, ", ") + ")"
}
