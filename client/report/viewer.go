package report

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"slices"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/invoked"
	"paxbank/internal/trace"
	"paxbank/internal/viewer"
)

// Bounds of what the viewer gets. Beyond them the tables of the page and the other files of the
// run have everything.
const (
	// maxPage is the size of report.html, up to which it has the events of nodes.
	maxPage = 2_000_000
	// maxDrawn is the number of commands up to which a set is drawn.
	maxDrawn = 10_000
	// maxViewed bounds the checks of a set that did not pass.
	maxViewed = 50
)

// interactive is the part of the page that the viewer shows: its data and its traces. Data is
// empty if there is nothing to draw.
type interactive struct {
	Data   template.JS
	Traces []template.HTML // by set, in base64; "" for none
	Script template.JS
	Style  template.CSS
	Source string // for the Content-Security-Policy
}

// drawn reports whether the set has a diagram. A console shows neither messages nor the times
// of its commands.
func (s *GradedSet) drawn() bool {
	return s.Result != nil && !s.Result.Skipped && s.Result.Console == nil
}

// interactiveOf returns the data for the viewer: every set that has a diagram, with at
// most limit bytes of traces in the page.
func interactiveOf(g *Grade, limit int) (interactive, error) {
	clearest := g.clearest()
	var page viewer.Page
	var out interactive
	var sets []*record.Set
	for i := range g.Sections {
		for j := range g.Sections[i].Sets {
			if set := &g.Sections[i].Sets[j]; set.drawn() {
				sets = append(sets, set.Result)
				page.Sets = append(page.Sets, viewerSet(g, i, set))
				page.Sets[len(sets)-1].First = set == clearest
			}
		}
	}
	if len(sets) == 0 {
		return out, nil
	}
	traces, err := fitTraces(g.Started, page.Sets, sets, limit/4*3) // base64 takes a third more
	if err != nil {
		return out, err
	}
	for i := range traces {
		page.Sets[i].Traced = len(traces[i]) > 0
		out.Traces = append(out.Traces, template.HTML(base64.StdEncoding.EncodeToString(traces[i]))) // base64 has no markup
	}
	data, err := json.Marshal(page) // escapes <, > and &
	if err != nil {
		return out, err
	}
	out.Data, out.Script, out.Style, out.Source = template.JS(data), template.JS(viewer.Script), template.CSS(viewer.Style), viewer.ScriptSource()
	return out, nil
}

// fitTraces returns the packed traces of the sets, at most left bytes in all, and notes in shown
// what is missing. If there is no room for everything, the events of nodes are left out first,
// and those of sets that failed last.
func fitTraces(started time.Time, shown []viewer.Set, sets []*record.Set, left int) ([][]byte, error) {
	traces, total := make([][]byte, len(sets)), 0
	for i, set := range sets {
		if n := len(set.Set.Commands); n > maxDrawn {
			shown[i].Note = fmt.Sprintf("The set has %d commands, too many for a diagram.", n)
			continue
		}
		traces[i] = set.Trace
		if len(traces[i]) == 0 {
			var err error
			if traces[i], err = trace.Pack(record.TraceOf(started, set)); err != nil {
				return nil, err
			}
		}
		total += len(traces[i])
	}
	if total <= left {
		return traces, nil
	}
	order := make([]int, len(sets))
	for i := range order {
		order[i] = i
	}
	rank := func(i int) int {
		if shown[i].First {
			return rankClearest
		}
		return rankOf(result.Verdict(shown[i].Verdict))
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	full := slices.Clone(traces)
	for _, i := range order {
		if len(full[i]) == 0 {
			continue
		}
		plain, err := trace.Pack(record.TraceOf(started, sets[i]))
		if err != nil {
			return nil, err
		}
		traces[i], shown[i].Note = plain, "The events of the nodes are left out to keep this page small. "+invoked.Name()+" view shows them."
		if len(plain) > left {
			traces[i], shown[i].Note = nil, "This page has reached its size limit. "+invoked.Name()+" view draws this set."
		}
		left -= len(traces[i])
	}
	for _, i := range order {
		if more := len(full[i]) - len(traces[i]); len(traces[i]) > 0 && more <= left {
			traces[i], shown[i].Note = full[i], ""
			left -= more
		}
	}
	return traces, nil
}

// names returns names, each on one line.
func names(all []string) (out []string) {
	for _, n := range all {
		out = append(out, oneLine(n, maxName))
	}
	return out
}

// unusualLatencies returns viewer.Set.Latencies.
func unusualLatencies(set *record.Set) map[int]string {
	if len(set.Set.Commands) > maxDrawn {
		return nil
	}
	latencies := map[int]string{}
	calls := set.Calls
	for i, command := range set.Set.Commands {
		if command.Marker() || len(calls) == 0 {
			continue
		}
		if c := &calls[0]; c.SinceDue() != c.Latency() || c.Resolved {
			latencies[i] = span(c.SinceDue())
		}
		calls = calls[1:]
	}
	return latencies
}

func viewerSet(g *Grade, section int, set *GradedSet) viewer.Set {
	s := &g.Sections[section]
	out := viewer.Set{
		Name: oneLine(s.Name, maxName), Number: g.number(section), TestSet: oneLine(s.TestSet, maxName),
		Verdict: string(set.Verdict), Score: set.Score, Max: set.MaxScore, Latencies: unusualLatencies(set.Result),
	}
	if len(set.Statements) > 0 {
		out.Marked = mergedlog.Blamed(&set.SetVerdict)
	}
	if !s.isSet(set) {
		out.Name, out.Number = fmt.Sprintf("%s, set %d", out.Name, set.Set), fmt.Sprintf("%s.%d", out.Number, set.Set)
	}
	for i, f := range set.findings() {
		c := viewer.Cause{Name: f.Name, Title: f.Title, Line: f.Line, Command: testset.InWords(f.Command), Evidence: f.Evidence, Rule: f.Rule}
		if i < len(set.Causes) && set.Causes[i].Name == f.Name {
			c.Nodes, c.Items = names(set.Causes[i].Nodes), set.Causes[i].Items
		}
		out.Causes = append(out.Causes, c)
	}
	for i := range set.Checks {
		c := &set.Checks[i]
		if c.Verdict == result.Pass {
			if c.Check == result.CheckWitness {
				out.Note = oneLine("Witness: "+c.Actual+"; "+c.Message+".", maxMessage)
			}
			continue
		}
		if out.Failed++; out.Failed <= maxViewed {
			out.Checks = append(out.Checks, viewer.Check{Check: oneLine(c.Check, maxName), Target: oneLine(c.Target, maxMessage), Expected: oneLine(c.Expected, maxMessage),
				Actual: oneLine(c.Actual, maxMessage), Verdict: string(c.Verdict), Message: oneLine(c.Message, maxMessage), Rule: oneLine(c.Rule, maxMessage), Lines: c.Lines, Nodes: names(c.Nodes)})
		}
	}
	return out
}
