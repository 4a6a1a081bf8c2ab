//go:build unix

package harness

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestARunOfAPrivateTestSetIsPrivate(t *testing.T) {
	top := t.TempDir()
	private := filepath.Join(top, "t.csv")
	if err := os.WriteFile(private, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for testSet, expected := range map[string]string{private: "", "public.csv": private} {
		dir, err := RunDir(top, testSet, time.Now(), expected)
		if err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
			t.Errorf("the run of %s: %v, %v", testSet, info, err)
		}
	}
}
