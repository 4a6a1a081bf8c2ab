package cli_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/cli/updating"
)

func TestSaveKeepsEveryOldText(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	path, results := filepath.Join(dir, "t.expected.csv"), filepath.Join(dir, "results")
	if backup, err := updating.Save(path, []byte("the first text"), results, now); backup != "" || err != nil {
		t.Fatal(backup, err)
	}

	want := map[string]string{path: "third"}
	for _, step := range [][2]string{{"the first text", "second"}, {"second", "third"}} {
		backup, err := updating.Save(path, []byte(step[1]), results, now)
		if err != nil {
			t.Fatal(err)
		}
		want[backup] = step[0]
	}
	if _, err := updating.Save(path, []byte("fourth"), filepath.Join(path, "no directory"), now); err == nil {
		t.Error("the file was written without a copy")
	}

	for file, text := range want {
		if got, _ := os.ReadFile(file); string(got) != text || len(want) != 3 {
			t.Errorf("%s has %q, want %q in one of 3 files", file, got, text)
		}
	}
}
