package toolchain

import (
	"debug/elf"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/sandbox"
)

// Staff install their solution as they install any package, and nothing tells the two apart. So a sandbox gets none of
// the packages of an installation, apart from those that install or build others. What a project declares comes from a
// registry: a name in requirements.txt must not open the package of that name on this machine.

// entries has the names that a sandbox gets of a directory, as in sandbox.Policy.Only.
type entries map[string][]string

var (
	pythonTools = regexp.MustCompile(
		`^(pip|setuptools|pkg_resources|_distutils_hack|distutils-precedence\.pth|wheel|uv|cmake|ninja|meson|mesonbuild)(-\d.*)?$`)
	nodeTools = regexp.MustCompile(`^(npm|corepack|yarn|pnpm)$`)
	// toolPrograms are the programs of these packages, and those of Go and Rust.
	toolPrograms = regexp.MustCompile(
		`^(pip[\d.]*|uvx?|cmake|cpack|ctest|ninja|meson|np[mx]|corepack|yarn|pnpm|go|gofmt|protoc-gen-.*|cargo|rust(c|doc|fmt|up))$`)
	binOnly = regexp.MustCompile(`^bin$`)
)

// withoutPackages returns what stays of the directories with packages, in the system and in some installations.
func withoutPackages(installations []installation) entries {
	prefixes := sandbox.Prefixes()
	workspaces := append(filepath.SplitList(os.Getenv("GOPATH")), os.Getenv("CARGO_HOME"))
	for _, i := range installations {
		prefixes, workspaces = append(prefixes, i.prefix), append(workspaces, i.workspaces...)
	}

	only := entries{}
	for _, prefix := range realDirs(prefixes) {
		only.keep(pythonTools, glob(prefix, "lib*/py*/site-packages lib*/py*/dist-packages")...)
		only.keep(nodeTools, glob(prefix, "lib/node_modules lib/node")...)
		only.keepCondaCompilers(prefix)
	}
	for _, workspace := range realDirs(workspaces) {
		hasCompiler := glob(workspace, "pkg/tool lib/rustlib") != nil
		if !isShared(workspace) && !hasCompiler {
			only.keep(binOnly, workspace)
			only.keep(toolPrograms, glob(workspace, "bin")...)
		}
	}
	return only
}

// keep leaves only the matching entries in directories.
func (e entries) keep(names *regexp.Regexp, dirs ...string) {
	for _, dir := range realDirs(dirs) {
		all, _ := os.ReadDir(dir) // then nothing stays
		e[dir] = []string{}
		for _, entry := range all {
			if names.MatchString(entry.Name()) {
				e[dir] = append(e[dir], entry.Name())
			}
		}
	}
}

// outside returns the entries without the directories that lie in one of some others.
func (e entries) outside(dirs []string) entries {
	rest := maps.Clone(e)
	for _, dir := range realDirs(dirs) {
		maps.DeleteFunc(rest, func(inner string, _ []string) bool {
			below, err := filepath.Rel(dir, inner)
			return err == nil && filepath.IsLocal(below)
		})
	}
	return rest
}

// realDirs returns those of some absolute paths that are directories, without symbolic links, and each once.
func realDirs(paths []string) (dirs []string) {
	for _, path := range paths {
		real, _ := filepath.EvalSymlinks(path) // then it is no directory
		if info, err := os.Stat(real); err == nil && info.IsDir() && filepath.IsAbs(real) {
			dirs = append(dirs, real)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// glob returns the paths below a directory that match one of some patterns, with spaces between.
func glob(dir, patterns string) (paths []string) {
	for pattern := range strings.FieldsSeq(patterns) {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are well-formed
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

// linkedLibraries returns the shared libraries of a prefix that the programs in some of its parts load. Its other
// libraries are somebody's packages.
func linkedLibraries(prefix string, parts []string) (libraries []string) {
	var follow func(file string)
	follow = func(file string) {
		program, err := elf.Open(file)
		if err != nil { // such as a script
			return
		}
		defer program.Close()
		names, _ := program.ImportedLibraries() // a static program has none
		for _, name := range names {
			for _, dir := range []string{"lib", "lib64"} {
				library := filepath.Join(prefix, dir, name)
				if _, err := os.Stat(library); err == nil && !slices.Contains(libraries, library) {
					libraries = append(libraries, library)
					follow(library)
				}
			}
		}
	}
	for _, part := range parts {
		_ = filepath.WalkDir(part, func(file string, e fs.DirEntry, err error) error {
			switch {
			case err != nil: // a sandbox cannot read it either
			case e.IsDir() && slices.Contains(withoutPrograms, e.Name()):
				return fs.SkipDir
			case filepath.Ext(file) == "" || strings.Contains(e.Name(), ".so") || filepath.Base(filepath.Dir(file)) == "bin":
				follow(file)
			}
			return nil
		})
	}
	return libraries
}

// withoutPrograms are large directories in which no program of a compiler is.
var withoutPrograms = []string{"site-packages", "node_modules", "include", "src", "test", "__pycache__"}
