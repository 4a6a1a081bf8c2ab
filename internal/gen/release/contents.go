package main

import (
	_ "embed"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/version"
)

// contents are the files and directories of the repository that every archive has.
var contents = []string{
	"LICENSE", "SECURITY.md", "CHANGELOG.md", "results/README.md",
	"docs/README.md", "docs/upgrading.md", "docs/img", "docs/manual", "docs/reference", // not docs/internals, which explains a solution
	"proto/paxbank/v1/bank.proto", "proto/paxbank/v1/control.proto", "proto/paxbank/v1/inspect.proto", "proto/paxbank/v1/shards.proto",
	"examples/github/README.md",
	"examples/github/action.yml", "examples/github/bank.yml", "examples/github/class.yml", "examples/github/compilers.yml",
	"examples/github/autograde.sh", "examples/github/autograder.py",
	"examples/course-bank/adapter.go", // without its bank, which is a solution
	"examples/console", "testsets",
}

// readme is the first page of an archive.
//
//go:embed README.txt
var readme string

func (r *release) readFiles() error {
	r.files = []file{{"README.md", []byte(strings.Replace(readme, "VERSION", version.Number, 1)), 0o644}}
	for _, root := range contents {
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || name != root && filepath.Ext(name) == ".go" {
				return err
			}
			return r.add("", name)
		})
		if err != nil {
			return err
		}
	}
	r.unlinkMissing()
	return r.addKit()
}

// add puts a file of the repository below a directory of the archive.
func (r *release) add(dir, name string) error {
	data, err := os.ReadFile(name)
	mode := fs.FileMode(0o644)
	if strings.HasSuffix(name, ".sh") {
		mode = 0o755
	}
	r.files = append(r.files, file{path.Join(dir, filepath.ToSlash(name)), data, mode})
	return err
}

// link is a link to a file, with its text and its path.
var link = regexp.MustCompile(`\[([^\[\]]+)\]\(([^)#:\s]+)(?:#[^)]*)?\)`)

// unlinkMissing leaves only the text of links to files that the archive does not have.
func (r *release) unlinkMissing() {
	for i, page := range r.files {
		if path.Ext(page.name) != ".md" {
			continue
		}
		r.files[i].data = link.ReplaceAllFunc(page.data, func(whole []byte) []byte {
			m := link.FindSubmatch(whole)
			target := path.Join(path.Dir(page.name), string(m[2]))
			if slices.ContainsFunc(r.files, func(f file) bool { return strings.HasPrefix(f.name+"/", target+"/") }) {
				return whole
			}
			return fmt.Appendf(nil, "%s (in the repository)", m[1])
		})
	}
}

// addKit adds package adapter and what it imports as a module, so that authors of adapters need no copy of
// the repository, which has the solution.
func (r *release) addKit() error {
	var listed string
	for _, goos := range []string{"linux", "windows"} { // each imports packages that the other does not
		imported, err := command([]string{"GOOS=" + goos}, "go", "list", "-deps", "-f",
			`{{with .Module}}{{if .Main}}{{$.ImportPath}} {{.GoVersion}}{{else}}{{.Path}} {{.Version}}{{end}}{{end}}`, "./adapter")
		if err != nil {
			return err
		}
		listed += imported
	}
	var goVersion, required string
	for _, line := range slices.Compact(slices.Sorted(strings.Lines(listed))) {
		name, version, _ := strings.Cut(strings.TrimSpace(line), " ")
		dir, own := strings.CutPrefix(name, "paxbank/")
		if !own {
			required += "\t" + line
			continue
		}
		goVersion = version
		sources, _ := filepath.Glob(dir + "/*.go") // the pattern is valid
		for _, source := range sources {
			if strings.HasSuffix(source, "_test.go") {
				continue
			}
			if err := r.add("kit", source); err != nil {
				return err
			}
		}
	}
	r.files = append(r.files, file{"kit/go.mod", fmt.Appendf(nil, "module paxbank\n\ngo %s\n\nrequire (\n%s)\n", goVersion, required), 0o644})
	return r.add("kit", "go.sum")
}
