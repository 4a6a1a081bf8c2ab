package arch

import (
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestPropertyTestsAreSeeded(t *testing.T) {
	const seeded = "paxbank/internal/testenv/seeded"
	const format = `{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}}`
	for line := range strings.Lines(testenv.Run(t, testenv.ModuleRoot(t), "go", "list", "-f", format, "./...")) {
		paths := strings.Fields(line)
		if slices.Contains(paths, "pgregory.net/rapid") && !slices.Contains(paths, seeded) {
			t.Errorf("the tests of %s draw other cases in every run: import _ %q", paths[0], seeded)
		}
	}
}
