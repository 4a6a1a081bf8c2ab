package watch

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
)

// This file says which files git ignores.

const ignoreFile = ".gitignore"

// rules are those that hold in the top directory of a project.
type rules struct {
	patterns []gitignore.Pattern
	// place is the project's path in its repository.
	place []string
	// hasOwn reports that some are from the project's own file.
	hasOwn bool
}

// projectRules reads the files from the top of the repository down to the project. A file that ignores the whole
// project, as that of `python -m venv .` does, does not tell sources from output, and is left out.
func projectRules(root string) (r rules) {
	top, place := repositoryOf(root)
	r.place = place
	anyFile := append(slices.Clip(place), "a file of any name")

	for depth := range len(place) + 1 {
		names := place[:depth]
		patterns := rulesIn(filepath.Join(top, filepath.Join(names...)), names)
		if ignoresAll := gitignore.NewMatcher(patterns).Match(anyFile, false); ignoresAll {
			patterns = nil
		}
		r.patterns, r.hasOwn = append(r.patterns, patterns...), patterns != nil
	}
	return r
}

// repositoryOf returns the top of the repository that a directory is in, and the names that lead from there to it.
// Outside of a repository, the directory is its own top.
func repositoryOf(dir string) (top string, names []string) {
	top, _ = filepath.Abs(dir) // "" is in no repository
	for top != filepath.Dir(top) {
		if _, err := os.Stat(filepath.Join(top, ".git")); err == nil {
			return top, names
		}
		top, names = filepath.Dir(top), slices.Insert(names, 0, filepath.Base(top))
	}
	return dir, nil
}

func rulesIn(dir string, names []string) (rules []gitignore.Pattern) {
	text, _ := os.ReadFile(filepath.Join(dir, ignoreFile)) // most directories have none
	for line := range strings.Lines(strings.TrimPrefix(string(text), "\ufeff")) {
		if line = strings.TrimRight(line, "\r\n"); strings.TrimSpace(line) != "" && !strings.HasPrefix(line, "#") {
			rules = append(rules, gitignore.ParsePattern(line, names))
		}
	}
	return rules
}

// trackedDespiteRules returns the sources that git tracks although a rule names them. It ignores none of those.
func trackedDespiteRules(ctx context.Context, dir string) (paths []string) {
	git := exec.CommandContext(ctx, "git", "ls-files", "-z", "--cached", "--ignored", "--exclude-standard")
	git.Dir = dir
	listed, _ := git.Output() // without git or a repository, nothing is tracked
	for name := range strings.SplitSeq(string(listed), "\x00") {
		if isSource(filepath.Base(name)) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
