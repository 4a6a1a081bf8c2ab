package expect

import (
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
)

// judging is how the rows of one kind (see package rowkind) are judged. Only onNodes is required.
type judging struct {
	// onNodes compares a row with what nodes did. It takes the row literally.
	onNodes func(c *rowChecker, row *testset.Expectation) finding.Finding
	// onConsole compares a row with what a console has printed. Without it, the row is reported as not judged.
	onConsole func(ev *onconsole.Evidence, row *testset.Expectation, p *Feasibility) finding.Finding

	// impossible and uncertain give the warnings before a run; see the methods of Feasibility with these names.
	impossible, uncertain func(p *Feasibility, row *testset.Expectation) string

	// otherLeaders excuses a missed row, and timeout makes it unknown. Both are asked only if the set has a prediction.
	otherLeaders, timeout func(c *rowChecker, row *testset.Expectation) bool
}

// judgings has an entry for each of rowkind.All.
var judgings = withMeasures(map[string]judging{
	testset.CheckBalance: {
		onNodes:      func(c *rowChecker, row *testset.Expectation) finding.Finding { return compareBalance(c.ev, row) },
		onConsole:    comparePrintedBalance,
		impossible:   (*Feasibility).whyResultIsImpossible,
		uncertain:    (*Feasibility).whyResultIsUncertain,
		otherLeaders: (*rowChecker).resultAssumesOtherLeaders,
		timeout:      (*rowChecker).timeoutExplainsBalances,
	},
	testset.CheckOutcome: answers,
	testset.CheckValue:   answers,
	testset.CheckViews: {
		onNodes:      func(c *rowChecker, row *testset.Expectation) finding.Finding { return compareViews(c.ev.Set, row) },
		onConsole:    comparePrintedViews,
		uncertain:    (*Feasibility).whyViewsAreUncertain,
		otherLeaders: (*rowChecker).viewsAssumeOtherLeaders,
		timeout:      (*rowChecker).timeoutExplainsViews,
	},
})

// answers judges the rows about what a bank has answered to commands.
var answers = judging{
	onNodes: func(c *rowChecker, row *testset.Expectation) finding.Finding {
		return compareCalls(c.ev, row, c.calls().namedBy(row))
	},
	impossible:   (*Feasibility).whyResultIsImpossible,
	uncertain:    (*Feasibility).whyResultIsUncertain,
	otherLeaders: (*rowChecker).resultAssumesOtherLeaders,
	timeout:      (*rowChecker).timeoutExplainsAnswers,
}

// withMeasures adds the kinds about speed, which are all judged alike.
func withMeasures(kinds map[string]judging) map[string]judging {
	for _, measure := range condition.Measures {
		kinds[measure] = judging{
			onNodes: func(c *rowChecker, row *testset.Expectation) finding.Finding {
				f := compareSpeed(c.figures(), row)
				f.Delay = finding.Delayed
				return f
			},
			impossible: func(p *Feasibility, row *testset.Expectation) string {
				return whyNotMeasurable(p.set, p.predicted, row)
			},
		}
	}
	return kinds
}
