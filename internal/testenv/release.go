package testenv

import (
	"os/exec"
	"path"
	"path/filepath"
	"testing"
)

// Release is the commit of the last release, which compatibility is checked against.
const Release = "9f8e78d1"

// ReleasedSource returns a directory with the source of the last release. The test is long.
func ReleasedSource(t testing.TB) string {
	t.Helper()
	return sourceAt(t, Release)
}

func sourceAt(t testing.TB, commit string) string {
	t.Helper()
	Long(t)
	Need(t, "git", "tar")
	if exec.Command("git", "-C", ModuleRoot(t), "cat-file", "-e", commit+"^{commit}").Run() != nil {
		t.Skipf("needs commit %s (git fetch --unshallow)", commit)
	}
	dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	Run(t, ModuleRoot(t), "git", "archive", "-o", archive, commit)
	Run(t, dir, "tar", "-xf", archive)
	return dir
}

// ReleasedPrograms is Programs for the last release.
func ReleasedPrograms(t testing.TB, pkgs ...string) string {
	t.Helper()
	return ProgramsAt(t, Release, pkgs...)
}

// ProgramsAt is Programs for an earlier commit.
func ProgramsAt(t testing.TB, commit string, pkgs ...string) string {
	t.Helper()
	source, dir := sourceAt(t, commit), t.TempDir()
	for _, pkg := range pkgs {
		// With -trimpath the build cache serves a source in any directory.
		Run(t, source, "go", "run", "-trimpath", "-exec", "cp", "./"+pkg, filepath.Join(dir, path.Base(pkg)))
	}
	return dir
}
