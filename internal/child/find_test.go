package child

import (
	"errors"
	"io/fs"
	"os/exec"
	"path/filepath"
	"testing"

	"paxbank/internal/testenv"
)

func TestFindOnWindows(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{
		"my-node.exe", "node.js", "bank", "gradlew", "gradlew.bat", "bank-1.2.exe",
		"tools/node.exe", "tools/npm", "tools/npm.cmd", "tools/script",
	} {
		testenv.WriteFiles(t, dir, map[string]string{name: ""})
	}
	path := []string{"", ".", filepath.Join(dir, "tools")}
	for name, want := range map[string]string{
		"./my-node":     "my-node.exe",
		"./my-node.exe": "my-node.exe",
		"./bank":        "bank.",
		"./bank-1.2":    "bank-1.2.exe",
		"./gradlew":     "gradlew.bat",
		"node":          "tools/node.exe",
		"npm":           "tools/npm.cmd",
	} {
		if got, err := findOnWindows(name, path); got != filepath.Join(dir, want) {
			t.Errorf("%s is %q (%v), want %s", name, got, err, want)
		}
	}
	for name, want := range map[string]error{
		"my-node": exec.ErrDot,
		"script":  exec.ErrNotFound,
		"./node":  fs.ErrNotExist,
		"./tools": fs.ErrNotExist,
	} {
		if got, err := findOnWindows(name, path); !errors.Is(err, want) {
			t.Errorf("%s is %q (%v), want %v", name, got, err, want)
		}
	}
}
