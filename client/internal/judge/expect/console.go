package expect

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/testset"
)

// printedRow checks a row of the expected file for a balance.
func printedRow(p *onconsole.Evidence, e *testset.Expectation, prospect *Prospect) finding.Finding {
	c := findingOf(e)
	nodes := p.Live(e.Item)
	if e.Node != "" {
		nodes = []string{e.Node}
	}
	if p.Set.Console.OneReplica || p.Printed[e.Item][""] != nil {
		nodes = slices.DeleteFunc(append(nodes, ""), func(id string) bool { return p.Printed[e.Item][id] == nil })
	}
	var values, lacking []string
	for _, id := range nodes {
		b := p.Printed[e.Item][id]
		if b == nil {
			lacking = append(lacking, id)
			continue
		}
		values = lists.Including(values, strconv.FormatInt(b.Balance, 10))
		if e.Holds(float64(b.Balance)) {
			continue
		}
		// The set may leave open which of several results it has.
		if allowed, known := p.Possible(id, e.Item); known && allowed.Contains(b.Balance) && holdsOneOf(e, allowed) && len(p.Best.Refuted) == 0 {
			c.Remark = true
			continue
		}
		c.Verdict = result.Fail
		c.Quote = finding.QuotedLine(b)
		differs(&c, finding.Say("%d", b.Balance))
	}
	switch c.Seen = finding.Words("%s", strings.Join(values, ", ")); {
	case c.Verdict == result.Fail:
		prospect.blameRow(&c)
	case values == nil:
		c.Unknown("no balance of item %s was found", p.Index.Topology.ItemName(e.Item))
	case lacking != nil:
		c.Unknown("no balance of item %s was found on %s", p.Index.Topology.ItemName(e.Item), strings.Join(lacking, " "))
	case c.Remark && len(p.Best.Unsettled) > 0:
		c.Unknown("%s: expected %s, got %s; no execution that explains it was found", c.About, e.Expected, c.Seen)
	case c.Remark:
		c.Verdict, c.Remark = result.Fail, false
		differs(&c, c.Seen.Words)
		excuseBy(&c, prospect.meets(e))
	}
	return c
}

// OnConsole checks rows of balances and views against what a console has printed.
func OnConsole(p *onconsole.Evidence, rows []testset.Expectation) (out []finding.Finding) {
	prospect := NewProspect(p.Set, p.Oracle)
	for i := range rows {
		if rows[i].Check == testset.CheckBalance {
			out = append(out, printedRow(p, &rows[i], prospect))
			continue
		}
		c := (&rowCheck{Evidence: &onnodes.Evidence{Set: p.Set, Index: p.Index}}).expectation(&rows[i])
		if c.Verdict == result.Fail && len(p.Set.Views) == 0 {
			c.Unknown("no new-view message was found, expected %s", rows[i].Expected)
		}
		out = append(out, c)
	}
	return out
}
