package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/score"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// others returns the grades of the submissions in the class directory that the caller did
// not name, by the current suite. Their stored runs are checked again if the expected file has
// changed, since all submissions of a class are graded by the same values.
func (g *grader) others(ctx context.Context) ([]*score.Grade, error) {
	named := map[string]bool{}
	for _, dir := range g.Submissions {
		named[strings.ToLower(filepath.Base(dir))] = true
	}
	entries, err := os.ReadDir(filepath.Join(g.Dir, "submissions"))
	if err != nil {
		return nil, err
	}
	var list []*score.Grade
	for i, e := range entries {
		if named[strings.ToLower(e.Name())] || e.Type().IsRegular() {
			continue
		}
		s, err := g.load(e.Name())
		if err != nil {
			return nil, err
		}
		if s.last == nil {
			continue
		}
		g.Progress(fmt.Sprintf("reading earlier grades: %d of %d", i+1, len(entries)))
		if err := s.update(ctx); err != nil {
			return nil, err
		}
		list = append(list, s.grade)
	}
	g.Progress("")
	return list, nil
}

// update stores an earlier grade as the current suite sees it, without running anything.
func (s *submission) update(ctx context.Context) error {
	all := s.Again && len(s.Submissions) == 0
	for i := range s.grade.Sections {
		r := &s.grade.Sections[i]
		due := slices.Contains(r.Outdated, expectedPart) || all && r.Status.Final() && canScore(r)
		if !due || ctx.Err() != nil {
			continue
		}
		if err := s.recheck(i); err != nil {
			return err
		}
	}
	if err := s.publish(); err != nil {
		return err
	}
	if was, is := score.Text(s.last.Score), score.Text(s.grade.Score); was != is {
		s.Progress("")
		s.Note("%s: %s of %s points by the current suite (before: %s); nothing was run",
			escape.Text(s.grade.Submission), textfmt.OrNoScore(is), score.Format(s.grade.Max), textfmt.OrNoScore(was))
	}
	return nil
}
