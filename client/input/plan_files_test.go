package input_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/plan"
)

func TestReadFile(t *testing.T) {
	const limit = 1 << 20
	dir := t.TempDir()
	for size, ok := range map[int]bool{0: true, 1: true, limit: true, limit + 1: false} {
		path := filepath.Join(dir, "file")
		want := bytes.Repeat([]byte("x"), size)
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := plan.ReadFile(path, limit)
		if ok && (err != nil || !bytes.Equal(got, want)) || !ok && (err == nil || !strings.Contains(err.Error(), "it is larger than 1 MiB, which is the limit")) {
			t.Errorf("%d bytes: read %d, %v", size, len(got), err)
		}
	}
	// A device reports no size and is read up to the limit.
	if _, err := plan.ReadFile("/dev/zero", limit); err == nil {
		t.Error("reading /dev/zero reported no error")
	}
	if _, err := plan.ReadFile(filepath.Join(dir, "none"), limit); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing file: %v", err)
	}
}
