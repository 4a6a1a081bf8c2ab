package causes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// MaxCauses is the number of causes that a set has at most. More would hide the one to
// begin with.
const MaxCauses = 3

// inquiry looks for the causes of a judgement.
type inquiry struct{ *examine.Judgement }

// Of explains the findings that did not pass.
func Of(j *examine.Judgement) []result.Cause { return inquiry{j}.causes(nil) }

// causes explains the findings that did not pass, without the mistakes that are refuted.
func (j inquiry) causes(refuted map[*mistake]bool) []result.Cause {
	var open []int
	for i := range j.Findings {
		if j.Findings[i].Verdict != result.Pass {
			open = append(open, i)
		}
	}
	set := j.Set
	switch {
	case len(open) == 0, j.Findings[open[0]].Kind == onconsole.KindLocalExecution, set.Skipped, set.CutShort():
		return nil
	case j.Findings[open[0]].Kind == onboth.KindFewCommitted && finding.Fails(j.Findings[open[0]]):
		return []result.Cause{{Name: fewCommitted.Name, Title: fewCommitted.Title, Rule: fewCommitted.Rule, Evidence: j.Findings[open[0]].ShortText(), Checks: open}}
	case set.Set.Midflight() && j.Verdict != result.Fail && len(set.Crashed) == 0:
		return nil // the first check gives the reason
	case set.Console != nil:
		return j.consoleCauses(open)
	}
	var s *causeSearch
	var causes []result.Cause
	left := open
	// If commands may take effect in any order, first accept every answer that some order
	// explains. If that leaves nothing to explain the failure, take the order of the file.
	for _, anyOrder := range [...]bool{true, false} {
		if anyOrder && (set.Order != record.OrderFree || set.Midflight != nil) {
			continue
		}
		s = j.newCauseSearch(open)
		s.anyOrder, s.refuted = anyOrder, refuted
		if !s.prepare() {
			if f := s.exits(); f != nil {
				causes, left = []result.Cause{s.cause(f, open)}, nil
			}
			break
		}
		s.broke()
		s.missingAborts()
		s.recoveries()
		s.moves()
		s.money()
		s.errors = s.errorsByItem()
		s.replicas()
		s.replies()
		s.leftovers()
		s.problems()
		if causes, left = s.attribute(); len(causes) > 0 {
			break
		}
	}
	return j.withoutGuesses(s.namedByMarks(s.complete(causes, left)))
}

// withoutGuesses withdraws the causes that explain no failed finding, unless they only say what was seen: that the
// bank did not answer. A slow machine explains the others as well as the mistake does.
func (j inquiry) withoutGuesses(causes []result.Cause) (shown []result.Cause) {
	seen := slices.Concat(unresponsive, []*mistake{lateLeader, nothing, unread, noShards, notStarted, noState})
	var rest []int
	for _, c := range causes {
		failed := slices.ContainsFunc(c.Checks, func(i int) bool { return finding.Fails(j.Findings[i]) })
		if failed || slices.ContainsFunc(seen, func(m *mistake) bool { return m.Name == c.Name }) {
			shown = append(shown, c)
		} else {
			rest = append(rest, c.Checks...)
		}
	}
	if len(shown) > 0 || len(rest) == 0 {
		return shown
	}
	return []result.Cause{{Name: notSettled.Name, Title: notSettled.Title, Evidence: sentence.Clip(j.Findings[rest[0]].Message.String() + j.Findings[rest[0]].Quote.String()), Checks: rest}}
}

func (j inquiry) newCauseSearch(open []int) *causeSearch {
	return &causeSearch{Index: indexed.New(j.Set), rows: j.Rows, findings: j.Findings, statements: j.Statements, open: open}
}

// causeSearch explains the findings of a set that ran on nodes. It replays the commands on a simple
// model of the bank, following the answers that the nodes gave, and explains the balances that differ by
// transfers that changed them wrongly in one way. So a refusal that is right after a wrong debit is no
// second mistake.
//
// Which findings follow from a mistake is tested: the record is changed as if the mistake had not
// happened, and examined again.
type causeSearch struct {
	*indexed.Index
	rows       []testset.Expectation
	findings   []finding.Finding
	statements []result.Statement
	open       []int             // positions of the findings that did not pass
	passed     bool              // the set did, and serves to refute the causes of others
	anyOrder   bool              // commands may take effect in any order
	refuted    map[*mistake]bool // by the sets of the run

	time    *indexed.Timeline
	want    *oracle.Expectation
	excused map[string]bool // nodes that came back, and rightly have not caught up yet
	named   [][]int64       // by cluster: the items that the set names, ascending
	isNamed map[int64]bool
	waiting map[string]map[int64]int64 // by node and item: changes that must wait

	found []*diagnosis
	// What the diagnoses are responsible for.
	blamed   []*diagnosis         // by call: for its answer
	effects  [][]effect           // by call: for changes of balances
	start    map[int64][]effect   // by item: for its balance at the start; only sender is used
	errors   map[int64]*diagnosis // the same by item
	arrivals []arrival            // balances that changed when items moved
	happened []bool               // by call with an unknown outcome: it took effect
	doubtful map[string]bool      // nodes that report two balances for an item
	settled  map[string]bool      // nodes whose balances are explained
	began    bool                 // beginnings was tried
	misreads []*mistake           // the answers of misread
	idleIn   map[[2]int]bool      // the answers of headless

	asRecorded *world // the model with all mistakes
	gathered   *onnodes.Evidence
}

func (s *causeSearch) facts() *onnodes.Evidence {
	if s.gathered == nil {
		s.gathered = onnodes.Gather(s.Set)
	}
	return s.gathered
}

// diagnosis is a mistake and where it shows.
type diagnosis struct {
	*mistake
	// title and rule are used instead of the mistake's, if they are set.
	title, rule string
	// suspects are the mistakes that explain the balances equally well, if there are several.
	suspects   []*mistake
	why        []claim // for the mistake or its suspects
	certain    []int   // the calls that every explanation blames
	calls      []int   // ascending
	nodes      []string
	items      []int64                    // ascending
	lag        map[string]map[int64]int64 // by node and item: differences from its cluster
	left       []string                   // nodes on which locks or records remain
	violations []int
	problems   []int
	audits     []int
	headless   map[int]int // by call: the cluster that had no leader
	checks     []int       // that say themselves which rule is broken
	line       int         // where it shows if no call does
	evidence   string
}

// prepare returns false if the record is too incomplete to replay it.
func (s *causeSearch) prepare() bool {
	set := s.Set
	if set.Unfinished != "" {
		return false
	}
	if len(s.CommandOfCall) != len(set.Calls) {
		return false
	}
	s.time, s.excused, s.waiting = s.Timeline(), map[string]bool{}, map[string]map[int64]int64{}
	s.named, s.isNamed = make([][]int64, len(s.Topology.Clusters)), map[int64]bool{}
	for i := range set.Calls {
		for _, item := range set.Calls[i].Command.Items() {
			s.isNamed[item] = true
		}
	}
	for _, item := range slices.Sorted(maps.Keys(s.isNamed)) {
		if c, ok := s.OwnerAtEnd(item); ok {
			s.named[c] = append(s.named[c], item)
		}
	}
	if !s.interrupted() {
		s.want = examine.Predict(set)
	}
	// After a crash in mid-flight, the other nodes may only have failed without that one.
	if s.want == nil && (!s.interrupted() || len(set.Crashed) > 0) {
		return false
	}
	for id := range s.ClusterOfNode {
		if slices.Contains(s.facts().MayLag, id) || s.keptWaiting(id) {
			wrong := slices.ContainsFunc(s.open, func(i int) bool { return slices.Contains(s.findings[i].Nodes, id) })
			s.excused[id], s.time.Span[id] = true, indexed.Span{To: s.time.Span[id].To, Unknown: !wrong}
		}
	}
	for i := range set.Calls {
		if c := &set.Calls[i]; c.Outcome == outcome.Committed && slices.Contains(s.CutOff, c.Node) { // it may have applied that
			sp := s.time.Span[c.Node]
			sp.To = max(sp.To, i+1)
			s.time.Span[c.Node] = sp
		}
	}
	for i := range set.Nodes {
		s.waiting[set.Nodes[i].ID] = s.undecided(&set.Nodes[i])
	}
	s.blamed, s.effects, s.happened = make([]*diagnosis, len(set.Calls)), make([][]effect, len(set.Calls)), make([]bool, len(set.Calls))
	s.start, s.doubtful, s.settled, s.idleIn = map[int64][]effect{}, map[string]bool{}, map[string]bool{}, map[[2]int]bool{}
	return true
}

// diagnosis returns a new diagnosis that does not count yet.
func (s *causeSearch) diagnosis(m *mistake) *diagnosis {
	return &diagnosis{mistake: m, lag: map[string]map[int64]int64{}, headless: map[int]int{}}
}

func (s *causeSearch) keep(f *diagnosis) { s.found = append(s.found, f) }

// known returns the diagnosis of a mistake, or nil.
func (s *causeSearch) known(m *mistake) *diagnosis {
	for _, f := range s.found {
		if f.mistake == m {
			return f
		}
	}
	return nil
}

// of returns the diagnosis of a mistake, new if there is none.
func (s *causeSearch) of(m *mistake) *diagnosis {
	f := s.known(m)
	if f == nil {
		f = s.diagnosis(m)
		s.keep(f)
	}
	return f
}

func (f *diagnosis) addNode(id string) { f.nodes = lists.Including(f.nodes, id) }

func (f *diagnosis) addCalls(calls []int) { f.calls = lists.Merged(f.calls, calls) }

func (f *diagnosis) addItems(items []int64) { f.items = lists.Merged(f.items, items) }

// maxDiagnoses limits the diagnoses that are tested one by one.
const maxDiagnoses = 12

// attribute finds out which checks follow from which diagnosis. It returns the causes, the one
// that explains most first, and the checks that none explains.
func (s *causeSearch) attribute() (causes []result.Cause, open []int) {
	type ranked struct {
		*diagnosis
		gain, line int
	}
	var order []ranked
	for _, f := range s.found {
		r := ranked{diagnosis: f, line: s.firstLine(f)}
		if len(s.Set.Calls) <= ManyCalls && len(s.found) <= maxDiagnoses {
			r.gain = len(s.open) - len(s.failing(s.open, func(other *diagnosis) bool { return other != f }))
		} else {
			r.gain = len(f.calls) + len(f.items)
		}
		order = append(order, r)
	}
	slices.SortStableFunc(order, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(b.gain, a.gain), cmp.Compare(a.line, b.line))
	})
	gone := map[*diagnosis]bool{}
	open = s.open
	for _, r := range order {
		if len(open) == 0 {
			break
		}
		gone[r.diagnosis] = true
		left := s.failing(open, func(f *diagnosis) bool { return !gone[f] })
		if len(left) < len(open) {
			follow := slices.DeleteFunc(slices.Clone(open), func(i int) bool { return slices.Contains(left, i) })
			cause := s.cause(r.diagnosis, follow)
			cause.Consequences = len(follow)
			causes = append(causes, cause)
		}
		open = left
	}
	if s.interrupted() {
		slices.SortStableFunc(causes, func(a, b result.Cause) int { return cmp.Compare(s.harm(&b), s.harm(&a)) })
	}
	if len(causes) == 0 && len(open) == 1 && s.findings[open[0]].Kind == onnodes.KindSerialisable {
		// The prediction allows more than the answers of this run leave possible.
		for _, r := range order {
			if slices.ContainsFunc(r.calls, func(i int) bool { return slices.Contains(s.findings[open[0]].Lines, s.Set.Calls[i].Command.Line) }) {
				return []result.Cause{s.cause(r.diagnosis, open)}, nil
			}
		}
	}
	return causes, open
}

// failing returns those of the checks that would still not pass if only the mistakes that
// kept allows had happened.
func (s *causeSearch) failing(checks []int, kept func(*diagnosis) bool) []int {
	still := map[finding.Subject]bool{}
	for _, f := range examine.Set(s.repaired(kept), s.rows, 0).Findings {
		if f.Verdict != result.Pass {
			still[f.Subject()] = true
		}
	}
	return lists.Filtered(checks, func(i int) bool {
		c := &s.findings[i]
		return (still[c.Subject()] || c.Kind == onnodes.KindSerialisable) && !s.explained(i, kept)
	})
}

// follows reports whether a check that no repair removes is a consequence of a cause all the same.
func (s *causeSearch) follows(c *finding.Finding, from *result.Cause) bool {
	switch {
	case c.Row != nil && c.Row.Check == testset.CheckViews: // they show elections, which these mistakes cause or prevent
		return slices.ContainsFunc(slices.Concat(unresponsive, []*mistake{ignored, noMajority}), func(m *mistake) bool { return m.Name == from.Name })
	case c.Kind == onnodes.KindAgreement:
		return s.excused[c.Node]
	}
	return c.Kind == onnodes.KindSerialisable
}

// complete adds the checks that no diagnosis explains.
func (s *causeSearch) complete(causes []result.Cause, open []int) []result.Cause {
	open = slices.DeleteFunc(slices.Clone(open), func(i int) bool {
		if len(causes) == 0 || !s.follows(&s.findings[i], &causes[0]) {
			return false
		}
		causes[0].Checks = append(causes[0].Checks, i)
		return true
	})
	failed := slices.ContainsFunc(open, func(i int) bool { return s.findings[i].Verdict == result.Fail })
	if len(open) > 0 && (failed || len(causes) == 0) {
		rest := s.other(open)
		if same := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == rest.Name }); same >= 0 {
			causes[same].Checks = append(causes[same].Checks, open...)
		} else {
			causes = append(causes, rest)
		}
	}
	return atMost(causes, MaxCauses)
}

// atMost joins the causes from the n-th on into one.
func atMost(causes []result.Cause, n int) []result.Cause {
	if len(causes) <= n {
		return causes
	}
	rest := &causes[n-1]
	for _, c := range causes[n:] {
		rest.Checks = append(rest.Checks, c.Checks...)
	}
	rest.Name, rest.Title, rest.Rule, rest.Consequences = "other", "other checks do not pass either", "", 0
	return causes[:n]
}
