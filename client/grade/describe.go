package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/invoked"
	"paxbank/client/plan"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// Opened is the unpacked copy of one submission, for a person who describes its console.
type Opened struct {
	Name string
	// Plan is a test set of the suite that a console can run.
	Plan *plan.Plan
	// Files are the paths of its files. Build is the command that would build it, or "".
	Files []string
	Build string
	// Console is the description that it would run by, or an empty one.
	Console *transcript.Console
	// Description is the file from which the suite takes the description of this submission.
	Description string
	// Sources are the files and folders that were handed in.
	Sources []string

	s        *submission
	reserved io.Closer // the sandbox, if only one may use it at a time
}

// OpenSubmission unpacks a submission of the class by its name, or one that is not graded yet by its path. It changes nothing in
// the class. The caller must call Close.
func OpenSubmission(o Options, name string) (_ *Opened, err error) {
	if name, err = o.collectOne(name); err != nil {
		return nil, err
	}
	if progress := o.Progress; progress != nil {
		o.Progress = func(text string) {
			_, step, _ := strings.Cut(text, "; ") // without the count of graded submissions
			progress(step)
		}
	}
	g := newGrader(o)
	opened := &Opened{Name: name, Description: o.Suite.descriptionOf(name), s: &submission{grader: g, dir: name, grade: &Grade{Submission: name}}}
	defer func() {
		if err != nil {
			err = errors.Join(err, opened.Close())
		}
	}()
	if g.scratch, err = os.MkdirTemp("", scratchPrefix); err != nil {
		return nil, err
	}
	if g.hidden, err = g.hiddenPaths(); err != nil {
		return nil, err
	}
	g.Dir = filepath.Join(g.scratch, "class") // for the logs of the build
	if err := cmp.Or(os.Chmod(g.scratch, 0o711), os.MkdirAll(opened.s.resultDir(), 0o755), g.policy().Check(true), g.withhold()); err != nil {
		return nil, err
	}
	if policy := g.policy(); policy.Alone() {
		if opened.reserved, err = policy.Reserve(); err != nil {
			return nil, err
		}
		g.Note("%s", policy.Fallback())
	}
	files, how, err := opened.s.read()
	if files == nil { // other errors are about its commands, which are what is to be supplied
		return nil, err
	}
	opened.s.files, opened.Build = files, how.Build
	for _, e := range files.entries {
		opened.Files = append(opened.Files, e.path)
	}
	for _, part := range o.handedIn(name).Parts {
		opened.Sources = append(opened.Sources, part.Path)
	}
	opened.Sources = slices.Compact(opened.Sources)
	if opened.Console, err = transcript.ParseConsole(name, []byte(cmp.Or(how.Console, "{}"))); err != nil {
		opened.Console = &transcript.Console{}
	}
	opened.Plan, err = o.Suite.consolePlan()
	return opened, err
}

// collectOne finds a submission, and returns its name in the class.
func (o *Options) collectOne(name string) (string, error) {
	var paths []string
	for _, g := range storedGrades(o.Dir) {
		if g.Submission != name {
			continue
		}
		for _, source := range g.Sources {
			paths = append(paths, source.paths(o.Dir)...)
		}
		slices.Sort(paths)
		if paths = slices.DeleteFunc(slices.Compact(paths), func(p string) bool { _, err := os.Stat(p); return err != nil }); len(paths) == 0 {
			return "", fmt.Errorf("the files of %s are no longer where they were graded: give their path in place of the name", escape.Text(name))
		}
	}
	known := len(paths) > 0
	if _, err := os.Stat(name); !known && err != nil {
		return "", fmt.Errorf("%s is no submission of the class in %s, and no file or folder", escape.Text(name), o.Dir)
	} else if !known {
		paths = []string{name}
	}
	switch err := o.Collect(paths, "auto"); {
	case err != nil:
		return "", err
	case known && slices.Contains(o.Submissions, name):
		return name, nil
	case !known && len(o.Submissions) == 1:
		return o.Submissions[0], nil
	}
	o.release()
	return "", fmt.Errorf("name one of these submissions, once they are graded: %s", escape.Text(strings.Join(o.Submissions, ", ")))
}

// consolePlan returns the plan of a section whose sets a program can read. One that students may see comes first.
func (s *Suite) consolePlan() (*plan.Plan, error) {
	var found *plan.Plan
	for i := range s.Sections {
		sec := &s.Sections[i]
		if sec.generated != nil || slices.ContainsFunc(sec.plan.Sets, func(set plan.Set) bool { return set.Midflight() }) {
			continue
		}
		if sec.Visibility == "visible" {
			return sec.plan, nil
		}
		found = cmp.Or(found, sec.plan)
	}
	if found == nil {
		return nil, errors.New("the suite has only generated sets and mid-flight faults, which no console can run")
	}
	return found, nil
}

// Built builds the copy as grading would, and returns the sandbox in which its programs run. command may be "".
func (o *Opened) Built(ctx context.Context, command, start string) (*sandbox.Policy, error) {
	s, how := o.s, commands{Build: command, Node: start}
	defer s.Progress("")
	if err := s.prepare(ctx, s.files, how); err != nil {
		return nil, err
	}
	s.time = newAllowance(s.Suite.Limits.Submission, func() {})
	defer s.time.stop()
	if built, err := s.build(ctx, "", how); err != nil || !built {
		return nil, cmp.Or(err, ctx.Err())
	}
	if err := s.shareCopy(); err != nil {
		return nil, err
	}
	policy := s.nodePolicy()
	policy.WorkReadOnly = false
	s.deps.Apply(policy)
	return policy, nil
}

// Close removes the copy.
func (o *Opened) Close() error {
	if o.s.release(); o.reserved != nil {
		defer o.reserved.Close()
	}
	return removeAll(o.s.scratch)
}

// shareCopy lets the nodes read the built copy: they may run as another user than the build.
func (s *submission) shareCopy() error {
	if out, err := exec.Command("chmod", "-R", "a+rX", s.work).CombinedOutput(); err != nil {
		return fmt.Errorf("letting nodes read the copy: %w: %s", err, out)
	}
	return nil
}

// defaultConsoles is the directory of descriptions for a suite without the field `consoles`.
func defaultConsoles(suite string) string {
	return strings.TrimSuffix(suite, filepath.Ext(suite)) + ".consoles"
}

// descriptionOf returns the file that has, or would have, staff's description of a submission.
func (s *Suite) descriptionOf(submission string) string {
	stem := filepath.Join(cmp.Or(s.Consoles, defaultConsoles(s.Path)), submission)
	for _, extension := range []string{".yaml", ".yml", ".console.yaml"} {
		if _, err := os.Lstat(stem + extension); err == nil {
			return stem + extension
		}
	}
	return stem + ".yaml"
}

// describeCommand returns the command that describes a submission, if that is what its review asks for; or "".
func (c *Class) describeCommand(g *Grade) string {
	r := g.review()
	if r == nil || !slices.Contains([]string{noCommands.Cause, badDescription.Cause, misfitBuild.Cause, unreadOutput.Cause}, r.Review.Cause) {
		return ""
	}
	args := []string{invoked.Name(), "describe", "--suite", abs(c.Suite.Path), "--results", filepath.Dir(filepath.Dir(abs(c.Dir)))}
	if strings.HasPrefix(g.Submission, "-") {
		args = append(args, "--")
	}
	return escape.CommandLine(append(args, g.Submission))
}
