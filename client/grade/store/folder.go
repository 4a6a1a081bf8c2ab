package store

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/report"
)

// AsideDir, in the results of a submission, has the runs that cannot be in their section's directory, and work in
// progress. Tidy removes from it what the grade does not name.
const AsideDir = "aside"

// KeptDir, in the results of a submission, has the files that a person had added or changed in runs that are gone.
const KeptDir = "kept"

// Folder has the results of one submission. Writing grade.json is the one step by which they change: runs are written
// before it names them, and removed only after it has ceased to. So a kill leaves the old results or the new ones.
type Folder struct {
	Dir string
	// Rescued is the number of files that have gone to KeptDir.
	Rescued int
	// stored are the directories that the grade on the disk names, and obsolete the logs that only it needs.
	stored, obsolete []string
	aside            int // the last number that was given out
}

// OpenFolder returns the folder in a directory, which need not exist, and its grade or nil.
func OpenFolder(dir string) (*Folder, *score.Grade, error) {
	g, err := Read(filepath.Join(dir, GradeFile))
	return &Folder{Dir: dir, stored: directories(g)}, g, err
}

// Path returns the path of a name in the folder.
func (f *Folder) Path(name string) string { return filepath.Join(f.Dir, filepath.FromSlash(name)) }

// DirOf returns the directory with the runs of a result, or "". A damaged grade must not name one elsewhere.
func DirOf(r *score.SectionResult) string {
	if len(r.Runs) == 0 {
		return ""
	}
	dir := path.Dir(r.Runs[0].Dir)
	if dir == "." || !filepath.IsLocal(dir) {
		return ""
	}
	return dir
}

// Relocate makes a result name its runs in another directory.
func Relocate(r *score.SectionResult, dir string) {
	for i := range r.Runs {
		r.Runs[i].Dir = path.Join(dir, path.Base(r.Runs[i].Dir))
	}
}

func directories(g *score.Grade) (dirs []string) {
	if g == nil {
		return nil
	}
	for r := range score.All(g) {
		if dir := DirOf(r); dir != "" {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// Save stores a grade, and then removes the runs that it no longer names.
func (f *Folder) Save(g *score.Grade) error {
	named := directories(g)
	for _, dir := range f.stored {
		if slices.Contains(named, dir) {
			continue
		}
		if err := f.rescue(dir); err != nil {
			return err
		}
	}
	return f.commit(g)
}

// rescue copies a person's files out of runs that are about to be removed.
func (f *Folder) rescue(dir string) error {
	if _, err := os.Lstat(f.Path(dir)); err != nil {
		return nil
	}
	to := f.Path(path.Join(KeptDir, dir))
	return disk.Change(to, func() error {
		count, err := report.Rescue(f.Path(dir), to)
		f.Rescued += count
		return err
	})
}

// commit is Save for runs of which nothing is lost.
func (f *Folder) commit(g *score.Grade) (err error) {
	if err := disk.MakeDir(f.Dir); err != nil {
		return err
	}
	if err := Write(g, f.Dir); err != nil {
		return err
	}
	before := slices.Concat(f.stored, f.obsolete)
	f.stored, f.obsolete = directories(g), nil
	for _, dir := range before {
		if !slices.Contains(f.stored, dir) {
			err = errors.Join(err, disk.RemoveAll(f.Path(dir)))
		}
	}
	return err
}

// Place returns an empty place for new runs: home, unless a result has its runs there.
func (f *Folder) Place(home string) (dir string, err error) {
	dir = home
	if slices.Contains(f.stored, home) {
		dir = f.Aside()
	}
	if err := f.rescue(dir); err != nil {
		return "", err
	}
	return dir, disk.RemoveAll(f.Path(dir))
}

// Aside returns a new name in AsideDir.
func (f *Folder) Aside() string {
	for {
		f.aside++
		if dir := path.Join(AsideDir, strconv.Itoa(f.aside)); !slices.Contains(f.stored, dir) {
			return dir
		}
	}
}

// Tidy brings the runs of each section into its directory, where people and programs look for them. homes are these
// directories. REQUIRES: g is saved.
func (f *Folder) Tidy(g *score.Grade, homes []string) error {
	evict := func(i int, dir string) string {
		if owner := slices.Index(homes, dir); owner >= 0 && owner != i {
			return f.Aside()
		}
		return dir
	}
	moveIn := func(i int, dir string) string {
		if i < len(homes) {
			return homes[i]
		}
		return dir
	}
	if err := f.move(g, evict); err != nil {
		return err
	}
	if err := f.move(g, moveIn); err != nil {
		return err
	}
	return f.Sweep()
}

// move gives results other directories. target gets the position of a result in score.All, and its directory.
// A rename would leave a moment in which the grade names runs that are not there.
func (f *Folder) move(g *score.Grade, target func(i int, dir string) string) error {
	moved := false
	for i, r := range slices.Collect(score.All(g)) {
		from := DirOf(r)
		to := target(i, from)
		if from == "" || from == to {
			continue
		}
		if err := f.rescue(to); err != nil {
			return err
		}
		if err := disk.Duplicate(f.Path(from), f.Path(to)); err != nil {
			return err
		}
		Relocate(r, to)
		moved = true
	}
	if !moved {
		return nil
	}
	return f.commit(g)
}

// Sweep removes from AsideDir what no result names.
func (f *Folder) Sweep() (err error) {
	if !slices.ContainsFunc(f.stored, func(dir string) bool { return path.Dir(dir) == AsideDir }) {
		return disk.RemoveAll(f.Path(AsideDir))
	}
	entries, _ := os.ReadDir(f.Path(AsideDir)) // staff may have deleted it
	for _, e := range entries {
		if dir := path.Join(AsideDir, e.Name()); !slices.Contains(f.stored, dir) {
			err = errors.Join(err, disk.RemoveAll(f.Path(dir)))
		}
	}
	return err
}

// TakeLogs replaces files or directories of the folder by those of the same names in another directory. One that is
// not there goes at the next Save, since the stored grade may still cite it.
func (f *Folder) TakeLogs(from string, names ...string) error {
	var obsolete []string
	for _, name := range names {
		info, err := os.Lstat(filepath.Join(from, name))
		if err != nil {
			obsolete = append(obsolete, name)
			continue
		}
		fresh := f.Path(f.Aside())
		err = disk.Duplicate(filepath.Join(from, name), fresh)
		if err == nil && info.IsDir() { // only a file can be replaced in one step
			err = disk.RemoveAll(f.Path(name))
		}
		if err == nil {
			err = disk.Rename(fresh, f.Path(name))
		}
		if err != nil {
			return err
		}
	}
	f.obsolete = append(f.obsolete, obsolete...)
	return nil
}
