//go:build unix

package deps

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestAnOpenStoreIsClosedAndWhatIsBesideItIsNot(t *testing.T) {
	store := t.TempDir()
	want := map[string]fs.FileMode{".": 0o775, "notes": 0o775, proxyDir: 0o770, goPool: 0o770, cratesDir: 0o775, "npm-0123456789abcdef": 0o770}
	for name := range want {
		if dir := filepath.Join(store, name); errors.Join(os.MkdirAll(dir, 0o775), os.Chmod(dir, 0o775)) != nil {
			t.Fatalf("%s cannot be made", dir)
		}
	}
	if open := CloseStore(store); open != nil {
		t.Errorf("still open: %v", open)
	}
	for name, mode := range want {
		if info, err := os.Stat(filepath.Join(store, name)); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
}
