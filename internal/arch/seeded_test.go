package arch

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestPropertyTestsAreSeeded(t *testing.T) {
	for _, p := range module(t) {
		if !slices.Contains(slices.Concat(p.TestImports, p.XTestImports), "pgregory.net/rapid") || p.local() == "" {
			continue
		}
		for _, file := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			if strings.Contains(testenv.ReadFile(t, p.Dir, file), "rapid.Check(") {
				t.Errorf("%s draws other cases in every run: call seeded.Check", filepath.Join(p.local(), file))
			}
		}
	}
}
