package intake

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/support/textfmt"
)

// Files is the content of a submission's directory.
type Files struct {
	Entries []Entry
	Hash    string   // of names, contents, links and executable bits
	Notices []string // which files are left out, and why
}

// Entry is a directory, a file or a symbolic link to a file inside the submission.
type Entry struct {
	Path     string // relative to the submission's directory
	mode     fs.FileMode
	target   string    // of a link
	modified time.Time // of a file
}

// TooManyFiles stops a submission for the number of its files.
func TooManyFiles(l suite.Limits) error {
	return overLimit(fmt.Sprintf("it has more than %d files", l.Files), l.FilesByDefault)
}

// TooLarge stops a submission for the size of its files.
func TooLarge(l suite.Limits) error {
	return overLimit("its files are larger than "+textfmt.Size(l.Bytes), l.BytesByDefault)
}

// overLimit gives 0 only for a limit that staff have chosen.
func overLimit(why string, byDefault bool) error {
	if byDefault {
		return &score.HeldError{Reason: score.DefaultSize, Detail: why}
	}
	return &score.RejectedError{Why: why}
}

// Unreadable returns the error for a submitted file that cannot be read. That depends on the
// user who grades, so it is no fault of the submission.
func Unreadable(path string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%q of the submission cannot be read: %w (change its permissions, such as with chmod -R u+rX, and grade it again)", path, disk.Reason(err))
	}
	return fmt.Errorf("%q of the submission cannot be read: %w", path, disk.Reason(err))
}

// maxNotices is how many notices are listed. Of the others only the number is given.
const maxNotices = 20

// toolDirs are directories of version control systems and archivers. They do not belong to the
// submission.
var toolDirs = map[string]bool{".git": true, ".hg": true, ".svn": true, "__MACOSX": true}

// Scan reads a submission within its limits. It leaves out symbolic links that lead out
// of the submission, and everything that is neither a file nor a directory. os.Root
// makes sure that no read leaves the submission.
func Scan(dir string, limits suite.Limits) (*Files, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, Unreadable(".", err)
	}
	defer root.Close()
	h := &Files{}
	sum, bytes, left := sha256.New(), int64(0), 0
	leave := func(path, why string) {
		if left++; left <= maxNotices {
			h.Notices = append(h.Notices, fmt.Sprintf("%q is left out: %s", path, why))
		}
	}
	// Not fs.WalkDir, which refuses names that are not UTF-8.
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		path, _ = filepath.Rel(dir, path)
		path = filepath.ToSlash(path)
		if err != nil {
			return Unreadable(path, err)
		}
		if path == "." {
			return nil
		}
		if d.IsDir() && toolDirs[d.Name()] {
			return fs.SkipDir
		}
		if len(h.Entries) >= limits.Files {
			return TooManyFiles(limits)
		}
		e := Entry{Path: path, mode: d.Type()}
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
				return TooLarge(limits)
			}
			e.mode, e.modified = info.Mode().Perm()&0o111, info.ModTime()
		default:
			leave(path, "neither a file nor a directory")
			return nil
		}
		h.Entries = append(h.Entries, e)
		fmt.Fprintf(sum, "%q %v %q\n", e.Path, e.mode, e.target)
		if e.mode.IsRegular() {
			return digest(sum, root, path)
		}
		return nil
	})
	if left > maxNotices {
		h.Notices = append(h.Notices, fmt.Sprintf("%d more are left out", left-maxNotices))
	}
	h.Hash = hex.EncodeToString(sum.Sum(nil))
	return h, err
}

// digest adds the content of a file to the hash.
func digest(sum hash.Hash, root *os.Root, path string) error {
	f, err := root.Open(path)
	if err != nil {
		return Unreadable(path, err)
	}
	defer f.Close()
	n, err := io.Copy(sum, f)
	fmt.Fprintf(sum, "\n%d\n", n) // separates the content from the next name
	return err
}

// CopyTo copies the scanned files from dir to an empty directory. They keep their times, by which make decides what to build.
func (h *Files) CopyTo(dir, to string) error {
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
	now := time.Now()
	for _, e := range h.Entries {
		switch {
		case e.mode.IsDir():
			err = root.Mkdir(e.Path, 0o755)
		case e.mode&fs.ModeSymlink != 0:
			err = root.Symlink(e.target, e.Path)
		default:
			modified := e.modified
			if modified.After(now) { // a zip has local times, and some build tools refuse a file from the future
				modified = now
			}
			err = cmp.Or(disk.CopyFile(from, e.Path, root, e.Path, 0o644|e.mode), root.Chtimes(e.Path, modified, modified))
		}
		if err != nil {
			return fmt.Errorf("copying the submission: %w", err)
		}
	}
	return nil
}

// maxMentioning is the size up to which a file is searched for names, in bytes.
const maxMentioning = 1 << 20

// Beside returns what lies beside dir and is named in a path or string of its files or commands; or nil.
func (h *Files) Beside(dir, commands string, limits suite.Limits) *Files {
	texts := []string{commands}
	for _, e := range h.Entries {
		file := filepath.Join(dir, e.Path)
		if info, err := os.Lstat(file); err == nil && e.mode.IsRegular() && info.Size() <= maxMentioning && filepath.Ext(file) != ".md" {
			text, _ := os.ReadFile(file) // copying reports the error
			texts = append(texts, string(text))
		}
	}
	used := map[string]bool{}
	neighbours, _ := os.ReadDir(filepath.Dir(dir)) // then there are none
	for _, e := range neighbours {
		mention := regexp.MustCompile(`(\.\./|["'])/?` + regexp.QuoteMeta(strings.ToValidUTF8(e.Name(), "?")) + `\b`)
		if e.Name() != filepath.Base(dir) && slices.ContainsFunc(texts, mention.MatchString) {
			used[e.Name()] = true
		}
	}
	if len(used) == 0 {
		return nil
	}
	all, err := Scan(filepath.Dir(dir), limits)
	if err != nil {
		return nil
	}
	all.Entries = slices.DeleteFunc(all.Entries, func(e Entry) bool { return !used[strings.Split(e.Path, "/")[0]] })
	if len(all.Entries) == 0 { // links that lead out
		return nil
	}
	return all
}
