package grade

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// fileSet is the content of a submission's directory.
type fileSet struct {
	entries []entry
	hash    string   // of names, contents, links and executable bits
	notices []string // which files are left out, and why
}

// entry is a directory, a file or a symbolic link to a file inside the submission.
type entry struct {
	path   string // relative to the submission's directory
	mode   fs.FileMode
	target string // of a link
}

// rejected reports that a submission cannot be graded, for a reason of its own.
type rejected struct{ why string }

func (e *rejected) Error() string { return e.why }

func (l Limits) tooManyFiles() error {
	return &rejected{fmt.Sprintf("it has more than %d files", l.Files)}
}

func (l Limits) tooLarge() error { return &rejected{"its files are larger than " + bytesText(l.Bytes)} }

// unreadable returns the error for a submitted file that cannot be read. That depends on the
// user who grades, so it is no fault of the submission.
func unreadable(path string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%q of the submission cannot be read: %w (change its permissions, such as with chmod -R u+rX, and grade it again)", path, reason(err))
	}
	return fmt.Errorf("%q of the submission cannot be read: %w", path, reason(err))
}

// maxNotices is how many notices are listed. Of the others only the number is given.
const maxNotices = 20

// toolDirs are directories of version control systems and archivers. They do not belong to the
// submission.
var toolDirs = map[string]bool{".git": true, ".hg": true, ".svn": true, "__MACOSX": true}

// scan reads a submission within its limits. It leaves out symbolic links that lead out
// of the submission, and everything that is neither a file nor a directory. os.Root
// makes sure that no read leaves the submission.
func scan(dir string, limits Limits) (*fileSet, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, unreadable(".", err)
	}
	defer root.Close()
	h := &fileSet{}
	sum, bytes, left := sha256.New(), int64(0), 0
	leave := func(path, why string) {
		if left++; left <= maxNotices {
			h.notices = append(h.notices, fmt.Sprintf("%q is left out: %s", path, why))
		}
	}
	// Not fs.WalkDir, which refuses names that are not UTF-8.
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		path, _ = filepath.Rel(dir, path)
		path = filepath.ToSlash(path)
		if err != nil {
			return unreadable(path, err)
		}
		if path == "." {
			return nil
		}
		if d.IsDir() && toolDirs[d.Name()] {
			return fs.SkipDir
		}
		if len(h.entries) >= limits.Files {
			return limits.tooManyFiles()
		}
		e := entry{path: path, mode: d.Type()}
		switch {
		case d.IsDir():
		case d.Type()&fs.ModeSymlink != 0:
			if _, err := root.Stat(path); err != nil {
				leave(path, "a symbolic link that leads out of the submission or is broken")
				return nil
			}
			if e.target, err = root.Readlink(path); err != nil {
				return err
			}
		case d.Type().IsRegular():
			info, err := d.Info()
			if err != nil {
				return err
			}
			if bytes += info.Size(); bytes > limits.Bytes {
				return limits.tooLarge()
			}
			e.mode = info.Mode().Perm() & 0o111
		default:
			leave(path, "neither a file nor a directory")
			return nil
		}
		h.entries = append(h.entries, e)
		fmt.Fprintf(sum, "%q %v %q\n", e.path, e.mode, e.target)
		if e.mode.IsRegular() {
			return digest(sum, root, path)
		}
		return nil
	})
	if left > maxNotices {
		h.notices = append(h.notices, fmt.Sprintf("%d more are left out", left-maxNotices))
	}
	h.hash = hex.EncodeToString(sum.Sum(nil))
	return h, err
}

// digest adds the content of a file to the hash.
func digest(sum hash.Hash, root *os.Root, path string) error {
	f, err := root.Open(path)
	if err != nil {
		return unreadable(path, err)
	}
	defer f.Close()
	n, err := io.Copy(sum, f)
	fmt.Fprintf(sum, "\n%d\n", n) // separates the content from the next name
	return err
}

// copyTo copies the scanned files from dir to an empty directory.
func (h *fileSet) copyTo(dir, to string) error {
	from, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer from.Close()
	root, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, e := range h.entries {
		switch {
		case e.mode.IsDir():
			err = root.Mkdir(e.path, 0o755)
		case e.mode&fs.ModeSymlink != 0:
			err = root.Symlink(e.target, e.path)
		default:
			err = copyFile(from, e.path, root, e.path, 0o644|e.mode)
		}
		if err != nil {
			return fmt.Errorf("copying the submission: %w", err)
		}
	}
	return nil
}

func copyFile(from *os.Root, path string, to *os.Root, name string, mode fs.FileMode) (err error) {
	in, err := from.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := to.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}

// provide copies the files of the suite into the copy of a submission. They replace
// files with the same names.
func provide(files map[string]string, to string) error {
	for _, name := range sortedKeys(files) {
		target := filepath.Join(to, name)
		if err := os.RemoveAll(target); err != nil {
			return err
		}
		info, err := os.Stat(files[name])
		if err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if info.IsDir() {
			err = os.CopyFS(target, os.DirFS(files[name]))
		} else {
			err = provideFile(files[name], target, info.Mode().Perm())
		}
		if err != nil {
			return fmt.Errorf("providing %s: %w", name, err)
		}
	}
	return nil
}

func provideFile(path, target string, mode fs.FileMode) (err error) {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}

// hashPath adds a file, or all files below a directory, to the hash.
func hashPath(sum hash.Hash, path string) error {
	return filepath.WalkDir(path, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(path, p)
		fmt.Fprintf(sum, "%q %d\n", rel, len(data))
		sum.Write(data)
		return err
	})
}

// bytesText formats a size in the largest unit that fits exactly.
func bytesText(n int64) string {
	for _, u := range []struct {
		name string
		bits uint
	}{{"GiB", 30}, {"MiB", 20}, {"KiB", 10}} {
		if n >= 1<<u.bits && n%(1<<u.bits) == 0 {
			return fmt.Sprintf("%d %s", n>>u.bits, u.name)
		}
	}
	return fmt.Sprintf("%d bytes", n)
}
