package testenv

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Run runs a command in dir and returns its output. The test ends unless the exit code is 0.
func Run(t testing.TB, dir string, command ...string) string {
	t.Helper()
	out, code := Try(t, dir, command...)
	if code != 0 {
		t.Fatalf("%q: exit code %d\n%s", command, code, out)
	}
	return out
}

// Try runs a command in dir and returns its output and exit code.
func Try(t testing.TB, dir string, command ...string) (output string, code int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("%q: %v\n%s", command, err, out)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// WriteFiles writes texts by name below dir, and creates their directories.
func WriteFiles(t testing.TB, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

// ReadFile returns the text of the file at the joined path.
func ReadFile(t testing.TB, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
