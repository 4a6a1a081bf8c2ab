package internal_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"paxbank/internal/atomicfile"
)

func TestFailedWriteKeepsTheOldFile(t *testing.T) {
	dir := t.TempDir()
	path, full := filepath.Join(dir, "f"), errors.New("disk full")
	for _, content := range []string{"first", "second"} {
		if err := atomicfile.WriteBytes(path, 0o644, []byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	err := atomicfile.Write(path, 0o644, func(w io.Writer) error {
		_, err := w.Write(make([]byte, 1<<17))
		return errors.Join(err, full)
	})
	data, _ := os.ReadFile(path)
	files, _ := os.ReadDir(dir)
	if !errors.Is(err, full) || string(data) != "second" || len(files) != 1 {
		t.Errorf("error %v, content %.20q, files %v", err, data, files)
	}
}
