package harness

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/support/sandbox"
	"paxbank/internal/topology"
)

// throughputOf returns an expected file that measures a set, and that any bank meets.
func throughputOf(t *testing.T, set int) []testset.Expectation {
	t.Helper()
	rows, err := testset.ParseExpected("e.csv", fmt.Appendf(nil, "Set Number,Check,Target,Expected,Points\n%d,throughput,,>=0,1\n", set))
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func TestWhichRunsOverlap(t *testing.T) {
	for name, change := range map[string]func(*Options, *plan.Plan){
		"usual":         func(*Options, *plan.Plan) {},
		"turned off":    func(o *Options, _ *plan.Plan) { o.Overlap = false },
		"kept balances": func(_ *Options, p *plan.Plan) { p.KeepState = true },
		"two sets":      func(_ *Options, p *plan.Plan) { p.Sets = p.Sets[:2] },
		"step":          func(o *Options, _ *plan.Plan) { o.Before = func(context.Context, *plan.Set) Answer { return Go } },
		"no second try": func(o *Options, _ *plan.Plan) { o.Once = true },
		"attached":      func(o *Options, _ *plan.Plan) { o.Attach = true },
		"sandbox":       func(o *Options, _ *plan.Plan) { o.Sandbox = &sandbox.Policy{} },
	} {
		o, p := &Options{Overlap: true}, fourSets(t)
		if change(o, p); mayRunAhead(p, o) != (name == "usual") {
			t.Errorf("%s: overlaps is %t", name, mayRunAhead(p, o))
		}
	}
}

func TestWhichSetsRunAlone(t *testing.T) {
	commands := func(n int) func(*plan.Plan) {
		return func(p *plan.Plan) { p.Sets[2].Commands = slices.Repeat(p.Sets[2].Commands, n) }
	}
	for name, c := range map[string]struct {
		change func(*plan.Plan)
		alone  bool
	}{
		"small":                {commands(smallSetCommands), false},
		"larger":               {commands(smallSetCommands + 1), true},
		"measured":             {func(p *plan.Plan) { p.Expected = throughputOf(t, 3) }, true},
		"another one measured": {func(p *plan.Plan) { p.Expected = throughputOf(t, 4) }, false},
		"mid-flight":           {func(p *plan.Plan) { p.Sets[2].Commands[0] = testset.Command{Kind: testset.Hold, Step: &testset.Step{}} }, false},
		"another topology":     {func(p *plan.Plan) { p.Sets[2].Topology = topology.Default() }, true},
	} {
		p := fourSets(t)
		c.change(p)
		if alone := placeOf(p, 2).Alone; alone != c.alone {
			t.Errorf("%s: runs alone is %t", name, alone)
		}
	}
}
