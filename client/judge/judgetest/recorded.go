package judgetest

import (
	"os"
	"testing"

	"paxbank/client/record"
)

// Recorded reads a history.
func Recorded(t *testing.T, path string) *record.Run {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	return run
}
