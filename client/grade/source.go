package grade

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/support/textfmt"
)

// source is the result of the first stage: what a student has handed in, unpacked and read.
type source struct {
	name string
	// unpacked has the content of its archives. root is the directory of its project, and inner the folder of that
	// within what was handed in.
	unpacked, root, inner string
	files                 *intake.Files // of the project, or nil if they could not be listed
	beside                *intake.Files // that lie beside root and are used, or nil
	commands              intake.Commands
	supplied              string // the description that staff have written for it, or ""
	notices               []string
}

// read finds the project in an entry of Submissions. With an error, the source has what was known until then. The
// caller must remove it.
func (g *grader) read(entry string) (s *source, err error) {
	s = &source{name: filepath.Base(entry)}
	g.progress(s.name, "reading")
	if s.supplied, err = intake.SuppliedConsole(g.Suite, s.name); err != nil {
		return s, err
	}
	if err := s.unpack(g.handedIn(entry), g.scratch, g.Suite.Limits); err != nil {
		return s, err
	}
	if err := s.enterProject(g.Suite); err != nil {
		return s, err
	}
	return s, s.scan(g.Suite)
}

// content returns the hash of the files, or "". Also without commands, it tells a submission from a namesake.
func (s *source) content() string { return cmp.Or(s.files, &intake.Files{}).Hash }

// remove deletes what was unpacked. If that fails, the scratch directory is removed later, and errors are reported then.
func (s *source) remove() { _ = disk.RemoveAll(s.unpacked) }

func (s *source) notice(notes ...string) {
	for _, note := range notes {
		s.notices = append(s.notices, textfmt.OneLine(note))
	}
}

// scan lists the files of the project, and finds its commands.
func (s *source) scan(tests *suite.Suite) error {
	files, err := intake.Scan(s.root, tests.Limits)
	s.notice(cmp.Or(files, &intake.Files{}).Notices...)
	if err != nil {
		return err
	}

	how, notes, err := intake.CommandsOf(tests, s.root, s.supplied)
	s.files, s.commands = files, how
	s.notice(notes...)
	if s.inner != "." {
		s.beside = files.Beside(s.root, how.Build+"\n"+how.Node+"\n"+how.Console, tests.Limits)
	}
	return err
}

func (s *source) unpack(handedIn intake.Submission, scratch string, limits suite.Limits) (err error) {
	if s.unpacked, err = os.MkdirTemp(scratch, "archives-"); err != nil {
		return err
	}
	var notes []string
	s.root, notes, err = handedIn.Unpack(s.unpacked, intake.Limits{Bytes: limits.Bytes, Files: limits.Files})
	s.notice(notes...)
	switch {
	case err == nil || disk.IsMachineError(err):
		return err
	case errors.Is(err, intake.ErrTooLarge):
		return intake.TooLarge(limits)
	case errors.Is(err, intake.ErrTooManyFiles):
		return intake.TooManyFiles(limits)
	case errors.Is(err, os.ErrPermission) || errors.Is(err, os.ErrNotExist):
		return intake.Unreadable(".", err)
	}
	return &score.HeldError{Reason: score.BadArchive, Detail: err.Error()}
}

// enterProject moves root to the folder with the manifest or, without one, through the top folders.
func (s *source) enterProject(tests *suite.Suite) error {
	content := intake.Survey(s.root)
	manifests := content.Manifests
	if content.Link != "" && !content.HasSource && manifests == nil {
		return &score.HeldError{Reason: score.OnlyALink, Detail: content.Link}
	}
	if tests.Manifest == suite.ManifestIgnored {
		manifests = nil
	}
	inner := intake.Unwrap(s.root, tests.Mentions()+s.supplied)
	// A project that the suite's commands build may contain an example with a manifest.
	selfContained := (tests.Node != "" || s.supplied != "") && intake.IsProject(filepath.Join(s.root, inner))
	switch {
	case len(manifests) == 1 && (!selfContained || manifests[0] == "."):
		inner = manifests[0]
	case len(manifests) > 1 && !selfContained && s.supplied == "":
		return &score.HeldError{Reason: score.NoCommands, Detail: "it has a " + intake.ManifestFile + " in each of " + strings.Join(manifests, ", ")}
	}
	s.root, s.inner = filepath.Join(s.root, inner), inner
	if inner != "." {
		s.notice("the project is in the folder " + inner)
	}
	return nil
}
