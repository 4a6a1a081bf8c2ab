package operator

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/support/textfmt"
)

// A directory beyond these limits is hardly one project, and is not copied for every start.
const (
	maxCopyBytes = 2 << 30
	maxCopyFiles = 100_000
)

var errTooLarge = fmt.Errorf("it has more than %s or %d files: start paxbank in the directory of the project", textfmt.Size(maxCopyBytes), maxCopyFiles)

// copier copies a project, so that what one start writes cannot reach the next.
type copier struct {
	skip          []string // paths that are left out
	runDir        string   // where paxbank keeps the files of this session
	linkLibraries bool     // a link to installed libraries saves copying thousands of files

	bytes, files int64 // copied so far
}

func (c *copier) dir(from, to string) error {
	entries, err := os.ReadDir(from)
	if err = errors.Join(err, os.Mkdir(to, 0o755)); err != nil {
		return err
	}
	for _, e := range entries {
		err := c.entry(e, filepath.Join(from, e.Name()), filepath.Join(to, e.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a file may vanish meanwhile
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

	c.bytes += info.Size()
	c.files++
	switch {
	case c.bytes > maxCopyBytes || c.files > maxCopyFiles:
		return errTooLarge
	case c.linkLibraries && slices.Contains([]string{"node_modules", ".venv", "venv"}, e.Name()):
		return os.Symlink(from, to)
	case e.Name() == "results" && strings.HasPrefix(c.runDir, from+string(filepath.Separator)):
		return os.Mkdir(to, 0o755) // left empty: paxbank keeps its runs there, which are no part of the project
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

// linkSiblings links all that is beside a project into the directory around its copy, so that a path such as ../shared
// still works.
func linkSiblings(project, copyParent string) {
	parent := filepath.Dir(project)
	siblings, _ := os.ReadDir(parent)
	for _, e := range siblings {
		_ = os.Symlink(filepath.Join(parent, e.Name()), filepath.Join(copyParent, e.Name())) // fails for the copy itself
	}
}
