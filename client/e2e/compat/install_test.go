package compat

import (
	"os"
	"path/filepath"
	"testing"

	"paxbank/internal/testenv"
)

// Installed from a git URL, the programs run a shipped test set after the clone is gone.
func TestInstall(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "git", "make")
	if _, err := os.Stat(filepath.Join(testenv.ModuleRoot(t), ".git")); err != nil {
		t.Skip("not a git checkout")
	}
	testenv.Run(t, t.TempDir(), "bash", "-ec", `
		git clone -q --depth 1 "file://$0" clone
		make -C clone install PREFIX="$PWD/my programs"
		rm -rf clone
		PATH="$PWD/my programs/bin"
		paxbank testsets
		paxbank run testsets/walkthrough.csv`, testenv.ModuleRoot(t))
}
