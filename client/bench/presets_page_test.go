package bench

import (
	"fmt"
	"os"
	"testing"
)

// TestPageOfPresets checks that docs/reference/presets.md has all presets. With -update it writes the page.
func TestPageOfPresets(t *testing.T) {
	const path = "../../docs/reference/presets.md"
	want := "# Presets of bench\n\n" +
		"`paxbank bench ycsb-a` runs a preset. [Flags](cli-measure.md) override its settings. This page is generated from the source.\n\n" +
		"| preset | workload |\n|---|---|\n"
	for _, p := range presets {
		want += fmt.Sprintf("| `%s` | %s |\n", p.name, p.what)
	}

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page, err := os.ReadFile(path); err != nil || string(page) != want {
		t.Errorf("%s is out of date, run go test ./client/bench -run TestPageOfPresets -update", path)
	}
}
