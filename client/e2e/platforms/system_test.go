package platforms

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// limit ends a command that hangs. None takes a tenth of it on an idle machine.
const limit = 5 * time.Minute

// system builds and runs programs for one platform.
type system struct {
	goos     string   // that the programs report
	home     string   // the student's directory
	flags    []string // with which paxbank is built
	launcher []string // in front of every program
}

func chosenSystem(t *testing.T) *system {
	switch name := os.Getenv("PAXBANK_PLATFORM"); name {
	case "native":
		return &system{goos: runtime.GOOS, home: t.TempDir()}
	case "wine":
		return wine(t)
	case "macos-on-linux":
		return macOnLinux(t)
	case "":
		testenv.Optional(t, "it runs in .ci/run wine macos")
	default:
		t.Fatalf("PAXBANK_PLATFORM is %q, want native, wine or macos-on-linux", name)
	}
	return nil
}

// program returns where a program is installed.
func (s *system) program(name string) string {
	if s.goos == "windows" {
		name += ".exe"
	}
	return filepath.Join(s.home, "my programs", name)
}

func (s *system) install(t *testing.T, name, pkg string) {
	testenv.Run(t, testenv.ModuleRoot(t), slices.Concat([]string{"go", "build", "-o", s.program(name)}, s.flags, []string{pkg})...)
}

// command prepares a program. printed returns its output so far.
func (s *system) command(t *testing.T, dir string, words ...string) (cmd *exec.Cmd, printed func() string) {
	t.Helper()
	// Not a pipe, which the services of Wine would keep open.
	out, err := os.CreateTemp(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(func() {
		cancel()
		out.Close()
	})
	words = slices.Concat(s.launcher, words)
	cmd = exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out, out
	return cmd, func() string { return testenv.ReadFile(t, out.Name()) }
}

// run returns the output of a program, which has to end with an exit code.
func (s *system) run(t *testing.T, dir string, code int, words ...string) string {
	t.Helper()
	cmd, printed := s.command(t, dir, words...)
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%q: %v, want exit code %d\n%s", words, err, code, printed())
	}
	return printed()
}

// paxbank is run for a command line of paxbank, which has to print some phrases.
func (s *system) paxbank(t *testing.T, dir string, code int, line string, phrases ...string) {
	t.Helper()
	out := s.run(t, dir, code, append([]string{s.program("paxbank")}, strings.Fields(line)...)...)
	unwrapped := strings.Join(strings.Fields(out), " ")
	for _, phrase := range phrases {
		if !strings.Contains(unwrapped, phrase) {
			t.Errorf("paxbank %s does not print %q:\n%s", line, phrase, out)
		}
	}
}

func await(t *testing.T, what string, happened func() bool) {
	t.Helper()
	for end := time.Now().Add(limit); !happened(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited %s for %s", limit, what)
		}
	}
}
