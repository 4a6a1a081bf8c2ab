//go:build unix

package cli

import (
	"testing"

	"paxbank/internal/testenv"
)

func TestADelayThatTheReferenceServerCannotBearIsRefused(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": `1,"(1, 2, 3)",`})
	clientSays(t, dir, 64, []string{"bench", "--server", "--delay", "2s"}, "300ms")
	clientSays(t, dir, 64, []string{"run", "t.csv", "--server", "--delay", "2s"}, "300ms")
}
