//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"paxbank/client/harness"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestTheSandboxOfARunHasThePythonOfTheHome(t *testing.T) {
	home, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	prefix := filepath.Join(home, "python")
	python := filepath.Join(prefix, "bin", "python3")
	testenv.WriteFiles(t, prefix, map[string]string{"bin/python3": "#!/bin/sh\necho False; echo " + prefix + "; echo 3.15.0\n"})
	if err := os.Chmod(python, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	t.Setenv("PATH", filepath.Dir(python))

	bank := harness.Implementation{Name: "python3 node.py", Sandbox: &sandbox.Policy{}}
	if showCompilers(&bank); !slices.Contains(bank.Sandbox.Visible, python) {
		t.Errorf("the sandbox shows %q", bank.Sandbox.Visible)
	}
}
