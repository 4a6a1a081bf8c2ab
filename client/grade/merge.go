package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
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
func Merge(ctx context.Context, o Options, dirs []string) (*gradebook.Class, []Missing, error) {
	o.Submissions, o.Speed = nil, machine.Reference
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
			to = g.resultDir(fmt.Sprintf("%s (%d)", e.Name(), n))
			if ours, err = store.Read(filepath.Join(to, store.GradeFile)); ours == nil {
				g.Note("%s of %s is merged as %q, because its name is taken", escape.Text(e.Name()), dir, escape.Text(filepath.Base(to)))
			}
		}
		if err != nil {
			return err
		}
		if theirs == nil {
			continue
		}
		file, err := g.load(filepath.Base(to))
		if err != nil {
			return err
		}
		if err := errors.Join(file.combine(theirs, from), g.takeSearch(dir, e.Name(), filepath.Base(to))); err != nil {
			return err
		}
	}
	g.Progress("")
	return nil
}

// takeSearch copies the search for a submission's commands, if it has one. Its logs stay where they are.
func (g *grader) takeSearch(dir, name, ourName string) error {
	found := store.ReadSearch(dir, name)
	if found == nil {
		return nil
	}
	return store.WriteSearch(g.Dir, ourName, found)
}

// isAnother reports whether two grades have nothing in common but a name that no site has given.
func isAnother(g *score.Grade, ours *score.Grade) bool {
	wasRead := func(g *score.Grade) bool {
		return g != nil && g.Sources != nil && (g.Content != "" || g.Status.Final())
	}
	if !wasRead(g) || !wasRead(ours) || g.Who().Site != "" || g.Content == ours.Content {
		return false
	}
	return !slices.ContainsFunc(g.Sources, func(a score.Source) bool {
		return slices.ContainsFunc(ours.Sources, func(b score.Source) bool { return a.Path == b.Path && a.Member == b.Member })
	})
}

// isNewer reports whether a grading has read the submission later than the one that the class has.
func isNewer(g, ours *score.Grade) bool {
	switch {
	case ours == nil:
		return true
	case score.WasRead(g) != score.WasRead(ours):
		return score.WasRead(g)
	case !g.Started.Equal(ours.Started):
		return g.Started.After(ours.Started)
	}
	return g.Seconds > ours.Seconds // the same grading, further on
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
			if err := errors.Join(disk.MakeDir(dir), store.Write(grade, dir)); err != nil {
				return err
			}
		}
	}
	return nil
}

// missing returns the submissions without a final grade, by shard.
func missing(c *gradebook.Class, shards []shardRecord) (list []Missing) {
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
	return fmt.Sprintf("missing: shard %s (%s): %s", m.Shard, what, escape.Text(textfmt.List(m.Submissions, 5)))
}
