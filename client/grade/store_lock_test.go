package grade_test

import (
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/grade/store"
	"paxbank/internal/testenv"
)

func TestOnlyItsOwnClassRemovesAScratchDirectory(t *testing.T) {
	testenv.NeedLinux(t)
	original, copied := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", t.TempDir())
	begin := func(class string) string {
		lock, err := store.Lock(class)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Unlock(lock)
		scratch, err := store.NewScratch(lock)
		if err != nil {
			t.Fatal(err)
		}
		return scratch
	}
	scratch := begin(original)
	if err := os.WriteFile(filepath.Join(copied, ".lock"), []byte(scratch), 0o600); err != nil {
		t.Fatal(err)
	}
	begin(copied)
	if _, err := os.Stat(scratch); err != nil {
		t.Errorf("a copy of the class has removed it: %v", err)
	}
	begin(original)
	if _, err := os.Stat(scratch); err == nil {
		t.Error("the next grading has left it")
	}
}
