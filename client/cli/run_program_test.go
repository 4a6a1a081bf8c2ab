package cli

import (
	"path/filepath"
	"testing"

	"paxbank/client/harness"
)

func TestARunVouchesOnlyForItsOwnProgram(t *testing.T) {
	results := t.TempDir()
	ann, bob := filepath.Join(results, "ann", "bank"), filepath.Join(results, "bob", "bank")
	banks := []harness.Implementation{
		{Command: []string{"paxbank-server"}},
		{Attach: true},
		{Name: ann, Command: []string{ann}},
		{Name: bob, Command: []string{bob}},
		{Name: "./bank", Command: []string{"./bank"}, WorkDir: "ann"},
		{Name: "./bank", Command: []string{"./bank"}, WorkDir: "bob"},
	}
	for i := range banks {
		dir := t.TempDir()
		if err := assignDir(dir, &banks[i]); err != nil {
			t.Fatal(err)
		}
		for j := range banks {
			if got := hasTested(dir, &banks[j]); got != (i == j) {
				t.Errorf("a run of bank %d has tested bank %d: %t", i, j, got)
			}
		}
	}
}
