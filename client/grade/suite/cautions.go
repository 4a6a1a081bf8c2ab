package suite

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/console/handout"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/support/escape"
)

const needsPerson = "in this course a server may hold back credits (`execution: local`), so you must judge most sets yourself. " +
	"Each report shows the balances that can be right (docs/reference/grading.md)"

const untestedNumbering = "warning: these descriptions have no `numbering`, so their servers are taken to count from 1: %s. " +
	"If a program counts from 0, its grade may blame the wrong node. " +
	"`paxbank describe NAME` learns the numbering (docs/reference/console-output.md)"

// withUntestedNumbering returns the descriptions in a directory that may read servers under wrong names. They state no
// numbering, and either a trial run has confirmed them, which marks fields with "# sure:", or they have `replicas: one`,
// with which a server 0 is read without a name.
func withUntestedNumbering(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // a suite need not have descriptions
	for _, entry := range entries {
		if !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(entry.Name())) {
			continue
		}

		// What is wrong with a file is said when its submission is graded.
		text, _ := plan.ReadFile(filepath.Join(dir, entry.Name()), plan.MaxCourse)
		console, err := transcript.ParseConsole(entry.Name(), text)
		if err != nil || console == nil {
			continue
		}

		confirmed := !console.Unconfirmed && bytes.Contains(text, []byte("# "+transcript.Sure))
		mayHideNodes := confirmed || console.OneReplica
		if mayHideNodes && !console.StatesNumbering() {
			names = append(names, entry.Name())
		}
	}
	return names
}

// Cautions returns what staff should know of a suite before anything is graded.
func Cautions(s *Suite) (cautions []string) {
	cautions = slices.Clone(s.warnings)
	if slices.ContainsFunc(s.Sections, func(sec Section) bool { return sec.Plan.Rules.LocalExecution }) {
		cautions = append(cautions, needsPerson)
	}
	if !s.TakesConsoles() {
		return cautions
	}
	if names := withUntestedNumbering(s.Consoles); names != nil {
		cautions = append(cautions, fmt.Sprintf(untestedNumbering, escape.Text(strings.Join(names, ", "))))
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		odd := handout.Oddities(sec.Plan.File, operator.OptionsFor(sec.Plan, nil).TestSet)
		if odd != nil && FitsConsole(sec) {
			const format = "warning: students' own clients may be unable to read %s, because of its form: %s. `paxbank check` prints the file as plain CSV"
			cautions = append(cautions, fmt.Sprintf(format, filepath.Base(sec.TestSet), strings.Join(odd, "; ")))
		}
	}
	return slices.Compact(cautions)
}
