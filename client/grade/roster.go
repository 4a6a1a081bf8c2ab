package grade

import (
	"maps"
	"path/filepath"
	"slices"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
)

// UseRoster makes this and every later grading of the class fill the scores into a table that a course site has
// exported. key and column are headings; the default column is the name of the suite. It needs Suite, and reports a
// mistake in the table before anything is graded.
func (o *Options) UseRoster(export, key, column string) error {
	r, err := gradebook.ReadRoster(o.Suite, export, key, column)
	if err == nil {
		o.roster = r
	}
	return err
}

// resolveOverrides gives the grader and its class a suite whose overrides have the names of submissions.
func (g *grader) resolveOverrides(c *gradebook.Class) {
	if c.Roster == nil || len(g.Suite.Overrides)+len(g.Suite.Adjustments) == 0 {
		return
	}
	grades := map[string]*score.Grade{}
	for _, stored := range store.All(g.Dir) {
		grades[stored.Submission] = stored
	}
	for _, dir := range g.Submissions {
		name := filepath.Base(dir)
		grades[name] = g.newGrade(name, grades[name])
	}
	known := *c
	known.Grades = slices.Collect(maps.Values(grades))
	known.ResolveNames()
	g.Suite, c.Suite = known.Suite, known.Suite
}
