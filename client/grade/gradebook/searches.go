package gradebook

import (
	"errors"
	"io/fs"
	"os"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
)

// LacksDescription reports whether a submission waits because it is not known how to start it, and has no description
// of its own.
func LacksDescription(s *suite.Suite, g *score.Grade) bool {
	r := g.Review()
	if r == nil || g.Override != nil {
		return false
	}
	switch r.Reason() {
	case score.NoCommands, score.MisfitBuild, score.NotStarted, score.DescriptionFails:
		_, err := os.Stat(s.DescriptionOf(g.Submission))
		return errors.Is(err, fs.ErrNotExist)
	}
	return false
}

// searched returns what the search for a submission's commands has come to, or is empty.
func (c *Class) searched(g *score.Grade) score.Review {
	if !LacksDescription(c.Suite, g) {
		return score.Review{}
	}
	found := store.ReadSearch(c.Dir, g.Submission)
	if found == nil {
		return score.Review{}
	}
	cause, next := found.Result.Explain()
	return score.Review{Cause: cause, Next: next}
}

// WritePage writes only the class page.
func (c *Class) WritePage() error {
	return c.publish(disk.Output{Name: ClassPageFile, Write: c.Overview().WritePage})
}
