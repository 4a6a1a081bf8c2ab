package operator

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/internal/consoles/handout"
	"paxbank/client/sandbox"
)

// A directory beyond these limits is hardly one project, and is not copied for every start.
const (
	maxCopyBytes = 2 << 30
	maxCopyFiles = 100_000
)

var errTooLarge = fmt.Errorf("it has more than %d GiB or %d files: start paxbank in the directory of the project", maxCopyBytes>>30, maxCopyFiles)

// unusualInPath is what splits or ends a path that is typed, or passed on by make or Maven. Official test sets
// have blanks in their names, and so has the directory of their run.
var unusualInPath = regexp.MustCompile(`[^\w./-]`)

// dataDir returns the directory for the test set.
func (s *Session) dataDir() (string, error) {
	dir, err := filepath.Abs(s.Dir)
	if err == nil && unusualInPath.MatchString(dir) {
		if s.plainDir, err = os.MkdirTemp("", "paxbank-testset-"); err == nil {
			dir, err = s.plainDir, os.Chmod(s.plainDir, 0o711)
		}
	}
	return filepath.Join(dir, "files"), err
}

// prepareWork chooses the policy and its working directory, and puts the test set at its fixed path.
func (s *Session) prepareWork() error {
	here, err := filepath.Abs(s.Project)
	if err != nil {
		return err
	}
	s.policy = &sandbox.Policy{Mode: sandbox.None, Work: here, WorkReadOnly: true, Env: os.Environ()}
	if s.Sandbox != nil {
		s.policy = ForConsole(s.Sandbox)
	}
	if !s.InCopy && !s.Console.RunsInCopy() {
		return nil
	}
	if err := s.copyWork(); err != nil {
		return fmt.Errorf("copying %s: %w", s.policy.Work, err)
	}
	path := s.Console.TestSet
	if path == "" {
		return nil
	}
	root, err := os.OpenRoot(s.policy.Work) // no link of the submission may lead out of the copy
	if err != nil {
		return err
	}
	defer root.Close()
	given := handout.WithHeaderOf(s.ownTestFile(), s.TestSet)
	_ = root.Remove(path) // it need not exist
	if err := errors.Join(root.MkdirAll(filepath.Dir(path), 0o755), root.WriteFile(path, given, 0o644)); err != nil {
		return inField("testset", fmt.Errorf("the test set cannot be put at %s: %w", path, err))
	}
	return nil
}

// copyWork replaces the policy's directory by a copy without what is hidden.
func (s *Session) copyWork() error {
	p := s.policy
	own, err := filepath.Abs(s.Dir)
	if err != nil {
		return err
	}
	if s.copied, err = os.MkdirTemp("", "paxbank-project-"); err != nil {
		return err
	}
	to := filepath.Join(s.copied, filepath.Base(p.Work))
	c := copier{skip: append(slices.Clone(p.Hidden), s.copied, s.plainDir, own), results: own, link: p.Mode == sandbox.None}
	if err := errors.Join(os.Chmod(s.copied, 0o711), c.dir(p.Work, to)); err != nil {
		return err
	}
	if c.link { // so that ../shared is still found
		siblings, _ := os.ReadDir(filepath.Dir(p.Work))
		for _, e := range siblings {
			_ = os.Symlink(filepath.Join(filepath.Dir(p.Work), e.Name()), filepath.Join(s.copied, e.Name())) // fails for the copy itself
		}
	}
	p.Work, p.WorkReadOnly = to, s.Sandbox == nil // which keeps the user's HOME
	return nil
}

// leftFiles reports whether the copy of the project has a file that the original lacks, or has with another time.
func (s *Session) leftFiles() bool {
	for name, now := range ownFiles(os.DirFS(s.policy.Work)) {
		if before, err := os.Stat(filepath.Join(s.project(), name)); err != nil || !before.ModTime().Equal(now.ModTime()) {
			return true
		}
	}
	return false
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

type copier struct {
	skip         []string
	results      string // a directory of this run
	link         bool   // installed libraries are linked
	bytes, files int64
}

func (c *copier) dir(from, to string) error {
	entries, err := os.ReadDir(from)
	if err = errors.Join(err, os.Mkdir(to, 0o755)); err != nil {
		return err
	}
	for _, e := range entries {
		if err := c.entry(e, filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (c *copier) entry(e fs.DirEntry, from, to string) error {
	if slices.Contains(c.skip, from) || e.Name() == ".git" {
		return nil
	}
	info, err := e.Info()
	if err != nil {
		return err
	}
	switch c.bytes, c.files = c.bytes+info.Size(), c.files+1; {
	case c.bytes > maxCopyBytes || c.files > maxCopyFiles:
		return errTooLarge
	case c.link && slices.Contains([]string{"node_modules", ".venv", "venv"}, e.Name()):
		return os.Symlink(from, to)
	case e.Name() == "results" && strings.HasPrefix(c.results, from+string(filepath.Separator)):
		return os.Mkdir(to, 0o755)
	case e.IsDir():
		return c.dir(from, to)
	case e.Type() == fs.ModeSymlink:
		target, err := os.Readlink(from)
		return errors.Join(err, os.Symlink(target, to))
	case e.Type().IsRegular():
		return copyFile(from, to, info)
	}
	return nil
}

// copyFile keeps the time of the file, or make would build everything again.
func copyFile(from, to string, info fs.FileInfo) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, info.Mode().Perm()|0o200)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close(), os.Chtimes(to, info.ModTime(), info.ModTime()))
}

// CopiesOfTestSet returns the files near the top of the project that have the name or the words of the test set.
func CopiesOfTestSet(o Options) (paths []string) {
	project := os.DirFS(o.project())
	for depth := range 5 { // as deep as src/main/resources
		found, _ := fs.Glob(project, strings.Repeat("*/", depth)+"*"+filepath.Ext(o.Name))
		for _, path := range found {
			info, err := fs.Stat(project, path)
			if err != nil || !info.Mode().IsRegular() || strings.HasPrefix(path, "results/") {
				continue
			}
			if info.Name() == o.Name { // a sitting may have only some of its sets
				paths = append(paths, path)
				continue
			}
			if info.Size() > 2*int64(len(o.TestSet)) {
				continue
			}
			if data, _ := fs.ReadFile(project, path); slices.EqualFunc(wordsOf(data), wordsOf(o.TestSet), bytes.Equal) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

var anyWord = regexp.MustCompile(`\w+`)

// wordsOf leaves out the signs and blanks, in which a mended test set differs from its file.
func wordsOf(text []byte) [][]byte { return anyWord.FindAll(text, -1) }

// maxOwnTestFile is the size in bytes up to which a project's own test file is read.
const maxOwnTestFile = 4 << 20

// ownTestFile returns the file of the project that the test set replaces, or nil.
func (o *Options) ownTestFile() []byte {
	root, err := os.OpenRoot(o.project())
	if err != nil {
		return nil
	}
	defer root.Close()
	info, err := root.Stat(o.Console.TestSet)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxOwnTestFile {
		return nil
	}
	own, _ := root.ReadFile(o.Console.TestSet) // without a text it has no form
	return own
}

// OtherForm says how the project's own test file differs in form from the test set that replaces it, or returns "".
func OtherForm(o Options) string {
	own := o.ownTestFile()
	differences := handout.Differences(own, handout.WithHeaderOf(own, o.TestSet))
	if len(own) == 0 || differences == nil {
		return ""
	}
	return fmt.Sprintf("the test set replaces the project's file %q, which has another form: %s", o.Console.TestSet, strings.Join(differences, ", "))
}
