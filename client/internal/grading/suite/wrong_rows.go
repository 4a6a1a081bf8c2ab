package suite

import (
	"fmt"
	"strings"
	"sync"

	"paxbank/client/escape"
	"paxbank/client/internal/judge/rows"
	"paxbank/client/internal/reading/choice"
	"paxbank/client/plan"
)

// This file finds the rows of a suite's expected files that no right bank can meet. Every submission loses their
// points, so staff have to hear of them before they publish a score.

// wrongRows are those of one section. Finding them predicts all its sets, so that is done once, and only on request.
type wrongRows struct {
	once sync.Once
	rows []string
}

// WrongRows returns a paragraph for each section that has such rows. It ends with the command that corrects them.
func WrongRows(s *Suite) (paragraphs []string) {
	for i := range s.Sections {
		sec := &s.Sections[i]
		if sec.wrong == nil || len(sec.Plan.Expected) == 0 {
			continue
		}
		sec.wrong.once.Do(func() { sec.wrong.rows = rows.Wrong(sec.Plan, sec.Order, sec.Semantics) })
		if len(sec.wrong.rows) == 0 {
			continue
		}

		lines := []string{fmt.Sprintf("Section %s has expected rows that no right bank can meet, so every submission loses their points:", sec.Name)}
		for _, row := range sec.wrong.rows {
			lines = append(lines, "  "+escape.Text(row))
		}
		paragraphs = append(paragraphs, strings.Join(append(lines, remedy(sec)), "\n"))
	}
	return paragraphs
}

// remedy says how to correct the wrong rows of a section.
func remedy(sec *Section) string {
	options := plan.Options{
		Topology: sec.Topology, Course: sec.Course, Suggest: inSuite,
		Use: &choice.Question{Section: choice.Source{Order: sec.Order, Semantics: sec.Semantics}},
	}
	if m := sec.Plan.OtherBank(); m != nil {
		return fmt.Sprintf("The expected file %s.\n%s\n  To rewrite the file for the bank of the suite:\n    %s --new-bank",
			m.Summary(), options.UseBankOfFile(sec.Plan, m), options.UpdateLine(sec.Plan))
	}
	return "Correct them before you publish a score:\n    " + options.UpdateLine(sec.Plan)
}
