package intake

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"paxbank/client/support/textfmt"
)

// Limits apply to each level of archives in a submission.
type Limits struct {
	Bytes int64
	Files int
}

// maxNesting is how many archives may enclose a project, without the bulk download.
const maxNesting = 3

// Errors of a submission that exceeds its limits.
var (
	ErrTooLarge     = errors.New("it is too large")
	ErrTooManyFiles = errors.New("it has too many files")
)

// Unpack returns a directory with the submission's files: its own folder, or one below scratch. Archives in a
// submission are unpacked as long as it has no source files beside them. notes say what was done.
func (s Submission) Unpack(scratch string, limits Limits) (dir string, notes []string, err error) {
	if first := s.Parts[0]; first.Folder && first.Member == "" && len(s.Parts) == 1 {
		dir, err = filepath.EvalSymlinks(first.Path)
	} else {
		// An archive may be larger than what counts of it, such as by its .git.
		dir, notes, err = extract(scratch, Limits{4 * limits.Bytes, limits.Files}, s.copyParts)
	}
	for depth := 0; err == nil; depth++ {
		content := Survey(dir)
		if content.HasSource || len(content.Manifests) > 0 || len(content.Archives) == 0 {
			break
		}
		if depth == maxNesting {
			return "", notes, fmt.Errorf("it has archives within archives, more than %d deep", maxNesting)
		}
		var more []string
		from := dir
		dir, more, err = extract(scratch, limits, func(x *extractor) error { return x.addArchives(from, content.Archives) })
		notes = append(notes, more...)
	}
	return dir, notes, err
}

// extractor writes members below a root, which no name or link can leave.
type extractor struct {
	root    *os.Root
	left    Limits
	notes   []string
	skipped []string
}

func extract(scratch string, limits Limits, fill func(*extractor) error) (dir string, notes []string, err error) {
	if dir, err = os.MkdirTemp(scratch, "unpacked-"); err != nil {
		return "", nil, err
	}
	x := &extractor{left: limits}
	if x.root, err = os.OpenRoot(dir); err != nil {
		return "", nil, err
	}
	defer x.root.Close()
	err = fill(x)
	return dir, appendList(x.notes, "left out, since they lead outside or are not files", x.skipped), err
}

func (x *extractor) addArchives(dir string, archives []string) error {
	for _, name := range archives {
		below := ""
		if len(archives) > 1 {
			below = archiveSuffix.ReplaceAllString(name, "")
		}
		if err := walkArchive(filepath.Join(dir, name), func(m member) error { return x.add(m, below) }); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	x.notes = appendList(x.notes, "unpacked", archives)
	return nil
}

// maxPath is PATH_MAX of Linux.
const maxPath = 4096

func (x *extractor) add(m member, below string) error {
	if isJunk(m.name) || m.name == "." {
		return nil
	}
	if x.left.Files--; x.left.Files < 0 {
		return ErrTooManyFiles
	}
	if !filepath.IsLocal(m.name) || len(m.name) > maxPath || m.mode.Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
		x.skipped = append(x.skipped, m.name[:min(len(m.name), maxName)])
		return nil
	}
	name := path.Join(below, m.name)
	if err := x.makeParents(name); err != nil {
		return err
	}
	if m.mode.IsDir() {
		return x.root.MkdirAll(name, 0o755)
	}
	if m.size > x.left.Bytes {
		return ErrTooLarge
	}
	in, err := m.open()
	if err != nil {
		return err
	}
	defer in.Close()
	if m.mode.IsRegular() && !m.hardLink {
		return cmp.Or(x.write(name, 0o644|m.mode&0o111, in), x.root.Chtimes(name, m.modified, m.modified))
	}
	text, err := io.ReadAll(io.LimitReader(in, maxPath))
	switch target := string(text); {
	case err != nil:
		return err
	case m.hardLink:
		return x.root.Link(path.Join(below, target), name)
	case path.IsAbs(target) || !filepath.IsLocal(path.Join(path.Dir(name), target)):
		x.skipped = append(x.skipped, m.name)
		return nil
	default:
		return x.root.Symlink(target, name)
	}
}

// makeParents creates the folders that an archive does not list itself. They count as files.
func (x *extractor) makeParents(name string) error {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if _, err := x.root.Lstat(dir); err == nil {
			break
		}
		x.left.Files--
	}
	return x.root.MkdirAll(path.Dir(name), 0o755)
}

func (x *extractor) write(name string, mode fs.FileMode, content io.Reader) error {
	out, err := x.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode)
	if err != nil {
		return err
	}
	n, err := io.Copy(out, io.LimitReader(content, x.left.Bytes+1))
	if x.left.Bytes -= n; x.left.Bytes < 0 {
		err = ErrTooLarge
	}
	return errors.Join(err, out.Close())
}

// appendList adds a note that names the first few files, unless there are none.
func appendList(notes []string, what string, files []string) []string {
	const shown = 5
	if len(files) == 0 {
		return notes
	}
	return append(notes, what+": "+textfmt.List(files, shown))
}
