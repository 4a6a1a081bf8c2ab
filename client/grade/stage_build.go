package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/internal/grading/build"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/wording"
)

// newCopy returns the copy of a submission that has been read. Nothing is copied yet.
func (s *submission) newCopy(how source.Commands) *build.Copy {
	return &build.Copy{
		Name: s.grade.Submission, Root: s.root, Files: s.files, Commands: how, Suite: s.Suite,
		Dependencies: s.Dependencies, Fetch: s.Fetch, FetchOnly: s.FetchOnly,
		Scratch: s.scratch, Logs: s.resultDir(), Machine: s.Machine, Factor: s.factor, Turns: &s.machine,
		Policy: s.policy, Overloaded: s.overloaded,
		Progress: func(text string) { s.progress(s.grade.Submission, text) },
	}
}

// prepare makes the copy that is built.
func (s *submission) prepare(ctx context.Context, how source.Commands) error {
	s.copy = s.newCopy(how)
	err := s.copy.Prepare(ctx)
	s.grade.Repairs = s.copy.Repairs
	return err
}

// build builds the copy. It returns false if the build failed or was interrupted.
func (s *submission) build(ctx context.Context, key string) (bool, error) {
	result, err := s.copy.Build(ctx, s.time)
	s.grade.Build, s.grade.Repairs = result, s.copy.Repairs
	if result == nil {
		return false, err
	}
	result.Key = key
	return err == nil, err
}

// holdBuild puts a submission whose build waits for staff into the group of its failure.
func (s *submission) holdBuild(e *build.HeldError) {
	s.hold(&e.HeldError)
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.Final() {
			r.Failure = e.Failure
		}
	}
	s.grade.Override = s.Suite.OverrideOf(s.grade)
}

// clear removes the copies. If that fails, the scratch directory is removed later, and
// errors are reported then.
func (s *submission) clear() {
	if s.copy != nil {
		_ = disk.RemoveAll(s.copy.Work)
	}
	_ = disk.RemoveAll(s.unpacked)
}

// fetchAll fetches the dependencies of all submissions, and changes no grade.
func (g *grader) fetchAll(ctx context.Context) error {
	for _, dir := range g.Submissions {
		s := &submission{grader: g, dir: dir, grade: g.newGrade(filepath.Base(dir), nil)}
		if err := errors.Join(ctx.Err(), os.MkdirAll(s.resultDir(), 0o755)); err != nil {
			return err
		}
		files, how, err := s.read()
		var problems []string
		if files != nil { // its commands can still be supplied
			s.files = files
			s.copy = s.newCopy(how)
			problems, err = s.copy.FetchAhead(ctx)
		}
		s.clear()
		result := "ready"
		if err != nil {
			result = err.Error()
		} else if problems != nil {
			result = strings.Join(problems, "; ")
		}
		g.handled++
		g.progress(s.grade.Submission, "")
		g.Progress("")
		g.Note("%s", wording.OneLine(fmt.Sprintf("%d of %d: %s: %s", g.handled, len(g.Submissions), s.grade.Submission, result)))
	}
	return nil
}
