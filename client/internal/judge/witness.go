package judge

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// witnessSteps limits the search for the witness of one set, to about a second.
const witnessSteps = 70_000_000

// CheckWitness is the name of the checks that show a witness, or a group of items that has none.
const CheckWitness = "witness"

// Unsettled is the field Actual of a CheckWitness whose search reached its limit.
const Unsettled = "not settled"

// solution is the result of the search under one hypothesis.
type solution struct {
	*hypothesis
	steps              []witness.Step
	refuted, unsettled []*witness.Problem            // groups
	reasons            map[*witness.Problem]*finding // by refuted group, once refutations has found them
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
func (v *evidence) solve(budget int) (best *solution) {
	for h := range v.hypotheses {
		if best != nil && budget <= 0 {
			best.incomplete = len(best.refuted) > 0
			break
		}
		share := budget - budget/4 // the rest is for other hypotheses
		budget -= share + 50*(len(v.commands)+len(v.balances))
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

func (v *evidence) solveWith(h *hypothesis, budget *int) *solution {
	s := &solution{hypothesis: h, result: map[int64]int64{}, missing: map[int64][]string{}}
	for _, r := range h.replicas {
		for _, b := range v.byNode[r.ID] {
			if v.e.Holds(r.cluster, r.Replica, b.Item) && (!r.Inherited || v.set.Console.Stale != nil) {
				s.compared++
			}
		}
	}
	for _, g := range v.problem(h).Groups() {
		left := budget
		if len(s.refuted) > 0 { // further groups only complete the report
			left = new(0)
		}
		switch verdict, steps := witness.Solve(g, left); verdict {
		case witness.Found:
			v.complete(s, g, steps, left)
		case witness.Exhausted:
			s.unsettled = append(s.unsettled, g)
		case witness.Refuted:
			s.refuted = append(s.refuted, g)
			if slices.ContainsFunc(g.Transfers, func(t witness.Transfer) bool { return h.idle(v.e, &v.commands[t.ID], v.sent(t.ID)) }) {
				s.distance = weightIdle
			}
		}
	}
	s.distance += len(s.refuted)*weightRefuted + min(len(s.unsettled)+len(s.missing), weightRefuted-1)
	return s
}

// complete adds the witness of a group. Consoles leave out items that have not changed, so a witness that
// changes an item which is not shown is replaced by one that does not, if there is one.
func (v *evidence) complete(s *solution, g *witness.Problem, steps []witness.Step, budget *int) {
	unchanged, changes := witness.Observation{After: v.lastPhase(), Until: v.lastPhase()}, false
	items, result, lacking := g.Items(), v.replay(steps), map[int64][]string{}
	for _, item := range items {
		if nodes := v.lacking(s.hypothesis, item); nodes != nil {
			lacking[item], changes = nodes, changes || result[item] != 0
			unchanged.Balances = append(unchanged.Balances, witness.Balance{Item: item, Value: v.start(item)})
		}
	}
	if changes {
		g = g.Clone()
		g.Observations = append(g.Observations, unchanged)
		if verdict, other := witness.Solve(g, budget); verdict == witness.Found {
			steps, result = other, v.replay(other)
		}
	}
	s.steps = append(s.steps, steps...)
	for _, item := range items {
		if s.result[item] = v.start(item) + result[item]; lacking[item] != nil && (result[item] != 0 || v.unread(item, lacking[item])) {
			s.missing[item] = lacking[item]
		}
	}
}

// unread reports whether one of the nodes printed something for an item that is no balance. It cannot count
// as unchanged then.
func (v *evidence) unread(item int64, nodes []string) bool {
	return slices.ContainsFunc(v.set.Console.Unread, func(p record.Printed) bool {
		return p.Item == item && (p.Node == "" || slices.Contains(nodes, p.Node))
	})
}

// replay returns by how much a witness changes its items.
func (v *evidence) replay(steps []witness.Step) map[int64]int64 {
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
func (v *evidence) required(h *hypothesis, item int64) (ids []string) {
	home, ok := v.e.Cluster(item)
	if !ok {
		return nil
	}
	replicas := h.scenarios[home].Replicas
	latest := slices.MaxFunc(replicas, func(a, b oracle.Replica) int { return a.Until - b.Until }).Until
	for _, r := range replicas {
		if r.Live && r.After == latest && v.e.Holds(home, r, item) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// lacking returns the required nodes that do not show an item, or nil.
func (v *evidence) lacking(h *hypothesis, item int64) (ids []string) {
	shown := v.by[item]
	if v.set.Console == nil || shown[""] != nil || v.set.Console.OneReplica && len(shown) > 0 {
		return nil
	}
	return filtered(v.required(h, item), func(id string) bool { return shown[id] == nil })
}

// maxWitnessed is the number of transfers of each fate that a report lists.
const maxWitnessed = 400

// witnessCheck shows the witness of a set that passed.
func (v *evidence) witnessCheck(s *solution) finding {
	const noMajority, cancels = witness.Locked + 1, witness.Locked + 2
	labels := [...]string{
		witness.Committed: "committed, in this order", witness.NoMoney: "no money", witness.Locked: "locked by another transfer",
		noMajority: "no majority", cancels: "cancel each other",
	}
	var lines [len(labels)][]int
	for _, step := range s.steps {
		fate := step.Fate
		if s.cancelled[step.ID] {
			fate = cancels
		}
		if fate == witness.Excused {
			if fate = witness.Locked; v.retried(s.hypothesis, step.ID) {
				fate = noMajority
			}
		}
		lines[fate] = append(lines[fate], v.commands[step.ID].Line)
	}
	var parts []string
	for fate, list := range lines {
		if len(list) > 0 {
			parts = append(parts, labels[fate]+": line "+firstFew(list, maxWitnessed, strconv.Itoa))
		}
	}
	seen := words("%d of %d transfers committed", len(lines[witness.Committed]), len(s.steps))
	if n := len(lines[cancels]); n > 0 {
		seen = words("%s, and %d cancel each other", seen, n)
	}
	return found(kindWitness, Pass, words(oneExecution), seen, "%s", strings.Join(parts, "; "))
}

const oneExecution = "one execution that explains all"

// reasons checks that the refused transfers of a set with answers have their reasons in one execution. The
// prediction allows each of them alone to lose a lock or to lack the money. The other invariants are the rest
// of the witness there, and they also respect real time.
func (j *judgement) reasons(f *facts) []finding {
	if f.predicted == nil || f.set.Order != record.OrderFree || !f.course() {
		return nil
	}
	seen, refused, disturbed := &record.Console{}, 0, len(f.set.Carried)+len(f.set.Problems) > 0
	for i, call := range f.call {
		if call == nil || call.Command.Kind != testset.Transfer {
			continue
		}
		disturbed = disturbed || f.timedOut(call) && !f.strict.LacksQuorum(i)
		seen.Answers = append(seen.Answers, record.Answer{Command: i, Outcome: call.Outcome})
		if call.Outcome.GivenUp() {
			refused++
		}
	}
	if refused == 0 || disturbed {
		j.skip(gapReasons, refused)
		return nil
	}
	slices.SortStableFunc(seen.Answers, func(a, b record.Answer) int { return cmp.Compare(f.call[a.Command].End, f.call[b.Command].End) })
	for k := range seen.Answers {
		seen.Answers[k].Line = k + 1 // as if a console had printed them
	}
	v := newEvidence(f.index, f.predicted.e, seen)
	s := v.solve(witnessSteps)
	if open := v.unsettled(s); open != nil && (s.incomplete || len(s.refuted) == 0) {
		return open
	}
	return v.refutations(s)
}

// unsettled returns the finding of a search that reached its limit, or nil.
func (v *evidence) unsettled(s *solution) []finding {
	f := found(kindWitness, Unknown, words(oneExecution), words(Unsettled), "no witness was found, and there are too many ways in which LF can have failed nodes to try them all")
	switch {
	case s.incomplete:
	case len(s.unsettled) > 0:
		g := s.unsettled[0]
		f.message = say("the search for an execution of the %d transfers of item %s reached its limit of steps", len(g.Transfers), firstFew(g.Items(), maxNamed, v.top.ItemName))
	default:
		return nil
	}
	return []finding{f}
}
