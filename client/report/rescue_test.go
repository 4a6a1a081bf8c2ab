package report

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"paxbank/client/record"
	"paxbank/internal/testenv"
)

func TestRescueCopiesOnlyWhatAPersonHasAddedOrChanged(t *testing.T) {
	runs, kept := t.TempDir(), t.TempDir()
	testenv.WriteFiles(t, runs, map[string]string{"notes.txt": "mine", "run-1/testset.csv": "1,(1)", "run-1/nodes/n1.log": "log"})
	if err := NewRecorder(filepath.Join(runs, "run-1")).Begin(&record.Run{}, nil); err != nil {
		t.Fatal(err)
	}
	testenv.WriteFiles(t, runs, map[string]string{"run-1/" + MarkdownFile: "edited", "run-1/plots/a.svg": "mine"})

	count, err := Rescue(runs, kept)
	var copies []string
	_ = fs.WalkDir(os.DirFS(kept), ".", func(path string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() {
			copies = append(copies, path)
		}
		return nil
	})
	want := []string{"notes.txt", "run-1/plots/a.svg", "run-1/" + MarkdownFile}
	if err != nil || count != len(want) || !slices.Equal(copies, want) {
		t.Errorf("%d copies: %q, %v", count, copies, err)
	}
}
