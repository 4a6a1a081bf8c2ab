package testenv

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// releaseRow matches a version and its commit in the table of releases.
var releaseRow = regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+) \| ([0-9a-f]{7,}) \|`)

// readReleases returns the released versions, from the oldest, and their commits.
func readReleases(t testing.TB) (versions []string, commits map[string]string) {
	t.Helper()
	const page = "docs/internals/compatibility.md"
	commits = map[string]string{}
	for _, row := range releaseRow.FindAllStringSubmatch(ReadFile(t, ModuleRoot(t), page), -1) {
		versions = append(versions, row[1])
		commits[row[1]] = row[2]
	}
	if len(versions) == 0 {
		t.Fatalf("%s has no table of releases", page)
	}
	return versions, commits
}

// Releases returns the released versions, from the oldest.
func Releases(t testing.TB) []string {
	t.Helper()
	versions, _ := readReleases(t)
	return versions
}

// releasedCommit returns the commit of the last release, against which compatibility is checked. No test builds an
// older one: what those have stored is tested from recorded samples.
func releasedCommit(t testing.TB) string {
	t.Helper()
	Long(t)
	Need(t, "git")
	versions, commits := readReleases(t)
	commit := commits[versions[len(versions)-1]]
	if exec.Command("git", "-C", ModuleRoot(t), "cat-file", "-e", commit+"^{commit}").Run() != nil {
		t.Skipf("needs commit %s (git fetch --unshallow)", commit)
	}
	return commit
}

// ReleasedFile returns a file of the repository as the last release had it. The test is long.
func ReleasedFile(t testing.TB, name string) string {
	t.Helper()
	return Run(t, ModuleRoot(t), "git", "show", releasedCommit(t)+":"+name)
}

// ReleasedSource returns a directory with the source of the last release. The test is long.
func ReleasedSource(t testing.TB) string {
	t.Helper()
	commit := releasedCommit(t)
	Need(t, "tar")
	dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	Run(t, ModuleRoot(t), "git", "archive", "-o", archive, commit)
	Run(t, dir, "tar", "-xf", archive)
	return dir
}

// ReleasedPrograms is Programs for the last release.
func ReleasedPrograms(t testing.TB, pkgs ...string) string {
	t.Helper()
	source, dir := ReleasedSource(t), t.TempDir()
	for _, pkg := range pkgs {
		// With -trimpath the build cache serves a source in any directory.
		Run(t, source, "go", "run", "-trimpath", "-exec", "cp", "./"+pkg, filepath.Join(dir, ProgramName(pkg)))
	}
	return dir
}
