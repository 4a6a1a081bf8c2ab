package cli

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/judge/result"
)

// client expect … | head: when the reader has ended there is nothing to complain about.
func TestClosedPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
	defer w.Close()
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	code := execute([]string{"expect", "../../testsets/course.csv", "--sets", "1"}, os.Stdin, w, stderr)
	if _, err := stderr.Seek(0, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(stderr); err != nil || len(text) > 0 || code != result.ExitInterrupted {
		t.Errorf("exit code %d, %v, stderr %q", code, err, text)
	}
}
