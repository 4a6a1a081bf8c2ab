package suite

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
)

// CheckRunnable says why no submission may be run with a suite. Read accepts such a suite, so that the classes that
// were graded with it still open.
func (s *Suite) CheckRunnable() (err error) {
	known := map[uint64]bool{defaultSeed: true}
	for i := range s.Sections {
		if seed, generated := seedOf(&s.Sections[i]); generated && Public(&s.Sections[i]) {
			known[seed] = true
		}
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		if seed, generated := seedOf(sec); generated && !Public(sec) && known[seed] {
			err = errors.Join(err, fmt.Errorf("%s:%d: section %s is hidden, but students know its seed %d, and can generate its sets. %s",
				s.Path, sec.line, sec.Name, seed, proposeSeed(sec)))
		}
		err = errors.Join(err, sec.Plan.File.Ambiguous)
	}
	return err
}

// seedOf returns the seed of a section whose sets are generated.
func seedOf(sec *Section) (seed uint64, generated bool) {
	if sec.Generated != nil {
		return sec.Generated.Seed, true
	}
	return sec.Plan.Seed, sec.Plan.Generated
}

func proposeSeed(sec *Section) string {
	const least = 1_000_000 // nobody tries that many
	seed := least + rand.IntN(maxSeed-least)
	if sec.Generated != nil {
		return fmt.Sprintf("Give its `explore` a seed of its own, such as `seed: %d`", seed)
	}
	return fmt.Sprintf("Use a copy of %s with a Seed of its own, such as %d", filepath.Base(sec.TestSet), seed)
}
