package onnodes

import (
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// maxSingle is the number of commands up to which every command has a check of its own.
// Larger sets list only the commands that did not pass.
const maxSingle = 50

// wanted is the oracle's prediction for a set, matched with the calls of the set.
type wanted struct {
	f      *Evidence
	Oracle *oracle.Expectation
	// FirstWrong is, by item, the first line with a wrong outcome that may have changed
	// it.
	FirstWrong map[int64]int
}

// predict asks the oracle about the set as it ran. If that is not possible, it returns the reason.
func (f *Evidence) predict() *finding.Finding {
	if missing := f.Index.CommandOfCall[min(len(f.Set.Calls), len(f.Index.CommandOfCall)):]; len(missing) > 0 {
		return onboth.NotComparable("%d commands of the set were not run, the first on line %d", len(missing), f.Set.Set.Commands[missing[0]].Line)
	}
	w := &wanted{f: f, FirstWrong: map[int64]int{}}
	opt := f.Options()
	if err := w.predict(&opt); err != nil {
		return onboth.NotComparable("the oracle cannot evaluate the set: %v", err)
	}
	// A transfer whose answer was unknown may have taken effect later than assumed, and the receiver may still show one
	// whose abort it cannot learn. Leave their outcomes open if that explains more of the run.
	options := opt
	options.Open = maps.Clone(opt.Open)
	for i, call := range f.Index.CallOfCommand {
		if call != nil && call.Kind != "read" && (!call.Outcome.Definite() || f.mayShowOnReceiver(call)) {
			options.Open[i] = true
		}
	}
	if len(options.Open) > len(opt.Open) && w.wrong() > 0 {
		wider := *w
		if wider.predict(&options) == nil && wider.wrong() < w.wrong() {
			w, opt = &wider, options
		}
	}
	for _, id := range f.Index.Topology.Nodes() {
		if live, sure := w.Oracle.Live(id.ID); sure && live != slices.Contains(f.Set.LiveAtEnd, id.ID) {
			return onboth.NotComparable("at the end node %s is %s according to the test set, but %s in the run", id.ID, liveText(live), liveText(!live))
		}
	}
	f.Predicted, f.Open, f.Fair = w, opt.Open, w.Oracle
	return nil
}

// oracle compares the set with the outcomes that the oracle predicts from the test set.
func (f *Evidence) oracle() []finding.Finding {
	if reason := f.predict(); reason != nil {
		return []finding.Finding{*reason}
	}
	w, opt := f.Predicted, f.Options()
	opt.Open = f.Open
	excused := map[int]bool{}
	for i := range opt.Open {
		if w.Excused(i) {
			excused[i] = true
		}
	}
	if len(excused) < len(opt.Open) {
		opt.Open = excused
		e, err := oracle.Expect(&f.Set.Set, f.Index.Topology, opt)
		if err != nil {
			return []finding.Finding{*onboth.NotComparable("the oracle cannot evaluate the set: %v", err)}
		}
		f.Fair = e
	}
	return slices.Concat(w.commands(f.Open), f.levels(), w.nodes())
}

// predict asks the oracle. If a command reached its deadline and has an unexpected outcome,
// its outcome is left open in opt. That changes what the other commands may return, so
// predict repeats until nothing changes.
func (w *wanted) predict(opt *oracle.Options) error {
	for {
		e, err := oracle.Expect(&w.f.Set.Set, w.f.Index.Topology, *opt)
		if err != nil {
			return err
		}
		if w.Oracle = e; w.f.Strict == nil {
			w.f.Strict = e
			w.unanswered()
		}
		before := len(opt.Open)
		for i, call := range w.f.Index.CallOfCommand {
			if call != nil && w.late(i) && !w.Allows(i) {
				opt.Open[i] = true
			}
		}
		if len(opt.Open) == before {
			return nil
		}
		if before > 0 { // still changing: open all commands that reached their deadline
			for i, call := range w.f.Index.CallOfCommand {
				if call != nil && w.late(i) {
					opt.Open[i] = true
				}
			}
		}
	}
}

// unanswered withdraws what the final balances settle if it is the bank that does not answer,
// and not a slow machine that missed an answer: of the transfers of one kind that clusters
// with a quorum executed, several have no outcome, and more than have one.
func (w *wanted) unanswered() {
	open, definite := map[string][]*record.Call{}, map[string]int{}
	for i, call := range w.f.Index.CallOfCommand {
		switch {
		case call == nil || call.Kind == "read" || w.f.Strict.LacksQuorum(i) || w.f.MayHaveMetLock(call):
		case call.Outcome.Definite():
			definite[call.Kind]++
		default:
			open[call.Kind] = append(open[call.Kind], call)
		}
	}
	for kind, calls := range open {
		if len(calls) > max(definite[kind], 1) {
			for _, call := range calls {
				delete(w.f.InferredOutcomes, call)
			}
		}
	}
}

// late reports whether the outcome of a command may be the consequence of its deadline, or of a lock that has to stay. A
// commit is not if the clusters never had a quorum from then on.
func (w *wanted) late(i int) bool {
	call := w.f.Index.CallOfCommand[i]
	if w.f.MayHaveMetLock(call) {
		return true
	}
	return w.f.Index.TimedOut(call) && (call.Outcome != outcome.Committed || w.f.Strict.MayCommit(i))
}

// wrong returns the number of results that the prediction does not allow.
func (w *wanted) wrong() (n int) {
	for i, call := range w.f.Index.CallOfCommand {
		if call != nil && !w.late(i) && !w.Allows(i) {
			n++
		}
	}
	return n + lists.Count(w.nodes(), func(c finding.Finding) bool { return c.Verdict != result.Pass })
}

// Excused reports whether nobody could execute a command in time: it needed a cluster without a quorum, or an item that
// has to stay locked. Unknown is then an honest answer, whatever became of the command.
func (w *wanted) Excused(i int) bool {
	c := w.f.Index.CallOfCommand[i]
	if c == nil {
		return false
	}
	notInTime := !c.Outcome.Definite() || c.Resolved && w.late(i)
	if notInTime && w.f.Strict.LacksQuorum(i) {
		return true
	}
	return w.f.MayHaveMetLock(c) || w.f.mayShowOnReceiver(c)
}

func liveText(live bool) string {
	if live {
		return "live"
	}
	return "not live"
}

// failedLeaders returns the nodes that each executed LF failed, by its position among
// the commands.
func failedLeaders(set *record.Set) map[int][]string {
	out := map[int][]string{}
	for i, e := range set.Executed() {
		if faults.Does(e.CommandKind(), faults.AtLeader) {
			out[i] = e.Nodes
		}
	}
	return out
}

func (w *wanted) Allows(i int) bool {
	return w.f.AllowsCall(w.Oracle, i, w.f.Index.CallOfCommand[i])
}

// commands checks every command. open has the commands that reached their deadline.
func (w *wanted) commands(open map[int]bool) []finding.Finding {
	var passed, failed []finding.Finding
	good, total := 0, 0
	for i, call := range w.f.Index.CallOfCommand {
		if call == nil {
			continue
		}
		total++
		ok := w.Allows(i)
		if ok && !open[i] || w.Excused(i) {
			good++
			w.propagate(i)
			if good <= maxSingle {
				c := w.check(i)
				if !call.Outcome.Definite() {
					c.Add("%s", w.settledText(call))
				}
				passed = append(passed, c)
			}
			continue
		}
		c := w.check(i)
		w.explain(&c, i, open[i])
		failed = append(failed, c)
	}
	if total > maxSingle {
		passed = nil
		if good > 0 {
			passed = []finding.Finding{finding.New(onboth.KindOutcome, result.Pass, finding.Words("as predicted"), finding.Words("%d of %d commands", good, total), "").Titled("*")}
		}
	}
	return append(finding.Limit(failed, "commands with a wrong outcome"), passed...)
}

// settledText says what became of a command without a known outcome.
func (w *wanted) settledText(c *record.Call) string {
	switch {
	case c.Kind == "read":
		return "it was not answered, and could not be"
	case w.f.InferredOutcomes[c] == outcome.Committed:
		return "by the final balances it was committed"
	case w.f.InferredOutcomes[c] == outcome.Failed:
		return "by the final balances it did not happen"
	}
	return "its cluster had no quorum, so nobody could know"
}

// check returns a check with the expected and the actual outcome of a command.
func (w *wanted) check(i int) finding.Finding {
	call, x := w.f.Index.CallOfCommand[i], &w.Oracle.Commands[i]
	c := finding.Finding{Kind: onboth.KindOutcome, Verdict: result.Pass}.OnCommand(&call.Command)
	var wants []string
	for _, o := range x.Outcomes {
		switch {
		case o == outcome.Unknown:
		case o == outcome.Value:
			c.Kind = kindValue
			values := x.Values
			if at, known := w.Oracle.At(i, call.Node); known {
				values = at
			}
			wants = append(wants, values.String())
		default:
			wants = append(wants, string(o))
		}
	}
	c.Wanted, c.Seen = finding.Words("%s", strings.Join(wants, " or ")), finding.Answered(call.Outcome)
	if call.Outcome == outcome.Value {
		c.Kind, c.Seen = kindValue, finding.Number(call.Value)
	}
	return c
}

// explain adds to a check why the outcome of a command is wrong, or why that is unknown.
func (w *wanted) explain(c *finding.Finding, i int, open bool) {
	call := w.f.Index.CallOfCommand[i]
	line := call.Command.Line
	c.Difference = finding.Say("want %s, got %s", c.Wanted, c.Seen)
	c.Message = finding.Say("line %d %s: want %s (%s), got %s", line, call.Command.Text, c.Wanted, w.Oracle.Why(i), c.Seen)
	if call.Node != "" {
		c.Nodes = []string{call.Node}
		c.Add(" from %s", call.Node)
	}
	c.Add("%s", sentence.InBrackets(call.Message))
	if open || !call.Outcome.Definite() {
		c.Verdict = result.Unknown
		why, hint := "it reached its deadline", slowHint
		if call.Errored {
			why, hint = "a node answered with an error", ""
		} else if call.Disturbed {
			why, hint = "a cluster was not ready yet", "; the nodes were slow, as on a busy machine"
		}
		c.Message = finding.Say("line %d %s: %s, because %s; its outcome and everything that depends on it are not checked", line, call.Command.Text, c.Seen, why)
		c.Add("%s", sentence.InBrackets(call.Message))
		c.Add("%s", hint)
		if call.Outcome.Definite() && w.Allows(i) { // the prediction has been widened to allow it
			c.Wanted = finding.Words("a result in time")
			c.Difference = finding.Say("%s, because %s", c.Seen, why)
		}
		return
	}
	c.Verdict = result.Fail
	if dead := w.clusterWithoutNodes(call); dead != "" && (call.Outcome == outcome.Aborted || call.Outcome == outcome.Unavailable) {
		c.Verdict = result.Unknown
		c.Add("; nodes of %s failed unexpectedly", dead)
		return
	}
	if p := w.f.behindAtBarrier(call); p != nil {
		c.Excuse(p)
		return
	}
	c.Rule = rule(w.Oracle.Commands[i], call)
	if c.Rule != "" {
		c.Add(": %s", c.Rule)
	}
	for _, item := range call.Command.Items() {
		if _, known := w.FirstWrong[item]; !known && call.Kind != "read" {
			w.FirstWrong[item] = line
		}
	}
}

// propagate marks the second item of a transfer as possibly wrong if the first one is. A transfer
// that did not commit may have had to, but changed nothing for its sender.
func (w *wanted) propagate(i int) {
	call := w.f.Index.CallOfCommand[i]
	if call.Command.Kind != testset.Transfer {
		return
	}
	from, fromKnown := w.FirstWrong[call.Command.From]
	to, toKnown := w.FirstWrong[call.Command.To]
	if fromKnown && !toKnown {
		w.FirstWrong[call.Command.To] = from
	} else if toKnown && !fromKnown && call.Outcome == outcome.Committed {
		w.FirstWrong[call.Command.From] = to
	}
}

// AfterWrong reports whether an earlier command with a wrong outcome used an item of a call. What
// the call came to may then be a consequence.
func (w *wanted) AfterWrong(c *record.Call) bool {
	return slices.ContainsFunc(c.Command.Items(), func(item int64) bool {
		line, wrong := w.FirstWrong[item]
		return wrong && line < c.Command.Line
	})
}

// clusterWithoutNodes names a cluster of a call that must have a quorum at the end and
// whose nodes do not answer.
func (w *wanted) clusterWithoutNodes(c *record.Call) string {
	for _, item := range c.Command.Items() {
		if at, ok := w.f.Index.OwnerAtEnd(item); ok && w.f.HasQuorum[at] && !w.f.available[at] {
			return w.f.Index.Topology.Clusters[at].ID
		}
	}
	return ""
}

// rule returns the rule of the protocol that an outcome breaks.
func rule(x oracle.Expected, c *record.Call) string {
	may := func(o outcome.Outcome) bool { return slices.Contains(x.Outcomes, o) }
	switch c.Outcome {
	case outcome.Committed:
		switch {
		case may(outcome.InsufficientFunds):
			return "a transfer is committed only if the sender has the money at its place in the log"
		case may(outcome.Invalid):
			return "an invalid command is never executed"
		}
		return "a transfer commits only with a majority in every cluster involved"
	case outcome.Value:
		if may(outcome.Value) {
			return levelRules[c.Command.Level]
		}
		return "a read is answered only by a leader that is in contact with a quorum"
	case outcome.InsufficientFunds:
		return "insufficient_funds requires that the balance is too low at the transfer's place in the log"
	case outcome.Failed:
		return "a transfer fails only if the sender lacks the money or a cluster has no majority"
	case outcome.Aborted:
		if may(outcome.Committed) {
			return "two-phase commit aborts only if the receiver's cluster is unreachable or a lock is not granted in time"
		}
	case outcome.Unavailable:
		if c.Command.Level == testset.Eventual {
			return "any live node answers an eventual read, also without a majority"
		}
		return "unavailable is returned only if a cluster has no leader with a majority"
	case outcome.Invalid:
		return "invalid is returned only for invalid commands"
	}
	return ""
}
