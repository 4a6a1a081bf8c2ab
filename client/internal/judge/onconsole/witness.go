package onconsole

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
)

// WitnessSteps limits the search for the witness of one set, to about a second.
const WitnessSteps = 70_000_000

// Solution is the result of the search under one hypothesis.
type Solution struct {
	Hypothesis         *Hypothesis
	Steps              []witness.Step
	Refuted, Unsettled []*witness.Problem                    // groups
	Reasons            map[*witness.Problem]*finding.Finding // by refuted group, once refutations has found them
	// incomplete: the budget ended before all hypotheses were tried.
	incomplete bool
	// result has the final balances of the groups with a witness.
	result map[int64]int64
	// missing has the items that the witness changes, with the nodes that would have to show that and do not.
	missing  map[int64][]string
	compared int // balances
	// cancelled are the committed transfers that nothing shows to have run. Only a console's pass has them.
	cancelled map[int]bool
	// distance orders solutions, the one that explains most first. It is 0 for a pass.
	distance int
}

// The weights in solution.distance. A failure is not blamed on the guess that a cluster was idle.
const (
	weightRefuted = 1 << 16
	weightIdle    = 1 << 24
)

// solve returns the solution that explains most.
func (v *Evidence) solve(budget int) (best *Solution) {
	for h := range v.Hypotheses {
		if best != nil && budget <= 0 {
			best.incomplete = len(best.Refuted) > 0
			break
		}
		share := budget - budget/4 // the rest is for other hypotheses
		budget -= share + 50*(len(v.Commands)+len(v.balances))
		s := v.solveWith(h, &share)
		if budget += share; best == nil || s.distance < best.distance {
			best = s
		}
		if best.distance == 0 {
			break
		}
	}
	return best
}

func (v *Evidence) solveWith(h *Hypothesis, budget *int) *Solution {
	s := &Solution{Hypothesis: h, result: map[int64]int64{}, missing: map[int64][]string{}}
	for _, r := range h.Replicas {
		for _, b := range v.byNode[r.ID] {
			if v.Oracle.Holds(r.Cluster, r.Replica, b.Item) && (!r.Inherited || v.Set.Console.Stale != nil) {
				s.compared++
			}
		}
	}
	for _, g := range v.Problem(h).Groups() {
		left := budget
		if len(s.Refuted) > 0 { // further groups only complete the report
			left = new(0)
		}
		switch verdict, steps := witness.Solve(g, left); verdict {
		case witness.Found:
			v.complete(s, g, steps, left)
		case witness.Exhausted:
			s.Unsettled = append(s.Unsettled, g)
		case witness.Refuted:
			s.Refuted = append(s.Refuted, g)
			if slices.ContainsFunc(g.Transfers, func(t witness.Transfer) bool { return h.idle(v.Oracle, &v.Commands[t.ID], v.BatchOf(t.ID)) }) {
				s.distance = weightIdle
			}
		}
	}
	s.distance += len(s.Refuted)*weightRefuted + min(len(s.Unsettled)+len(s.missing), weightRefuted-1)
	return s
}

// complete adds the witness of a group. Consoles leave out items that have not changed, so a witness that
// changes an item which is not shown is replaced by one that does not, if there is one.
func (v *Evidence) complete(s *Solution, g *witness.Problem, steps []witness.Step, budget *int) {
	unchanged, changes := witness.Observation{After: v.LastPhase(), Until: v.LastPhase()}, false
	items, result, lacking := g.Items(), v.Replay(steps), map[int64][]string{}
	for _, item := range items {
		if nodes := v.lacking(s.Hypothesis, item); nodes != nil {
			lacking[item], changes = nodes, changes || result[item] != 0
			unchanged.Balances = append(unchanged.Balances, witness.Balance{Item: item, Value: v.StartBalance(item)})
		}
	}
	if changes {
		g = g.Clone()
		g.Observations = append(g.Observations, unchanged)
		if verdict, other := witness.Solve(g, budget); verdict == witness.Found {
			steps, result = other, v.Replay(other)
		}
	}
	s.Steps = append(s.Steps, steps...)
	for _, item := range items {
		if s.result[item] = v.StartBalance(item) + result[item]; lacking[item] != nil && (result[item] != 0 || v.unread(item, lacking[item])) {
			s.missing[item] = lacking[item]
		}
	}
}

// unread reports whether one of the nodes printed something for an item that is no balance. It cannot count
// as unchanged then.
func (v *Evidence) unread(item int64, nodes []string) bool {
	return slices.ContainsFunc(v.Set.Console.Unread, func(p record.Printed) bool {
		return p.Item == item && (p.Node == "" || slices.Contains(nodes, p.Node))
	})
}

// Replay returns by how much a witness changes its items.
func (v *Evidence) Replay(steps []witness.Step) map[int64]int64 {
	change := map[int64]int64{}
	for i := range steps {
		if s := &steps[i]; s.Fate == witness.Committed {
			change[s.From] -= s.Amount
			change[s.To] += s.Amount
		}
	}
	return change
}

// required returns the nodes that must show the final balance of an item.
func (v *Evidence) required(h *Hypothesis, item int64) (ids []string) {
	home, ok := v.Oracle.Cluster(item)
	if !ok {
		return nil
	}
	replicas := h.scenarios[home].Replicas
	latest := slices.MaxFunc(replicas, func(a, b oracle.Replica) int { return a.Until - b.Until }).Until
	for _, r := range replicas {
		if r.Live && r.After == latest && v.Oracle.Holds(home, r, item) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// lacking returns the required nodes that do not show an item, or nil.
func (v *Evidence) lacking(h *Hypothesis, item int64) (ids []string) {
	shown := v.Printed[item]
	if v.Set.Console == nil || shown[""] != nil || v.Set.Console.OneReplica && len(shown) > 0 {
		return nil
	}
	return lists.Filtered(v.required(h, item), func(id string) bool { return shown[id] == nil })
}

// maxWitnessed is the number of transfers of each fate that a report lists.
const maxWitnessed = 400

// witnessCheck shows the witness of a set that passed.
func (v *Evidence) witnessCheck(s *Solution) finding.Finding {
	const noMajority, cancels = witness.Locked + 1, witness.Locked + 2
	labels := [...]string{
		witness.Committed: "committed, in this order", witness.NoMoney: "no money", witness.Locked: "locked by another transfer",
		noMajority: "no majority", cancels: "cancel each other",
	}
	var lines [len(labels)][]int
	for _, step := range s.Steps {
		fate := step.Fate
		if s.cancelled[step.ID] {
			fate = cancels
		}
		if fate == witness.Excused {
			if fate = witness.Locked; v.retried(s.Hypothesis, step.ID) {
				fate = noMajority
			}
		}
		lines[fate] = append(lines[fate], v.Commands[step.ID].Line)
	}
	var parts []string
	for fate, list := range lines {
		if len(list) > 0 {
			parts = append(parts, labels[fate]+": line "+sentence.FirstFew(list, maxWitnessed, strconv.Itoa))
		}
	}
	seen := finding.Words("%d of %d transfers committed", len(lines[witness.Committed]), len(s.Steps))
	if n := len(lines[cancels]); n > 0 {
		seen = finding.Words("%s, and %d cancel each other", seen, n)
	}
	return finding.New(kindWitness, result.Pass, finding.Words(onboth.OneExecution), seen, "%s", strings.Join(parts, "; "))
}

// RefuteAnswers returns the findings of answers that no single execution gives.
func RefuteAnswers(x *indexed.Index, e *oracle.Expectation, seen *record.Console) []finding.Finding {
	v := NewEvidence(x, e, seen)
	s := v.solve(WitnessSteps)
	if open := v.unsettled(s); open != nil && (s.incomplete || len(s.Refuted) == 0) {
		return open
	}
	return v.refutations(s)
}

// unsettled returns the finding of a search that reached its limit, or nil.
func (v *Evidence) unsettled(s *Solution) []finding.Finding {
	f := finding.New(kindWitness, result.Unknown, finding.Words(onboth.OneExecution), finding.Words(onboth.Unsettled), "no witness was found, and there are too many ways in which LF can have failed nodes to try them all")
	switch {
	case s.incomplete:
	case len(s.Unsettled) > 0:
		g := s.Unsettled[0]
		f.Message = finding.Say("the search for an execution of the %d transfers of item %s reached its limit of steps", len(g.Transfers), sentence.FirstFew(g.Items(), sentence.MaxNamed, v.Index.Topology.ItemName))
	default:
		return nil
	}
	return []finding.Finding{f}
}
