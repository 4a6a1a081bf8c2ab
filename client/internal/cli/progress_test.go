package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/internal/testenv"
)

func TestLongWorkLeavesALineInALogNowAndThen(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	synctest.Test(t, func(*testing.T) {
		progress := longProgress(&cli{stderr: log})
		for second := 1; second <= 70; second++ {
			time.Sleep(time.Second)
			progress("") // clears the line on a terminal
			progress(fmt.Sprint("second ", second))
		}
	})
	if got, want := testenv.ReadFile(t, log.Name()), "second 30\nsecond 60\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
