package harness

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
)

// junction makes the kind of link that needs no right. Only local NTFS disks have it.
func junction(run, path string) error {
	parent, err := filepath.Abs(filepath.Dir(path))
	if err != nil || strings.HasPrefix(parent, `\\`) { // on a share, cmd would work in another directory
		return errors.ErrUnsupported
	}
	// Only names of our own reach cmd, so nothing needs its quoting.
	mklink := exec.Command("cmd", "/d", "/c", "mklink", "/J", filepath.Base(path), run)
	mklink.Dir = parent
	return mklink.Run()
}
