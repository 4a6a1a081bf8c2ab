package build

import (
	"os"
	"path/filepath"

	"paxbank/client/console/operator"
)

// A sandbox shows the project as a folder in its own empty /tmp. So the files that were handed in beside the source
// folder travel within the copy, and each program first puts them where it expects them.
const (
	besideDir   = operator.BesideDir
	placeBeside = "cp -R " + besideDir + "/. .."
)

// placesBeside reports whether there are such files, and the folder above the copy belongs to one program alone.
func (c *Copy) placesBeside() bool { return c.Beside != nil && c.Policy().HasOwnFiles() }

func (c *Copy) copyBeside() error {
	if !c.placesBeside() {
		return nil
	}
	to := filepath.Join(c.Work, besideDir)
	if err := os.Mkdir(to, 0o755); err != nil {
		return err
	}
	return c.Beside.CopyTo(filepath.Dir(c.Root), to)
}

// WithBeside returns a command of a build or node that finds the files beside the source folder.
func (c *Copy) WithBeside(args []string) []string {
	if !c.placesBeside() {
		return args
	}
	return append([]string{"sh", "-c", placeBeside + ` && exec "$@"`, "sh"}, args...)
}

// BesideSetup returns the setup commands that do the same for a console.
func (c *Copy) BesideSetup() []string {
	if !c.placesBeside() {
		return nil
	}
	return []string{placeBeside}
}
