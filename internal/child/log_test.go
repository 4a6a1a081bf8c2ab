package child

import (
	"os"
	"path/filepath"
	"testing"
)

// As on Windows, the file is opened without os.O_APPEND.
func TestARestartedProcessPrintsBelowItsEarlierLines(t *testing.T) {
	path := filepath.Join(t.TempDir(), "n1.log")
	for _, line := range []string{"first start\n", "second\n"} {
		file, err := openAtEnd(path, os.O_WRONLY)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := file.WriteString(line); err != nil {
			t.Fatal(err)
		}
		file.Close()
	}

	if got, _ := os.ReadFile(path); string(got) != "first start\nsecond\n" {
		t.Errorf("the log has %q", got)
	}
}
