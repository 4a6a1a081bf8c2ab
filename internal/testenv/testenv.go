// Package testenv builds the programs that tests run, and states what a test requires.
//
// Plain `go test` runs the quick tests. Long and System mark the tests that run only on request.
//
// A test that cannot run is skipped with a reason that `make test-all` lists at its end. CI installs
// the optional programs, and fails on every skip that does not come from Unsupported or Optional.
package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

// The reasons for a skip start with these words, by which the test runner groups them.
const (
	MissingPrefix     = "not installed: "
	UnsupportedPrefix = "not on this system: "
	OptionalPrefix    = "optional: "
)

// The variables by which make and the test runner talk to tests.
const (
	ProgramCgo = "PAXBANK_PROGRAM_CGO" // CGO_ENABLED for the programs that tests build
	smallest   = "PAXBANK_SMALLEST"
)

// debianPackages names the Debian package of a program, where the two names differ.
var debianPackages = map[string]string{
	"bwrap":           "bubblewrap",
	"etcd":            "etcd-server",
	"ip":              "iproute2",
	"node":            "nodejs",
	"nsenter":         "util-linux",
	"sbatch":          "slurm-client",
	"setsid":          "util-linux",
	"soffice":         "libreoffice-calc-nogui",
	"systemd-analyze": "systemd",
	"unshare":         "util-linux",
}

// Smallest reports whether benchmarks only have to show that they work, as in `make bench-once`. They then do the
// least that reaches all their code, and judge no speed.
func Smallest() bool { return os.Getenv(smallest) != "" }

// Sizes returns the sizes of a benchmark, or with Smallest only the first.
func Sizes[T any](sizes ...T) []T {
	if Smallest() {
		return sizes[:1]
	}
	return sizes
}

// basicTools are the programs that the quick suite may use.
var basicTools = []string{"awk", "bash", "git", "gzip", "make", "sh", "tar"}

// Need skips the test unless all programs are in PATH. Any but a basic tool makes it a System test.
func Need(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if !slices.Contains(basicTools, program) {
			System(t)
		}
		if _, err := exec.LookPath(program); err != nil {
			pkg, ok := debianPackages[program]
			if !ok {
				pkg = program
			}
			Missing(t, program, "apt-get install "+pkg)
		}
	}
}

// NeedNodeModules skips the test unless Node.js and the npm packages of dir, a directory
// of this module, are installed.
func NeedNodeModules(t testing.TB, dir string) {
	t.Helper()
	Need(t, "node")
	if _, err := os.Stat(filepath.Join(ModuleRoot(t), dir, "node_modules")); err != nil {
		Missing(t, "the npm packages of "+dir, "npm ci --prefix "+dir)
	}
}

// Missing skips the test because what is not installed. install is the command that installs it.
func Missing(t testing.TB, what, install string) {
	t.Helper()
	t.Skipf("%s%s (%s)", MissingPrefix, what, install)
}

// Unsupported skips the test because the system lacks a feature or a privilege that cannot be installed.
func Unsupported(t testing.TB, why any) {
	t.Helper()
	t.Skipf("%s%v", UnsupportedPrefix, why)
}

// Optional skips a test that CI leaves out on purpose. how says what makes it run.
func Optional(t testing.TB, how string) {
	t.Helper()
	t.Skip(OptionalPrefix + how)
}

// NeedLinux skips the test on other systems.
func NeedLinux(t testing.TB) {
	t.Helper()
	if runtime.GOOS != "linux" {
		Unsupported(t, "needs Linux")
	}
}

// NeedRoot skips the test for an ordinary user.
func NeedRoot(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		Unsupported(t, "needs root")
	}
}

// The root is found at start, since tests may change their directory.
var root, rootErr = findRoot()

func findRoot() (string, error) {
	start, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for dir := start; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", fmt.Errorf("no go.mod above %s", start)
}

// ModuleRoot returns the absolute path of the checkout.
func ModuleRoot(t testing.TB) string {
	t.Helper()
	if rootErr != nil {
		t.Fatal(rootErr)
	}
	return root
}
