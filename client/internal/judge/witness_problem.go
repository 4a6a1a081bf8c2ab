package judge

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// evidence is what was seen of a set, ready to be stated as a problem of package witness.
type evidence struct {
	*index
	e        *oracle.Expectation
	balances []record.Printed
	byNode   map[string][]*record.Printed
	by       map[int64]map[string]*record.Printed // by item and node
	answers  map[int]record.Answer                // by command
	// commands are those of the set, followed by the pending transfers of earlier sets.
	commands []testset.Command
	phase    []int // by command. In file order every command is a phase, else every batch
	ends     []int // the last phase of each batch, from batch 0
	open     map[int64]bool
	moved    map[int64]bool
	// sometime are further balances that the items must have had at some moment.
	sometime []witness.Balance
	withheld map[int]bool // commands that are taken not to have committed
	// leadersBackAfter is the set's own last batch, if the nodes that LF stopped are taken to return after it.
	leadersBackAfter int
}

// plenty stands for a balance that is not known.
const plenty = 1 << 44

func newEvidence(x *index, e *oracle.Expectation, seen *record.Console) *evidence {
	set := x.set
	v := &evidence{index: x, e: e, balances: seen.Balances, byNode: map[string][]*record.Printed{}, answers: map[int]record.Answer{},
		by:       map[int64]map[string]*record.Printed{},
		commands: slices.Concat(set.Set.Commands, seen.Pending), ends: []int{0}, open: map[int64]bool{}, moved: map[int64]bool{}}
	for i := range v.balances {
		b := &v.balances[i]
		v.byNode[b.Node] = append(v.byNode[b.Node], b)
		if v.by[b.Item] == nil {
			v.by[b.Item] = map[string]*record.Printed{}
		}
		v.by[b.Item][b.Node] = b
	}
	for _, a := range seen.Answers {
		v.answers[a.Command] = a
	}
	for _, item := range seen.Open {
		v.open[item] = true
	}
	phase := 1
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		v.phase = append(v.phase, phase)
		if c.Marker() {
			v.ends = append(v.ends, phase)
		}
		if c.Marker() || !v.anyOrder() {
			phase++
		}
		if c.Kind == testset.Move {
			v.moved[c.Item] = true
		}
	}
	v.ends = append(v.ends, phase)
	for range seen.Pending {
		v.phase = append(v.phase, 1)
	}
	return v
}

func (v *evidence) anyOrder() bool { return v.set.Order == record.OrderFree }

// sent returns the batch of a command. Pending transfers are there from the first.
func (v *evidence) sent(i int) int {
	if i < len(v.batch) {
		return v.batch[i]
	}
	return 1
}

func (v *evidence) lastPhase() int { return v.ends[len(v.ends)-1] }

func (v *evidence) start(item int64) int64 {
	if v.open[item] {
		return plenty
	}
	return v.set.StartBalance(item)
}

func (v *evidence) valid(c *testset.Command) bool { return c.ValidTransfer(v.set.Topology) }

// problem states what has to be explained under a hypothesis. The ID of a transfer or a read is the position
// of its command; that of a node's balances is negative, see hypothesis.replica.
func (v *evidence) problem(h *hypothesis) *witness.Problem {
	p := &witness.Problem{Start: v.start}
	own := len(v.set.Set.Commands)
	for k := range v.commands {
		i := (k + own) % len(v.commands) // pending transfers were sent first
		switch c := &v.commands[i]; {
		case v.valid(c):
			t, possible := v.transfer(h, i)
			if p.Transfers = append(p.Transfers, t); !possible {
				// No balance is ever this low, so the answer refutes the transfer's group.
				p.Observations = append(p.Observations, witness.Observation{ID: i, Balances: []witness.Balance{{Item: c.From, Value: -plenty}}})
			}
		case c.Kind == testset.Read && v.answers[i].Outcome == outcome.Value:
			p.Observations = append(p.Observations, v.read(h, i)...)
		}
	}
	for k := range h.replicas {
		p.Observations = append(p.Observations, v.observe(h, k)...)
	}
	p.Observations = append(p.Observations, v.together(witness.Observation{Balances: v.sometime, Until: v.lastPhase(), InDoubt: true}, true)...)
	v.inOrderOfAnswers(p.Transfers)
	return p
}

// inOrderOfAnswers sorts transfers as they were answered, if all were. The search tries this order first, and it
// is close to the one in which they took effect.
func (v *evidence) inOrderOfAnswers(list []witness.Transfer) {
	if v.anyOrder() && !slices.ContainsFunc(list, func(t witness.Transfer) bool { return v.answers[t.ID].Outcome == "" }) {
		slices.SortStableFunc(list, func(a, b witness.Transfer) int {
			return cmp.Or(a.Phase-b.Phase, v.answers[a.ID].Line-v.answers[b.ID].Line)
		})
	}
}

// transfer returns command i with what the majorities and its answer say. possible is false if these
// contradict each other.
func (v *evidence) transfer(h *hypothesis, i int) (t witness.Transfer, possible bool) {
	c, sent := &v.commands[i], v.sent(i)
	a := v.e.Access(h.scenarios, c.From, c.To, sent)
	t = witness.Transfer{ID: i, From: c.From, To: c.To, Amount: c.Amount, Phase: v.phase[i], First: v.phase[i], Last: v.phase[i],
		Cross: a.Cross, Prepares: [2]bool{a.Cross && a.Quorum[0], a.Cross && a.Quorum[1]}}
	last, retried := sent, v.retried(h, i)
	if retried {
		last = v.e.Batches()
	}
	for k := sent; k <= last && !h.idle(v.e, c, k); k++ {
		if k > sent {
			a = v.e.Access(h.scenarios, c.From, c.To, k)
		}
		if a.Possible && retried {
			if t.Last = v.ends[k]; !possible {
				t.First = max(t.Phase, v.ends[k-1]+1)
			}
			t.Prepares = [2]bool{a.Cross, a.Cross}
		}
		possible = possible || a.Possible
	}
	locked := i < len(v.set.Set.Commands) && v.e.MayBeLocked(i)
	// In file order the holder of the lock is an earlier command, and a move is no part of the problem.
	t.Excused = retried || v.open[c.From] || locked && (!v.anyOrder() || v.moved[c.From] || v.moved[c.To])
	t.Lockable = v.anyOrder() && lockAborts(v.set)
	switch answer := v.answers[i].Outcome; {
	case !possible || v.withheld[i]:
		t.Known = witness.Omit
		return t, answer != outcome.Committed
	case answer == outcome.Committed:
		t.Known = witness.Commit
	case answer.WithoutEffect() && !retried: // a client that gives up without a majority cannot know
		t.Known = witness.Omit
	}
	return t, true
}

// retried reports whether a transfer lacked a majority when it was sent. It may then commit whenever there is
// one: its client sends it again, or a new leader finds it accepted.
func (v *evidence) retried(h *hypothesis, i int) bool {
	c := &v.commands[i]
	return i >= len(v.set.Set.Commands) || !v.e.Access(h.scenarios, c.From, c.To, v.sent(i)).Certain
}

func lockAborts(set *record.Set) bool {
	return set.Semantics == record.SemanticsCourse && !set.Rules.NoLockAborts
}

// read returns the observation that the answer to a read makes, if it makes one.
func (v *evidence) read(h *hypothesis, i int) []witness.Observation {
	c, value := &v.commands[i], v.answers[i].Value
	o := witness.Observation{ID: i, Balances: []witness.Balance{{Item: c.Item, Value: value}}, After: v.phase[i] - 1, Until: v.phase[i]}
	home, exists := v.set.Topology.Items.Cluster(c.Item)
	if !exists || v.open[c.Item] {
		return nil
	}
	if majority := v.e.Access(h.scenarios, c.Item, c.Item, v.sent(i)).Certain; !majority || c.Level == testset.Eventual {
		if v.staleIn(home, c.Item, value) {
			return nil
		}
		if o.After = 0; !majority { // answered by any node, or after a retry
			o.Until, o.InDoubt = v.lastPhase(), true
		}
	}
	return []witness.Observation{o}
}

// observe returns the observations that the balances of a replica make.
func (v *evidence) observe(h *hypothesis, k int) []witness.Observation {
	r := &h.replicas[k]
	o := witness.Observation{ID: -1 - k, After: v.ends[r.After], Until: v.ends[r.Until], InDoubt: !v.current(r.Replica)}
	for _, b := range v.byNode[r.ID] {
		if v.e.Holds(r.cluster, r.Replica, b.Item) && !v.open[b.Item] && !v.inherited(r, b) {
			o.Balances = append(o.Balances, witness.Balance{Item: b.Item, Value: b.Balance})
		}
	}
	return v.together(o, r.ID != "")
}

// together returns an observation of one node, divided into the balances that it had at the same moment.
func (v *evidence) together(o witness.Observation, named bool) (list []witness.Observation) {
	if !o.InDoubt || v.set.Order == record.OrderSerial || v.anyOrder() && named {
		return []witness.Observation{o}
	}
	// Commands without a common item overtake each other, and unnamed nodes differ from item to item.
	for part := range slices.Chunk(o.Balances, 1) {
		o.Balances = part
		list = append(list, o)
	}
	return list
}

// current reports whether a replica must show exactly the result of the set.
func (v *evidence) current(r oracle.Replica) bool { return r.After == v.e.Batches() }

// inherited reports whether a replica may have a balance from before the set.
func (v *evidence) inherited(r *replica, b *record.Printed) bool {
	switch stale := v.set.Console.Stale; {
	case stale == nil: // a record that does not say what nodes had
		return r.Inherited
	case r.After > 0 || slices.Contains(v.set.Console.NeverHad, r.ID):
		return false
	case r.Live || r.Until > 0: // it may have learned what another node has
		_, lags := stale[r.ID]
		if lags && v.stopped(r) && v.passed(b.Item, b.Balance) { // while it caught up
			return true
		}
		return (lags || r.ID == "") && v.staleIn(r.cluster, b.Item, b.Balance)
	}
	return v.stale(r.ID, b.Item, b.Balance)
}

// stopped reports whether a node is down after the last command of the set.
func (v *evidence) stopped(r *replica) bool {
	return !r.Live || v.leadersBackAfter > 0 && r.Returned > v.leadersBackAfter
}

// passed reports whether an item can have had a balance in the sets that a node has missed.
func (v *evidence) passed(item, balance int64) bool {
	span, changed := v.set.Console.Passed[item]
	return changed && span[0] <= balance && balance <= span[1]
}

func (v *evidence) stale(node string, item, balance int64) bool {
	span, lags := v.set.Console.Stale[node][item]
	return lags && span[0] <= balance && balance <= span[1]
}

func (v *evidence) staleIn(cluster int, item, balance int64) bool {
	return slices.ContainsFunc(v.set.Topology.Clusters[cluster].Nodes, func(n topology.Node) bool { return v.stale(n.ID, item, balance) })
}
