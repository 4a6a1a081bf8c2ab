package gradebook

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook/overview"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/textfmt"
)

func (c *Class) writeWorkbook() error {
	return c.publish(disk.Output{Name: WorkbookFile, Write: c.Overview().WriteWorkbook})
}

// Overview converts the class for its page and its workbook.
func (c *Class) Overview() *overview.Class {
	o := &overview.Class{Name: c.Suite.Name, Max: c.Suite.Max(), Doubts: c.doubtful(), Limits: c.limits(), Overrides: c.overridesFile()}
	for i := range c.Suite.Sections {
		sec := &c.Suite.Sections[i]
		column := overview.Section{Name: sec.Name, Max: sec.Max()}
		for _, set := range sec.Plan.Sets {
			column.Sets = append(column.Sets, set.Number)
		}
		o.Sections = append(o.Sections, column)
	}
	handIns := c.handIns()
	describe, toDescribe := c.describeArgs(), 0
	for _, g := range c.All() {
		row := overview.Submission{
			Name: escape.Text(g.Submission), Pseudonym: g.Pseudonym, Status: string(g.Status), Score: g.Score, Note: Note(g),
			Notices: slices.Concat(g.Notices, g.Repairs), Obstacle: obstacle(g), HandIn: handIns[g.Submission], Majority: majorityOverview(g),
		}
		if g.Identity != nil {
			row.Who = escape.Text(g.Identity.String())
		}
		if g.Status != score.Open || g.Note != "" || g.Review() != nil { // else it has no report yet
			row.Report = "submissions/" + url.PathEscape(g.Submission) + "/" + feedback.StaffFile
		}
		if hasLogOfFailedBuild(g) {
			row.BuildLog = "submissions/" + url.PathEscape(g.Submission) + "/" + url.PathEscape(g.Build.Log)
		}
		for i := range g.Sections {
			ran := overview.Result{Score: rounded(g.Sections[i].Score)}
			for _, number := range o.Sections[i].Sets {
				ran.Sets = append(ran.Sets, setOverview(&g.Sections[i], number))
			}
			row.Sections, row.NotJudged = append(row.Sections, ran), append(row.NotJudged, notJudged(&g.Sections[i])...)
		}
		row.Stale, row.Doubts = g.Score != nil && g.Stale() != "", slices.Concat(failedTwice(g), doubts(g), doubtfulLosses(g), notSearched(g))
		searched := c.searched(g)
		if searched.Cause != "" && g.Review().Reason() == score.NoCommands { // the search has come after the grade
			row.Note = searched.Cause
		}
		attention := cmp.Or(searched, Attention(g))
		if attention == noPoints && doubtfulLosses(g) != nil { // it is listed with what may have cost them
			attention = score.Review{}
		}
		if unaskedConsole(c.Suite, g) {
			attention, row.Notices = cmp.Or(attention, ReadsHiddenSets), append(row.Notices, ReadsHiddenSets.Cause)
		}
		row.Attention, row.Next, row.Command = attention.Cause, attention.Next, describeCommand(g, describe)
		if hasCertainPoints(g) {
			row.Accept, row.Output = strconv.Quote(g.Submission)+": {score: POINTS, reason: WHY}", undecidedOutput(g.Review())
		}
		if fitsLineForAll(g) {
			row.Accept, o.AcceptAll = acceptLine(strconv.Quote(g.Submission)), acceptLine(score.AllWaiting)
		}
		o.Submissions = append(o.Submissions, row)
		if row.Command != "" {
			toDescribe++
		}
	}
	if toDescribe > 1 {
		o.DescribeAll = escape.CommandLine(describe)
	}
	return o
}

// hasCertainPoints reports whether a submission has run, and waits for staff.
func hasCertainPoints(g *score.Grade) bool {
	_, ran, waits := g.CertainPoints()
	return ran && waits && g.Override == nil
}

func acceptLine(name string) string { return name + ": {score: certain, reason: WHY}" }

// overridesFile says where staff write their decisions.
func (c *Class) overridesFile() string {
	if c.Suite.OverridesPath == "" {
		return "a file that the suite names, as in `overrides: scores.yaml`"
	}
	return "`" + disk.Shown(c.Suite.OverridesPath) + "`"
}

// undecidedOutput returns the end of what a console has printed in its sets without a verdict or with a crash: in the
// first for each reason.
func undecidedOutput(r *score.SectionResult) string {
	var lines []string
	shown := map[score.Reason]bool{}
	for _, set := range r.Sets {
		ran := r.Runs[set.Run].Set(set.Set)
		if set.Verdict == result.Pass || ran == nil || ran.Output == "" || shown[set.Reason] {
			continue
		}

		shown[set.Reason] = true
		lines = append(lines, fmt.Sprintf("set %d ends with:", set.Set))
		for line := range strings.SplitSeq(ran.Output, "\n") {
			lines = append(lines, escape.Text(line))
		}
	}
	return strings.Join(lines, "\n")
}

func rounded(points *float64) *float64 {
	if points == nil {
		return nil
	}
	return new(score.Round(*points))
}

// doubtfulPass is a kind of pass that staff should know of, although it keeps its points.
type doubtfulPass struct {
	score.Review
	is func(*score.SectionRun, *score.SetRun) bool
}

var doubtfulPasses = []doubtfulPass{
	{
		score.Review{Cause: "passed only at a later attempt", Next: "Its report shows what went wrong before, and why that does not count. If in doubt, grade it with --again on an idle machine."},
		func(run *score.SectionRun, set *score.SetRun) bool {
			return set.PassedLater() || run.FailuresSetAside(set) > 0
		},
	},
	{
		score.Review{Cause: "passed, but failed when it was replayed", Next: "That may be a rare mistake, or the load. Grade it with --again on an idle machine."},
		func(_ *score.SectionRun, set *score.SetRun) bool {
			return slices.ContainsFunc(set.NotJudged, gap.Gap.IsReplay)
		},
	},
	{
		score.Review{Cause: "passed, but nothing shows that `LF` stopped a leader", Next: "A bank that ignores `LF` would pass too. Read its code."},
		func(_ *score.SectionRun, set *score.SetRun) bool {
			return set.Verdict == result.Pass && slices.ContainsFunc(set.NotJudged, gap.Gap.Doubtful)
		},
	},
	{
		score.Review{
			Cause: "passed, but no cross-shard transfer committed",
			Next:  "Locks excuse them all, so a bank without two-phase commit would pass too. Read its other sets or its code.",
		},
		func(_ *score.SectionRun, set *score.SetRun) bool {
			return set.Verdict == result.Pass && slices.ContainsFunc(set.NotJudged, judge.NoCrossShardCommit)
		},
	},
	{
		score.Review{
			Cause: "passed without its fault",
			Next:  "The fault never happened, so the points say nothing about it. Its report names the line. `traffic.csv` has faults that need no aim.",
		},
		func(_ *score.SectionRun, set *score.SetRun) bool {
			return set.Verdict == result.Pass && slices.ContainsFunc(set.NotJudged, judge.WithoutFault)
		},
	},
}

// appliesTo reports whether a set has passed, and in some run in this doubtful way.
func (d *doubtfulPass) appliesTo(r *score.SectionResult, set *score.SetScore) bool {
	return set.Verdict == result.Pass && slices.ContainsFunc(r.Runs, func(run score.SectionRun) bool {
		ran := run.Set(set.Set)
		return ran != nil && d.is(&run, ran)
	})
}

// doubts lists the doubtful passes of a grade by their kind.
func doubts(g *score.Grade) (list []overview.Doubt) {
	for _, d := range doubtfulPasses {
		var places []string
		for _, r := range g.Sections {
			for _, set := range r.Sets {
				if d.appliesTo(&r, &set) {
					places = append(places, fmt.Sprintf("%s, set %d", r.Name, set.Set))
				}
			}
		}
		if places != nil {
			list = append(list, overview.Doubt{Title: d.Cause, Next: d.Next, Where: strings.Join(places, "; ")})
		}
	}
	return list
}

// failedTwice names the sets of which more than one failure does not count.
func failedTwice(g *score.Grade) []overview.Doubt {
	var places []string
	for _, r := range g.Sections {
		for _, run := range r.Runs {
			for _, set := range run.Sets {
				if n := run.FailuresSetAside(&set); n > 1 {
					places = append(places, fmt.Sprintf("%s, set %d (%d failures, then %s)", r.Name, set.Set, n, set.Verdict))
				}
			}
		}
	}
	if places == nil {
		return nil
	}
	return []overview.Doubt{{
		Title: "a second failure of a set was set aside",
		Next:  "A rare bug looks like this. Read the attempts in its report. If in doubt, grade it with --again on an idle machine.",
		Where: strings.Join(places, "; "),
	}}
}

// doubtfulLosses lists the disruptions beside which a grade has lost points for good.
func doubtfulLosses(g *score.Grade) (list []overview.Doubt) {
	for i := range g.Sections {
		r := &g.Sections[i]
		ruling, disruption := score.RulingOn(r)
		title := "lost points, and " + disruption.Cause
		listed := slices.ContainsFunc(list, func(d overview.Doubt) bool { return d.Title == title })
		if ruling == score.StandsWithNote && !listed && (r.Score != nil || r.EndedWith() != "") {
			next := "The score stands. If this is why it lost them, mend it and grade the submission with --again."
			if disruption.Kind == score.Remark && r.EndedWith() != "" {
				next = disruption.Next
			}
			list = append(list, overview.Doubt{Title: title, Next: next, Where: r.Name + ": " + disruption.Detail})
		}
	}
	return list
}

// notJudged says what the runs that count do not cover.
func notJudged(r *score.SectionResult) (list []string) {
	var sets []result.SetVerdict
	for _, score := range r.Sets {
		if set := r.Runs[score.Run].Set(score.Set); set != nil {
			sets = append(sets, result.SetVerdict{Set: set.Set, NotJudged: set.NotJudged})
		}
	}
	for _, gap := range judge.Combine(sets).NotJudged {
		list = append(list, r.Name+": "+gap.String())
	}
	return list
}

func setOverview(r *score.SectionResult, number int) overview.Set {
	o := overview.Set{Number: number}
	at := slices.IndexFunc(r.Sets, func(set score.SetScore) bool { return set.Set == number })
	if at < 0 {
		return o
	}
	set := &r.Sets[at]
	ran := r.Runs[set.Run].Set(number)
	if ran == nil { // it did not run, whatever that costs
		return o
	}
	o.Verdict, o.Note = string(set.Verdict), set.Note
	for _, d := range doubtfulPasses {
		if d.appliesTo(r, set) {
			o.Doubt = textfmt.Remarks(o.Doubt, d.Cause)
		}
	}
	switch {
	case set.Verdict == result.Pass:
	case set.Reason != "":
		o.Cause = set.Reason.Cause()
	case len(ran.Causes) > 0:
		o.Cause = ran.Causes[0].Title
	default:
		o.Cause = "the set was not run to its end"
	}
	return o
}

// obstacle returns why a submission with a score ran no set, or "".
func obstacle(g *score.Grade) string {
	switch {
	case g.Status != score.Failed:
	case g.Build != nil && !g.Build.OK:
		return "it did not build"
	default:
		return "it is empty, too large or has no start command"
	}
	var runs []score.SectionRun
	for i := range g.Sections {
		runs = append(runs, g.Sections[i].Runs...)
	}
	if len(runs) > 0 && !slices.ContainsFunc(runs, func(run score.SectionRun) bool { return !run.NodesFailed || len(run.Sets) > 0 }) {
		return "its nodes did not start"
	}
	return ""
}

// Attention says why staff should look at a grade before they publish it, or is empty.
func Attention(g *score.Grade) score.Review {
	switch r := g.Review(); {
	case g.OverrideOutlived():
		return score.Review{Cause: g.Stale(), Next: "Read its new report. Then remove its line from `overrides`, or keep the score and change the reason."}
	case g.LostToLimit():
		return score.LimitCostPoints.Review()
	case g.Override != nil && g.Stale() == "":
	case r != nil:
		return grouped(r)
	case g.Status == score.Broken:
		return breakdownOf(g).Review()
	case g.Status == score.Open:
		return score.Review{Cause: "not graded yet", Next: "Run the same command again."}
	case Unreplaced(g) != nil:
		return score.Review{Cause: "its last grading was not completed", Next: "It keeps its earlier score. Name the submission to grade it again."}
	case g.WouldWait() != "":
		return score.Review{
			Cause: "an earlier release gave its score, although " + g.WouldWait().Cause(),
			Next:  "The score stays. Check it, or name the submission with --again.",
		}
	case g.RanReference():
		return score.ReferenceNode.Review()
	case g.Changes() != nil:
		return score.Review{Cause: g.Stale(), Next: "Name the submission to grade it again."}
	case *g.Score == 0 && g.Max > 0 && g.Adjustments == nil:
		return noPoints
	case runAgain(g) != "" && !lostNothing(g):
		return score.Review{Cause: "lost points on a busy machine", Next: "If in doubt, grade it with --again on an idle machine."}
	}
	return score.Review{}
}

var noPoints = score.Review{Cause: "no points", Next: "Check that the cause is the student's."}

// breakdownOf returns why the grader has failed on a submission.
func breakdownOf(g *score.Grade) score.Reason {
	for i := range g.Sections {
		if r := &g.Sections[i]; r.Status == score.Broken {
			_, disruption := score.RulingOn(r)
			return cmp.Or(disruption.Reason, score.GraderFailed)
		}
	}
	return score.GraderFailed
}

// ReadsHiddenSets asks staff whether submissions may bring their own console.
var ReadsHiddenSets = score.Review{Cause: "it brings its own console to hidden test sets", Next: "A program that only reads the file and prints balances can pass. Read its source, then set `own_console` in the suite."}

// unaskedConsole reports whether a submission has run hidden test sets with its own console, although staff never
// chose to accept one.
func unaskedConsole(s *suite.Suite, g *score.Grade) bool {
	hidden := slices.ContainsFunc(s.Sections, func(sec suite.Section) bool {
		return !suite.Midflight(sec.Generated) && (!sec.Visible() || sec.Commands == suite.CommandsHidden)
	})
	ranIt := slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool {
		return r.OwnConsole && slices.ContainsFunc(r.Runs, func(run score.SectionRun) bool { return len(run.Sets) > 0 })
	})
	return hidden && ranIt && !s.OwnConsoleGiven
}

// describeArgs returns the command that describes the submissions of the class, built as they were graded.
func (c *Class) describeArgs() []string {
	results := filepath.Dir(filepath.Dir(disk.Abs(c.Dir)))
	args := []string{invoked.Name(), "describe", "--suite", disk.Abs(c.Suite.Path), "--results", results}
	if slices.ContainsFunc(c.All(), func(g *score.Grade) bool { return g.Fetched }) {
		args = append(args, "--fetch")
	}
	return slices.Clip(args)
}

// describeCommand returns the command that describes a submission, if that is what its review asks for; or "".
func describeCommand(g *score.Grade, args []string) string {
	r := g.Review()
	if r == nil || !r.Reason().NeedsDescription() {
		return ""
	}
	if strings.HasPrefix(g.Submission, "-") {
		args = append(args, "--")
	}
	return escape.CommandLine(append(args, g.Submission))
}

// grouped returns a review for the class page, on which every failure has a group of its own.
func grouped(r *score.SectionResult) score.Review {
	if r.Failure == nil {
		return *r.Review
	}
	return score.Review{
		Cause: fmt.Sprintf("%s, in the group `%s`", r.Review.Cause, r.Failure.Group),
		Next:  fmt.Sprintf("%s To give the whole group 0, add this line to the file that the suite's `overrides` names: `%s: {score: 0, reason: WHY}`", r.Review.Next, r.Failure.Group),
	}
}

// majorityOverview converts the result of the attempt for the class page.
func majorityOverview(g *score.Grade) *overview.Majority {
	m := g.Majority
	if m == nil {
		return nil
	}
	return &overview.Majority{Result: m.Result, Reason: m.Reason, Evidence: m.Evidence, NotNeeded: m.Result == record.MajorityNotNeeded}
}
