package suite

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"paxbank/client/plan"
)

// HashInputs returns a hash of the selected sets and of the files of a plan, without the
// expected file: the runs do not depend on it.
func HashInputs(p *plan.Plan) string {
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

// HashExpected returns a hash of the expected file of a plan, or of nothing.
func HashExpected(p *plan.Plan) string {
	sum := sha256.New()
	for _, in := range p.Inputs {
		if in.Name == plan.ExpectedInput {
			sum.Write(in.Data)
		}
	}
	return hex.EncodeToString(sum.Sum(nil))
}
