package expect

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/condition"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// This file puts the rows of an expected file into words for the report. For example, the row with the check "balance"
// and the target "3@n1" is about the "balance of item 3 on n1". If no correct bank meets a row, the file also says what
// a correct bank gives instead, and why.

// commandsOfTarget puts the target of a row about speed into words.
var commandsOfTarget = map[string]string{
	"":        "transfers and reads",
	"intra":   "transfers within a cluster",
	"cross":   "transfers across clusters",
	"read":    "reads",
	"healthy": "commands whose clusters had a leader and a majority",
}

// Subject says in words what a row with this check and target is about. For "balance" and "3@n1", that is "balance of
// item 3 on n1".
func Subject(check, target string) string {
	commands := cmp.Or(commandsOfTarget[target], target)
	if command, number, isNumbered := strings.Cut(target, "#"); isNumbered { // "(1, 2, 5)#2"
		target = "the " + ordinal(number) + " " + command
	}

	switch check {
	case testset.CheckBalance:
		return "balance of item " + strings.Replace(target, "@", " on ", 1)
	case testset.CheckOutcome:
		return "outcome of " + strings.NewReplacer("*", "every transfer", "line:", "line ").Replace(target)
	case testset.CheckValue:
		return "value of " + strings.NewReplacer("*", "every read", "line:", "the read in line ").Replace(target)
	case testset.CheckViews:
		return "number of views (elections) in " + cmp.Or(target, "all clusters")
	case condition.Throughput:
		return "throughput per second"
	case condition.Failed:
		return "share of failed " + commands
	case condition.Failover:
		return "longest failover in " + cmp.Or(target, "any cluster")
	}
	return check + " latency of " + commands
}

// ordinal returns "2nd" for "2".
func ordinal(digits string) string {
	n, _ := strconv.Atoi(digits) // the reader of expected files has checked them
	if isTeen := n%100/10 == 1; isTeen {
		return digits + "th"
	}
	return digits + cmp.Or(map[int]string{1: "st", 2: "nd", 3: "rd"}[n%10], "th")
}

// joinWithAnd formats a list that is not empty: "a", "a and b", "a, b and c".
func joinWithAnd(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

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

	transfers := sentence.FirstFew(append(refused, committed...), maxExplainingTransfers, func(i int) string {
		return describePrediction(&commands[i], &p.predicted.Commands[i])
	})
	transfers = strings.ReplaceAll(transfers, ", (", ", and (") // each transfer begins with its bracket

	explanation := cmp.Or(transfers, "no transfer of the set names the item")
	if row.Node != "" {
		return p.predicted.WhyBalance(row.Node) + "; " + explanation
	}
	return explanation
}
