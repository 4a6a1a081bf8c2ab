package build

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps"
	"paxbank/client/support/sandbox"
)

// On macOS and Fedora sh is bash, so students' scripts and makefiles use `source` and arrays without
// knowing. A build that fails over them is tried once more, with bash in the place of sh.

// bashDir, in the copy, has an sh that is bash.
const bashDir = ".paxbank-sh"

var shebangOfSh = regexp.MustCompile(`^#! *(/usr)?/bin/sh\b.*`)

// wantsBash reports whether a failed build may work with bash.
func (c *Copy) wantsBash(output string) bool {
	_, err := exec.LookPath("bash")
	return !c.withBash && err == nil && shellSigns.MatchString(output)
}

// useBash changes a copy that nothing has run in.
func (c *Copy) useBash() error {
	bash, err := exec.LookPath("bash")
	dir := filepath.Join(c.Work, bashDir)
	if err = errors.Join(err, os.RemoveAll(dir), os.Mkdir(dir, 0o755), os.WriteFile(filepath.Join(dir, "sh"), []byte("#!/bin/sh\nexec bash \"$@\"\n"), 0o755)); err != nil {
		return err
	}
	for _, e := range c.Files.Entries {
		script := readRegular(c.Work, e.Path)
		if line := shebangOfSh.Find(script); line != nil && !c.Suite.Provides(e.Path) {
			_, options, _ := bytes.Cut(line, []byte("/sh"))
			err = errors.Join(err, os.WriteFile(filepath.Join(c.Work, e.Path), append([]byte("#!"+bash+string(options)), script[len(line):]...), 0o755))
		}
	}
	return err
}

// inBash makes a build find that sh. make does not look for its shell in PATH.
func inBash(step sandbox.Step, supplier *deps.Supplier) sandbox.Step {
	step.Env = []string{supplier.Path(sandbox.WorkPlace + "/" + bashDir), "GNUMAKEFLAGS=SHELL=bash"}
	if step.Args[0] == "sh" {
		step.Args = append([]string{"bash"}, step.Args[1:]...)
	}
	return step
}
