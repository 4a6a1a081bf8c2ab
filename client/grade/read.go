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

func (s *submission) notice(notes ...string) {
	for _, note := range notes {
		s.grade.Notices = append(s.grade.Notices, textfmt.OneLine(note))
	}
}

// read finds the project in what was handed in, and returns its files and commands.
func (s *submission) read() (*intake.Files, intake.Commands, error) {
	s.progress(s.grade.Submission, "reading")
	s.grade.Notices = nil
	supplied, err := intake.SuppliedConsole(s.Suite, s.grade.Submission)
	s.supplied = supplied
	if err == nil {
		err = s.unpack()
	}
	if err == nil {
		err = s.enterProject(supplied)
	}
	if err != nil {
		return nil, intake.Commands{}, err
	}
	files, err := intake.Scan(s.root, s.Suite.Limits)
	if s.notice(cmp.Or(files, &intake.Files{}).Notices...); err != nil {
		return nil, intake.Commands{}, err
	}
	how, notes, err := intake.CommandsOf(s.Suite, s.root, supplied)
	s.notice(notes...)
	if s.inner != "." {
		s.beside = files.Beside(s.root, how.Build+"\n"+how.Node+"\n"+how.Console, s.Suite.Limits)
	}
	return files, how, err
}

func (s *submission) unpack() (err error) {
	if s.unpacked, err = os.MkdirTemp(s.scratch, "archives-"); err != nil {
		return err
	}
	var notes []string
	limits := s.Suite.Limits
	s.root, notes, err = s.handedIn(s.dir).Unpack(s.unpacked, intake.Limits{Bytes: limits.Bytes, Files: limits.Files})
	s.notice(notes...)
	switch {
	case err == nil || disk.MachineFault(err):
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
func (s *submission) enterProject(supplied string) error {
	content := intake.Survey(s.root)
	manifests := content.Manifests
	if content.Link != "" && !content.HasSource && manifests == nil {
		return &score.HeldError{Reason: score.OnlyALink, Detail: content.Link}
	}
	if s.Suite.Manifest == suite.ManifestIgnored {
		manifests = nil
	}
	inner := intake.Unwrap(s.root, s.Suite.Mentions()+supplied)
	// A project that the suite's commands build may contain an example with a manifest.
	selfContained := (s.Suite.Node != "" || supplied != "") && intake.IsProject(filepath.Join(s.root, inner))
	switch {
	case len(manifests) == 1 && (!selfContained || manifests[0] == "."):
		inner = manifests[0]
	case len(manifests) > 1 && !selfContained && supplied == "":
		return &score.HeldError{Reason: score.NoCommands, Detail: "it has a " + intake.ManifestFile + " in each of " + strings.Join(manifests, ", ")}
	}
	s.root, s.inner = filepath.Join(s.root, inner), inner
	if inner != "." {
		s.notice("the project is in the folder " + inner)
	}
	return nil
}
