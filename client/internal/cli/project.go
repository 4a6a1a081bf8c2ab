package cli

import (
	"errors"
	"io/fs"

	"paxbank/client/check"
	"paxbank/client/project"
)

// project returns the bank that paxbank.yaml in the working directory names, after it was
// built, or nil if there is no such file.
func (f *nodeFlags) project(d *cli) (*project.Project, error) {
	p, err := project.Read(".")
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if name := project.Misnamed("."); name != "" {
			return nil, usage("%s looks like a %s: rename it, or add --server to test the reference server", name, project.File)
		}
		return nil, nil
	case err != nil:
		return nil, &exitError{check.ExitUsage, err}
	case p.Name != project.File:
		d.note("%s is read as %s", p.Name, project.File)
	}
	if f.NoBuild || p.Build == "" {
		return p, nil
	}
	if err := d.build(project.File, p.Build); err != nil {
		return nil, err
	}
	return p, nil
}

// build runs the build command that a file names.
func (d *cli) build(file, command string) error {
	d.note("%s: building: %s", file, command)
	ctx, stop := d.interruptible()
	defer stop()
	d.building.Store(true)
	defer d.building.Store(false)
	switch err := project.Build(ctx, file, command, "."); {
	case ctx.Err() != nil:
		return &exitError{check.ExitInterrupted, errors.New("the build was stopped")}
	case err != nil:
		return &exitError{check.ExitNodes, err}
	}
	return nil
}

// buildFirst builds the bank before this command line is run again in a private network,
// since a build may download libraries. It returns the flags for the second run.
func (f *nodeFlags) buildFirst(d *cli) ([]string, error) {
	if f.Attach || f.Server || f.NodeCmd != "" || f.NoBuild {
		return nil, nil
	}
	if p, err := f.project(d); p == nil {
		return nil, err
	}
	return []string{"--no-build"}, nil
}

// ownConsole returns the description that paxbank.yaml names in place of a node command, or "".
func (f *nodeFlags) ownConsole() string {
	p, err := project.Read(".") // an error is reported when the bank is built
	if err != nil || p.Node != "" || f.Attach || f.Server || f.NodeCmd != "" {
		return ""
	}
	return p.Console
}

// buildConsole runs the build command of a description or, without one, that of the paxbank.yaml which names it.
func (f *nodeFlags) buildConsole(d *cli, file, command string) (err error) {
	switch {
	case f.NoBuild:
	case command != "":
		err = d.build(file, command)
	case file == f.ownConsole():
		_, err = f.project(d)
	}
	return err
}
