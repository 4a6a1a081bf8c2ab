package grade

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/store"
)

// Missing describes submissions of a class that no shard has graded yet.
type Missing struct {
	Shard       string // such as "3 of 16"
	Submissions []string
	// Begun is false if the shard has no directory: it did not start, or was not collected.
	Begun bool
}

// Merge takes the grades of shards, or of other directories of the class, into o.Dir, and
// writes the gradebook of the whole class. Without dirs it takes the shards below o.Dir. The
// shards may still be running, and Merge may be called again. Nothing is run.
func Merge(ctx context.Context, o Options, dirs []string) (*Class, []Missing, error) {
	o.Submissions, o.Speed = nil, Reference
	g := newGrader(o)
	lockFile, err := g.open()
	if err != nil {
		return nil, nil, err
	}
	defer store.Unlock(lockFile)
	if len(dirs) == 0 {
		if dirs, err = filepath.Glob(filepath.Join(disk.GlobEscape.Replace(o.Dir), store.ShardsDir, "*")); err != nil {
			return nil, nil, err
		}
		if len(dirs) == 0 {
			return nil, nil, fmt.Errorf("%s has no shards: name the directories to merge", filepath.Join(o.Dir, store.ShardsDir))
		}
	}
	left, err := filepath.Glob(filepath.Join(disk.GlobEscape.Replace(o.Dir), mergePrefix+"*"))
	for _, dir := range left { // of a merge that was killed
		err = errors.Join(err, disk.RemoveAll(dir))
	}
	if err != nil {
		return nil, nil, err
	}
	var shards []shardRecord
	for _, dir := range dirs {
		record, err := readShard(dir)
		if err != nil {
			return nil, nil, err
		}
		if record.Of > 0 {
			shards = append(shards, record)
		}
		if err := g.take(ctx, dir, record.Of > 0); err != nil {
			return nil, nil, err
		}
	}
	if err := g.announce(shards); err != nil {
		return nil, nil, err
	}
	c, err := g.class(ctx)
	if err != nil {
		return c, nil, err
	}
	return c, missing(c, shards), nil
}

// take copies what a shard, or another directory of the class, has graded. Only shards have agreed on their names.
func (g *grader) take(ctx context.Context, dir string, isShard bool) error {
	entries, err := os.ReadDir(filepath.Join(dir, "submissions"))
	if err != nil {
		return fmt.Errorf("%s is no directory of a class or a shard: %w", dir, disk.Reason(err))
	}
	for i, e := range entries {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		g.Progress(fmt.Sprintf("merging %s: %d of %d", filepath.Base(dir), i+1, len(entries)))
		from, to := filepath.Join(dir, "submissions", e.Name()), g.resultDir(e.Name())
		theirs, err := store.Read(filepath.Join(from, store.GradeFile))
		if err != nil {
			return err
		}
		ours, err := store.Read(filepath.Join(to, store.GradeFile))
		for n := 2; err == nil && !isShard && isAnother(theirs, ours); n++ {
			theirs.Submission = fmt.Sprintf("%s (%d)", e.Name(), n)
			to = g.resultDir(theirs.Submission)
			if ours, err = store.Read(filepath.Join(to, store.GradeFile)); ours == nil {
				g.Note("%s of %s is merged as %q, because its name is taken", escape.Text(e.Name()), dir, escape.Text(theirs.Submission))
			}
		}
		if err != nil {
			return err
		}
		if theirs == nil || !replaces(theirs, ours) {
			continue
		}
		if err := g.replaceResults(theirs, from, to); err != nil {
			return err
		}
	}
	g.Progress("")
	return nil
}

// isAnother reports whether two grades have nothing in common but a name that no site has given.
func isAnother(g *Grade, ours *Grade) bool {
	wasRead := func(g *Grade) bool { return g != nil && g.Sources != nil && (g.Content != "" || g.Status.Final()) }
	if !wasRead(g) || !wasRead(ours) || g.Who().Site != "" || g.Content == ours.Content {
		return false
	}
	return !slices.ContainsFunc(g.Sources, func(a Source) bool {
		return slices.ContainsFunc(ours.Sources, func(b Source) bool { return a.Path == b.Path && a.Member == b.Member })
	})
}

// replaces reports whether a grade is more complete, or newer, than the one that the class has.
func replaces(g *Grade, ours *Grade) bool {
	switch {
	case ours == nil:
		return true
	case g.Status.Final() != ours.Status.Final():
		return g.Status.Final()
	case !g.Started.Equal(ours.Started):
		return g.Started.After(ours.Started)
	}
	return g.Seconds > ours.Seconds // the same grading, further on
}

// mergePrefix begins the name of a copy that is not complete.
const mergePrefix = ".merge-"

// replaceResults copies the results of a submission, with the pseudonym that it has in this
// class. A shard that grades the submission at this moment may remove files meanwhile. Then
// the class keeps what it has.
func (g *grader) replaceResults(grade *Grade, from, to string) error {
	fresh, err := os.MkdirTemp(g.Dir, mergePrefix)
	if err != nil {
		return fmt.Errorf("the class directory %s cannot be used: %w", g.Dir, disk.Reason(err))
	}
	defer disk.RemoveAll(fresh) // nothing is left after it was renamed
	if err := os.Chmod(fresh, 0o755); err != nil {
		return err
	}
	if err := copyResults(from, fresh); errors.Is(err, fs.ErrNotExist) {
		g.Note("%s is being graded at this moment: merge again later", escape.Text(grade.Submission))
		return nil
	} else if err != nil {
		return fmt.Errorf("copying %s: %w", from, err)
	}
	grade.Pseudonym = store.Pseudonym(g.secret, grade.Submission)
	if err := store.Write(grade, fresh); err != nil {
		return err
	}
	if err := disk.RemoveAll(to); err != nil {
		return err
	}
	return os.Rename(fresh, to)
}

// copyResults copies a directory with the permissions of its files: reports for staff are
// readable to their owner alone.
func copyResults(from, to string) error {
	in, err := os.OpenRoot(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer out.Close()
	return fs.WalkDir(in.FS(), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		info, err := d.Info()
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return out.Mkdir(path, 0o755)
		case d.Type()&fs.ModeSymlink != 0:
			target, err := in.Readlink(path)
			if err != nil {
				return err
			}
			return out.Symlink(target, path)
		case !info.Mode().IsRegular() || strings.HasPrefix(d.Name(), "."+store.GradeFile): // being written
			return nil
		}
		return disk.CopyFile(in, path, out, path, info.Mode().Perm())
	})
}

// announce gives submissions that no shard has reached an open grade, so that the gradebook has
// a row for everybody.
func (g *grader) announce(shards []shardRecord) error {
	for i := range shards {
		for _, name := range shards[i].Class {
			dir := g.resultDir(name)
			if !filepath.IsLocal(name) || filepath.Base(name) != name {
				return fmt.Errorf("%s: %q is not the name of a submission", shardFile, name)
			}
			old, err := store.Read(filepath.Join(dir, store.GradeFile))
			if err != nil {
				return err
			}
			if old != nil {
				continue
			}
			grade := g.newGrade(name, nil)
			if id, ok := shards[i].Identities[name]; ok {
				grade.Identity = &id
			}
			if err := errors.Join(os.MkdirAll(dir, 0o755), store.Write(grade, dir)); err != nil {
				return err
			}
		}
	}
	return nil
}

// missing returns the submissions without a final grade, by shard.
func missing(c *Class, shards []shardRecord) (list []Missing) {
	open := map[string]bool{}
	for _, g := range c.All() {
		if !g.Status.Final() {
			open[g.Submission] = true
		}
	}
	seen := map[int]bool{} // numbers of shards
	for _, s := range shards {
		if !seen[s.Of] {
			seen[s.Of] = true
			list = append(list, missingOf(s.Of, shards, open)...)
		}
	}
	return list
}

// missingOf describes what is missing of a class that was divided into so many shards.
func missingOf(of int, shards []shardRecord, open map[string]bool) (list []Missing) {
	var names []string
	begun := map[int]bool{}
	for _, s := range shards {
		if s.Of == of {
			names = append(names, s.Class...)
			begun[s.Number] = true
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for n := 1; n <= of; n++ {
		s := Shard{n, of}
		m := Missing{Shard: s.String(), Begun: begun[n]}
		for _, name := range names {
			if open[name] && s.Has(name) {
				m.Submissions = append(m.Submissions, name)
			}
		}
		if len(m.Submissions) > 0 {
			list = append(list, m)
		}
	}
	return list
}

// String says what is missing, and what to do.
func (m Missing) String() string {
	what := "not graded yet"
	if !m.Begun {
		what = "not begun, or its directory is not among those merged"
	}
	names := m.Submissions
	more := ""
	if len(names) > 5 {
		more = fmt.Sprintf(" and %d more", len(names)-5)
		names = names[:5]
	}
	return fmt.Sprintf("missing: shard %s (%s): %s%s", m.Shard, what, escape.Text(strings.Join(names, ", ")), more)
}
