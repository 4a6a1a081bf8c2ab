package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/build"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// newCopy returns the copy of a submission that has been read. Nothing is copied yet.
func (s *submission) newCopy(how intake.Commands) *build.Copy {
	resumesAgain := slices.ContainsFunc(s.grade.Sections, func(r score.SectionResult) bool { return r.Again })
	return &build.Copy{
		Name: s.grade.Submission, Root: s.root, Files: s.files, Beside: s.beside, Commands: how, Suite: cmp.Or(s.snapshot, s.Suite),
		Dependencies: s.Dependencies, Fetch: s.Fetch, FetchOnly: s.FetchOnly, Again: s.Again || resumesAgain,
		Scratch: cmp.Or(s.temp, s.scratch), Logs: s.resultDir(), Machine: s.Machine, Factor: s.factor, Turns: &s.machine,
		ClassScratch: s.scratch, Policy: s.policy, Overloaded: s.delayed, StandIn: s.standInBuild,
		Progress: func(text string) { s.progress(s.grade.Submission, text) },
	}
}

// prepare makes the copy that is built.
func (s *submission) prepare(ctx context.Context, how intake.Commands) (err error) {
	if s.temp, err = disk.MakeScratch(s.scratch, "s"); err != nil {
		return err
	}
	s.copy = s.newCopy(how)
	return s.copy.Prepare(ctx)
}

// build builds the copy. It returns false if the build failed or was interrupted.
func (s *submission) build(ctx context.Context, key string) (bool, error) {
	result, err := s.copy.Build(ctx, s.time)
	if result == nil {
		return false, err
	}
	result.Key = key
	s.grade.Build, s.conditions.Repairs = result, s.copy.Repairs
	return err == nil, err
}

// buildAside is build for a grading. The logs of the last build stay until this one has ended.
func (s *submission) buildAside(ctx context.Context, key string) (bool, error) {
	s.copy.Logs = s.folder.Path(s.folder.Aside())
	if err := errors.Join(disk.RemoveAll(s.copy.Logs), disk.MakePrivateDir(s.copy.Logs)); err != nil {
		return false, err
	}
	earlier, stop := s.grade.Build, s.watch()
	built, err := s.build(ctx, key)
	s.faults = append(stop(), s.copy.Faults()...)
	if noResult := s.grade.Build == earlier; noResult && earlier != nil {
		return false, err
	}
	if err := s.folder.TakeLogs(s.copy.Logs, build.LogFiles...); err != nil {
		s.grade.Build = earlier
		return false, err
	}
	return built, err
}

// watch looks for faults of this machine while programs of the submission run. stop returns them.
func (s *submission) watch() (stop func() []score.Fault) {
	sandboxes := sandbox.WatchIncidents(s.temp)
	space := machine.WatchDisk(s.readSpace, s.temp, s.Programs.OrDefaults().Disk)
	return func() []score.Fault {
		faults := space()
		if err := sandboxes(); err != nil {
			faults = append(faults, breakdown(err))
		}
		return faults
	}
}

// clear removes the copies. If that fails, the scratch directory is removed later, and
// errors are reported then.
func (s *submission) clear() {
	if s.copy != nil {
		_ = disk.RemoveAll(s.copy.Work)
	}
	_ = disk.RemoveAll(s.temp)
	_ = disk.RemoveAll(s.unpacked)
}

// fetchAll fetches the dependencies of all submissions, and changes no grade.
func (g *grader) fetchAll(ctx context.Context) error {
	for _, dir := range g.Submissions {
		s := &submission{grader: g, dir: dir, grade: g.newGrade(filepath.Base(dir), nil)}
		if err := errors.Join(ctx.Err(), disk.MakeDir(s.resultDir())); err != nil {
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
		g.Note("%s", textfmt.OneLine(fmt.Sprintf("%d of %d: %s: %s", g.handled, len(g.Submissions), s.grade.Submission, result)))
	}
	return nil
}
