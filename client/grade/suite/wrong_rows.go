package suite

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/expectfile"
	"paxbank/client/support/escape"
)

// This file finds the rows of a suite's expected files that no right bank can meet. Every submission loses their
// points, so staff have to hear of them before they publish a score.

// wrongRows are those of one section. Finding them predicts all its sets, so that is done once, and only on request.
type wrongRows struct {
	once sync.Once
	rows []string
	// afterGap are the further rows that a right bank misses because balances are kept and an earlier set is left out.
	afterGap []string
}

// WrongRows returns a paragraph for each section that has such rows. It ends with the command that corrects them.
func WrongRows(s *Suite) (paragraphs []string) {
	for i := range s.Sections {
		sec := &s.Sections[i]
		if sec.wrong == nil || len(sec.Plan.Expected) == 0 {
			continue
		}
		sec.wrong.once.Do(func() { sec.wrong.find(sec) })

		if len(sec.wrong.rows) > 0 {
			heading := fmt.Sprintf("Section %s has expected rows that no right bank can meet, so every submission loses their points:", sec.Name)
			paragraphs = append(paragraphs, paragraph(heading, sec.wrong.rows, remedy(s, sec)))
		}
		if len(sec.wrong.afterGap) > 0 {
			heading := fmt.Sprintf("Section %s keeps the balances from set to set, but leaves out earlier sets. "+
				"So no right bank can meet these expected rows:", sec.Name)
			paragraphs = append(paragraphs, paragraph(heading, sec.wrong.afterGap,
				`Add the earlier sets to "sets" of the section, or give it a test set of its own.`))
		}
	}
	return paragraphs
}

func (w *wrongRows) find(sec *Section) {
	w.rows = expectfile.Wrong(sec.Plan, sec.Order, sec.Semantics)
	if !slices.ContainsFunc(sec.Plan.Sets, func(set plan.Set) bool { return set.Departure != "" }) {
		return
	}

	// A bank gets the selected sets as if the file had no others.
	asRun := *sec.Plan
	asRun.Sets = slices.Clone(asRun.Sets)
	for i := range asRun.Sets {
		asRun.Sets[i].Departure = ""
	}
	isNamed := func(row string) bool { return slices.Contains(w.rows, row) }
	w.afterGap = slices.DeleteFunc(expectfile.Wrong(&asRun, sec.Order, sec.Semantics), isNamed)
}

func paragraph(heading string, rows []string, remedy string) string {
	lines := []string{heading}
	for _, row := range rows {
		lines = append(lines, "  "+escape.Text(row))
	}
	return strings.Join(append(lines, remedy), "\n")
}

// remedy says how to correct the wrong rows of a section.
func remedy(s *Suite, sec *Section) string {
	// An update for one of two banks would only make the rows wrong for the other.
	bank, _ := sec.Plan.Stamps()
	for i := range s.Sections {
		other := &s.Sections[i]
		if other.Plan == nil || other.Plan.ExpectedPath != sec.Plan.ExpectedPath {
			continue
		}
		if otherBank, _ := other.Plan.Stamps(); setting.Compare(&otherBank, &bank, setting.Setting{}) != nil {
			return fmt.Sprintf("Sections %s and %s have different banks, but share %s. Give one of them its own copy of the test set and "+
				"of the expected file, and check the suite again.", sec.Name, other.Name, escape.Text(filepath.Base(sec.Plan.ExpectedPath)))
		}
	}

	options := plan.Options{
		Topology: sec.Topology, Course: sec.Course, Unattended: true, Suggest: inSuite,
		Use: &setting.Question{Section: sec.RulesFor(false)},
	}
	if m := sec.Plan.OtherBank(); m != nil {
		return "The expected file " + options.ExplainOtherBank(sec.Plan, m)
	}
	return "Correct them before you publish a score:\n    " + options.UpdateLine(sec.Plan)
}
