package toolchain

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// An environment of conda mixes the files of all its packages, in every language. Its records say whose each file is.

// condaParts are the directories in which packages have what they need at run time.
const condaParts = "bin include lib lib64 libexec share ssl *-linux-gnu"

var (
	// condaRecord matches NAME-VERSION-BUILD.json.
	condaRecord = regexp.MustCompile(`^(.+)-[^-]+-[^-]+\.json$`)
	// condaTool matches the packages of compilers, installers and build tools, such as gcc_impl_linux-64.
	condaTool = regexp.MustCompile(`^(python|pip|uv|nodejs|go|openjdk|maven|gradle|rust|cmake|make|ninja|meson|pkg-config|` +
		`(c-|cxx-)compiler|(gcc|gxx|clang|clangxx|binutils)(_.*)?|conda-gcc-specs)$`)
)

// condaRecords returns the record of each package in a prefix, by the package's name.
func condaRecords(prefix string) map[string]string {
	records := map[string]string{}
	for _, file := range glob(prefix, "conda-meta/*.json") {
		if m := condaRecord.FindStringSubmatch(filepath.Base(file)); m != nil {
			records[m[1]] = file
		}
	}
	return records
}

// condaCompilers returns the packages of a prefix that a sandbox needs, or nil if conda has installed none.
func condaCompilers(prefix string) (names []string) {
	for name := range condaRecords(prefix) {
		if condaTool.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// condaFiles returns the files of the compilers in a prefix and of all that they depend on, with the directories above.
func condaFiles(prefix string) map[string]bool {
	files, records := map[string]bool{}, condaRecords(prefix)
	for open := condaCompilers(prefix); len(open) > 0; open = open[1:] {
		var record struct{ Files, Depends []string }
		text, _ := os.ReadFile(records[open[0]]) // a virtual package has none
		_ = json.Unmarshal(text, &record)
		delete(records, open[0])
		for _, dependency := range record.Depends {
			name, _, _ := strings.Cut(dependency, " ")
			open = append(open, name)
		}
		for _, file := range record.Files {
			for path := filepath.Join(prefix, file); !files[path]; path = filepath.Dir(path) {
				files[path] = true
			}
		}
	}
	return files
}

// keepCondaCompilers leaves only the files of compilers in an environment of conda.
func (e entries) keepCondaCompilers(prefix string) {
	own := condaFiles(prefix)
	if len(own) == 0 {
		return
	}
	stays := func(path string, entry fs.DirEntry) bool {
		if entry.Type() == fs.ModeSymlink && !own[path] {
			path, _ = filepath.EvalSymlinks(path) // then it does not stay
		}
		isTool := filepath.Dir(path) == filepath.Join(prefix, "bin") && toolPrograms.MatchString(entry.Name())
		return own[path] || isTool || e[path] != nil
	}

	var visit func(dir string)
	visit = func(dir string) {
		all, _ := os.ReadDir(dir) // a sandbox cannot read it either
		// Python writes these beside its own modules.
		all = slices.DeleteFunc(all, func(entry fs.DirEntry) bool { return entry.Name() == "__pycache__" })
		names := []string{"__pycache__"}
		for _, entry := range all {
			path := filepath.Join(dir, entry.Name())
			if !stays(path, entry) {
				continue
			}
			names = append(names, entry.Name())
			if entry.IsDir() && e[path] == nil {
				visit(path)
			}
		}
		if hasOthers := len(names) <= len(all); hasOthers {
			e[dir] = names
		}
	}
	visit(prefix)
}
