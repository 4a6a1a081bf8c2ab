package grade

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/store"
	"paxbank/client/internal/grading/wording"
)

// hashProvided returns a hash of the files that the suite provides.
func hashProvided(s *Suite) (string, error) {
	sum := sha256.New()
	for _, name := range wording.SortedKeys(s.Provide) {
		fmt.Fprintf(sum, "%q\n", name)
		if err := disk.HashPath(sum, s.Provide[name]); err != nil {
			return "", fmt.Errorf("provide: %w", err)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// buildKey returns a hash of everything that the result of a build depends on. provided is
// the result of hashProvided.
func buildKey(s *Suite, content, provided string, c source.Commands) string {
	return store.Hash(content, c.Build, s.Env, provided, s.Limits)
}

// sectionKey returns a hash of everything that the runs of the section depend on. Points and the
// expected file are not included: stored runs are scored and checked again.
func sectionKey(s *Section, build string, c source.Commands, console string) string {
	if console != "" && s.Timed { // nodes are measured in every run, a console only where that counts
		console += "\x00measured"
	}
	return store.Hash(build, c.Node+console, s.Inputs, s.Deadline, s.Limit, s.Repeats, s.Order, s.Fault, s.Randomise, s.Semantics)
}
