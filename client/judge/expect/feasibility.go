package expect

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file asks whether a correct bank can meet a row of the expected file at all, without looking at what any bank
// did. It relies on the prediction of package oracle, which knows only the commands of the test set.
//
// For example, item 1 has 10, and its only transfer takes 3. A row that wants it to end with 8 is impossible.
// A row about the balance on n1 is uncertain if the set stops a leader that may or may not be n1.

// Feasibility says which rows of an expected file a correct bank can meet in a set. The judge excuses only such rows.
// The warnings about an expected file come from it too.
type Feasibility struct {
	set *record.Set // only its commands, its topology, its rules and its start are read
	// predicted is nil if the set has no prediction. Only rows about speed can be examined then.
	predicted *oracle.Expectation
	// stepsLeft limits the searches for all rows together.
	stepsLeft int

	// These are computed on first use.
	commands      func() *commandFinder
	targets       func() []string            // by command: the name that a row gives to it
	inFileOrder   func() *oracle.Expectation // the prediction if the commands run one after the other
	blankEvidence func() *onconsole.Evidence // the evidence of the set before anything is seen of it
}

// NewFeasibility returns a value that says which rows of an expected file a correct bank can meet in a set. predicted
// is the oracle's prediction for the set, or nil.
func NewFeasibility(set *record.Set, predicted *oracle.Expectation) *Feasibility {
	return &Feasibility{
		set:           set,
		predicted:     predicted,
		stepsLeft:     onconsole.WitnessSteps,
		commands:      lists.Lazy(func() *commandFinder { return newCommandFinder(set.Set.Commands) }),
		targets:       lists.Lazy(set.Set.Targets),
		inFileOrder:   lists.Lazy(func() *oracle.Expectation { return predictInFileOrder(set, predicted) }),
		blankEvidence: lists.Lazy(func() *onconsole.Evidence { return evidenceWithoutOutput(set, predicted) }),
	}
}

// Targets returns the names that `paxbank expect` gives to the commands that a row is about.
func (p *Feasibility) Targets(row *testset.Expectation) []string {
	return lists.Map(p.commands().namedBy(row), func(command int) string { return p.targets()[command] })
}

// Results returns all results that a correct bank may give for a row about a balance, outcomes or values, as they are
// written in an expected file. The set must have a prediction.
func (p *Feasibility) Results(row *testset.Expectation) (results []string) {
	if row.Check == testset.CheckBalance {
		possible, isPredicted := possibleBalances(p.predicted, row)
		if !isPredicted {
			return []string{">=0"}
		}
		return strings.Split(possible.Condition(), "|")
	}

	for _, command := range p.commands().namedBy(row) {
		predicted := &p.predicted.Commands[command]
		if row.Check == testset.CheckOutcome {
			for _, possible := range predicted.Outcomes {
				results = lists.Including(results, string(possible))
			}
		} else if slices.Contains(predicted.Outcomes, outcome.Value) {
			results = lists.Including(results, predicted.Values.Condition())
		}
	}
	return results
}

// Impossible returns why no correct bank meets a row. It returns "" if one does, or if that is not certain.
func (p *Feasibility) Impossible(row *testset.Expectation) string {
	if why := judgings[row.Check].impossible; why != nil {
		return why(p, row)
	}
	return ""
}

// whyResultIsImpossible is Impossible for a kind of row that is predicted.
func (p *Feasibility) whyResultIsImpossible(row *testset.Expectation) string {
	if p.predicted != nil && p.search(row) == witness.Refuted {
		return p.whyRowIsWrong(row)
	}
	return ""
}

// Uncertain returns why a correct bank may lose the points of a row that is not impossible, or "" if it cannot. It
// assumes a bank that holds an election only when it has to.
func (p *Feasibility) Uncertain(row *testset.Expectation) string {
	if why := judgings[row.Check].uncertain; why != nil {
		return why(p, row)
	}
	return ""
}

const notKnownBeforeRun = "the results of the set are not known before it runs"

// whyResultIsUncertain is Uncertain for a kind of row that is predicted.
func (p *Feasibility) whyResultIsUncertain(row *testset.Expectation) string {
	switch {
	case p.predicted == nil:
		return notKnownBeforeRun
	case p.dependsOnTheRun(row) && p.mayBeMissed(row):
		return "the result depends on who is elected, or on how an earlier set ends"
	case p.search(row) == witness.OutOfSteps:
		return "the search for an execution that meets the row reached its limit of steps"
	}
	return ""
}

// mayBeMissed reports whether the prediction allows a result that does not meet a row.
func (p *Feasibility) mayBeMissed(row *testset.Expectation) bool {
	return p.contradiction(negated(row), p.predicted) == ""
}

// dependsOnTheRun reports whether the prediction leaves open something that a real run will settle: the balances at the
// start, which nodes a leader failure (LF) stops, or whether the row's node lags from an earlier set.
func (p *Feasibility) dependsOnTheRun(row *testset.Expectation) bool {
	options := p.predicted.Options()
	startIsUncertain := len(options.May) > 0 // some item has a range of start balances
	balancesAreKept := options.Kept          // the bank is not reset between sets
	nodeMayLag := balancesAreKept && row.Node != ""
	lfMayStopAnyone := slices.ContainsFunc(p.set.Topology.Nodes(), func(node topology.Node) bool {
		_, certain := p.predicted.Live(node.ID)
		return !certain
	})
	return startIsUncertain || nodeMayLag || lfMayStopAnyone
}

// rulesOut reports whether the prediction rules out what a row asks for. It does not search, because the steps of the
// search are kept for rows that can earn points by it.
func (p *Feasibility) rulesOut(row *testset.Expectation) bool {
	isPredicted := p.predicted != nil && rowkind.IsPredicted(row.Check)

	// With kept balances, a right row also fails after the bank has made a mistake in an earlier set.
	// row.Impossible says that the row was found wrong before the run, without such mistakes.
	earlierSetMayExplain := p.set.StartBalances != nil && !row.Impossible
	return isPredicted && !earlierSetMayExplain && p.contradiction(row, p.predicted) != ""
}

// markRowAsWrong notes in a failed finding that the row itself is wrong, and why.
func (p *Feasibility) markRowAsWrong(f *finding.Finding) {
	f.WrongRow = true
	f.WhyWrong = finding.Say("%s", p.whyRowIsWrong(f.Row))
}

// contradiction returns what a prediction says against a row, such as "item 3 ends with 9". It returns "" if the
// prediction allows the row. Each command and each node is looked at alone.
func (p *Feasibility) contradiction(row *testset.Expectation, predicted *oracle.Expectation) string {
	if row.Check == testset.CheckBalance {
		possible, isPredicted := possibleBalances(predicted, row)
		if !isPredicted || someValueMeets(row, possible) {
			return ""
		}
		return fmt.Sprintf("item %s ends with %s", strings.Replace(row.Target, "@", " on ", 1), possible)
	}

	commands := p.commands().namedBy(row)
	if len(commands) == 0 {
		return "the set has no such command"
	}
	for _, command := range commands {
		if expected := &predicted.Commands[command]; !mayMeet(row, expected) {
			return describePrediction(&p.set.Set.Commands[command], expected)
		}
	}
	return ""
}

// possibleBalances returns the balances that a prediction allows for a row's item, on the row's node or else in the
// item's cluster. isPredicted is false if the prediction says nothing about that node.
func possibleBalances(predicted *oracle.Expectation, row *testset.Expectation) (_ oracle.Values, isPredicted bool) {
	if row.Node != "" {
		return predicted.Balance(row.Node, row.Item)
	}
	return predicted.Final(row.Item), true
}

// negated returns a row that is met by exactly the results that miss the given row.
func negated(row *testset.Expectation) *testset.Expectation {
	opposite := *row
	opposite.Negated = !row.Negated
	return &opposite
}

// commandFinder finds the commands that a row names, without scanning all commands for each row.
type commandFinder struct {
	commands []testset.Command
	byText   map[string][]int // positions in commands; "*" has all
	byLine   map[int][]int
}

func newCommandFinder(commands []testset.Command) *commandFinder {
	finder := &commandFinder{commands: commands, byText: map[string][]int{}, byLine: map[int][]int{}}
	for i := range commands {
		command := &commands[i]
		finder.byLine[command.Line] = append(finder.byLine[command.Line], i)
		finder.byText[command.Text] = append(finder.byText[command.Text], i)
		finder.byText["*"] = append(finder.byText["*"], i)
	}
	return finder
}

// namedBy returns the positions of the commands that a row about outcomes or values applies to.
func (f *commandFinder) namedBy(row *testset.Expectation) []int {
	candidates := slices.Concat(f.byText[row.Target], f.byLine[row.TargetLine])
	return lists.Filtered(candidates, func(i int) bool { return row.Matches(f.commands[i]) })
}
