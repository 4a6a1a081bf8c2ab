package onconsole

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Evidence is what was seen of a set, ready to be stated as a problem of package witness.
type Evidence struct {
	Set   *record.Set
	Index *indexed.Index
	// Best is the solution that explains most. It is nil before the search.
	Best     *Solution
	Oracle   *oracle.Expectation
	balances []record.Printed
	byNode   map[string][]*record.Printed
	Printed  map[int64]map[string]*record.Printed // by item and node
	AnswerTo map[int]record.Answer                // by command
	// Commands are those of the set, followed by the pending transfers of earlier sets.
	Commands     []testset.Command
	PhaseOf      []int // by command. In file order every command is a phase, else every batch
	ends         []int // the last phase of each batch, from batch 0
	UnknownStart map[int64]bool
	moved        map[int64]bool
	// sometime are further balances that the items must have had at some moment.
	sometime []witness.Balance
	withheld map[int]bool // commands that are taken not to have committed
	// leadersBackAfter is the set's own last batch, if the nodes that LF stopped are taken to return after it.
	leadersBackAfter int
}

// plenty stands for a balance that is not known.
const plenty = 1 << 44

// NewEvidence indexes what was seen of a set that has a prediction.
func NewEvidence(x *indexed.Index, e *oracle.Expectation, seen *record.Console) *Evidence {
	set := x.Set
	v := &Evidence{Set: set, Index: x, Oracle: e, balances: seen.Balances, byNode: map[string][]*record.Printed{}, AnswerTo: map[int]record.Answer{},
		Printed:  map[int64]map[string]*record.Printed{},
		Commands: slices.Concat(set.Set.Commands, seen.Pending), ends: []int{0}, UnknownStart: map[int64]bool{}, moved: map[int64]bool{}}
	for i := range v.balances {
		b := &v.balances[i]
		v.byNode[b.Node] = append(v.byNode[b.Node], b)
		if v.Printed[b.Item] == nil {
			v.Printed[b.Item] = map[string]*record.Printed{}
		}
		v.Printed[b.Item][b.Node] = b
	}
	for _, a := range seen.Answers {
		v.AnswerTo[a.Command] = a
	}
	for _, item := range seen.Open {
		v.UnknownStart[item] = true
	}
	phase := 1
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		v.PhaseOf = append(v.PhaseOf, phase)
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
		v.PhaseOf = append(v.PhaseOf, 1)
	}
	return v
}

func (v *Evidence) anyOrder() bool { return v.Set.Order == record.OrderFree }

// BatchOf returns the batch of a command. Pending transfers are there from the first.
func (v *Evidence) BatchOf(i int) int {
	if i < len(v.Index.BatchOfCommand) {
		return v.Index.BatchOfCommand[i]
	}
	return 1
}

// LastPhase returns the phase in which the set ends.
func (v *Evidence) LastPhase() int { return v.ends[len(v.ends)-1] }

// StartBalance returns the first balance of an item, or plenty if that is not known.
func (v *Evidence) StartBalance(item int64) int64 {
	if v.UnknownStart[item] {
		return plenty
	}
	return v.Set.StartBalance(item)
}

func (v *Evidence) valid(c *testset.Command) bool { return c.ValidTransfer(v.Set.Topology) }

// Problem states what has to be explained under a hypothesis. The ID of a transfer or a read is the position
// of its command; that of a node's balances is negative, see hypothesis.replica.
func (v *Evidence) Problem(h *Hypothesis) *witness.Problem {
	p := &witness.Problem{Start: v.StartBalance}
	own := len(v.Set.Set.Commands)
	for k := range v.Commands {
		i := (k + own) % len(v.Commands) // pending transfers were sent first
		switch c := &v.Commands[i]; {
		case v.valid(c):
			t, possible := v.transfer(h, i)
			if p.Transfers = append(p.Transfers, t); !possible {
				// No balance is ever this low, so the answer refutes the transfer's group.
				p.Observations = append(p.Observations, witness.Observation{ID: i, Balances: []witness.Balance{{Item: c.From, Value: -plenty}}})
			}
		case c.Kind == testset.Read && v.AnswerTo[i].Outcome == outcome.Value:
			p.Observations = append(p.Observations, v.read(h, i)...)
		}
	}
	undecided := v.undecidedItems(h)
	for k := range h.Replicas {
		p.Observations = append(p.Observations, v.observe(h, k, undecided)...)
	}
	p.Observations = append(p.Observations, v.together(witness.Observation{Balances: v.sometime, Until: v.LastPhase(), InDoubt: true}, true)...)
	v.inOrderOfAnswers(p.Transfers)
	return p
}

// inOrderOfAnswers sorts transfers as they were answered, if all were. The search tries this order first, and it
// is close to the one in which they took effect.
func (v *Evidence) inOrderOfAnswers(list []witness.Transfer) {
	if v.anyOrder() && !slices.ContainsFunc(list, func(t witness.Transfer) bool { return v.AnswerTo[t.ID].Outcome == "" }) {
		slices.SortStableFunc(list, func(a, b witness.Transfer) int {
			return cmp.Or(a.Phase-b.Phase, v.AnswerTo[a.ID].Line-v.AnswerTo[b.ID].Line)
		})
	}
}

// transfer returns command i with what the majorities and its answer say. possible is false if these
// contradict each other.
func (v *Evidence) transfer(h *Hypothesis, i int) (t witness.Transfer, possible bool) {
	c, sent := &v.Commands[i], v.BatchOf(i)
	a := v.Oracle.Access(h.scenarios, c.From, c.To, sent)
	t = witness.Transfer{ID: i, From: c.From, To: c.To, Amount: c.Amount, Phase: v.PhaseOf[i], First: v.PhaseOf[i], Last: v.PhaseOf[i],
		Cross: a.Cross, Prepares: [2]bool{a.Cross && a.Quorum[0], a.Cross && a.Quorum[1]}}
	last, retried := sent, v.retried(h, i)
	if retried {
		last = v.Oracle.Batches()
	}
	for k := sent; k <= last && !h.idle(v.Oracle, c, k); k++ {
		if k > sent {
			a = v.Oracle.Access(h.scenarios, c.From, c.To, k)
		}
		if a.Possible && retried {
			if t.Last = v.ends[k]; !possible {
				t.First = max(t.Phase, v.ends[k-1]+1)
			}
			t.Prepares = [2]bool{a.Cross, a.Cross}
		}
		possible = possible || a.Possible
	}
	locked := i < len(v.Set.Set.Commands) && v.Oracle.MayBeLocked(i)
	// In file order the holder of the lock is an earlier command, and a move is no part of the problem.
	t.Excused = retried || v.UnknownStart[c.From] || locked && (!v.anyOrder() || v.moved[c.From] || v.moved[c.To])
	t.Lockable = v.anyOrder() && indexed.AllowsLockAborts(v.Set)
	switch answer := v.AnswerTo[i].Outcome; {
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
func (v *Evidence) retried(h *Hypothesis, i int) bool {
	c := &v.Commands[i]
	return i >= len(v.Set.Set.Commands) || !v.Oracle.Access(h.scenarios, c.From, c.To, v.BatchOf(i)).Certain
}

// read returns the observation that the answer to a read makes, if it makes one.
func (v *Evidence) read(h *Hypothesis, i int) []witness.Observation {
	c, value := &v.Commands[i], v.AnswerTo[i].Value
	o := witness.Observation{ID: i, Balances: []witness.Balance{{Item: c.Item, Value: value}}, After: v.PhaseOf[i] - 1, Until: v.PhaseOf[i]}
	home, exists := v.Set.Topology.Items.Cluster(c.Item)
	if !exists || v.UnknownStart[c.Item] {
		return nil
	}
	if majority := v.Oracle.Access(h.scenarios, c.Item, c.Item, v.BatchOf(i)).Certain; !majority || c.Level == testset.Eventual {
		if v.staleIn(home, c.Item, value) {
			return nil
		}
		if o.After = 0; !majority { // answered by any node, or after a retry
			o.Until, o.InDoubt = v.LastPhase(), true
		}
	}
	return []witness.Observation{o}
}

// observe returns the observations that the balances of a replica make. undecided is undecidedItems.
func (v *Evidence) observe(h *Hypothesis, k int, undecided map[int64]int) (list []witness.Observation) {
	r := &h.Replicas[k]
	o := witness.Observation{ID: -1 - k, After: v.ends[r.After], Until: v.ends[r.Until], InDoubt: !v.Current(r.Replica)}
	for _, b := range v.byNode[r.ID] {
		if !v.Oracle.Holds(r.Cluster, r.Replica, b.Item) || v.UnknownStart[b.Item] || v.inherited(r, b) {
			continue
		}

		shown := witness.Balance{Item: b.Item, Value: b.Balance}
		if _, mayBePrepared := undecided[b.Item]; mayBePrepared && !o.InDoubt {
			list = append(list, witness.Observation{ID: o.ID, After: o.After, Until: o.Until, InDoubt: true, Balances: []witness.Balance{shown}})
		} else {
			o.Balances = append(o.Balances, shown)
		}
	}
	return append(v.together(o, r.ID != ""), list...)
}

// together returns an observation of one node, divided into the balances that it had at the same moment.
func (v *Evidence) together(o witness.Observation, named bool) (list []witness.Observation) {
	if !o.InDoubt || v.Set.Order == record.OrderSerial || v.anyOrder() && named {
		return []witness.Observation{o}
	}
	// Commands without a common item overtake each other, and unnamed nodes differ from item to item.
	for part := range slices.Chunk(o.Balances, 1) {
		o.Balances = part
		list = append(list, o)
	}
	return list
}

// Current reports whether a replica must show exactly the result of the set.
func (v *Evidence) Current(r oracle.Replica) bool { return r.After == v.Oracle.Batches() }

// inherited reports whether a replica may have a balance from before the set.
func (v *Evidence) inherited(r *Replica, b *record.Printed) bool {
	switch stale := v.Set.Console.Stale; {
	case stale == nil: // a record that does not say what nodes had
		return r.Inherited
	case r.After > 0 || slices.Contains(v.Set.Console.NeverHad, r.ID):
		return false
	case r.Live || r.Until > 0: // it may have learned what another node has
		_, lags := stale[r.ID]
		if lags && v.stopped(r) && v.passed(b.Item, b.Balance) { // while it caught up
			return true
		}
		return (lags || r.ID == "") && v.staleIn(r.Cluster, b.Item, b.Balance)
	}
	return v.MayBeStale(r.ID, b.Item, b.Balance)
}

// stopped reports whether a node is down after the last command of the set.
func (v *Evidence) stopped(r *Replica) bool {
	return !r.Live || v.leadersBackAfter > 0 && r.Returned > v.leadersBackAfter
}

// passed reports whether an item can have had a balance in the sets that a node has missed.
func (v *Evidence) passed(item, balance int64) bool {
	span, changed := v.Set.Console.Passed[item]
	return changed && span[0] <= balance && balance <= span[1]
}

// MayBeStale reports whether a node can have a balance from an earlier set.
func (v *Evidence) MayBeStale(node string, item, balance int64) bool {
	span, lags := v.Set.Console.Stale[node][item]
	return lags && span[0] <= balance && balance <= span[1]
}

func (v *Evidence) staleIn(cluster int, item, balance int64) bool {
	return slices.ContainsFunc(v.Set.Topology.Clusters[cluster].Nodes, func(n topology.Node) bool { return v.MayBeStale(n.ID, item, balance) })
}
