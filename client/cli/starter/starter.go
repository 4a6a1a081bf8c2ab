// Package starter makes projects for those who begin to write a bank.
//
// starters.zip has their files: a directory for each language, and all for what every project
// has. They come from examples, proto and testsets, and go test ./client/cli/starter -update packs
// them again. (go:embed cannot read them there, since examples/starter-go is a module of its own.)
package starter

import (
	"archive/zip"
	"bytes"
	_ "embed" // for the archive
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/docs/reference"
)

//go:embed starters.zip
var archive []byte

// common is the directory of the archive for all languages.
const common = "all"

// lineEnds is the .gitattributes of a project.
const lineEnds = `# Shell scripts do not run with CR LF, which Git for Windows would check out.
* text=auto eol=lf
*.bat text eol=crlf
*.cmd text eol=crlf
`

// Language is a programming language that a project can be in.
type Language struct {
	Name  string // for the command line, and in the archive
	Title string
	tools []tool
}

// tool is a program that builds or runs a project.
type tool struct{ program, install string }

// Languages are the languages that there are projects for.
var Languages = []Language{
	{"go", "Go", []tool{{"go", "install Go 1.27 or newer (https://go.dev/dl)"}}},
	{"node", "Node.js", []tool{
		{"node", "install Node.js 26 or newer (https://nodejs.org)"},
		{"npm", "install npm, which comes with most packages of Node.js"},
	}},
	{"python", "Python", []tool{{"python3", "install Python 3.15 or newer (https://www.python.org/downloads)"}}},
	{"java", "Java", []tool{
		{"javac", "install a JDK, version 25 or newer (https://adoptium.net)"},
		{"mvn", "install Maven 3.10 or newer (https://maven.apache.org/install.html)"},
	}},
}

// Missing says which programs that a project needs are not in PATH, and what to install.
func (l *Language) Missing() (messages []string) {
	for _, t := range l.tools {
		program := t.program
		if runtime.GOOS == "windows" && program == "python3" {
			program = "py" // python3 is there on every Windows, and tells to install Python
		}
		if _, err := exec.LookPath(program); err != nil {
			messages = append(messages, fmt.Sprintf("%s is not in your PATH: %s", program, t.install))
		}
	}
	return messages
}

// CreateFor is Create for a user who starts the client in that directory as program. The commands
// in the project's pages use that name.
func (l *Language) CreateFor(dir, program string) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a file: choose a new directory", dir)
	}
	switch entries, err := os.ReadDir(dir); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case len(entries) > 0:
		return fmt.Errorf("%s is not empty (it has %s): choose a new directory", dir, entries[0].Name())
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return err
	}
	for _, part := range []string{l.Name, common} {
		tree, err := fs.Sub(files, part)
		if err != nil {
			return err
		}
		if err := os.CopyFS(dir, tree); err != nil {
			return err
		}
	}
	if err := os.WriteFile(filepath.Join(dir, ".gitattributes"), []byte(lineEnds), 0o666); err != nil {
		return err
	}
	if err := writePages(filepath.Join(dir, "docs", "reference")); err != nil {
		return err
	}
	return renameClient(dir, program)
}

// clientCommand matches the start of a command line of the client in a page.
var clientCommand = regexp.MustCompile("(?m)(^    |`)(?:bin/)?paxbank ([a-z])")

// renameClient puts program into the command lines of all pages below dir.
func renameClient(dir, program string) error {
	replacement := []byte("${1}" + strings.ReplaceAll(program, "$", "$$") + " ${2}")
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" {
			return err
		}
		page, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(path, clientCommand.ReplaceAll(page, replacement), 0o666)
	})
}

// projectPaths gives the shipped test sets the names that they have in a project.
var projectPaths = strings.NewReplacer(
	"testsets/course.", "steps/9-course.",
	"testsets/midflight.csv", "steps/10-midflight.csv",
	"testsets/traffic.csv", "steps/10-traffic.csv",
	"testsets/steps", "steps",
)

// writePages writes the pages about the contract and about test sets.
func writePages(dir string) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	pages, err := fs.ReadDir(reference.Pages, ".")
	if err != nil {
		return err
	}
	for _, p := range pages {
		text, err := fs.ReadFile(reference.Pages, p.Name())
		if err != nil {
			return err
		}
		page := standalone(projectPaths.Replace(string(text)), func(target string) bool {
			_, err := os.Stat(filepath.Join(dir, filepath.FromSlash(target)))
			_, other := fs.Stat(reference.Pages, path.Clean(target))
			return err == nil || other == nil
		})
		if err := os.WriteFile(filepath.Join(dir, p.Name()), []byte(page), 0o666); err != nil {
			return err
		}
	}
	return nil
}

var link = regexp.MustCompile(`\[([^]]+)\]\(([^)#]+)(#[^)]*)?\)`)

// standalone replaces links to files that do not exist by their text.
func standalone(page string, exists func(target string) bool) string {
	return link.ReplaceAllStringFunc(page, func(s string) string {
		m := link.FindStringSubmatch(s)
		if strings.Contains(m[2], "://") || exists(m[2]) {
			return s
		}
		return m[1]
	})
}
