package expect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file puts the rows of an expected file into words for the report. For example, the row with the check "balance"
// and the target "3@n1" is about the "balance of item 3 on n1". If no correct bank meets a row, the file also says what
// a correct bank gives instead, and why.

// Subject says in words what a row with this check and target is about. For "balance" and "3@n1", that is "balance of
// item 3 on n1".
func Subject(check, target string) string { return rowkind.Of(check).Subject(target) }

// verbOfOutcome continues a sentence that begins with a command.
var verbOfOutcome = map[outcome.Outcome]string{
	outcome.Committed:         "commits",
	outcome.InsufficientFunds: "is refused for lack of money",
	outcome.Aborted:           "is aborted",
	outcome.Unavailable:       "is unavailable",
	outcome.Invalid:           "is refused as invalid",
}

// describePrediction says what a correct bank does with a command: "(1, 2, 50) in line 5 is refused for lack of money".
func describePrediction(command *testset.Command, predicted *oracle.Expected) string {
	verbs := lists.Map(predicted.Outcomes, func(possible outcome.Outcome) string {
		if possible == outcome.Value {
			return "reads " + predicted.Values.String()
		}
		return cmp.Or(verbOfOutcome[possible], "has no known outcome")
	})
	return fmt.Sprintf("%s in line %d %s", command.Text, command.Line, strings.Join(verbs, " or "))
}

// whyRowIsWrong explains a row that no correct bank meets. It says what a correct bank has instead, and why.
func (p *Feasibility) whyRowIsWrong(row *testset.Expectation) string {
	instead := p.contradiction(row, p.predicted)
	switch {
	case instead == "":
		return "no single execution of the set gives all that the row asks for"
	case row.Check == testset.CheckBalance:
		return instead + ", because " + p.explainBalance(row)
	}

	for _, command := range p.commands().namedBy(row) {
		if reason := p.predicted.Why(command); reason != "" && !mayMeet(row, &p.predicted.Commands[command]) {
			return instead + ", because " + reason
		}
	}
	return instead
}

// maxExplainingTransfers is how many transfers the explanation of a balance names.
const maxExplainingTransfers = 3

// explainBalance says which transfers give a row's item its predicted balance. Transfers that do not commit come first,
// because the author of a wrong row has most often counted one of them.
func (p *Feasibility) explainBalance(row *testset.Expectation) string {
	commands := p.set.Set.Commands

	var refused, committed []int
	for _, line := range slices.Compact(p.predicted.Lines(row.Item)) {
		for _, i := range p.commands().namedBy(&testset.Expectation{Check: testset.CheckOutcome, TargetLine: line}) {
			switch certainOutcome, _ := p.predicted.Commands[i].Must(); {
			case !indexed.NamesItem(&commands[i], row.Item): // another transfer on the same line
			case certainOutcome == outcome.Committed:
				committed = append(committed, i)
			default:
				refused = append(refused, i)
			}
		}
	}

	transfers := textfmt.List(lists.Map(append(refused, committed...), func(i int) string {
		return describePrediction(&commands[i], &p.predicted.Commands[i])
	}), maxExplainingTransfers)

	transfers = strings.ReplaceAll(transfers, ", (", ", and (") // each transfer begins with its bracket

	explanation := cmp.Or(transfers, "no transfer of the set names the item")
	if row.Node != "" {
		return p.predicted.WhyBalance(row.Node) + "; " + explanation
	}
	return explanation
}
