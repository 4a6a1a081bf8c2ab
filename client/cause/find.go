package cause

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/oracle"
	"paxbank/client/owners"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// MaxCauses is the number of causes that Find returns at most. More would hide the one to
// begin with.
const MaxCauses = 3

// Find sets v.Causes to the causes of the checks in v that did not pass. set and expected
// are those that v was made from.
func Find(set *record.Set, expected []testset.Expectation, v *check.SetVerdict) {
	find(set, expected, v, nil)
}

// find is Find without the diagnoses that are refuted.
func find(set *record.Set, expected []testset.Expectation, v *check.SetVerdict, refuted map[*mistake]bool) {
	v.Causes = nil
	var open []int
	for i := range v.Checks {
		if v.Checks[i].Verdict != check.Pass {
			open = append(open, i)
		}
	}
	if len(open) == 0 || v.Checks[open[0]].Check == check.CheckRules || set.Skipped || set.Unfinished == record.Interrupted {
		return
	}
	if set.Set.Midflight() {
		v.Causes = midflight(set, v, open)
		return
	}
	if set = set.Undisputed(expected); set.Console != nil {
		v.Causes = console(set, v, open)
		return
	}
	var s *search
	var causes []check.Cause
	left := open
	// If commands may take effect in any order, first accept every answer that some order
	// explains. If that leaves nothing to explain the failure, take the order of the file.
	for _, anyOrder := range [...]bool{true, false} {
		if anyOrder && set.Order != record.OrderFree {
			continue
		}
		s = &search{set: set, expected: expected, verdict: v, open: open, anyOrder: anyOrder, refuted: refuted}
		if !s.prepare() {
			if f := s.exits(); f != nil {
				causes, left = []check.Cause{s.cause(f, open)}, nil
			}
			break
		}
		s.broke()
		s.recoveries()
		s.moves()
		s.money()
		s.replicas()
		s.replies()
		s.leftovers()
		s.problems()
		if causes, left = s.attribute(); len(causes) > 0 {
			break
		}
	}
	v.Causes = s.complete(causes, left)
}

// search is the state of one call of Find.
type search struct {
	set      *record.Set
	expected []testset.Expectation
	verdict  *check.SetVerdict
	open     []int             // positions of the checks that did not pass
	anyOrder bool              // commands may take effect in any order
	refuted  map[*mistake]bool // by the sets of the run

	top     *topology.Topology
	owners  *owners.Map // which cluster has an item when
	time    *timeline
	want    *oracle.Expectation
	command []int            // by call: its position among the set's commands
	nodes   [][]*record.Node // by cluster
	cluster map[string]int   // by node
	excused map[string]bool  // nodes that came back, and rightly have not caught up yet
	named   [][]int64        // by cluster: the items that the set names, ascending
	isNamed map[int64]bool
	waiting map[string]map[int64]int64 // by node and item: changes that must wait

	found []*finding
	// What the findings are responsible for.
	blamed   []*finding         // by call: for its answer
	effects  [][]effect         // by call: for changes of balances
	start    map[int64][]effect // by item: for its balance at the start; only sender is used
	arrivals []arrival          // balances that changed when items moved
	happened []bool             // by call with an unknown outcome: it took effect
	doubtful map[string]bool    // nodes that report two balances for an item
	settled  map[string]bool    // nodes whose balances are explained
	began    bool               // beginnings was tried
	idleIn   map[question]bool  // the answers of headless

	asRecorded *world // the model with all mistakes
}

// finding is a mistake and where it shows.
type finding struct {
	*mistake
	// title and rule are used instead of the mistake's, if they are set.
	title, rule string
	calls       []int // ascending
	nodes       []string
	items       []int64                    // ascending
	lag         map[string]map[int64]int64 // by node and item: differences from its cluster
	differ      map[string][]int           // by node: transfers that made the differences
	left        []string                   // nodes on which locks or records remain
	violations  []int
	problems    []int
	audits      []int
	headless    []headless
	checks      []int // that say themselves which rule is broken
	line        int   // where it shows if no call does
	evidence    string
}

// prepare indexes the set. It returns false if the record is too incomplete to replay it.
func (s *search) prepare() bool {
	set := s.set
	if set.Unfinished != "" || set.Topology == nil {
		return false
	}
	s.top, s.owners = set.Topology, set.Owners()
	for i := range set.Set.Commands {
		if !set.Set.Commands[i].Marker() {
			s.command = append(s.command, i)
		}
	}
	if len(s.command) != len(set.Calls) {
		return false
	}
	if s.want = check.Predict(set); s.want == nil {
		return false
	}
	s.time = timelineOf(set)
	s.cluster, s.nodes, s.excused = map[string]int{}, make([][]*record.Node, len(s.top.Clusters)), map[string]bool{}
	for c, cl := range s.top.Clusters {
		for _, n := range cl.Nodes {
			s.cluster[n.ID] = c
			if s.want.Late(n.ID) && !slices.ContainsFunc(s.open, func(i int) bool { return slices.Contains(s.verdict.Checks[i].Nodes, n.ID) }) {
				s.excused[n.ID], s.time.span[n.ID] = true, span{unknown: true}
			}
		}
	}
	s.waiting = map[string]map[int64]int64{}
	for i := range set.Nodes {
		n := &set.Nodes[i]
		c, ok := s.cluster[n.ID]
		if !ok {
			continue
		}
		s.nodes[c] = append(s.nodes[c], n)
		s.waiting[n.ID] = s.undecided(n)
	}
	s.named, s.isNamed = make([][]int64, len(s.top.Clusters)), map[int64]bool{}
	for _, item := range s.want.Items() {
		c, _ := s.home(item)
		s.named[c], s.isNamed[item] = append(s.named[c], item), true
	}
	s.blamed, s.effects, s.happened = make([]*finding, len(set.Calls)), make([][]effect, len(set.Calls)), make([]bool, len(set.Calls))
	s.start, s.doubtful, s.settled, s.idleIn = map[int64][]effect{}, map[string]bool{}, map[string]bool{}, map[question]bool{}
	return true
}

// initial returns the balance of an item at the start of the set.
func (s *search) initial(item int64) int64 {
	if b, ok := s.set.StartBalances[item]; ok {
		return b
	}
	return s.top.Balance(item)
}

func (s *search) node(id string) *record.Node {
	for i := range s.set.Nodes {
		if s.set.Nodes[i].ID == id {
			return &s.set.Nodes[i]
		}
	}
	return nil
}

// finding returns a new finding that does not count yet.
func (s *search) finding(m *mistake) *finding {
	return &finding{mistake: m, lag: map[string]map[int64]int64{}, differ: map[string][]int{}}
}

func (s *search) keep(f *finding) { s.found = append(s.found, f) }

// known returns the finding of a mistake, or nil.
func (s *search) known(m *mistake) *finding {
	for _, f := range s.found {
		if f.mistake == m {
			return f
		}
	}
	return nil
}

// of returns the finding of a mistake, new if there is none.
func (s *search) of(m *mistake) *finding {
	f := s.known(m)
	if f == nil {
		f = s.finding(m)
		s.keep(f)
	}
	return f
}

func (f *finding) addNode(id string) {
	if !slices.Contains(f.nodes, id) {
		f.nodes = append(f.nodes, id)
	}
}

func (f *finding) addCalls(calls []int) { f.calls = merged(f.calls, calls) }

func (f *finding) addItems(items []int64) { f.items = merged(f.items, items) }

// merged returns the union of two lists, ascending.
func merged[T cmp.Ordered](a, b []T) []T {
	if len(a) > 0 && len(b) == 1 && b[0] > a[len(a)-1] {
		return append(a, b[0]) // the usual case, without a copy
	}
	out := slices.Concat(a, b)
	slices.Sort(out)
	return slices.Compact(out)
}

// maxFindings limits the findings that are tested one by one.
const maxFindings = 12

// attribute finds out which checks follow from which finding. It returns the causes, the one
// that explains most first, and the checks that none explains.
func (s *search) attribute() (causes []check.Cause, open []int) {
	type ranked struct {
		*finding
		gain, line int
	}
	var order []ranked
	for _, f := range s.found {
		r := ranked{finding: f, line: s.firstLine(f)}
		if len(s.set.Calls) <= manyCalls && len(s.found) <= maxFindings {
			r.gain = len(s.open) - len(s.failing(s.open, func(other *finding) bool { return other != f }))
		} else {
			r.gain = len(f.calls) + len(f.items)
		}
		order = append(order, r)
	}
	slices.SortStableFunc(order, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(b.gain, a.gain), cmp.Compare(a.line, b.line))
	})
	gone := map[*finding]bool{}
	open = s.open
	for _, r := range order {
		if len(open) == 0 {
			break
		}
		gone[r.finding] = true
		left := s.failing(open, func(f *finding) bool { return !gone[f] })
		if len(left) < len(open) {
			follow := slices.DeleteFunc(slices.Clone(open), func(i int) bool { return slices.Contains(left, i) })
			causes = append(causes, s.cause(r.finding, follow))
		}
		open = left
	}
	if len(causes) == 0 && len(open) == 1 && s.verdict.Checks[open[0]].Check == "serialisable" {
		// The prediction allows more than the answers of this run leave possible.
		for _, r := range order {
			if slices.ContainsFunc(r.calls, func(i int) bool { return slices.Contains(s.verdict.Checks[open[0]].Lines, s.set.Calls[i].Command.Line) }) {
				return []check.Cause{s.cause(r.finding, open)}, nil
			}
		}
	}
	return causes, open
}

// failing returns those of the checks that would still not pass if only the mistakes that
// kept allows had happened.
func (s *search) failing(checks []int, kept func(*finding) bool) []int {
	v := check.Quick(s.repaired(kept), s.expected)
	still := map[string]bool{}
	for i := range v.Checks {
		if v.Checks[i].Verdict != check.Pass {
			still[subject(&v.Checks[i])] = true
		}
	}
	var out []int
	for _, i := range checks {
		if c := &s.verdict.Checks[i]; (still[subject(c)] || c.Check == "serialisable") && !s.explained(i, kept) {
			out = append(out, i)
		}
	}
	return out
}

// subject identifies what a check is about, whatever it found.
func subject(c *check.Check) string {
	target := c.Target
	if c.Source == check.SourceOracle && c.Check == testset.CheckBalance {
		target, _, _ = strings.Cut(target, "@") // the nodes are those that differ
	}
	if c.Check == "run" {
		target = c.Message
	}
	name := c.Check
	if c.Source == check.SourceOracle && name == testset.CheckValue {
		name = testset.CheckOutcome // which of both depends on the answer
	}
	return c.Source + " " + name + " " + target
}

// complete adds the checks that no finding explains. A history without a serial order is
// always a consequence, if there is anything else.
func (s *search) complete(causes []check.Cause, open []int) []check.Cause {
	if len(causes) > 0 {
		open = slices.DeleteFunc(slices.Clone(open), func(i int) bool {
			if s.verdict.Checks[i].Check != "serialisable" {
				return false
			}
			causes[0].Checks = append(causes[0].Checks, i)
			return true
		})
	}
	// The views show elections, which these mistakes cause or prevent.
	if len(causes) > 0 && slices.ContainsFunc(slices.Concat(unresponsive, []*mistake{ignored, noMajority, keepsLeading}), func(m *mistake) bool { return m.name == causes[0].Name }) {
		open = slices.DeleteFunc(slices.Clone(open), func(i int) bool {
			if s.verdict.Checks[i].Check != testset.CheckViews {
				return false
			}
			causes[0].Checks = append(causes[0].Checks, i)
			return true
		})
	}
	failed := slices.ContainsFunc(open, func(i int) bool { return s.verdict.Checks[i].Verdict == check.Fail })
	if len(open) > 0 && (failed || len(causes) == 0) {
		rest := s.other(open)
		if same := slices.IndexFunc(causes, func(c check.Cause) bool { return c.Name == rest.Name }); same >= 0 {
			causes[same].Checks = append(causes[same].Checks, open...)
		} else {
			causes = append(causes, rest)
		}
	}
	if len(causes) > MaxCauses {
		rest := &causes[MaxCauses-1]
		for _, c := range causes[MaxCauses:] {
			rest.Checks = append(rest.Checks, c.Checks...)
		}
		rest.Name, rest.Title, rest.Rule = "other", "other checks do not pass either", ""
		causes = causes[:MaxCauses]
	}
	return causes
}
