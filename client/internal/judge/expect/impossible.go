package expect

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Prospect says which rows of an expected file a right bank can meet in a set. The judge excuses rows by it, and
// the warnings about an expected file come from it.
type Prospect struct {
	record *record.Set // of which only the commands, the bank, the rules and the start are read
	set    *testset.Set
	top    *topology.Topology
	// predicted is nil if the results of the set are not predicted. Only rows about speed can be tested then.
	predicted *oracle.Expectation
	budget    int // steps that are left for the searches of all rows

	// These are made on first use: the results of inFileOrder and unobserved, and the positions of the commands
	// that a row may name.
	plain  *oracle.Expectation
	blank  *onconsole.Evidence
	byLine map[int][]int
	byText map[string][]int
	// targets are the results of testset.Set.Targets, made on first use.
	targets []string
}

// NewProspect returns the prospect of a set. predicted may be nil.
func NewProspect(set *record.Set, predicted *oracle.Expectation) *Prospect {
	return &Prospect{record: set, set: &set.Set, top: set.Topology, predicted: predicted, budget: onconsole.WitnessSteps}
}

// named returns the positions of the commands that a row of outcomes or values is about.
func (p *Prospect) named(e *testset.Expectation) []int {
	if p.byLine == nil {
		p.byLine, p.byText = map[int][]int{}, map[string][]int{}
		for i := range p.set.Commands {
			c := &p.set.Commands[i]
			p.byLine[c.Line] = append(p.byLine[c.Line], i)
			p.byText[c.Text] = append(p.byText[c.Text], i)
			p.byText["*"] = append(p.byText["*"], i)
		}
	}
	candidates := slices.Concat(p.byText[e.Target], p.byLine[e.TargetLine])
	return lists.Filtered(candidates, func(i int) bool { return e.Matches(p.set.Commands[i]) })
}

// Targets returns the names that `paxbank expect` gives to the commands that a row is about.
func (p *Prospect) Targets(e *testset.Expectation) (names []string) {
	if p.targets == nil {
		p.targets = p.set.Targets()
	}
	for _, i := range p.named(e) {
		names = append(names, p.targets[i])
	}
	return names
}

// Results returns all results that a correct bank may give for a row of balances, outcomes or values, as they are
// written in an expected file. REQUIRES: the set was predicted.
func (p *Prospect) Results(e *testset.Expectation) (results []string) {
	if e.Check == testset.CheckBalance {
		possible, known := p.predicted.Final(e.Item), true
		if e.Node != "" {
			possible, known = p.predicted.Balance(e.Node, e.Item)
		}
		if !known {
			return []string{">=0"}
		}
		return strings.Split(possible.Condition(), "|")
	}

	for _, i := range p.named(e) {
		x := &p.predicted.Commands[i]
		if e.Check == testset.CheckOutcome {
			for _, o := range x.Outcomes {
				results = lists.Including(results, string(o))
			}
		} else if slices.Contains(x.Outcomes, outcome.Value) {
			results = lists.Including(results, x.Values.Condition())
		}
	}
	return results
}

// Impossible returns why no correct bank meets a row, or "". Where it is not certain, it says nothing.
func (p *Prospect) Impossible(e *testset.Expectation) string {
	switch {
	case testset.Measured(e.Check):
		return p.speed(e)
	case p.predicted == nil || e.Check == testset.CheckViews || p.meets(e) != witness.Refuted:
		return ""
	}
	return p.whyWrong(e)
}

// Uncertain returns why a bank that elects only when it has to may miss a row that is not Impossible, or "".
func (p *Prospect) Uncertain(e *testset.Expectation) string {
	switch {
	case testset.Measured(e.Check), e.Check == testset.CheckViews && e.Points == 0: // the latter never fails
		return ""
	case p.predicted == nil:
		return "the results of the set are not known before it runs"
	case e.Check == testset.CheckViews:
		return p.views(e)
	case p.settledByRun(e) && p.against(opposite(e), p.predicted) == "":
		return "the result depends on who is elected, or on how an earlier set ends"
	case p.meets(e) == witness.Exhausted:
		return "the search for an execution that meets the row reached its limit of steps"
	}
	return ""
}

// against returns what a prediction has against a row, when each command or node is taken by itself, or "".
func (p *Prospect) against(e *testset.Expectation, predicted *oracle.Expectation) string {
	if e.Check == testset.CheckBalance {
		return p.balance(e, predicted)
	}
	return p.calls(e, predicted)
}

func (p *Prospect) speed(e *testset.Expectation) string {
	if why := e.Unmeasurable(); why != "" {
		return why
	}
	if !p.has(e.Target) {
		return "the set has no " + commandsMeant[e.Target]
	}
	succeeds := func(x oracle.Expected) bool {
		return slices.Contains(x.Outcomes, outcome.Committed) || slices.Contains(x.Outcomes, outcome.Value)
	}
	if e.Check == testset.CheckThroughput && p.predicted != nil && !e.Holds(0) && !slices.ContainsFunc(p.predicted.Commands, succeeds) {
		return "no command of the set can commit, so the throughput is 0"
	}
	return ""
}

// has reports whether the set may have a call of a kind; "" is any kind.
func (p *Prospect) has(kind string) bool {
	for i := range p.set.Commands {
		switch c := &p.set.Commands[i]; {
		case c.Kind.MovesItems():
			if kind != "read" {
				return true // items may be anywhere from here on
			}
		case c.Kind == testset.Read && (kind == "" || kind == "read"):
			return true
		case c.Kind == testset.Transfer && kind != "read":
			from, _ := p.top.Items.Cluster(c.From)
			to, _ := p.top.Items.Cluster(c.To)
			if kind == "" || (kind == "cross") == (from != to) {
				return true
			}
		}
	}
	return false
}

func (p *Prospect) calls(e *testset.Expectation, predicted *oracle.Expectation) string {
	named := p.named(e)
	if len(named) == 0 {
		return "the set has no such command"
	}
	for _, i := range named {
		if x := &predicted.Commands[i]; !mayCome(e, x) {
			return fate(&p.set.Commands[i], x)
		}
	}
	return ""
}

// balance tests the node that a row names, or else the replicas that have all that was committed.
func (p *Prospect) balance(e *testset.Expectation, predicted *oracle.Expectation) string {
	possible, known := predicted.Final(e.Item), true
	if e.Node != "" {
		possible, known = predicted.Balance(e.Node, e.Item)
	}
	if !known || holdsOneOf(e, possible) {
		return ""
	}
	return fmt.Sprintf("item %s ends with %s", strings.Replace(e.Target, "@", " on ", 1), possible.String())
}

// opposite returns the row that is met by all other results.
func opposite(e *testset.Expectation) *testset.Expectation {
	other := *e
	other.Negated = !e.Negated
	return &other
}

// settledByRun reports whether the judge will know more than the prediction does: what the earlier sets have left,
// or which nodes LF has failed. It then excuses less.
func (p *Prospect) settledByRun(e *testset.Expectation) bool {
	opt := p.predicted.Options()
	mayHaveLed := func(n topology.Node) bool {
		_, certain := p.predicted.Live(n.ID)
		return !certain
	}
	return len(opt.May) > 0 || opt.Kept && e.Node != "" || slices.ContainsFunc(p.top.Nodes(), mayHaveLed)
}

// possibleViews returns how many elections the set calls for in the clusters of a row.
func (p *Prospect) possibleViews(e *testset.Expectation) oracle.Values {
	least, exact := 0, p.record.StartBalances == nil // views are counted over all sets of a bank
	for c := range p.top.Clusters {
		if id := p.top.Clusters[c].ID; cmp.Or(e.Target, id) == id {
			n, certain := p.elections(&p.top.Clusters[c])
			least, exact = least+n, exact && certain
		}
	}
	if exact {
		return oracle.Values{Lo: int64(least), Hi: int64(least)}
	}
	return oracle.Values{Lo: int64(least), Hi: math.MaxInt32}
}

// views tests a row against these.
func (p *Prospect) views(e *testset.Expectation) string {
	possible := p.possibleViews(e)
	count := strconv.FormatInt(possible.Lo, 10) + sentence.Claimed(possible.Hi > possible.Lo, " or more")
	if !holdsOneOf(opposite(e), possible) {
		return ""
	}
	return "the number of views is " + count
}

// elections counts those of a cluster. Before a run, its first live node leads first. Once it is open who leads, a further
// fault makes the count a lower bound.
func (p *Prospect) elections(cluster *topology.Cluster) (n int, exact bool) {
	members := topology.IDs(cluster.Nodes)
	state := faults.AtStart(p.set)
	live := lists.Filtered(members, state.Live)
	elected := lists.Filtered(p.record.Leaders, func(id string) bool { return slices.Contains(members, id) })
	leader, led := cmp.Or(append(elected, live...)...), false // "" once it is not known
	elect := func() {
		majority := state.HasMajority(cluster)
		if !majority {
			leader = ""
		} else if !led {
			n++
		}
		led = majority
	}
	elect()
	for i := range p.set.Commands {
		c := &p.set.Commands[i]
		if faults.Does(c.Kind, faults.Cuts) {
			return n, false
		}
		atLeader := faults.Does(c.Kind, faults.AtLeader) && c.Concerns(cluster.ID)
		if !atLeader && !slices.Contains(members, c.Node) {
			continue
		}
		if faults.Does(c.Kind, faults.Stops) && leader == "" {
			return n, false
		}
		state.Apply(c, []string{cmp.Or(c.Node, leader)})
		if leader != "" && !state.Live(leader) {
			leader, led = "", false
		}
		elect()
	}
	return n, true
}
