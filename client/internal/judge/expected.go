package judge

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/judge/speed"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// expectation checks one row of the expected file.
func (f *facts) expectation(e *testset.Expectation) finding {
	c := finding{kind: kindRow, row: e}
	switch e.Check {
	case testset.CheckBalance:
		f.expectBalance(e, &c)
	case testset.CheckOutcome, testset.CheckValue:
		f.expectCalls(e, &c)
	case testset.CheckViews:
		f.expectViews(e, &c)
	case testset.CheckThroughput:
		tps, ok := speed.Throughput(f.set)
		if !ok {
			c.unknown("no command was in flight, so there is no throughput")
			break
		}
		c.number(e, tps, strconv.FormatFloat(tps, 'f', 0, 64), "throughput of the set (%s): %s committed transactions a second, want %s", "all kinds")
	default:
		f.expectLatency(e, &c)
	}
	switch {
	case c.verdict == Pass:
	case f.leftOpen(e) && c.excuseBy(f.prospect().meets(e)):
	case f.assumesOtherLeaders(e):
		c.verdict, c.remark, c.excused = Pass, true, true
		c.add("; the row assumes other leaders than the bank elected: %s", f.elected())
	case c.verdict == Fail && f.tooSlow(e):
		c.verdict = Unknown
		c.add(slowNote)
	}
	return c
}

// leftOpen reports whether the run has a result that the oracle allows with the order and
// semantics of the set, although a row wants another. That does
// not excuse what follows from a wrong outcome: otherwise a bank that refuses every transfer would
// earn the points of all that might have met a lock.
func (f *facts) leftOpen(e *testset.Expectation) bool {
	if f.fair == nil {
		return false
	}
	switch e.Check {
	case testset.CheckOutcome, testset.CheckValue:
		calls := f.callsOf(e)
		for _, at := range calls {
			call := &f.set.Calls[at]
			if verdict, _, _ := f.checkCall(e, at); verdict == Pass {
				continue
			}
			if at >= len(f.command) {
				return false // a call without a command
			}
			i := f.command[at]
			if f.predicted.afterWrong(call) || !f.allowsCall(f.fair, i, call) && !f.predicted.excused(i) {
				return false
			}
		}
		return len(calls) > 0
	case testset.CheckBalance:
		if _, wrong := f.predicted.firstWrong[e.Item]; wrong {
			return false // the balance follows from a wrong outcome
		}
		cluster, _ := f.cluster(e.Item)
		compared := false
		for _, s := range f.replicasOf(e, cluster) {
			got := f.balance(s, e.Item)
			if !usable(s) {
				continue
			}
			compared = true
			if e.Holds(float64(got)) {
				continue
			}
			if allowed, known := f.fair.Balance(s.ID, e.Item); !known || !allowed.Contains(got) {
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
func (f *facts) expectViews(e *testset.Expectation, c *finding) {
	if f.set.NoViews {
		if c.unknown("no node reports its new-view messages (Inspect.Views), so they cannot be counted"); e.Points == 0 {
			c.verdict, c.remark = Pass, true
		}
		return
	}
	n := f.views(e.Target)
	c.number(e, float64(n), strconv.Itoa(n), "new-view messages seen in %s: %s, want %s", cmp.Or(e.Target, "all clusters"))
	switch {
	case c.verdict == Pass:
	case holdsOneOf(e, oracle.Values{Lo: int64(n), Hi: int64(n + f.unreportedViews(e))}):
		c.verdict, c.remark, c.excused = Pass, true, e.Points > 0
		c.add("; a bank need not report its first election")
	case e.Points == 0:
		c.verdict, c.remark = Pass, true
	}
}

// unreportedViews counts the clusters of a row whose first election the rules allow to be missing.
func (f *facts) unreportedViews(e *testset.Expectation) int {
	return countOf(f.top.Clusters, func(cluster topology.Cluster) bool {
		return f.course() && cmp.Or(e.Target, cluster.ID) == cluster.ID && !f.reportsFirstElection(&cluster)
	})
}

// reportsFirstElection reports whether the first view of a cluster is that of its first election: nothing has
// called for another, or the view is of the first leader, which has not been elected again.
func (f *facts) reportsFirstElection(cluster *topology.Cluster) bool {
	at := slices.IndexFunc(f.set.Views, func(v record.View) bool { return v.Cluster == cluster.ID })
	if at < 0 {
		return false
	}
	first := &f.set.Views[at]
	round, _, _ := strings.Cut(first.Ballot, ".")
	faults := countOf(f.set.Set.Commands, func(c testset.Command) bool { return c.Marker() })
	if f.set.StartBalances != nil { // the first election was in an earlier set
		return round == "1" && first.Leader == cluster.Nodes[0].ID
	}
	return faults == 0 || slices.Contains(f.set.Leaders, first.Leader) && (faults == 1 || round == "1")
}

// views counts the new-view messages of a cluster, or of all when it is "".
func (f *facts) views(cluster string) int {
	return countOf(f.set.Views, func(v record.View) bool { return cluster == "" || v.Cluster == cluster })
}

// number sets the verdict and message for a numeric value. The arguments of format are
// the target, the value and the expected value.
func (c *finding) number(e *testset.Expectation, value float64, shown, format, target string) {
	c.seen, c.verdict = words("%s", shown), Pass
	if !e.Holds(value) {
		c.verdict, c.message = Fail, say(format, target, shown, e.Expected)
	}
}

// replicasOf returns the replicas that a row of balances is about: the named node, or every
// live replica of the item's cluster, also if PrintReshard has moved the item away from the node. If the cluster has no quorum, these are the replicas
// with the highest applied index.
func (f *facts) replicasOf(e *testset.Expectation, cluster int) (from []*record.Node) {
	if e.Node != "" {
		from = filtered(f.nodes[cluster], func(s *record.Node) bool { return s.ID == e.Node })
		if len(from) > 0 || len(f.set.Reshards) == 0 {
			return from
		}
	}
	if from = f.responsive(cluster); !f.quorum[cluster] || len(from) == 0 {
		from = mostAdvanced(f.nodes[cluster])
	}
	return from
}

// expectBalance checks an item on the replicas that the row is about.
func (f *facts) expectBalance(e *testset.Expectation, c *finding) {
	cluster, ok := f.cluster(e.Item)
	if !ok {
		c.unknown("no cluster owns item %d (correct the expected file)", e.Item)
		return
	}
	from := f.replicasOf(e, cluster)
	switch {
	case len(from) == 0 && e.Node != "" && len(f.owners.Moved()) > 0:
		c.verdict, c.seen = Fail, words("not there")
		c.message = say("item %d is in %s at the end, not on %s", e.Item, f.top.Clusters[cluster].ID, e.Node)
		return
	case len(from) == 0 && e.Node != "":
		c.unknown("%s is not a node of %s, which owns item %d (correct the expected file)", e.Node, f.top.Clusters[cluster].ID, e.Item)
		return
	case len(from) == 0:
		c.unknown("no replica of %s answered", f.top.Clusters[cluster].ID)
		return
	case !usable(from[0]):
		c.unknown("node %s did not answer: %s", e.Node, reasonOr(from[0].Err))
		return
	}
	var values []string
	c.verdict = Pass
	for _, s := range from {
		b := f.balance(s, e.Item)
		values = including(values, strconv.FormatInt(b, 10))
		if !e.Holds(float64(b)) {
			c.verdict = Fail
		}
	}
	c.seen = words("%s", strings.Join(values, ", "))
	if c.verdict == Fail {
		var where []string
		for _, s := range from {
			where = append(where, fmt.Sprintf("%s: %d", s.ID, f.balance(s, e.Item)))
		}
		c.message = say("item %d on %s, want %s", e.Item, strings.Join(where, ", "), e.Expected)
	}
}

// mostAdvanced returns the reachable replicas with the highest applied index.
func mostAdvanced(nodes []*record.Node) []*record.Node {
	var out []*record.Node
	for _, s := range nodes {
		switch {
		case !usable(s):
		case len(out) == 0 || s.AppliedIndex > out[0].AppliedIndex:
			out = []*record.Node{s}
		case s.AppliedIndex == out[0].AppliedIndex:
			out = append(out, s)
		}
	}
	return out
}

// expectCalls checks the outcome or value of every call that the target names.
func (f *facts) expectCalls(e *testset.Expectation, c *finding) {
	var seen []string
	c.verdict = Pass
	bad := 0
	for _, at := range f.callsOf(e) {
		verdict, actual, message := f.checkCall(e, at)
		if !slices.Contains(seen, actual) && len(seen) <= maxListed {
			seen = append(seen, actual)
		}
		if verdict != Pass {
			bad++
		}
		if moreSevere(c.verdict, verdict) != c.verdict {
			c.message = message
		}
		c.verdict = moreSevere(c.verdict, verdict)
	}
	if len(seen) > maxListed {
		seen[maxListed] = "…"
	}
	c.seen = words("%s", strings.Join(seen, ", "))
	if bad > 1 {
		c.add("; and %d more", bad-1)
	}
	if seen == nil {
		c.unknown("no call of the set matches %q", e.Target)
	}
}

// checkCall compares the call at a position with a row.
func (f *facts) checkCall(e *testset.Expectation, at int) (v Verdict, actual string, message phrase) {
	call := &f.set.Calls[at]
	actual = string(call.Outcome)
	where := say("line %d: %s", call.Command.Line, call.Command.Text)
	if e.Check == testset.CheckValue && call.Outcome == outcome.Value {
		actual = strconv.FormatInt(call.Value, 10)
		if e.Holds(float64(call.Value)) {
			return Pass, actual, nil
		}
		return Fail, actual, say("%s read %s, want %s", where, actual, e.Expected)
	}
	if e.Check == testset.CheckOutcome && slices.ContainsFunc(f.meanings(e, at), e.HoldsOutcome) {
		return Pass, actual, nil
	}
	message = say("%s: %s, want %s%s", where, actual, e.Expected, inBrackets(call.Message))
	if !call.Outcome.Definite() {
		return Unknown, actual, message
	}
	return Fail, actual, message
}

// meanings returns the outcomes that the answer to a call stands for. A row that names the answer takes it at its
// word. Otherwise an unknown outcome is what the final balances show, and a refusal without a reason has those that
// the set gives it. A row and its negation thus get the same list.
func (f *facts) meanings(e *testset.Expectation, at int) []outcome.Outcome {
	call := &f.set.Calls[at]
	o := f.outcomeOf(call)
	named := slices.ContainsFunc(e.Conditions, func(c testset.Condition) bool { return c.Outcome == call.Outcome })
	withoutReason := o == outcome.Failed || f.course() && o == outcome.Aborted
	switch {
	case named:
		return []outcome.Outcome{call.Outcome}
	case !o.Definite():
		return nil
	case !withoutReason:
		return []outcome.Outcome{o}
	case f.strict != nil && at < len(f.command):
		if reasons := filtered(f.strict.Commands[f.command[at]].Outcomes, outcome.Outcome.WithoutEffect); len(reasons) > 0 {
			return reasons
		}
	}
	return []outcome.Outcome{outcome.Failed}
}

// spareDeparted withdraws the failures of rows that were written for other balances than the set began with.
func (j *judgement) spareDeparted() {
	for i := range j.findings {
		if f := &j.findings[i]; j.set.Departure != "" && f.row != nil && fails(*f) && !testset.Measured(f.row.Check) {
			f.unknown("the row is not judged: it counts on the balances that the earlier sets leave, but %s", j.set.Departure)
		}
	}
}

// withdrawUndelayed leaves the rows about speed open if they were written for a delay that the set did not have.
func (j *judgement) withdrawUndelayed() {
	for i := range j.findings {
		if f := &j.findings[i]; j.set.Undelayed != "" && f.row != nil && testset.Measured(f.row.Check) {
			f.unknown("the row is not judged: the delay of %s could not be applied, since %s", j.set.Delay, j.set.Undelayed)
		}
	}
}

// expectLatency checks a latency statistic, in microseconds.
func (f *facts) expectLatency(e *testset.Expectation, c *finding) {
	calls := speed.Measure(*f.set).Of(e.Target)
	l := calls.Latency()
	if l.Count == 0 {
		c.unknown("the set has no such call, so there is no latency")
		return
	}
	us, atLeast := calls.Statistic(e.Check)
	kind := cmp.Or(e.Target, "all kinds")
	shown := (time.Duration(us) * time.Microsecond).String()
	if !atLeast {
		c.number(e, us, shown, e.Check+" latency (%s): %s, want %s", kind)
		return
	}
	// The true value lies between the time that was waited and never.
	c.seen = words(">%s", shown)
	c.message = say("%s latency (%s): more than %s, since %d of %d calls had no answer; want %s", e.Check, kind, shown, l.Unanswered, l.Count, e.Expected)
	switch soonest, never := e.Holds(us), e.Holds(math.Inf(1)); {
	case soonest && never:
		c.verdict, c.message = Pass, nil
	case soonest || never:
		c.verdict = Unknown
		c.add("; a longer --deadline would decide it")
	default:
		c.verdict = Fail
	}
}
