package judge

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Prospect says, before a set runs, which rows of an expected file no correct bank can meet. Where it
// is not certain, it says nothing.
type Prospect struct {
	set *testset.Set
	top *topology.Topology
	// predicted is nil if the results of the set are not predicted. Only rows about speed are tested then.
	predicted *oracle.Expectation
	// The positions of the commands that a row may name.
	byLine map[int][]int
	byText map[string][]int
	all    []int
}

// NewProspect returns the prospect of a set. predicted may be nil.
func NewProspect(set *testset.Set, t *topology.Topology, predicted *oracle.Expectation) *Prospect {
	p := &Prospect{set: set, top: t, predicted: predicted, byLine: map[int][]int{}, byText: map[string][]int{}}
	for i := 0; predicted != nil && i < len(set.Commands); i++ {
		c := &set.Commands[i]
		p.byLine[c.Line], p.byText[c.Text], p.all = append(p.byLine[c.Line], i), append(p.byText[c.Text], i), append(p.all, i)
	}
	return p
}

// Impossible returns why no correct bank meets a row, or "".
func (p *Prospect) Impossible(e *testset.Expectation) string {
	switch {
	case testset.Measured(e.Check):
		return p.speed(e)
	case p.predicted == nil:
		return ""
	case e.Check == testset.CheckBalance:
		return p.balance(new(e.Under(p.set, p.top, nil)))
	case e.Check == testset.CheckViews:
		return p.views(e)
	}
	return p.calls(e)
}

func (p *Prospect) speed(e *testset.Expectation) string {
	if why := e.Unmeasurable(); why != "" {
		return why
	}
	if !p.has(e.Target) {
		return "it has no " + map[string]string{"": "transfer or read", "intra": "intra-shard transfer", "cross": "cross-shard transfer", "read": "read"}[e.Target]
	}
	succeeds := func(x oracle.Expected) bool {
		return slices.Contains(x.Outcomes, outcome.Committed) || slices.Contains(x.Outcomes, outcome.Value)
	}
	if e.Check == testset.CheckThroughput && p.predicted != nil && !e.Holds(0) && !slices.ContainsFunc(p.predicted.Commands, succeeds) {
		return "none of its commands can commit, so its throughput is 0"
	}
	return ""
}

// has reports whether the set may have a call of a kind; "" is any kind.
func (p *Prospect) has(kind string) bool {
	for i := range p.set.Commands {
		switch c := &p.set.Commands[i]; {
		case c.Kind == testset.Move || c.Kind == testset.Reshard:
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

func (p *Prospect) calls(e *testset.Expectation) string {
	candidates := p.byText[e.Target]
	if e.TargetAll {
		candidates = p.all
	} else if e.TargetLine > 0 {
		candidates = p.byLine[e.TargetLine]
	}
	for _, i := range candidates {
		c, x := &p.set.Commands[i], &p.predicted.Commands[i]
		if !e.Matches(*c) || mayCome(e, x) {
			continue
		}
		// A bank need not say why a transfer had no effect, and without a quorum it may not answer at all.
		mayBeFailed := e.HoldsOutcome(outcome.Failed) && x.Allows(outcome.Failed, 0)
		mayBeUnknown := e.HoldsOutcome(outcome.Unknown) && p.predicted.LacksQuorum(i)
		if mayBeFailed || mayBeUnknown {
			continue
		}
		var results []string
		for _, o := range x.Outcomes {
			result := string(o)
			if o == outcome.Value {
				result += " " + x.Values.String()
			}
			results = append(results, result)
		}
		return fmt.Sprintf("%s gives %s", c.Text, strings.Join(results, " or "))
	}
	return ""
}

// balance tests the node that a row names. Otherwise every live node of a cluster with a quorum has
// to meet the row, and without a quorum any node may be the one that counts.
func (p *Prospect) balance(e *testset.Expectation) string {
	cluster, known := p.predicted.Cluster(e.Item)
	if !known {
		return ""
	}
	all := p.top.Clusters[cluster].Nodes
	live := slices.DeleteFunc(slices.Clone(all), func(n topology.Node) bool {
		live, certain := p.predicted.Live(n.ID)
		return !live || !certain || p.predicted.Behind(n.ID)
	})
	if e.Node == "" && len(live) > len(all)/2 {
		all = live
	}
	why := ""
	for _, n := range all {
		if e.Node != "" && e.Node != n.ID {
			continue
		}
		v, known := p.predicted.Balance(n.ID, e.Item)
		if !known || holdsOneOf(e, v) {
			return ""
		}
		why = fmt.Sprintf("item %s ends with %s", e.Target, v.String())
	}
	return why
}

// views tests a row against the fewest views. There is no most: a leader may be replaced at any time.
func (p *Prospect) views(e *testset.Expectation) string {
	least := 0
	for c := range p.top.Clusters {
		if e.Target == "" || e.Target == p.top.Clusters[c].ID {
			least += p.leaderChanges(c)
		}
	}
	if holdsOneOf(e, oracle.Values{Lo: int64(least), Hi: math.MaxInt32}) {
		return ""
	}
	return fmt.Sprintf("the number of new-view messages is at least %d", least)
}

// leaderChanges counts the LF commands between two transfers that a cluster must commit.
func (p *Prospect) leaderChanges(cluster int) (n int) {
	led, failed := false, false
	for i := range p.set.Commands {
		c := &p.set.Commands[i]
		sender, _ := p.top.Items.Cluster(c.From)
		must, _ := p.predicted.Commands[i].Must()
		switch {
		case c.Kind == testset.Move || c.Kind == testset.Reshard:
			return n
		case c.Kind == testset.LeaderFail && (c.Cluster == "" || c.Cluster == p.top.Clusters[cluster].ID):
			failed = led
		case c.Kind == testset.Transfer && sender == cluster && must == outcome.Committed:
			if failed {
				n++
			}
			led, failed = true, false
		}
	}
	return n
}
