package watch

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// The results of a run are no change, however their directory is named: PAXBANK_RESULTS is
// often absolute. Each run would start the next one.
func TestWatchIgnoresResults(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"node.go", "results/watch/first/junit.xml"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte("x"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, results := range []string{"results", "./results/", filepath.Join(dir, "results")} {
		w := Watcher{Skip: results}
		if got := slices.Sorted(maps.Keys(w.scan(nil))); !slices.Equal(got, []string{"node.go"}) {
			t.Errorf("--results %s: watched %q, want node.go alone", results, got)
		}
	}
}
