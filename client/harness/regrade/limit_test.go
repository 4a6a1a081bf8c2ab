//go:build unix

package regrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// The files are sparse, so they take no room.
func TestTheHistoryOfTheLargestTestSetIsNotTooLarge(t *testing.T) {
	for size, want := range map[int64]string{
		600 * testset.MaxCommands: "does not begin as one",
		maxHistory + 1:            "larger than 4 GiB",
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{record.HistoryFile: "no history\n"})
		if err := os.Truncate(filepath.Join(dir, record.HistoryFile), size); err != nil {
			t.Fatal(err)
		}

		if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d bytes: got %v, want %q", size, err, want)
		}
	}
}
