package grade

import (
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"paxbank/client/report"
)

// Pending writes results.json for Gradescope in its state before any run: every section
// with no points. why is the reason if the suite cannot be run; if it is empty, grading
// is about to start.
func Pending(path string, s *Suite, why string) error {
	g := &Grade{Suite: s.Name, Status: Open, Started: time.Now().UTC(), Note: why}
	for i := range s.Sections {
		r := SectionResult{Name: s.Sections[i].Name, Status: Open}
		s.Sections[i].score(&r)
		g.Sections = append(g.Sections, r)
	}
	g.score()
	return g.gradescope(s, "", path)
}

// unfinished is shown to students if the grader was killed.
const unfinished = "Grading is in progress. If this message stays, the grader was stopped early. Tests that were not run yet do not count as failures of the submission."

// gradescope writes results.json for Gradescope to the given path. dir has the results of
// the submission; if it is "", the file has no tables.
func (g *Grade) gradescope(s *Suite, dir, path string) error {
	m := *g.forStudents(s, g.model(s, dir))
	if g.Status == Open && g.Note == "" && g.review() == nil {
		m.Note = strings.TrimSpace(m.Note + "\n" + unfinished)
	}
	return replace(path, 0o644, func(w io.Writer) error { return report.Gradescope(w, &m) })
}

// Add adds files and environment variables to those that the suite provides, and
// replaces those with the same names. The error lists everything that is wrong.
func (s *Suite) Add(provide, env map[string]string) error {
	var errs []error
	for _, name := range sortedKeys(provide) {
		errs = append(errs, s.provideOne(name, provide[name]))
	}
	for _, name := range sortedKeys(env) {
		s.Env = slices.DeleteFunc(s.Env, func(e string) bool { return strings.HasPrefix(e, name+"=") })
		errs = append(errs, s.setEnv(name, env[name]))
	}
	return errors.Join(errs...)
}
