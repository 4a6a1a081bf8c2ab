package judge

import (
	"maps"
	"math"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// facts are what follows from the index for a set that ran on nodes, and what several checks need.
type facts struct {
	*index
	late    []string       // live nodes that may lag: they came back, and nothing was committed since
	commits oracle.Commits // nil if no node came back
	quorum  []bool         // by cluster: a majority is live at the end, and reaches each other
	// available reports for each cluster whether a majority of its replicas answered. A
	// cluster has a quorum by the test set, yet is not available, if nodes failed
	// unexpectedly.
	available []bool
	// best is, by cluster with a quorum, the live and reachable replica with the highest
	// applied index; nil if none answered.
	best []*record.Node
	// doubt has, by cluster, the transfers that best has prepared and not decided.
	doubt []doubt
	// unknowns are the transfers with an unknown outcome.
	unknowns []*record.Call
	// predicted is the oracle's prediction for the set; nil before the oracle ran, and
	// if the record cannot be compared with it. open has the positions of the commands
	// that reached their deadline. strict is the prediction without any open command.
	predicted *wanted
	open      map[int]bool
	strict    *oracle.Expectation
	// fair is the prediction with only those commands open that nobody could answer in
	// time, since a cluster had no quorum.
	fair *oracle.Expectation
	// accounts has the balances compared with the committed transfers, and settled the
	// outcomes of unknown transfers that follow from them.
	accounts accounts
	settled  map[*record.Call]outcome.Outcome
	// possible is the result of prospect, once that is needed.
	possible *Prospect
	// byText and byLine have the positions of calls; callsOf builds them on first use.
	byText map[string][]int
	byLine map[int][]int
	// logged has the places of transfers in the logs; hint builds it on first use.
	logged map[request]history.Hint
	// serial is the result of serialisable, once that is known.
	serial *finding
	// historyBudget limits the search for a serial order.
	historyBudget int
	// items and progressed are namedItems and progression, computed on first use.
	items      func() []int64
	progressed func() *progression
	assumed    func() *Prospect // assumedProspect, likewise
}

// doubt describes the prepared transfers of a replica. They change its balances and may
// still be undone.
type doubt struct {
	rows []record.LogRow
	// delta is the change of each item's balance by these rows.
	delta    map[int64]int64
	requests map[request]bool
	// complete: the log shows as many prepared transfers as the node reports.
	complete bool
}

func gather(set *record.Set) *facts {
	f := &facts{index: newIndex(set)}
	f.items, f.progressed = lazy(f.namedItems), lazy(f.progression)
	f.assumed = lazy(f.assumedProspect)
	f.late = append(f.cameBack(), f.starved()...)
	n := len(f.top.Clusters)
	f.quorum, f.available = make([]bool, n), make([]bool, n)
	f.best, f.doubt = make([]*record.Node, n), make([]doubt, n)
	for c := range f.top.Clusters {
		f.quorum[c] = slices.Contains(set.QuorumAtEnd, f.top.Clusters[c].ID)
	}
	for _, item := range f.owners.Moved() {
		f.locate(item)
	}
	for c := range f.nodes {
		answered := countOf(f.nodes[c], func(s *record.Node) bool { return slices.Contains(set.LiveAtEnd, s.ID) && usable(s) })
		f.available[c] = f.quorum[c] && answered > len(f.top.Clusters[c].Nodes)/2
		for _, s := range f.nodes[c] {
			if f.quorum[c] && f.isLive(s) && usable(s) && (f.best[c] == nil || s.AppliedIndex > f.best[c].AppliedIndex) {
				f.best[c] = s
			}
		}
		if f.best[c] != nil {
			f.doubt[c] = inDoubt(f.best[c])
		}
	}
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Command.Kind == testset.Transfer && !c.Outcome.Definite() {
			f.unknowns = append(f.unknowns, c)
		}
	}
	f.accounts = f.reckon()
	f.settle()
	return f
}

// settle determines the outcomes of unknown transfers from the final balances: each was
// applied on both sides or on neither. Nothing is settled if no choice explains the balances.
func (f *facts) settle() {
	f.settled = map[*record.Call]outcome.Outcome{}
	if f.accounts.explained.verdict != Pass {
		return
	}
	for _, c := range f.unknowns {
		f.settled[c] = outcome.Failed
	}
	for _, p := range f.accounts.explained.applied {
		if _, ours := f.settled[p.call]; ours { // and not of an earlier set
			f.settled[p.call] = outcome.Committed
		}
	}
}

// outcomeOf returns the outcome of a call, and for a transfer without a known one what the
// final balances show: Committed, or Failed if it did not happen. A read without an answer
// has failed.
func (f *facts) outcomeOf(c *record.Call) outcome.Outcome {
	if o, ok := f.settled[c]; ok {
		return o
	}
	if c.Kind == "read" && !c.Outcome.Definite() {
		return outcome.Failed
	}
	return c.Outcome
}

// allowsCall reports whether a prediction allows what the i-th command came to, at the node that
// answered.
func (f *facts) allowsCall(e *oracle.Expectation, i int, c *record.Call) bool {
	if at, known := e.At(i, c.Node); known && c.Outcome == outcome.Value && !at.Contains(c.Value) {
		return false
	}
	return f.permits(&e.Commands[i], c)
}

// permits reports whether a prediction allows what a call came to. With Course semantics,
// aborted stands for any outcome without effect.
func (f *facts) permits(x *oracle.Expected, c *record.Call) bool {
	o := f.outcomeOf(c)
	return x.Allows(o, c.Value) || f.course() && o == outcome.Aborted && x.Allows(outcome.Failed, 0)
}

// carried returns the changes that transfers of earlier sets may still make to single
// items. Each side of such a transfer may be applied or undone during this set.
func (f *facts) carried() (list []carriedChange) {
	for i := range f.set.Carried {
		c := &f.set.Carried[i]
		for _, item := range c.Command.Items() {
			list = append(list, carriedChange{c, item, c.Command.Amount}, carriedChange{c, item, -c.Command.Amount})
		}
	}
	return list
}

// carriedChange is one such change.
type carriedChange struct {
	call         *record.Call
	item, change int64
}

// possibleStart returns the possible initial balances of the items that carried
// transfers may change.
func (f *facts) possibleStart() map[int64]oracle.Values {
	may := map[int64]oracle.Values{}
	for _, x := range f.carried() {
		v, known := may[x.item]
		if !known {
			v = oracle.Values{Lo: f.set.StartBalance(x.item), Hi: f.set.StartBalance(x.item)}
		}
		v.Lo = max(v.Lo+min(x.change, 0), 0)
		if most := v.Hi + max(x.change, 0); most >= v.Hi {
			v.Hi = most
		} else {
			v.Hi = math.MaxInt64
		}
		may[x.item] = v
	}
	return may
}

// callsOf returns the positions of the calls that an expectation of outcomes or values
// refers to. The indexes avoid a scan of all calls for each of possibly thousands of
// rows.
func (f *facts) callsOf(e *testset.Expectation) []int {
	if f.byText == nil {
		f.byText, f.byLine = map[string][]int{}, map[int][]int{}
		for i := range f.set.Calls {
			c := &f.set.Calls[i].Command
			f.byText[c.Text], f.byLine[c.Line] = append(f.byText[c.Text], i), append(f.byLine[c.Line], i)
		}
	}
	var candidates []int
	switch {
	case e.TargetAll:
		for i := range f.set.Calls {
			candidates = append(candidates, i)
		}
	case e.TargetLine > 0:
		candidates = f.byLine[e.TargetLine]
	default:
		candidates = f.byText[e.Target]
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(i int) bool { return !e.Matches(f.set.Calls[i].Command) })
}

// isLive reports whether a node is live at the end and must have all that its cluster has
// committed.
func (f *facts) isLive(s *record.Node) bool {
	return f.reached(s.ID) && !slices.Contains(f.late, s.ID)
}

// reaches reports whether transfers between two clusters can end: both are available, and no
// link between them is cut.
func (f *facts) reaches(own, other int) bool {
	return f.available[other] && !f.cuts.Apart(&f.top.Clusters[own], &f.top.Clusters[other])
}

func (f *facts) reachesAll(own int) bool {
	for other := range f.available {
		if !f.reaches(own, other) {
			return false
		}
	}
	return true
}

// responsive returns the live replicas of a cluster that answered.
func (f *facts) responsive(c int) []*record.Node {
	return filtered(f.nodes[c], func(s *record.Node) bool { return f.isLive(s) && usable(s) })
}

// locate finds out which cluster has an item at the end after a move of unknown outcome: the only
// one whose live nodes list it.
func (f *facts) locate(item int64) {
	places := slices.DeleteFunc(slices.Clone(f.owners.AtEnd(item)), func(c int) bool {
		return !slices.ContainsFunc(f.responsive(c), func(s *record.Node) bool { _, listed := s.Balances[item]; return listed })
	})
	if len(places) == 1 {
		f.owners.Seen(item, places[0])
	}
}

// inDoubt finds the prepared transfers of a replica: (seq, P) was applied with effect
// and neither (seq, C) nor (seq, A) has been applied.
func inDoubt(s *record.Node) doubt {
	d := doubt{delta: map[int64]int64{}, requests: map[request]bool{}}
	decided := map[uint64]bool{}
	for i := range s.Log {
		if r := &s.Log[i]; r.Status == "E" && effective(r.Effect) && (r.Phase == "C" || r.Phase == "A") {
			decided[r.Seq] = true
		}
	}
	for i := range s.Log {
		r := &s.Log[i]
		if r.Phase != "P" || r.Status != "E" || decided[r.Seq] || !effective(r.Effect) {
			continue
		}
		d.rows = append(d.rows, *r)
		d.requests[request{r.ClientID, r.Timestamp}] = true
		if r.Role == "coordinator" {
			d.delta[r.From] -= r.Amount
		} else {
			d.delta[r.To] += r.Amount
		}
	}
	d.complete = len(d.rows) == s.Prepared
	return d
}

// Prepared returns the prepare entries in the log of a node that are neither committed
// nor aborted. Their changes are part of its balances.
func Prepared(n *record.Node) []record.LogRow { return inDoubt(n).rows }

// effective reports whether an executed entry changed the state. Refused and void
// entries do not. An entry without a reported effect is taken as applied.
func effective(effect string) bool {
	return effect == "applied" || effect == "prepared" || effect == ""
}

// namedItems returns all items that occur in calls or on replicas, ascending.
func (f *facts) namedItems() []int64 {
	seen := map[int64]bool{}
	for i := range f.set.Calls {
		if c := &f.set.Calls[i].Command; f.set.Calls[i].Kind != "read" {
			seen[c.From], seen[c.To], seen[c.Item] = true, true, true
		}
	}
	for i := range f.set.Nodes {
		for item := range f.set.Nodes[i].Balances {
			seen[item] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(seen)), func(item int64) bool {
		_, owned := f.top.Items.Cluster(item)
		return !owned
	})
}
