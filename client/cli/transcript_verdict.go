package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/escape"
)

// printoutVerdict is the verdict on an output.
type printoutVerdict struct {
	Output    string         `json:"output"`
	Verdict   result.Verdict `json:"verdict"`
	Passed    int            `json:"passed"`
	NotJudged []gap.Gap      `json:"not_judged,omitempty"`
	Sets      []judgedSet    `json:"sets"`
	verdicts  []result.SetVerdict
}

type judgedSet struct {
	Set        int                `json:"set"`
	Verdict    result.Verdict     `json:"verdict"`
	Checks     []result.Check     `json:"checks"`
	Causes     []result.Cause     `json:"causes,omitempty"`
	Statements []result.Statement `json:"statements,omitempty"`
	NotJudged  []gap.Gap          `json:"not_judged,omitempty"`
	record     record.Set
}

// judgePrintout checks the balances of an output.
func judgePrintout(path string, sets []record.Set) printoutVerdict {
	verdicts := judge.Run(sets, nil)
	r := printoutVerdict{Output: path, verdicts: verdicts}
	for i, v := range verdicts {
		if v.Verdict == result.Pass {
			r.Passed++
		}
		r.Sets = append(r.Sets, judgedSet{v.Set, v.Verdict, v.Checks, v.Causes, v.Statements, v.NotJudged, sets[i]})
	}
	all := judge.Combine(verdicts)
	r.Verdict, r.NotJudged = all.Verdict, all.NotJudged
	return r
}

// Silent returns the numbers of the sets without balances.
func (r *printoutVerdict) Silent() (sets []string) {
	for i := range r.Sets {
		if r.Sets[i].record.Console.Read == 0 {
			sets = append(sets, strconv.Itoa(r.Sets[i].Set))
		}
	}
	return sets
}

// maxMistakes is the number of wrong or missing balances that are printed for a set.
const maxMistakes = 5

// Print prints what is wrong or missing, the clearest statement, and the verdict.
func (r *printoutVerdict) Print(w io.Writer) error {
	var b strings.Builder
	for i := range r.Sets {
		v := &r.Sets[i]
		if v.record.Console.Read == 0 {
			continue
		}
		for _, c := range v.Causes {
			fmt.Fprintf(&b, "%s: set %d fails: %s\n", r.Output, v.Set, c.Title)
			if c.Suspects != nil {
				fmt.Fprintf(&b, "    %s\n", escape.Text(c.Evidence))
			}
		}
		shown := 0
		for k := range v.Checks {
			if c := &v.Checks[k]; c.Verdict != result.Pass {
				if shown++; shown <= maxMistakes {
					r.mistake(&b, &v.record, c)
				}
			}
		}
		if shown > maxMistakes {
			fmt.Fprintf(&b, "%s: set %d: %d more items are wrong or missing\n", r.Output, v.Set, shown-maxMistakes)
		}
	}
	if silent := r.Silent(); silent != nil {
		fmt.Fprintf(&b, "%s: no balances were found of set %s\n", r.Output, strings.Join(silent, ", "))
		if i := slices.IndexFunc(r.Sets, func(s judgedSet) bool { return s.record.Console.Read == 0 && s.record.Console.End != "" }); i >= 0 {
			fmt.Fprintf(&b, "%s: set %d: this was not understood:\n", r.Output, r.Sets[i].Set)
			for line := range strings.SplitSeq(r.Sets[i].record.Console.End, "\n") {
				fmt.Fprintf(&b, "    %s\n", escape.Text(line))
			}
		}
	}
	for _, gap := range r.NotJudged {
		fmt.Fprintf(&b, "%s: %s\n", r.Output, gap)
	}
	_, listErr := io.WriteString(w, b.String())
	statementErr := report.NewScreen(w, &plan.Plan{}, report.Options{}).Statement(r.verdicts)
	_, err := fmt.Fprintf(w, "%s: %s, %d of %d sets passed\n", r.Output, r.Verdict, r.Passed, len(r.Sets))
	return cmp.Or(listErr, statementErr, err)
}

// mistake prints a check that did not pass: with the line of the output, if a balance is wrong.
func (r *printoutVerdict) mistake(b *strings.Builder, set *record.Set, c *result.Check) {
	text, _, _ := strings.Cut(c.Message, "\n")
	for _, p := range set.Console.Balances {
		if len(c.Balances) > 0 && p.Item == c.Item && p.Node == c.Balances[0].Node {
			text = "item " + set.Topology.ItemName(c.Item) + " is " + c.Actual
			if len(c.Nodes) > 0 {
				text += " on " + strings.Join(c.Nodes, " ")
			}
			text += ", expected " + c.Expected
			fmt.Fprintf(b, "%s:%d: set %d: %s\n    %s\n", r.Output, p.Line, set.Set.Number, escape.Text(text), escape.Text(p.Text))
			return
		}
	}
	fmt.Fprintf(b, "%s: set %d: %s\n", r.Output, set.Set.Number, escape.Text(text))
}
