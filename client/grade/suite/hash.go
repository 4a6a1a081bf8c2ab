package suite

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/disk"
	"paxbank/client/input/legacy"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
)

// HashInputs returns a hash of the selected sets and of the files of a plan, without the
// expected file: the runs do not depend on it.
func HashInputs(p *plan.Plan) string { return hashInputs(p, false) }

// maxFormerInputs limits the combinations of encodings, since each set may have a topology file.
const maxFormerInputs = 256

// FormerInputs returns what HashInputs may have been before some files of a plan were converted to UTF-8.
func FormerInputs(p *plan.Plan) (hashes []string) {
	combinations := [][]plan.Input{nil}
	for _, in := range p.Inputs {
		if in.Name == plan.ExpectedInput {
			continue
		}
		var longer [][]plan.Input
		for _, original := range legacy.Originals(in.Data) {
			for _, before := range combinations {
				longer = append(longer, append(slices.Clip(before), plan.Input{Name: in.Name, Data: original}))
			}
		}
		combinations = longer[:min(len(longer), maxFormerInputs)]
	}
	former := *p
	for _, former.Inputs = range combinations {
		hashes = append(hashes, HashInputs(&former))
	}
	return hashes
}

// hashInputs leaves out a column of titles, and the comments and the layout of the YAML files, if only the gist is wanted.
func hashInputs(p *plan.Plan, gist bool) string {
	sum := sha256.New()
	for _, in := range p.Inputs {
		if in.Name == plan.ExpectedInput {
			continue
		}
		if gist && strings.HasSuffix(in.Name, ".yaml") {
			in.Data = []byte(Gist(string(in.Data), ""))
		}
		if gist && in.Name == plan.TestSetInput && p.File.TitleColumn > 0 {
			in.Data = testset.WithoutTitleColumn(p.File, legacy.Migrate(in.Data)) // as stored hashes have it
		}
		fmt.Fprintf(sum, "%q %d\n", in.Name, len(in.Data))
		sum.Write(in.Data)
	}
	for i := range p.Sets {
		fmt.Fprintf(sum, "set %d on %x\n", p.Sets[i].Number, p.Sets[i].Topology.Hash())
	}
	if p.BankFlags().Kept() { // no file above says so
		fmt.Fprintln(sum, "balances are kept")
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

// HashProvided returns a hash of the files that the suite provides.
func (s *Suite) HashProvided() (string, error) {
	sum := sha256.New()
	for _, name := range textfmt.SortedKeys(s.Provide) {
		fmt.Fprintf(sum, "%q\n", name)
		if err := disk.HashPath(sum, s.Provide[name]); err != nil {
			return "", fmt.Errorf("provide: %w", err)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// Gist returns what a YAML file says, without its comments, its layout and a field at its top.
func Gist(text, without string) string {
	var document yaml.Node
	if yaml.Unmarshal([]byte(text), &document) != nil || len(document.Content) == 0 {
		return text
	}
	root := document.Content[0]
	for i := 0; i < len(root.Content) && root.Kind == yaml.MappingNode; i += 2 {
		if root.Content[i].Value == without {
			root.Content = slices.Delete(root.Content, i, i+2)
		}
	}
	return gistOf(root)
}

func gistOf(n *yaml.Node) string {
	var parts []string
	for _, inner := range n.Content {
		parts = append(parts, gistOf(inner))
	}
	return fmt.Sprintf("%s %q %q %v", n.Tag, n.Anchor, n.Value, parts)
}
