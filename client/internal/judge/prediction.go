package judge

import (
	"maps"
	"slices"
	"strings"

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
	f *facts
	e *oracle.Expectation
	// firstWrong is, by item, the first line with a wrong outcome that may have changed
	// it.
	firstWrong map[int64]int
}

// notComparable returns the finding of a set that has no prediction.
func notComparable(format string, args ...any) *finding {
	return new(found(kindNotComparable, Unknown, words("run as written"), words("not comparable"), format, args...))
}

// predict asks the oracle about the set as it ran. If that is not possible, it returns the reason.
func (f *facts) predict() *finding {
	if missing := f.command[min(len(f.set.Calls), len(f.command)):]; len(missing) > 0 {
		return notComparable("%d commands of the set were not run, the first on line %d", len(missing), f.set.Set.Commands[missing[0]].Line)
	}
	w := &wanted{f: f, firstWrong: map[int64]int{}}
	opt := f.options()
	if err := w.predict(&opt); err != nil {
		return notComparable("the oracle cannot evaluate the set: %v", err)
	}
	// A transfer whose answer was unknown may have taken effect later than assumed. Leave
	// its outcome open if that explains more of the run.
	if len(f.unknowns) > 0 && w.wrong() > 0 {
		wider := *w
		options := opt
		options.Open = maps.Clone(opt.Open)
		for i, call := range w.f.call {
			if call != nil && call.Kind != "read" && !call.Outcome.Definite() {
				options.Open[i] = true
			}
		}
		if len(options.Open) > len(opt.Open) && wider.predict(&options) == nil && wider.wrong() < w.wrong() {
			w, opt = &wider, options
		}
	}
	for _, id := range f.top.Nodes() {
		if live, sure := w.e.Live(id.ID); sure && live != slices.Contains(f.set.LiveAtEnd, id.ID) {
			return notComparable("at the end node %s is %s according to the test set, but %s in the run", id.ID, liveText(live), liveText(!live))
		}
	}
	f.predicted, f.open, f.fair = w, opt.Open, w.e
	return nil
}

// oracle compares the set with the outcomes that the oracle predicts from the test set.
func (f *facts) oracle() []finding {
	if reason := f.predict(); reason != nil {
		return []finding{*reason}
	}
	w, opt := f.predicted, f.options()
	opt.Open = f.open
	excused := map[int]bool{}
	for i := range opt.Open {
		if w.excused(i) {
			excused[i] = true
		}
	}
	if len(excused) < len(opt.Open) {
		opt.Open = excused
		e, err := oracle.Expect(&f.set.Set, f.top, opt)
		if err != nil {
			return []finding{*notComparable("the oracle cannot evaluate the set: %v", err)}
		}
		f.fair = e
	}
	return slices.Concat(w.commands(f.open), f.levels(), w.nodes())
}

// predict asks the oracle. If a command reached its deadline and has an unexpected outcome,
// its outcome is left open in opt. That changes what the other commands may return, so
// predict repeats until nothing changes.
func (w *wanted) predict(opt *oracle.Options) error {
	for {
		e, err := oracle.Expect(&w.f.set.Set, w.f.top, *opt)
		if err != nil {
			return err
		}
		if w.e = e; w.f.strict == nil {
			w.f.strict = e
			w.unanswered()
		}
		before := len(opt.Open)
		for i, call := range w.f.call {
			if call != nil && w.late(i) && !w.allows(i) {
				opt.Open[i] = true
			}
		}
		if len(opt.Open) == before {
			return nil
		}
		if before > 0 { // still changing: open all commands that reached their deadline
			for i, call := range w.f.call {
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
	for i, call := range w.f.call {
		switch {
		case call == nil || call.Kind == "read" || w.f.strict.LacksQuorum(i):
		case call.Outcome.Definite():
			definite[call.Kind]++
		default:
			open[call.Kind] = append(open[call.Kind], call)
		}
	}
	for kind, calls := range open {
		if len(calls) > max(definite[kind], 1) {
			for _, call := range calls {
				delete(w.f.settled, call)
			}
		}
	}
}

// late reports whether the outcome of a command may be the consequence of its deadline. A
// commit is not if the clusters never had a quorum from then on.
func (w *wanted) late(i int) bool {
	call := w.f.call[i]
	return w.f.timedOut(call) && (call.Outcome != outcome.Committed || w.f.strict.MayCommit(i))
}

// wrong returns the number of results that the prediction does not allow.
func (w *wanted) wrong() (n int) {
	for i, call := range w.f.call {
		if call != nil && !w.late(i) && !w.allows(i) {
			n++
		}
	}
	return n + countOf(w.nodes(), func(c finding) bool { return c.verdict != Pass })
}

// excused reports whether nobody could answer a command in time, since it needed a cluster
// without a quorum. Unknown is then an honest answer, whatever became of the command.
func (w *wanted) excused(i int) bool {
	c := w.f.call[i]
	return c != nil && (!c.Outcome.Definite() || c.Resolved && w.late(i)) && w.f.strict.LacksQuorum(i)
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
	events := set.Events
	for i := range set.Set.Commands {
		if set.Set.Commands[i].Kind != testset.LeaderFail {
			continue
		}
		at := slices.IndexFunc(events, func(e record.Event) bool { return e.Kind == record.LeaderFailed })
		if at < 0 {
			break // the set ended before this one
		}
		out[i], events = events[at].Nodes, events[at+1:]
	}
	return out
}

func (w *wanted) allows(i int) bool {
	return w.f.allowsCall(w.e, i, w.f.call[i])
}

// commands checks every command. open has the commands that reached their deadline.
func (w *wanted) commands(open map[int]bool) []finding {
	var passed, failed []finding
	good, total := 0, 0
	for i, call := range w.f.call {
		if call == nil {
			continue
		}
		total++
		ok := w.allows(i)
		if ok && !open[i] || w.excused(i) {
			good++
			w.propagate(i)
			if good <= maxSingle {
				c := w.check(i)
				if !call.Outcome.Definite() {
					c.add("%s", w.settledText(call))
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
			passed = []finding{found(kindOutcome, Pass, words("as predicted"), words("%d of %d commands", good, total), "").titled("*")}
		}
	}
	return append(limited(failed, "commands with a wrong outcome"), passed...)
}

// settledText says what became of a command without a known outcome.
func (w *wanted) settledText(c *record.Call) string {
	switch {
	case c.Kind == "read":
		return "it was not answered, and could not be"
	case w.f.settled[c] == outcome.Committed:
		return "by the final balances it was committed"
	case w.f.settled[c] == outcome.Failed:
		return "by the final balances it did not happen"
	}
	return "its cluster had no quorum, so nobody could know"
}

// check returns a check with the expected and the actual outcome of a command.
func (w *wanted) check(i int) finding {
	call, x := w.f.call[i], &w.e.Commands[i]
	c := finding{kind: kindOutcome, verdict: Pass}.onCommand(&call.Command)
	var wants []string
	for _, o := range x.Outcomes {
		switch {
		case o == outcome.Unknown:
		case o == outcome.Value:
			c.kind = kindValue
			values := x.Values
			if at, known := w.e.At(i, call.Node); known {
				values = at
			}
			wants = append(wants, values.String())
		default:
			wants = append(wants, string(o))
		}
	}
	c.wanted, c.seen = words("%s", strings.Join(wants, " or ")), answered(call.Outcome)
	if call.Outcome == outcome.Value {
		c.kind, c.seen = kindValue, number(call.Value)
	}
	return c
}

// explain adds to a check why the outcome of a command is wrong, or why that is unknown.
func (w *wanted) explain(c *finding, i int, open bool) {
	call := w.f.call[i]
	line := call.Command.Line
	c.difference = say("want %s, got %s", c.wanted, c.seen)
	c.message = say("line %d %s: want %s (%s), got %s", line, call.Command.Text, c.wanted, w.e.Why(i), c.seen)
	if call.Node != "" {
		c.nodes = []string{call.Node}
		c.add(" from %s", call.Node)
	}
	c.add("%s", inBrackets(call.Message))
	if open || !call.Outcome.Definite() {
		c.verdict = Unknown
		why, hint := "it reached its deadline", slowHint
		if call.Errored {
			why, hint = "a node answered with an error", ""
		} else if call.Disturbed {
			why, hint = "a cluster was not ready yet", "; the nodes were slow, as on a busy machine"
		}
		c.message = say("line %d %s: %s, because %s; its outcome and everything that depends on it are not checked", line, call.Command.Text, c.seen, why)
		c.add("%s", inBrackets(call.Message))
		c.add("%s", hint)
		if call.Outcome.Definite() && w.allows(i) { // the prediction has been widened to allow it
			c.wanted = words("a result in time")
			c.difference = say("%s, because %s", c.seen, why)
		}
		return
	}
	c.verdict = Fail
	if dead := w.clusterWithoutNodes(call); dead != "" && (call.Outcome == outcome.Aborted || call.Outcome == outcome.Unavailable) {
		c.verdict = Unknown
		c.add("; nodes of %s failed unexpectedly", dead)
		return
	}
	if p := w.f.behindAtBarrier(call); p != nil {
		c.excuse(p)
		return
	}
	c.rule = rule(w.e.Commands[i], call)
	if c.rule != "" {
		c.add(": %s", c.rule)
	}
	for _, item := range call.Command.Items() {
		if _, known := w.firstWrong[item]; !known && call.Kind != "read" {
			w.firstWrong[item] = line
		}
	}
}

// propagate marks the second item of a transfer as possibly wrong if the first one is. A transfer
// that did not commit may have had to, but changed nothing for its sender.
func (w *wanted) propagate(i int) {
	call := w.f.call[i]
	if call.Command.Kind != testset.Transfer {
		return
	}
	from, fromKnown := w.firstWrong[call.Command.From]
	to, toKnown := w.firstWrong[call.Command.To]
	if fromKnown && !toKnown {
		w.firstWrong[call.Command.To] = from
	} else if toKnown && !fromKnown && call.Outcome == outcome.Committed {
		w.firstWrong[call.Command.From] = to
	}
}

// afterWrong reports whether an earlier command with a wrong outcome used an item of a call. What
// the call came to may then be a consequence.
func (w *wanted) afterWrong(c *record.Call) bool {
	return slices.ContainsFunc(c.Command.Items(), func(item int64) bool {
		line, wrong := w.firstWrong[item]
		return wrong && line < c.Command.Line
	})
}

// clusterWithoutNodes names a cluster of a call that must have a quorum at the end and
// whose nodes do not answer.
func (w *wanted) clusterWithoutNodes(c *record.Call) string {
	for _, item := range c.Command.Items() {
		if at, ok := w.f.cluster(item); ok && w.f.quorum[at] && !w.f.available[at] {
			return w.f.top.Clusters[at].ID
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
