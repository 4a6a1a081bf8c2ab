package store

import (
	"bytes"
	"os"
	"path/filepath"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/plan"
)

// AdoptInputs completes a result of release 0.1.0, which stored no hash of its inputs. If the copies in
// its run directory equal the section's files, its runs can be checked and scored by the current suite.
func AdoptInputs(r *score.SectionResult, sec *suite.Section, dir string) {
	if r == nil || r.Inputs != "" {
		return
	}
	for _, run := range r.Runs {
		for _, in := range sec.Plan.Inputs {
			stored, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(run.Dir), in.Name))
			if in.Name != plan.ExpectedInput && (err != nil || !bytes.Equal(stored, in.Data)) {
				return
			}
		}
	}
	if r.Status == score.Graded && len(r.Sets) != len(sec.Plan.Sets) {
		return
	}
	for _, set := range r.Sets {
		if sec.Set(set.Set) == nil {
			return
		}
	}
	r.Inputs, r.Key = sec.Inputs, "" // its key has another form, and says nothing
}
