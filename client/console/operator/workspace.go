package operator

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/handout"
	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
)

// workspace has the files of a session: the test set, and the directory in which the program runs. That is a copy of the
// project if the program may change its files.
type workspace struct {
	opened  time.Time // files that are newer are the program's
	options *Options

	policy      *sandbox.Policy   // its Work is where the program runs
	dataDir     string            // has the test set
	testSetPath string            // as the program knows it
	fixedFiles  map[string]string // for sandbox.Step.Files
	copyParent  string            // the temporary directory around the copy of the project, or ""
	plainDir    string            // a temporary directory around dataDir, or "" if that is in Options.Dir
}

// unusualInPath is what splits or ends a path that is typed, or passed on by make or Maven. Official test sets
// have blanks in their names, and so has the directory of their run.
var unusualInPath = regexp.MustCompile(`[^\w./-]`)

// create writes the test set and the stand-ins for missing commands, such as python, and prepares the project. remove
// has to be called also after an error.
func (w *workspace) create() error {
	if err := w.chooseDataDir(); err != nil {
		return err
	}

	name := unusualInPath.ReplaceAllString(w.options.Name, "_")
	w.testSetPath = filepath.Join(w.dataDir, name)
	err := errors.Join(
		os.MkdirAll(w.options.Dir, 0o755),
		os.MkdirAll(w.dataDir, 0o755),
		os.WriteFile(w.testSetPath, w.options.TestSet, 0o644),
	)
	if err != nil {
		return err
	}

	if err := cmp.Or(writeStandIns(w.dataDir), w.prepareProject()); err != nil {
		return err
	}
	if w.policy.HasOwnFiles() {
		w.testSetPath = filepath.Join(sandbox.DataDir, name)
	}
	return nil
}

// chooseDataDir picks a directory whose path can be typed.
func (w *workspace) chooseDataDir() error {
	dir, err := filepath.Abs(w.options.Dir)
	if err == nil && unusualInPath.MatchString(dir) {
		if w.plainDir, err = os.MkdirTemp("", "paxbank-testset-"); err == nil {
			dir, err = w.plainDir, w.options.Sandbox.LetEnter(w.plainDir)
		}
	}
	w.dataDir = filepath.Join(dir, "files")
	return err
}

// prepareProject chooses the policy, and copies the project if that is needed.
func (w *workspace) prepareProject() error {
	o := w.options
	project, err := filepath.Abs(o.Project)
	if err != nil {
		return err
	}
	w.policy = &sandbox.Policy{Mode: sandbox.None, Work: project, WorkReadOnly: true, Env: os.Environ()}
	if o.Sandbox != nil {
		w.policy = ForConsole(o.Sandbox)
	}

	if !o.InCopy && !o.Console.RunsInCopy() {
		return nil
	}
	if err := w.copyProject(); err != nil {
		return fmt.Errorf("copying %s: %w", w.policy.Work, err)
	}
	return w.placeTestSet()
}

// copyProject replaces the policy's directory by a copy, without the files that the policy hides from the program.
func (w *workspace) copyProject() error {
	project := w.policy.Work
	runDir, err := filepath.Abs(w.options.Dir)
	if err != nil {
		return err
	}
	if w.copyParent, err = os.MkdirTemp("", "paxbank-project-"); err != nil {
		return err
	}

	copied := filepath.Join(w.copyParent, filepath.Base(project))
	seesAllFiles := w.policy.Mode == sandbox.None
	ofPaxbank := []string{w.copyParent, w.plainDir, runDir} // may lie inside the project
	c := copier{skip: slices.Concat(w.policy.Hidden, ofPaxbank), runDir: runDir, linkLibraries: seesAllFiles}
	if err := errors.Join(w.policy.LetEnter(w.copyParent), c.dir(project, copied)); err != nil {
		return err
	}
	if seesAllFiles {
		linkSiblings(project, w.copyParent)
	}

	w.policy.Work = copied
	// In a sandbox the copy is made writable, and so becomes the program's HOME. Without one nothing enforces
	// WorkReadOnly: the program writes to the copy all the same, and has the user's HOME.
	w.policy.WorkReadOnly = w.options.Sandbox == nil
	return nil
}

// placeTestSet puts the test set at the fixed path of `testset`, if there is one. An absolute path, such as
// one of its author's laptop, is left to the sandbox.
func (w *workspace) placeTestSet() error {
	path := w.options.Console.TestSet
	switch {
	case path == "":
		return nil
	case filepath.IsAbs(path) && w.policy.HasOwnFiles():
		w.fixedFiles = map[string]string{path: w.testSetPath}
		return nil
	case filepath.IsAbs(path):
		return inField("testset", fmt.Errorf("the test set cannot be put at %s: paxbank makes no file outside the project, "+
			"so an absolute path needs a sandbox with its own files. Use --sandbox auto on Linux with bubblewrap, "+
			"or let the program read a path inside the project", path))
	}

	root, err := os.OpenRoot(w.policy.Work) // no link of the submission may lead out of the copy
	if err != nil {
		return err
	}
	defer root.Close()

	given := handout.WithHeaderOf(w.options.ownTestFile(), w.options.TestSet)
	_ = root.Remove(path) // it need not exist
	if err := errors.Join(root.MkdirAll(filepath.Dir(path), 0o755), root.WriteFile(path, given, 0o644)); err != nil {
		return inField("testset", fmt.Errorf("the test set cannot be put at %s: %w", path, err))
	}
	return nil
}

// sandboxStep returns how the host is started on these files.
func (w *workspace) sandboxStep() sandbox.Step {
	ports := w.options.Console.OpenPorts
	if ports == nil { // the description leaves them to its other fields
		ports = w.options.namedPorts()
	}

	step := sandbox.Step{
		Policy:     w.policy,
		Log:        filepath.Join(w.options.Dir, "sandbox.log"),
		Data:       w.dataDir,
		Files:      w.fixedFiles,
		OwnNetwork: true,
		Ports:      ports,
		Env:        []string{"TERM=xterm"},
	}
	if w.options.Separate {
		return supervisor.Separated(step)
	}
	return step
}

func (w *workspace) isCopy() bool { return w.copyParent != "" }

// hasNewFiles reports whether the program runs in a copy, and has made or changed a file there.
func (w *workspace) hasNewFiles() bool {
	if !w.isCopy() {
		return false
	}
	for name, now := range ownFiles(os.DirFS(w.policy.Work)) {
		original, err := os.Stat(filepath.Join(w.options.project(), name))
		if err != nil || now.ModTime().After(original.ModTime()) { // paxbank itself may have saved a draft in the original
			return true
		}
	}
	return false
}

// remove deletes all directories of the session, Options.Dir included.
func (w *workspace) remove() error {
	return errors.Join(removeAll(w.options.Dir), removeAll(w.copyParent), removeAll(w.plainDir))
}

// removeAll removes a directory also if the program has taken away the right to.
func removeAll(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = exec.Command("chmod", "-R", "u+rwX", dir).Run()
	return os.RemoveAll(dir)
}

// installed are the directories with libraries or compiled code, and so without state or logs of a bank.
var installed = []string{".paxbank", "__pycache__", "site-packages", "node_modules"}

// ownFiles yields the regular files of a project outside of these. What cannot be read is left out.
func ownFiles(project fs.FS) iter.Seq2[string, fs.FileInfo] {
	return func(yield func(string, fs.FileInfo) bool) {
		_ = fs.WalkDir(project, ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() && slices.Contains(installed, e.Name()) {
				return fs.SkipDir
			}
			if info, err := e.Info(); err == nil && e.Type().IsRegular() && !yield(name, info) {
				return fs.SkipAll
			}
			return nil
		})
	}
}
