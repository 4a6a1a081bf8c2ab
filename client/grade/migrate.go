package grade

import (
	"bytes"
	"os"
	"path/filepath"

	"paxbank/client/plan"
)

// adoptInputs completes a result of release 987f075, which stored no hash of its inputs. If the copies in
// its run directory equal the section's files, its runs can be checked and scored by the current suite.
func (r *SectionResult) adoptInputs(sec *Section, dir string) {
	if r == nil || r.Inputs != "" {
		return
	}
	for _, run := range r.Runs {
		for _, in := range sec.plan.Inputs {
			stored, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(run.Dir), in.Name))
			if in.Name != plan.ExpectedInput && (err != nil || !bytes.Equal(stored, in.Data)) {
				return
			}
		}
	}
	if r.Status == Graded && len(r.Sets) != len(sec.plan.Sets) {
		return
	}
	for _, set := range r.Sets {
		if sec.set(set.Set) == nil {
			return
		}
	}
	r.Inputs = sec.inputs
}
