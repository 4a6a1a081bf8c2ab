package grade

import (
	"cmp"
	"net/url"
	"path/filepath"
	"slices"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/internal/overview"
)

func (c *Class) writeWorkbook() error {
	return replace(filepath.Join(c.Dir, WorkbookFile), 0o600, c.overview().WriteWorkbook)
}

// overview converts the class for its page and its workbook.
func (c *Class) overview() *overview.Class {
	o := &overview.Class{Name: c.Suite.Name, Max: c.max(), Doubts: c.doubtful()}
	for i := range c.Suite.Sections {
		sec := &c.Suite.Sections[i]
		column := overview.Section{Name: sec.Name, Max: sec.Max()}
		for _, set := range sec.plan.Sets {
			column.Sets = append(column.Sets, set.Number)
		}
		o.Sections = append(o.Sections, column)
	}
	handIns := c.handIns()
	for _, g := range c.All() {
		row := overview.Submission{
			Name: escape.Text(g.Submission), Pseudonym: g.Pseudonym, Status: string(g.Status), Score: g.Score, Note: g.note(),
			Notices: slices.Concat(g.Notices, g.Repairs), Obstacle: g.obstacle(), HandIn: handIns[g.Submission], Majority: g.majorityOverview(),
		}
		if g.Identity != nil {
			row.Who = escape.Text(g.Identity.String())
		}
		if g.Status != Open || g.Note != "" || g.review() != nil { // else it has no report yet
			row.Report = "submissions/" + url.PathEscape(g.Submission) + "/" + StaffFile
		}
		for i := range g.Sections {
			result := overview.Result{Score: g.Sections[i].Score}
			for _, number := range o.Sections[i].Sets {
				result.Sets = append(result.Sets, g.Sections[i].setOverview(number))
			}
			row.Sections, row.NotJudged = append(row.Sections, result), append(row.NotJudged, g.Sections[i].notJudged()...)
		}
		attention := g.attention()
		if c.Suite.unaskedConsole(g) {
			attention, row.Notices = cmp.Or(attention, readsHiddenSets), append(row.Notices, readsHiddenSets.Cause)
		}
		row.Attention, row.Next, row.Command = attention.Cause, attention.Next, c.describeCommand(g)
		o.Submissions = append(o.Submissions, row)
	}
	return o
}

// notJudged says what the runs that count do not cover.
func (r *SectionResult) notJudged() (list []string) {
	var sets []check.SetVerdict
	for _, score := range r.Sets {
		for _, set := range r.Runs[score.Run].Sets {
			if set.Set == score.Set {
				sets = append(sets, check.SetVerdict{Set: set.Set, NotJudged: set.NotJudged})
			}
		}
	}
	for _, gap := range check.Combine(sets).NotJudged {
		list = append(list, r.Name+": "+gap.String())
	}
	return list
}

func (r *SectionResult) setOverview(number int) overview.Set {
	o := overview.Set{Number: number}
	at := slices.IndexFunc(r.Sets, func(set SetScore) bool { return set.Set == number })
	if at < 0 {
		return o
	}
	set := &r.Sets[at]
	if o.Verdict, o.Note = string(set.Verdict), set.Note; set.Verdict == check.Pass {
		return o
	}
	o.Cause = "the set was not run to its end"
	for _, run := range r.Runs[set.Run].Sets {
		if run.Set == number && len(run.Causes) > 0 {
			o.Cause, o.Kind = run.Causes[0].Title, run.Causes[0].Name
		}
	}
	o.Kind = cmp.Or(o.Kind, o.Cause)
	return o
}

// obstacle returns why a submission with a score ran no set, or "".
func (g *Grade) obstacle() string {
	switch {
	case g.Status != Failed:
	case g.Build != nil && !g.Build.OK:
		return "it did not build"
	default:
		return "it is empty, too large or has no start command"
	}
	var runs []SectionRun
	for i := range g.Sections {
		runs = append(runs, g.Sections[i].Runs...)
	}
	if len(runs) > 0 && !slices.ContainsFunc(runs, func(run SectionRun) bool { return !run.NodesFailed || len(run.Sets) > 0 }) {
		return "its nodes did not start"
	}
	return ""
}

// attention says why staff should look at a grade before they publish it, or is empty.
func (g *Grade) attention() Review {
	switch r := g.review(); {
	case g.Override != nil:
	case r != nil:
		return r.grouped()
	case g.Status == Broken:
		return Review{"the grader failed", "Remove the cause and grade again."}
	case g.Status == Open:
		return Review{"not graded yet", "Run the same command again."}
	case g.ranReference():
		return referenceNode
	case len(g.outdated) > 0:
		return Review{"graded by an earlier test set", "Name the submission to grade it again."}
	case *g.Score == 0 && g.Max > 0:
		return Review{"no points", "Check that the fault is the student's."}
	case g.runAgain() != "" && *g.Score < g.Max:
		return Review{"lost points on a busy machine", "If in doubt, grade it with --again on an idle machine."}
	}
	return Review{}
}
