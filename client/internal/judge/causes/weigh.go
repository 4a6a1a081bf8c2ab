package causes

import (
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/internal/trace"
)

// counterexamples has the diagnoses that claim what a bank always does, each with a test whether a committed
// transfer disproves that. doubted is the transfer that the diagnosis rests on.
var counterexamples = map[*mistake]func(s *causeSearch, w *world, i int, doubted *record.Call) bool{
	nothing: func(*causeSearch, *world, int, *record.Call) bool { return true },
	refusesAll: func(s *causeSearch, w *world, i int, doubted *record.Call) bool {
		c := &s.Set.Calls[i]
		return c.Kind == doubted.Kind && s.Set.Order != record.OrderFree && w.balanceAfter(c.Command.From, i) == c.Command.Amount ||
			c.Kind == doubted.Kind && s.passed && w.balance(c.Command.From) == 0
	},
	firstNode: func(s *causeSearch, _ *world, i int, _ *record.Call) bool {
		c := &s.Set.Calls[i]
		at, ok := s.OwnerAtCall(c.Command.To, i)
		return ok && c.Kind == "cross" && !s.time.Live[s.BatchOfCall(i)][s.Topology.Clusters[at].Nodes[0].ID]
	},
}

// regardless has the diagnoses that blame a circumstance, each with what is seen if the bank does the same without it.
var regardless = map[*mistake][]*mistake{
	twiceResent: {twice}, twiceReplayed: {twice}, lostByLeader: {lost}, halfDone: {notCredited},
	staleLeader: {staleRead}, firstNode: {noReason}, refusesAll: {refusesFunded, noReason},
}

// showsRegardless reports whether a set in which no node failed has the general form of a mistake.
func showsRegardless(m *mistake, set *record.Set, v *result.SetVerdict) bool {
	general := func(c result.Cause) bool {
		return c.Suspects == nil && slices.ContainsFunc(regardless[m], func(form *mistake) bool { return mentions(&c, form) })
	}
	failure := func(e record.Event) bool {
		return faults.Does(e.CommandKind(), faults.Switches|faults.Cuts)
	}
	newLeader := func(c record.Call) bool {
		return set.Midflight != nil && byLeader(&c) && !slices.Contains(set.Leaders, c.Node)
	}
	return slices.ContainsFunc(v.Causes, general) && !slices.ContainsFunc(set.Events, failure) && !slices.ContainsFunc(set.Calls, newLeader)
}

// isControl reports whether a set has passed with a commit of the kind of transfer on a line of a mid-flight set. Such
// sets are mostly too short for a control of their own.
func isControl(other *record.Set, v *result.SetVerdict, set *record.Set, line int) bool {
	doubted := callOnLine(set, line)
	alike := func(c record.Call) bool { return c.Outcome == outcome.Committed && c.Kind == set.Calls[doubted].Kind }
	return set.Midflight != nil && v.Verdict == result.Pass && doubted >= 0 && slices.ContainsFunc(other.Calls, alike)
}

func callOnLine(set *record.Set, line int) int {
	return slices.IndexFunc(set.Calls, func(c record.Call) bool { return c.Command.Line == line })
}

func mentions(c *result.Cause, m *mistake) bool {
	return c.Name == m.Name || slices.Contains(c.Suspects, m.Name)
}

// Weigh revises the causes of a run after its last set was judged: a diagnosis that any set refutes is replaced
// by the next best one. Verdicts and points do not change.
func Weigh(sets []record.Set, judged func(set int) *examine.Judgement, verdicts []result.SetVerdict) {
	w := &weighing{sets: sets, verdicts: verdicts, replays: map[int]*causeSearch{}}
	last := len(sets) - 1
	for i := range sets {
		first := last // earlier sets have been weighed against each other
		if i == last {
			first = 0
		}
		refuted := map[*mistake]bool{}
		for w.refutesMore(i, first, refuted) {
			verdicts[i].Causes = inquiry{judged(i)}.causes(refuted)
			first = 0 // the new diagnosis has met no set yet
		}
	}
}

// weighing tests the causes of a run's sets against its other sets.
type weighing struct {
	sets     []record.Set
	verdicts []result.SetVerdict
	replays  map[int]*causeSearch
}

// refutesMore looks for a set, from first on, that refutes a further diagnosis of the doubted one, and adds what it refutes.
func (w *weighing) refutesMore(doubted, first int, refuted map[*mistake]bool) bool {
	before := len(refuted)
	for other := first; other < len(w.sets) && len(refuted) == before; other++ {
		for _, c := range w.verdicts[doubted].Causes {
			w.refute(&c, &w.sets[doubted], other, refuted)
		}
	}
	return len(refuted) > before
}

// refute adds the mistakes of a set's cause that another set disproves.
func (w *weighing) refute(c *result.Cause, set *record.Set, other int, refuted map[*mistake]bool) {
	for m, general := range regardless {
		if !mentions(c, m) {
			continue
		}
		if mentions(c, general[0]) && isControl(&w.sets[other], &w.verdicts[other], set, c.Line) {
			refuted[general[0]] = true // as a mistake that the bank always makes
		}
		if showsRegardless(m, &w.sets[other], &w.verdicts[other]) {
			refuted[m] = true
		}
	}
	for m := range counterexamples {
		if mentions(c, m) && hasCounterexample(w.replayed(other), m, set, c.Line) {
			refuted[m] = true
		}
	}
}

// replayed returns the replay of a set, or nil if it has none. Few causes need one, so it is made on demand.
func (w *weighing) replayed(at int) *causeSearch {
	if s, made := w.replays[at]; made {
		return s
	}
	w.replays[at] = nil
	s := &causeSearch{Index: indexed.New(&w.sets[at]), passed: w.verdicts[at].Verdict == result.Pass}
	predictable := s.Set.Console == nil && !s.Set.Skipped && !s.Set.Set.Midflight()
	if predictable && s.prepare() {
		s.asRecorded, w.replays[at] = s.replay(nil), s
	}
	return w.replays[at]
}

// hasCounterexample reports whether a replay refutes the diagnosis of a set's line. s is nil if there is no replay.
func hasCounterexample(s *causeSearch, m *mistake, set *record.Set, line int) bool {
	doubted := callOnLine(set, line)
	for i := 0; s != nil && doubted >= 0 && i < len(s.Set.Calls); i++ {
		call := &s.Set.Calls[i]
		if call.Outcome == outcome.Committed && call.Kind != "move" && counterexamples[m](s, s.asRecorded, i, &set.Calls[doubted]) {
			return true
		}
	}
	return false
}

// reachedParticipant reports whether the trace shows that the coordinator of one of some transfers called the
// receiver's cluster, and there only a first node that had failed before. It had accepted the sender's
// balance then, and the lookup of the leader is the better suspect.
func (s *causeSearch) reachedParticipant(calls []int) bool {
	if len(calls) == 0 || len(s.Set.Trace) == 0 || s.refuted[firstNode] {
		return false
	}
	t, err := trace.Unpack(s.Set.Trace)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(calls, func(i int) bool {
		c := &s.Set.Calls[i]
		own, _ := s.OwnerAtCall(c.Command.From, i)
		other, _ := s.OwnerAtCall(c.Command.To, i)
		first, called := s.Topology.Clusters[other].Nodes[0].ID, map[string]bool{}
		for k := range t.Events {
			if e := &t.Events[k]; e.Node != "" && e.To != "" && s.ClusterOfNode[e.Node] == own && s.ClusterOfNode[e.To] == other && slices.Contains(e.Commands, s.CommandOfCall[i]+1) {
				called[e.To] = true
			}
		}
		return own != other && len(called) == 1 && called[first] && s.time.FailedBefore(first, s.BatchOfCall(i))
	})
}
