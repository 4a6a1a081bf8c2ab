package watch

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
)

// This file says which files of a project are its sources.

// walker finds them in one scan.
type walker struct {
	found   func(path string, info fs.FileInfo)
	results fs.FileInfo // nil before the first run
	// guessesOutput is set for a project without a .gitignore.
	guessesOutput bool
	// place is the project's path in its repository.
	place []string
}

// walk calls found for each source. It follows links.
func (w *Watcher) walk(found func(path string, info fs.FileInfo)) {
	root := filepath.Clean(w.Dir)
	info, err := os.Stat(root)
	if err != nil {
		return
	}
	results, _ := os.Stat(w.Skip)
	rules := projectRules(root)
	(&walker{found, results, !rules.hasOwn, rules.place}).visit(root, nil, rules.patterns, []fs.FileInfo{info})
}

// visit walks a directory, which has some names below the root. above has it and the directories that lead to it.
func (w *walker) visit(dir string, names []string, rules []gitignore.Pattern, above []fs.FileInfo) {
	entries, _ := os.ReadDir(dir) // it may just have been removed
	if names != nil {
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return slices.Contains(outputMarks, e.Name()) }) {
			return
		}
		rules = slices.Concat(rules, rulesIn(dir, slices.Concat(w.place, names)))
	}
	ignored := gitignore.NewMatcher(rules)

	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || entry.Type().IsRegular() && !isSource(name) {
			continue
		}
		path, below := filepath.Join(dir, name), append(slices.Clip(names), name)
		info, err := os.Stat(path)
		if err != nil || ignored.Match(slices.Concat(w.place, below), info.IsDir()) && name != manifest {
			continue
		}

		isCircle := slices.ContainsFunc(above, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) })
		switch {
		case info.Mode().IsRegular() && isSource(name):
			w.found(path, info)
		case info.IsDir() && !isCircle && !os.SameFile(info, w.results) && !w.isOutput(below):
			w.visit(path, below, rules, append(slices.Clip(above), info))
		}
	}
}

// manifest is watched even if it is ignored, as a private one may be.
const manifest = "paxbank.yaml"

// isOutput reports whether the directory with some names below the root is one of a build or of libraries.
func (w *walker) isOutput(names []string) bool {
	name := names[len(names)-1]
	isUsualOutput := slices.Contains(usualOutput, name) && !slices.Contains(names, "src")
	isGuessedOutput := w.guessesOutput && isUsualOutput
	return slices.Contains(libraries, name) || isGuessedOutput
}

var (
	libraries   = []string{"node_modules", "__pycache__"}
	usualOutput = []string{"vendor", "target", "build", "dist", "out", "bin", "obj", "venv", "_build", "deps"}
	// outputMarks are the files by which Cargo, CMake and Python mark a directory as theirs.
	outputMarks = []string{"CACHEDIR.TAG", "CMakeCache.txt", "pyvenv.cfg"}
)

// sources are the extensions of files that a bank is built from. Other files may be
// written by the build or by the nodes.
var sources = strings.Fields(`
	.go .mod .java .kt .kts .scala .sbt .clj .groovy .gradle .xml .properties .py .js .mjs .cjs .jsx .ts .mts .cts .tsx
	.c .h .cc .cpp .cxx .hh .hpp .hxx .inl .cmake .rs .toml .cs .csproj .fs .fsproj .vb .swift .m .mm .rb .php .pl .pm .lua .jl .r
	.ex .exs .erl .hrl .hs .cabal .ml .mli .nim .zig .d .dart .cr .v .odin .sh .bash .proto .yaml .yml .mk`)

// sourceNames are such files without an extension, or with one that has other uses.
var sourceNames = []string{"Makefile", "makefile", "GNUmakefile", "CMakeLists.txt", "Dockerfile", "Rakefile", "Gemfile", "justfile", "Justfile",
	"package.json", "tsconfig.json", "requirements.txt", "BUILD", "WORKSPACE"}

// isSource reports whether a file is watched because of its name. Temporary files of
// editors are not.
func isSource(name string) bool {
	if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "#") || strings.HasSuffix(name, "~") {
		return false
	}
	return slices.Contains(sourceNames, name) || slices.Contains(sources, strings.ToLower(filepath.Ext(name)))
}
