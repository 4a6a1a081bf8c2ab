package grade

import (
	"cmp"
	"errors"
	"io/fs"

	"paxbank/client/internal/intake"
	"paxbank/client/project"
)

// ManifestFile is the name of a submission's own manifest.
const ManifestFile = project.File

// commands are the commands that build a submission and start its nodes.
type commands struct {
	Build, Node string
	// Console is the text of the description by which it runs, or "". Node is its start command then.
	Console string
}

// commandsOf returns the commands of the suite, replaced by those in the submission's
// manifest as far as the suite permits, and then by those of a description that staff have supplied.
func (s *Suite) commandsOf(dir, supplied string) (c commands, notes []string, err error) {
	c = commands{s.Build, s.Node, s.Console}
	own, err := s.manifestOf(dir)
	if own.Name != "" && own.Name != ManifestFile {
		notes = append(notes, own.Name+" is read as "+ManifestFile)
	}
	c.Build = cmp.Or(own.Build, c.Build)
	switch {
	case supplied != "":
		err := c.useConsole("the staff's description", []byte(supplied))
		return c, append(notes, "run by a console description that staff supplied"), err
	case err != nil:
		return c, notes, err
	case own.Node != "" && s.Console == "":
		c.Node = own.Node
	case own.Console != "" && s.OwnConsole:
		text, overruled, err := s.ownConsole(dir, own.Console)
		if err == nil {
			err = c.useConsole(own.Console, text)
		}
		return c, append(append(notes, ownConsoleNotice+own.Console), overruled...), err
	case own.Console != "":
		notes = append(notes, "its console description is ignored: the suite does not accept one")
	}
	if c.Node == "" {
		return c, notes, heldWithSource(dir, noCommands, "neither its "+ManifestFile+" nor the suite has the command that starts a node (node)")
	}
	return c, notes, nil
}

// manifestOf returns the submission's manifest, or the zero value if it has none that counts.
func (s *Suite) manifestOf(dir string) (project.Project, error) {
	if s.Manifest == ManifestIgnored {
		return project.Project{}, nil
	}
	own, err := project.Read(dir)
	switch {
	case err == nil:
		return *own, nil
	case errors.Is(err, fs.ErrPermission):
		return project.Project{}, unreadable(ManifestFile, err)
	case errors.Is(err, project.ErrSeveral):
		return project.Project{}, &heldError{noCommands, err.Error()}
	case !errors.Is(err, fs.ErrNotExist):
		return project.Project{}, heldWithSource(dir, badManifest, err.Error())
	}
	if name := project.Misnamed(dir); name != "" {
		return project.Project{}, &heldError{noCommands, name + " looks like a " + ManifestFile}
	}
	if s.Manifest == ManifestRequired {
		return project.Project{}, &rejected{"it has no " + ManifestFile}
	}
	return project.Project{}, nil
}

// heldWithSource is the error of a submission that nothing says how to start. If it has source code, staff can.
func heldWithSource(dir string, review Review, why string) error {
	if intake.Survey(dir).HasSource {
		return &heldError{review, why}
	}
	return &rejected{why}
}
