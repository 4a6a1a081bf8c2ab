package onnodes

import (
	"math"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// Evidence are what follows from the index for a set that ran on nodes, and what several checks need.
type Evidence struct {
	Set       *record.Set
	Index     *indexed.Index
	MayLag    []string       // live nodes that may lag: they came back, and nothing was committed since
	commits   oracle.Commits // nil if no node came back
	HasQuorum []bool         // by cluster: a majority is live at the end, and reaches each other
	// available reports for each cluster whether a majority of its replicas answered. A
	// cluster has a quorum by the test set, yet is not available, if nodes failed
	// unexpectedly.
	available []bool
	// MostAdvanced is, by cluster with a quorum, the live and reachable replica with the highest
	// applied index; nil if none answered.
	MostAdvanced []*record.Node
	// doubt has, by cluster, the transfers that best has prepared and not decided.
	doubt []doubt
	// UnknownTransfers are the transfers with an unknown outcome.
	UnknownTransfers []*record.Call
	// Predicted is the oracle's prediction for the set; nil before the oracle ran, and
	// if the record cannot be compared with it. Open has the positions of the commands
	// that reached their deadline. Strict is the prediction without any open command.
	Predicted *wanted
	Open      map[int]bool
	Strict    *oracle.Expectation
	// Fair is the prediction with only those commands open that nobody could answer in
	// time, since a cluster had no quorum.
	Fair *oracle.Expectation
	// accounts has the balances compared with the committed transfers, and settled the
	// outcomes of unknown transfers that follow from them.
	accounts         accounts
	InferredOutcomes map[*record.Call]outcome.Outcome
	// logged has the places of transfers in the logs; hint builds it on first use.
	logged map[indexed.Request]history.Hint
	// serial is the result of serialisable, once that is known.
	serial *finding.Finding
	// historyBudget limits the search for a serial order.
	historyBudget int
	// items and progressed are namedItems and replicas.Follow, computed on first use.
	items      func() []int64
	progressed func() *replicas.Progression
	// waits is followWaits, computed on first use.
	waits func() *waits
}

// doubt describes the prepared transfers of a replica. They change its balances and may
// still be undone.
type doubt struct {
	rows []record.LogRow
	// delta is the change of each item's balance by these rows.
	delta    map[int64]int64
	Requests map[indexed.Request]bool
	// complete: the log shows as many prepared transfers as the node reports.
	complete bool
}

// Gather returns the facts of a record.
func Gather(set *record.Set) *Evidence {
	f := &Evidence{Set: set, Index: indexed.New(set)}
	f.items, f.progressed = lists.Lazy(f.namedItems), lists.Lazy(func() *replicas.Progression { return replicas.Follow(f.Index) })
	f.waits = lists.Lazy(f.followWaits)
	f.MayLag = append(f.cameBack(), f.starved()...)
	n := len(f.Index.Topology.Clusters)
	f.HasQuorum, f.available = make([]bool, n), make([]bool, n)
	f.MostAdvanced, f.doubt = make([]*record.Node, n), make([]doubt, n)
	for c := range f.Index.Topology.Clusters {
		f.HasQuorum[c] = slices.Contains(set.QuorumAtEnd, f.Index.Topology.Clusters[c].ID)
	}
	for _, item := range f.Index.Owners.Moved() {
		f.locate(item)
	}
	for c := range f.Index.NodesOfCluster {
		answered := lists.Count(f.Index.NodesOfCluster[c], func(s *record.Node) bool { return slices.Contains(set.LiveAtEnd, s.ID) && s.Complete() })
		f.available[c] = f.HasQuorum[c] && answered > len(f.Index.Topology.Clusters[c].Nodes)/2
		for _, s := range f.Index.NodesOfCluster[c] {
			if f.HasQuorum[c] && f.isLive(s) && s.Complete() && (f.MostAdvanced[c] == nil || s.AppliedIndex > f.MostAdvanced[c].AppliedIndex) {
				f.MostAdvanced[c] = s
			}
		}
		if f.MostAdvanced[c] != nil {
			f.doubt[c] = inDoubt(f.MostAdvanced[c])
		}
	}
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Command.Kind == testset.Transfer && !c.Outcome.Definite() {
			f.UnknownTransfers = append(f.UnknownTransfers, c)
		}
	}
	f.accounts = f.reckon()
	f.settle()
	return f
}

// settle determines the outcomes of unknown transfers from the final balances: each was
// applied on both sides or on neither. Nothing is settled if no choice explains the balances.
func (f *Evidence) settle() {
	f.InferredOutcomes = map[*record.Call]outcome.Outcome{}
	if f.accounts.explained.verdict != result.Pass {
		return
	}
	for _, c := range f.UnknownTransfers {
		if !f.leftUndecided(c) {
			f.InferredOutcomes[c] = outcome.Failed
		}
	}
	for _, c := range f.accounts.explained.applied {
		if _, ours := f.InferredOutcomes[c]; ours { // and not of an earlier set
			f.InferredOutcomes[c] = outcome.Committed
		}
	}
}

// OutcomeOf returns the outcome of a call, and for a transfer without a known one what the
// final balances show: Committed, or Failed if it did not happen. A read without an answer
// has failed.
func (f *Evidence) OutcomeOf(c *record.Call) outcome.Outcome {
	if o, ok := f.InferredOutcomes[c]; ok {
		return o
	}
	if c.Kind == "read" && !c.Outcome.Definite() {
		return outcome.Failed
	}
	return c.Outcome
}

// AllowsCall reports whether a prediction allows what the i-th command came to, at the node that
// answered.
func (f *Evidence) AllowsCall(e *oracle.Expectation, i int, c *record.Call) bool {
	if at, known := e.At(i, c.Node); known && c.Outcome == outcome.Value && !at.Contains(c.Value) {
		return false
	}
	return f.permits(&e.Commands[i], c)
}

// permits reports whether a prediction allows what a call came to. With Course semantics,
// aborted stands for any outcome without effect.
func (f *Evidence) permits(x *oracle.Expected, c *record.Call) bool {
	o := f.OutcomeOf(c)
	return x.Allows(o, c.Value) || f.Index.Lenient() && o == outcome.Aborted && x.Allows(outcome.Failed, 0)
}

// carried returns the changes that transfers of earlier sets may still make to single
// items. Each side of such a transfer may be applied or undone during this set.
func (f *Evidence) carried() (list []carriedChange) {
	for i := range f.Set.Carried {
		c := &f.Set.Carried[i]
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
func (f *Evidence) possibleStart() map[int64]oracle.Values {
	may := map[int64]oracle.Values{}
	for _, x := range f.carried() {
		v, known := may[x.item]
		if !known {
			v = oracle.Values{Lo: f.Set.StartBalance(x.item), Hi: f.Set.StartBalance(x.item)}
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

// isLive reports whether a node is live at the end and must have all that its cluster has
// committed.
func (f *Evidence) isLive(s *record.Node) bool {
	return f.Index.LiveAndConnected(s.ID) && !slices.Contains(f.MayLag, s.ID)
}

// CurrentNodes returns the live replicas of a cluster that answered.
func (f *Evidence) CurrentNodes(c int) []*record.Node {
	return lists.Filtered(f.Index.NodesOfCluster[c], func(s *record.Node) bool { return f.isLive(s) && s.Complete() })
}

// locate finds out which cluster has an item at the end after a move of unknown outcome: the only
// one whose live nodes list it.
func (f *Evidence) locate(item int64) {
	places := slices.DeleteFunc(slices.Clone(f.Index.Owners.AtEnd(item)), func(c int) bool {
		return !slices.ContainsFunc(f.CurrentNodes(c), func(s *record.Node) bool { _, listed := s.Balances[item]; return listed })
	})
	if len(places) == 1 {
		f.Index.Owners.Seen(item, places[0])
	}
}

// inDoubt finds the prepared transfers of a replica: (seq, P) was applied with effect
// and neither (seq, C) nor (seq, A) has been applied.
func inDoubt(s *record.Node) doubt {
	d := doubt{delta: map[int64]int64{}, Requests: map[indexed.Request]bool{}}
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
		d.Requests[indexed.Request{Client: r.ClientID, Timestamp: r.Timestamp}] = true
		if r.Role == "coordinator" {
			d.delta[r.From] -= r.Amount
		} else {
			d.delta[r.To] += r.Amount
		}
	}
	d.complete = len(d.rows) == s.Prepared
	return d
}

// PreparedEntries returns the prepare entries in the log of a node that are neither committed
// nor aborted. Their changes are part of its balances.
func PreparedEntries(n *record.Node) []record.LogRow { return inDoubt(n).rows }

// effective reports whether an executed entry changed the state. Refused and void
// entries do not. An entry without a reported effect is taken as applied.
func effective(effect string) bool {
	return effect == "applied" || effect == "prepared" || effect == ""
}

// namedItems returns all items that occur in calls, at the start or on replicas, ascending.
func (f *Evidence) namedItems() []int64 {
	return slices.DeleteFunc(replicas.Items(f.Set), func(item int64) bool {
		_, owned := f.Index.Topology.Items.Cluster(item)
		return !owned
	})
}
