package suite

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/harness"
	"paxbank/client/internal/consoles/handout"
)

const needsPerson = "this course needs a person: with `execution: local`, paxbank can judge only some sets. " +
	"Most submissions get no score until you have read the balances in their reports (docs/reference/grading.md)"

// Cautions returns what staff should know of a suite before anything is graded.
func Cautions(s *Suite) (cautions []string) {
	if slices.ContainsFunc(s.Sections, func(sec Section) bool { return sec.Plan.Rules.LocalExecution }) {
		cautions = append(cautions, needsPerson)
	}
	if !s.TakesConsoles() {
		return cautions
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		odd := handout.Oddities(sec.Plan.File, harness.ConsoleOptions(sec.Plan, nil, "").TestSet)
		if odd != nil && FitsConsole(sec) {
			const format = "warning: a console may be unable to read %s, unless students know this form: %s. `paxbank check` prints the file as plain CSV"
			cautions = append(cautions, fmt.Sprintf(format, filepath.Base(sec.TestSet), strings.Join(odd, "; ")))
		}
	}
	return slices.Compact(cautions)
}
