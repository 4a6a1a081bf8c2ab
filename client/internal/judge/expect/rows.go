package expect

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// rowCheck compares rows with a set that ran on nodes.
type rowCheck struct {
	*onnodes.Evidence
	// possible is the result of prospect, once that is needed.
	possible *Prospect
	assumed  func() []*Prospect   // assumedProspects, computed on first use
	figures  func() speed.Figures // computed on first use
	// byText and byLine have the positions of calls; callsOf builds them on first use.
	byText map[string][]int
	byLine map[int][]int
}

// OnNodes checks rows against a set that ran on nodes.
func OnNodes(known *onnodes.Evidence, rows []testset.Expectation) (out []finding.Finding) {
	f := &rowCheck{Evidence: known}
	f.assumed = lists.Lazy(f.assumedProspects)
	f.figures = lists.Lazy(func() speed.Figures { return speed.FiguresOf(*f.Set) })
	for i := range rows {
		out = append(out, f.expectation(&rows[i]))
	}
	return out
}

// expectation checks one row of the expected file.
func (f *rowCheck) expectation(e *testset.Expectation) finding.Finding {
	c := findingOf(e)
	switch e.Check {
	case testset.CheckBalance:
		f.expectBalance(e, &c)
	case testset.CheckOutcome, testset.CheckValue:
		f.expectCalls(e, &c)
	case testset.CheckViews:
		f.expectViews(e, &c)
	default:
		f.expectSpeed(e, &c)
	}
	switch {
	case c.Verdict == result.Pass:
	case f.aboutBorrowedItem(e):
	case f.leftOpen(e) && excuseBy(&c, f.prospect().excuses(e)):
	case f.assumesOtherLeaders(e):
		c.Verdict, c.Remark, c.Excused = result.Pass, true, true
		c.Add("; the row assumes other leaders than the bank elected: %s", f.elected())
	case c.Verdict == result.Fail && f.tooSlow(e):
		c.Verdict = result.Unknown
		c.Add(slowNote)
	case c.Verdict == result.Fail:
		f.prospect().blameRow(&c)
	}
	return c
}

// leftOpen reports whether the run has a result that the oracle allows with the order and
// semantics of the set, although a row wants another. That does
// not excuse what follows from a wrong outcome: otherwise a bank that refuses every transfer would
// earn the points of all that might have met a lock.
func (f *rowCheck) leftOpen(e *testset.Expectation) bool {
	if f.Fair == nil {
		return false
	}
	switch e.Check {
	case testset.CheckOutcome, testset.CheckValue:
		calls := f.callsOf(e)
		for _, at := range calls {
			call := &f.Set.Calls[at]
			if verdict, _ := f.checkCall(e, at); verdict == result.Pass {
				continue
			}
			if at >= len(f.Index.CommandOfCall) {
				return false // a call without a command
			}
			i := f.Index.CommandOfCall[at]
			if f.Predicted.AfterWrong(call) || !f.AllowsCall(f.Fair, i, call) && !f.Predicted.Excused(i) {
				return false
			}
		}
		return len(calls) > 0
	case testset.CheckBalance:
		if _, wrong := f.Predicted.FirstWrong[e.Item]; wrong {
			return false // the balance follows from a wrong outcome
		}
		cluster, _ := f.Index.OwnerAtEnd(e.Item)
		compared := false
		for _, s := range f.replicasOf(e, cluster) {
			got := f.Index.Balance(s, e.Item)
			if !s.Complete() {
				continue
			}
			compared = true
			if e.Holds(float64(got)) {
				continue
			}
			// What is not predicted is up to the rule for states, whose failure costs all points.
			if allowed, known := f.Fair.Balance(s.ID, e.Item); known && !allowed.Contains(got) {
				return false
			}
		}
		return compared
	}
	return false
}

// mayCome reports whether one of the possible results of a command satisfies a row.
func mayCome(e *testset.Expectation, x *oracle.Expected) bool {
	if e.Check == testset.CheckValue {
		return slices.Contains(x.Outcomes, outcome.Value) && holdsOneOf(e, x.Values)
	}
	return slices.ContainsFunc(x.Outcomes, e.HoldsOutcome)
}

// holdsOneOf reports whether one of the values satisfies a row.
func holdsOneOf(e *testset.Expectation, v oracle.Values) bool {
	candidates := append(slices.Clone(v.List), v.Lo, v.Hi)
	for _, c := range e.Conditions {
		candidates = append(candidates, int64(c.Number)-1, int64(c.Number), int64(c.Number)+1)
	}
	return slices.ContainsFunc(candidates, func(n int64) bool { return v.Contains(n) && e.Holds(float64(n)) })
}

// expectViews counts the new-view messages. Course semantics leaves open whether the first
// election of a cluster is one. Views are optional, and a busy machine causes elections, so a
// row without points is only remarked upon.
func (f *rowCheck) expectViews(e *testset.Expectation, c *finding.Finding) {
	if f.Set.NoViews {
		if c.AlwaysUnknown("no node reports its new-view messages (Inspect.Views), so they cannot be counted"); e.Points == 0 {
			c.Verdict, c.Remark = result.Pass, true
		}
		return
	}
	n := f.views(e.Target)
	c.Seen = finding.Number(n)
	if e.Holds(float64(n)) {
		return
	}

	c.Verdict = result.Fail
	differs(c, finding.Say("%d", n))
	switch {
	case holdsOneOf(e, oracle.Values{Lo: int64(n), Hi: int64(n + f.unreportedViews(e))}):
		c.Verdict, c.Remark, c.Excused = result.Pass, true, e.Points > 0
		c.Add("; a bank need not report its first election")
	case e.Points == 0:
		c.Verdict, c.Remark = result.Pass, true
	}
}

// unreportedViews counts the clusters of a row whose first election the rules allow to be missing.
func (f *rowCheck) unreportedViews(e *testset.Expectation) int {
	return lists.Count(f.Index.Topology.Clusters, func(cluster topology.Cluster) bool {
		return f.Index.Lenient() && cmp.Or(e.Target, cluster.ID) == cluster.ID && !f.reportsFirstElection(&cluster)
	})
}

// reportsFirstElection reports whether the first view of a cluster is that of its first election: nothing has
// called for another, or the view is of the first leader, which has not been elected again.
func (f *rowCheck) reportsFirstElection(cluster *topology.Cluster) bool {
	at := slices.IndexFunc(f.Set.Views, func(v record.View) bool { return v.Cluster == cluster.ID })
	if at < 0 {
		return false
	}
	first := &f.Set.Views[at]
	round, _, _ := strings.Cut(first.Ballot, ".")
	faults := lists.Count(f.Set.Set.Commands, func(c testset.Command) bool { return c.Marker() })
	if f.Set.StartBalances != nil { // the first election was in an earlier set
		return round == "1" && first.Leader == cluster.Nodes[0].ID
	}
	return faults == 0 || slices.Contains(f.Set.Leaders, first.Leader) && (faults == 1 || round == "1")
}

// views counts the new-view messages of a cluster, or of all when it is "".
func (f *rowCheck) views(cluster string) int {
	return lists.Count(f.Set.Views, func(v record.View) bool { return cluster == "" || v.Cluster == cluster })
}

// replicasOf returns the replicas that a row of balances is about: the named node, or every
// live replica of the item's cluster, also if PrintReshard has moved the item away from the node. If the cluster has no quorum, these are the replicas
// with the highest applied index.
func (f *rowCheck) replicasOf(e *testset.Expectation, cluster int) (from []*record.Node) {
	if e.Node != "" {
		from = lists.Filtered(f.Index.NodesOfCluster[cluster], func(s *record.Node) bool { return s.ID == e.Node })
		if len(from) > 0 || len(f.Set.Reshards) == 0 {
			return from
		}
	}
	if from = f.CurrentNodes(cluster); !f.HasQuorum[cluster] || len(from) == 0 {
		from = mostAdvanced(f.Index.NodesOfCluster[cluster])
	}
	return from
}

// expectBalance checks an item on the replicas that the row is about.
func (f *rowCheck) expectBalance(e *testset.Expectation, c *finding.Finding) {
	cluster, ok := f.Index.OwnerAtEnd(e.Item)
	if !ok {
		c.AlwaysUnknown("no cluster owns item %d (correct the expected file)", e.Item)
		return
	}
	from := f.replicasOf(e, cluster)
	switch {
	case len(from) == 0 && e.Node != "" && len(f.Index.Owners.Moved()) > 0:
		c.Verdict, c.Seen = result.Fail, finding.Words("not there")
		differs(c, finding.Say("nothing: item %d is in %s at the end, not on %s", e.Item, f.Index.Topology.Clusters[cluster].ID, e.Node))
		return
	case len(from) == 0 && e.Node != "":
		c.AlwaysUnknown("%s is not a node of %s, which owns item %d (correct the expected file)", e.Node, f.Index.Topology.Clusters[cluster].ID, e.Item)
		return
	case len(from) == 0:
		c.Unknown("no node of %s answered", f.Index.Topology.Clusters[cluster].ID)
		return
	case !from[0].Complete():
		c.Unknown("node %s did not answer: %s", e.Node, sentence.ReasonOr(from[0].Err))
		return
	}
	var values []string
	c.Verdict = result.Pass
	for _, s := range from {
		b := f.balanceWithoutWarmUp(s, e.Item)
		values = lists.Including(values, strconv.FormatInt(b, 10))
		if !e.Holds(float64(b)) {
			c.Verdict = result.Fail
		}
	}
	c.Seen = finding.Words("%s", strings.Join(values, ", "))
	if c.Verdict == result.Fail {
		got := onNodes(from, func(n *record.Node) int64 { return f.balanceWithoutWarmUp(n, e.Item) })
		differs(c, finding.Say("%s", got))
	}
}

// mostAdvanced returns the reachable replicas with the highest applied index.
func mostAdvanced(nodes []*record.Node) []*record.Node {
	var out []*record.Node
	for _, s := range nodes {
		switch {
		case !s.Complete():
		case len(out) == 0 || s.AppliedIndex > out[0].AppliedIndex:
			out = []*record.Node{s}
		case s.AppliedIndex == out[0].AppliedIndex:
			out = append(out, s)
		}
	}
	return out
}

// expectCalls checks the outcome or value of every call that the target names.
func (f *rowCheck) expectCalls(e *testset.Expectation, c *finding.Finding) {
	var seen []string
	c.Verdict = result.Pass
	var worst *record.Call
	bad, got := 0, ""
	for _, at := range f.callsOf(e) {
		verdict, actual := f.checkCall(e, at)
		if !slices.Contains(seen, actual) && len(seen) <= finding.MaxListed {
			seen = append(seen, actual)
		}
		if verdict != result.Pass {
			bad++
		}
		if result.MoreSevere(c.Verdict, verdict) != c.Verdict {
			worst, got = &f.Set.Calls[at], actual
		}
		c.Verdict = result.MoreSevere(c.Verdict, verdict)
	}
	if len(seen) > finding.MaxListed {
		seen[finding.MaxListed] = "…"
	}
	c.Seen = finding.Words("%s", strings.Join(seen, ", "))
	if worst != nil {
		c.About = aboutCall(e, worst)
		others := sentence.Claimed(bad > 1, "; %s missed this row too", sentence.Counted(bad-1, "more command"))
		differs(c, finding.Say("%s%s%s", got, sentence.Claimed(worst.Message != "", ", and the bank said %q", worst.Message), others))
	}
	if seen == nil {
		c.AlwaysUnknown("no command of the set matches %q", e.Target)
	}
}

// checkCall compares the call at a position with a row.
func (f *rowCheck) checkCall(e *testset.Expectation, at int) (v result.Verdict, actual string) {
	call := &f.Set.Calls[at]
	actual = string(call.Outcome)
	if e.Check == testset.CheckValue && call.Outcome == outcome.Value {
		actual = strconv.FormatInt(call.Value, 10)
		if e.Holds(float64(call.Value)) {
			return result.Pass, actual
		}
		return result.Fail, actual
	}
	if e.Check == testset.CheckOutcome && slices.ContainsFunc(f.meanings(e, at), e.HoldsOutcome) {
		return result.Pass, actual
	}
	if !call.Outcome.Definite() {
		return result.Unknown, actual
	}
	return result.Fail, actual
}

// meanings returns the outcomes that the answer to a call stands for. A row that names the answer takes it at its
// word. Otherwise an unknown outcome is what the final balances show, and a refusal without a reason has those that
// the set gives it. A row and its negation thus get the same list.
func (f *rowCheck) meanings(e *testset.Expectation, at int) []outcome.Outcome {
	call := &f.Set.Calls[at]
	o := f.OutcomeOf(call)
	named := slices.ContainsFunc(e.Conditions, func(c testset.Condition) bool { return c.Outcome == call.Outcome })
	withoutReason := o == outcome.Failed || f.Index.Lenient() && o == outcome.Aborted
	switch {
	case named:
		return []outcome.Outcome{call.Outcome}
	case !o.Definite():
		return nil
	case !withoutReason:
		return []outcome.Outcome{o}
	case f.Strict != nil && at < len(f.Index.CommandOfCall):
		if reasons := lists.Filtered(f.Strict.Commands[f.Index.CommandOfCall[at]].Outcomes, outcome.Outcome.WithoutEffect); len(reasons) > 0 {
			return reasons
		}
	}
	return []outcome.Outcome{outcome.Failed}
}

// callsOf returns the positions of the calls that an expectation of outcomes or values
// refers to. The indexes avoid a scan of all calls for each of possibly thousands of
// rows.
func (f *rowCheck) callsOf(e *testset.Expectation) []int {
	if f.byText == nil {
		f.byText, f.byLine = map[string][]int{}, map[int][]int{}
		for i := range f.Set.Calls {
			c := &f.Set.Calls[i].Command
			f.byText[c.Text], f.byLine[c.Line] = append(f.byText[c.Text], i), append(f.byLine[c.Line], i)
		}
	}
	var candidates []int
	switch {
	case e.TargetAll:
		for i := range f.Set.Calls {
			candidates = append(candidates, i)
		}
	case e.TargetLine > 0:
		candidates = f.byLine[e.TargetLine]
	default:
		candidates = f.byText[e.Target]
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(i int) bool { return !e.Matches(f.Set.Calls[i].Command) })
}

// kindRow has no name, since each row names its check.
var kindRow = &finding.Kind{Source: result.SourceExpected}
