//go:build unix

package launch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestANodePrintsToATerminalThatEndsInItsLog(t *testing.T) {
	s := newSpawner(os.Environ())
	defer s.close()

	// That is more than a terminal holds.
	script := `test -t 1 && echo "1 → 2 on $TERM"; seq 50000; echo last >&2`
	log := filepath.Join(t.TempDir(), "n1.log")
	for range 2 {
		p, err := s.start([]string{"sh", "-c", script}, log)
		if err != nil {
			t.Fatal(err)
		}
		<-p.ended()
	}

	text, _ := os.ReadFile(log)
	for _, part := range []string{"1 → 2 on dumb\n1\n2\n", "\n50000\nlast\n"} {
		if count := strings.Count(string(text), part); count != 2 {
			t.Errorf("the log has %q %d times, want it once for each start", part, count)
		}
	}
}
