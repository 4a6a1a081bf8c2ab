package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/project"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
)

// findProject reads the paxbank.yaml of the working directory or, as git would, of the nearest directory
// above it. It returns nil if there is none.
func findProject() (*project.Project, error) { return findProjectFrom(".") }

// findProjectFrom is findProject for any directory.
func findProjectFrom(start string) (*project.Project, error) {
	var below fs.FileInfo
	for dir := start; ; dir = filepath.Join(dir, "..") {
		info, err := os.Stat(dir)
		if err != nil || os.SameFile(info, below) { // the root is its own parent
			return nil, nil
		}
		below = info
		p, err := project.Read(dir)
		unlisted := dir != "." && errors.Is(err, fs.ErrPermission) && !exists(filepath.Join(dir, project.File))
		switch {
		case errors.Is(err, fs.ErrNotExist), unlisted:
		case err != nil && dir != ".":
			return nil, usage("the project in %s:\n%w", dir, err)
		case err != nil:
			return nil, &exitError{result.ExitUsage, err}
		default:
			p.Dir = dir
			return p, nil
		}
	}
}

// projectOfFile returns the project in which a file lies, by its path or by the target of its links, or nil.
func projectOfFile(path string) (*project.Project, error) {
	if path == "" {
		return nil, nil
	}
	if p, err := findProjectFrom(filepath.Dir(path)); p != nil || err != nil {
		return p, err
	}
	target, _ := filepath.EvalSymlinks(path) // a pipe has none
	return findProjectFrom(filepath.Dir(cmp.Or(target, path)))
}

// refuseSetsOfAProject refuses test sets that lie in a project. They would pass on the reference server, whatever that
// project does. Its commands are not run unasked, since the files may be somebody else's.
func refuseSetsOfAProject(plans []*plan.Plan) error {
	for _, p := range plans {
		switch home, err := projectOfFile(p.Path); {
		case err != nil:
			return err
		case home != nil:
			const format = "%s lies in the project of %s: go to %s to test that project, or add --server to test the reference server"
			return usage(format, p.Path, manifest(home), home.Dir)
		}
	}
	return nil
}

// unexpectedProgram names a bank that a reader of the verdict may take for another one, or returns "". That is the
// reference server, and the project of the working directory if the test set lies in another.
func unexpectedProgram(bank *harness.Implementation, testSet string) string {
	if isReference(bank) {
		return "reference server"
	}
	if isNamedByFlag := bank.Source == ""; isNamedByFlag {
		return ""
	}
	home, _ := projectOfFile(testSet) // it is not the one that runs, so its errors do not matter
	if home == nil || isSameFile(home.Dir, bank.WorkDir) {
		return ""
	}
	return bank.Source
}

func isSameFile(a, b string) bool {
	first, _ := os.Stat(a) // nil is the same as no file
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// programOf returns the kind of bank that a project names. p may be nil.
func programOf(p *project.Project) setting.Program {
	switch {
	case p == nil:
		return setting.Reference
	case p.Node == "" && p.Console != "":
		return setting.Console
	}
	return setting.Nodes
}

// projectDir returns the directory of findProject, or else the working directory.
func projectDir() string {
	if p, _ := findProject(); p != nil { // an error is reported when the bank is built
		return p.Dir
	}
	return "."
}

// manifest returns the path of the project's paxbank.yaml, for messages.
func manifest(p *project.Project) string { return filepath.Join(p.Dir, project.File) }

// project returns the bank that findProject names, after it was built, or nil if there is none.
func (f *nodeFlags) project(d *cli) (*project.Project, error) {
	p, err := findProject()
	if err != nil {
		return nil, err
	}
	if p == nil || p.Dir != "." {
		if name := project.Misnamed("."); name != "" {
			return nil, usage("%s looks like a %s: rename it, or add --server to test the reference server", name, project.File)
		}
	}
	switch {
	case p == nil:
		return nil, nil
	case p.Dir != "." && ownedByOther(filepath.Join(p.Dir, p.Name)): // anyone can put one into /tmp
		return nil, usage("%s belongs to another user, so its commands are not run from here: go to its directory, or add --server to test the reference server", manifest(p))
	case p.Name != project.File:
		d.note("%s is read as %s", filepath.Join(p.Dir, p.Name), project.File)
	}
	d.noteEach(p.Warnings...)
	if f.NoBuild || p.Build == "" {
		return p, nil
	}
	if err := d.build(manifest(p), p.Build, p.Dir); err != nil {
		return nil, err
	}
	return p, nil
}

// build runs the build command that a file names.
func (d *cli) build(file, command, dir string) error {
	d.note("%s: building: %s", file, command)
	ctx, stop := d.interruptible()
	defer stop()
	d.building.Store(true)
	defer d.building.Store(false)
	progress := ticking(progressTo(d.stderr))
	progress("building")
	defer progress("")
	switch err := project.Build(ctx, file, command, dir); {
	case ctx.Err() != nil:
		return &exitError{result.ExitInterrupted, errors.New("the build was stopped")}
	case err != nil:
		return &exitError{result.ExitNodes, err}
	}
	return nil
}

// buildFirst builds the bank before this command line is run again in a private network,
// since a build may download libraries. It returns the flags for the second run.
func (f *nodeFlags) buildFirst(d *cli) ([]string, error) {
	if f.namesProgram() || f.NoBuild {
		return nil, nil
	}
	if p, err := f.project(d); p == nil {
		return nil, err
	}
	return []string{"--no-build"}, nil
}

// ownConsole returns the description that paxbank.yaml names in place of a node command, or "".
func (f *nodeFlags) ownConsole() string {
	p, _ := findProject() // an error is reported when the bank is built
	if programOf(p) != setting.Console || f.namesProgram() {
		return ""
	}
	if p.Dir != "." && (project.Misnamed(".") != "" || ownedByOther(filepath.Join(p.Dir, p.Name))) { // see project
		return ""
	}
	return filepath.Join(p.Dir, p.Console)
}

// consoleDir returns the directory in which the program of a description runs.
func (f *nodeFlags) consoleDir(file string) string {
	if file == f.ownConsole() {
		return projectDir()
	}
	return "."
}

// buildConsole runs the build command of a description or, without one, that of the paxbank.yaml which names it.
func (f *nodeFlags) buildConsole(d *cli, file, command string) (err error) {
	switch {
	case f.NoBuild:
	case command != "":
		err = d.build(file, command, f.consoleDir(file))
	case file == f.ownConsole():
		_, err = f.project(d)
	}
	return err
}
