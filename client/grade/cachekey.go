package grade

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"paxbank/client/plan"
)

// hashInputs returns a hash of the selected sets and of the files of a plan, without the
// expected file: the runs do not depend on it.
func hashInputs(p *plan.Plan) string {
	sum := sha256.New()
	for _, in := range p.Inputs {
		if in.Name == plan.ExpectedInput {
			continue
		}
		fmt.Fprintf(sum, "%q %d\n", in.Name, len(in.Data))
		sum.Write(in.Data)
	}
	for i := range p.Sets {
		fmt.Fprintf(sum, "set %d on %x\n", p.Sets[i].Number, p.Sets[i].Topology.Hash())
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// hashExpected returns a hash of the expected file of a plan, or of nothing.
func hashExpected(p *plan.Plan) string {
	sum := sha256.New()
	for _, in := range p.Inputs {
		if in.Name == plan.ExpectedInput {
			sum.Write(in.Data)
		}
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// key returns a hash of the JSON encoding of the values.
func key(values ...any) string {
	data, err := json.Marshal(values)
	if err != nil {
		panic(err) // cannot happen with plain data
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// hashProvided returns a hash of the files that the suite provides.
func (s *Suite) hashProvided() (string, error) {
	sum := sha256.New()
	for _, name := range sortedKeys(s.Provide) {
		fmt.Fprintf(sum, "%q\n", name)
		if err := hashPath(sum, s.Provide[name]); err != nil {
			return "", fmt.Errorf("provide: %w", err)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// buildKey returns a hash of everything that the result of a build depends on. provided is
// the result of hashProvided.
func (s *Suite) buildKey(content, provided string, c commands) string {
	return key(content, c.Build, s.Env, provided, s.Limits)
}

// key returns a hash of everything that the runs of the section depend on. Points and the
// expected file are not included: stored runs are scored and checked again.
func (s *Section) key(build string, c commands, console string) string {
	if console != "" && s.measured { // nodes are measured in every run, a console only where that counts
		console += "\x00measured"
	}
	return key(build, c.Node+console, s.inputs, s.Deadline, s.Limit, s.Repeats, s.Order, s.Fault, s.Randomise, s.Semantics)
}

// seedOf derives the seed of a run from the secret of the class. Students cannot predict
// it, and a repeated run has the same seed.
func seedOf(secret []byte, submission, section string, run int) uint64 {
	sum := sign(secret, fmt.Sprintf("seed\x00%s\x00%s\x00%d", submission, section, run))
	return binary.BigEndian.Uint64(sum)
}
