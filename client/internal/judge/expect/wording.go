package expect

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/condition"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// findingOf begins the finding of a row, which passes until something is found against it.
func findingOf(e *testset.Expectation) finding.Finding {
	c := finding.Finding{Kind: kindRow, Row: e, Verdict: result.Pass}
	c.About = func() string { return Subject(e.Check, e.Target) }
	return c
}

// differs words a row that the bank did not meet: "balance of item 3: expected 11, got 9 on n1, n2 and n3".
func differs(c *finding.Finding, got finding.Phrase) {
	c.Got = got
	c.Message = finding.Say("%s: expected %s, got %s", c.About, c.Row.Expected, got)
}

// commandsMeant puts the target of a row about speed into words.
var commandsMeant = map[string]string{
	"":        "transfers and reads",
	"intra":   "transfers within a cluster",
	"cross":   "transfers across clusters",
	"read":    "reads",
	"healthy": "commands whose clusters had a leader and a majority",
}

// Subject says in words what a row with this check and target is about, such as "balance of item 3 on n1".
func Subject(check, target string) string {
	commands := cmp.Or(commandsMeant[target], target)
	if command, nth, counted := strings.Cut(target, "#"); counted {
		target = "the " + ordinal(nth) + " " + command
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
	if teens := n%100/10 == 1; teens {
		return digits + "th"
	}
	return digits + cmp.Or(map[int]string{1: "st", 2: "nd", 3: "rd"}[n%10], "th")
}

// aboutCall names the one command that has missed a row which may name many.
func aboutCall(e *testset.Expectation, call *record.Call) finding.Phrase {
	return finding.Say("%s of %s in line %d", e.Check, call.Command.Text, call.Command.Line)
}

// onNodes groups nodes by their balances: "9 on n1 and n2; 7 on n3".
func onNodes(nodes []*record.Node, balance func(*record.Node) int64) string {
	var balances []int64
	holders := map[int64][]string{}
	for _, n := range nodes {
		b := balance(n)
		if holders[b] == nil {
			balances = append(balances, b)
		}
		holders[b] = append(holders[b], n.ID)
	}

	var groups []string
	for _, b := range balances {
		groups = append(groups, strconv.FormatInt(b, 10)+" on "+and(holders[b]))
	}
	return strings.Join(groups, "; ")
}

// and formats a list that is not empty: "a", "a and b", "a, b and c".
func and(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// endings continue a sentence that begins with a command.
var endings = map[outcome.Outcome]string{
	outcome.Committed:         "commits",
	outcome.InsufficientFunds: "is refused for lack of money",
	outcome.Aborted:           "is aborted",
	outcome.Unavailable:       "is unavailable",
	outcome.Invalid:           "is refused as invalid",
}

// fate says what a correct bank does with a command: "(1, 2, 50) in line 5 is refused for lack of money".
func fate(c *testset.Command, x *oracle.Expected) string {
	var ends []string
	for _, o := range x.Outcomes {
		if o == outcome.Value {
			ends = append(ends, "reads "+x.Values.String())
		} else {
			ends = append(ends, cmp.Or(endings[o], "has no known outcome"))
		}
	}
	return fmt.Sprintf("%s in line %d %s", c.Text, c.Line, strings.Join(ends, " or "))
}

// maxFates is the number of transfers that explain a balance.
const maxFates = 3

// whyBalance says how an item comes to its balance. Transfers that do not commit come first, since the author of a
// wrong row has most often counted one of them.
func (p *Prospect) whyBalance(e *testset.Expectation) string {
	var refused, committed []int
	for _, line := range slices.Compact(p.predicted.Lines(e.Item)) {
		for _, i := range p.named(&testset.Expectation{Check: testset.CheckOutcome, TargetLine: line}) {
			switch must, _ := p.predicted.Commands[i].Must(); {
			case !slices.Contains(p.set.Commands[i].Items(), e.Item):
			case must == outcome.Committed:
				committed = append(committed, i)
			default:
				refused = append(refused, i)
			}
		}
	}

	fates := sentence.FirstFew(append(refused, committed...), maxFates, func(i int) string {
		return fate(&p.set.Commands[i], &p.predicted.Commands[i])
	})
	fates = strings.ReplaceAll(fates, ", (", ", and (") // each transfer begins with its bracket
	why := cmp.Or(fates, "no transfer of the set names the item")
	if e.Node != "" {
		why = p.predicted.WhyBalance(e.Node) + "; " + why
	}
	return why
}

// whyWrong explains a row that the prediction contradicts, or that no single execution meets.
func (p *Prospect) whyWrong(e *testset.Expectation) string {
	right := p.against(e, p.predicted)
	switch {
	case right == "":
		return "no single execution of the set gives all that the row asks for"
	case e.Check == testset.CheckBalance:
		return right + ", because " + p.whyBalance(e)
	}

	for _, i := range p.named(e) {
		if why := p.predicted.Why(i); why != "" && !mayCome(e, &p.predicted.Commands[i]) {
			return right + ", because " + why
		}
	}
	return right
}
