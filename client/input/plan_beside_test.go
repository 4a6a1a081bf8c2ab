package input_test

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

func TestTheContentDecidesAboutAFileWithACommonName(t *testing.T) {
	for _, c := range []struct {
		name, text string
		isMeant    bool
	}{
		{"expected.txt", "item 1 should be 7\n", false},
		{"expected.txt", "1,balance,1,7,1\n", true},
		{"lab.yml", "services: {bank: {image: bank}}\n", false},
		{"lab.yml", "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]\n", true},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"lab.csv": "1,\"(1, 2, 3)\",\n", c.name: c.text})
		p, err := new(plan.Options).Read(filepath.Join(dir, "lab.csv"))
		if err == nil {
			err = p.Overlooked
		}
		if isRefused := err != nil && strings.Contains(err.Error(), c.name); isRefused != c.isMeant {
			t.Errorf("%s with %q: %v", c.name, c.text, err)
		}
	}
}
