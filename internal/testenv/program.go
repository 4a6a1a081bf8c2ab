package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// Program builds a main package of this module, such as "client" or "examples/course-bank", and
// returns the path of a copy that lasts as long as the test.
func Program(t testing.TB, pkg string) string {
	t.Helper()
	return filepath.Join(Programs(t, pkg), ProgramName(pkg))
}

// ProgramName returns the name that users know the program of a package by.
func ProgramName(pkg string) string {
	switch name := path.Base(pkg); name {
	case "client":
		return "paxbank"
	case "server":
		return "paxbank-server"
	default:
		return name
	}
}

// Programs returns a new directory with the programs, each under its ProgramName.
func Programs(t testing.TB, pkgs ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, pkg := range pkgs {
		Install(t, pkg, filepath.Join(dir, ProgramName(pkg)))
	}
	return dir
}

// builds maps a package to the func() ([]byte, error) that builds it once. Programs are kept in
// memory, so no package needs a TestMain to remove them.
var builds sync.Map

// Install writes the program of pkg to file. It is built as users build it, without the race
// detector, which would change its timing and memory.
func Install(t testing.TB, pkg, file string) {
	t.Helper()
	dir := ModuleRoot(t)
	once, _ := builds.LoadOrStore(pkg, sync.OnceValues(func() ([]byte, error) { return build(dir, "./"+pkg) }))
	program, err := once.(func() ([]byte, error))()
	if err != nil {
		t.Fatalf("building %s: %v", pkg, err)
	}
	// A process forked meanwhile would inherit the open file, and running it would fail with
	// "text file busy" (go.dev/issue/22315).
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(file, program, 0o755); err != nil {
		t.Fatal(err)
	}
}

// startEnv is the environment before any test has changed PATH or HOME. With its setting of cgo, programs share the
// compiled packages of the tests and of run.sh.
var startEnv = programEnv()

func programEnv() []string {
	if cgo, differs := os.LookupEnv(ProgramCgo); differs {
		return append(os.Environ(), "CGO_ENABLED="+cgo)
	}
	return os.Environ()
}

func goCommand(dir string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, startEnv, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, &stderr)
	}
	return string(out), nil
}

func build(dir, pkg string) ([]byte, error) {
	// The test cache knows only the files that the test process opens. Listing the program's
	// sources makes a change to them run the test again.
	sources, err := goCommand(dir, "list", "-deps", "-f", "{{if and .Module .Module.Main}}{{.Dir}}{{end}}", pkg)
	if err != nil {
		return nil, err
	}
	for source := range strings.Lines(sources) {
		if _, err := os.ReadDir(strings.TrimSpace(source)); err != nil {
			return nil, err
		}
	}
	// Unlike go build, go run caches what it links.
	program, err := goCommand(dir, "run", "-exec", "cat", pkg)
	return []byte(program), err
}
