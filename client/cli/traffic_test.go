//go:build unix

package cli

import (
	"path/filepath"
	"testing"

	"paxbank/internal/testenv"
)

func TestTrafficPasses(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir, file := t.TempDir(), filepath.Join(testenv.ModuleRoot(t), "testsets", "traffic-restarts.csv")
	clientSays(t, dir, 0, []string{"run", file, "--server", "--sets", "1"}, "1 of 1 set passed", "a delay of 10ms")
	clientSays(t, dir, 0, []string{"regrade", "results/traffic-restarts/latest"})
}
