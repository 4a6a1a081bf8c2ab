// Package project reads paxbank.yaml, the file that names the commands which build a bank
// and start one of its nodes:
//
//	build: make
//	node: ./my-node --id {id} --listen {listen} --data {data}
//	proto: [raft.proto]
//	course: our-course.yaml
//
// A mapping named windows can have other commands for Windows. The commands of the client read the
// file from the working directory or the nearest one above it, so that the node command need not be repeated, and client
// grade reads it from every submission.
package project

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/input/legacy"
	"paxbank/client/support/shell"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
	"paxbank/internal/yamlfile"
)

// File is the name of the file.
const File = "paxbank.yaml"

// maxBytes is the maximum size of the file.
const maxBytes = 64 << 10

// Project is the content of a file. All of it is optional.
type Project struct {
	Build, Node string
	// Proto are .proto files with the messages between the nodes, below the directory.
	Proto []string
	// Course is the course of the bank: a name, a file, or its content in braces.
	Course string
	// Console is the file, below the directory, that describes the bank's own console.
	Console string
	// Name is the name of the file that was read: File, or a near miss.
	Name string
	// Warnings are about the text of the file.
	Warnings []string
	// Dir is where its commands run; "" is the working directory.
	Dir      string
	nodeLine int
}

// Read reads the file in a directory. If there is none, the error is fs.ErrNotExist. It
// does not follow links out of the directory.
func Read(dir string) (*Project, error) { return read(dir, Parse) }

// ReadSubmitted is Read for a student's file. Staff cannot convert it and stored scores depend on it, so it may be in
// Windows-1252.
func ReadSubmitted(dir string) (*Project, error) {
	return read(dir, func(data []byte) (*Project, error) { return Parse(legacy.FromWindows(data)) })
}

func read(dir string, parse func([]byte) (*Project, error)) (*Project, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	name, err := find(root)
	if err != nil {
		return nil, err
	}
	info, err := root.Stat(name)
	switch {
	case err != nil:
	case !info.Mode().IsRegular(): // reading a pipe would block
		return nil, fmt.Errorf("%s is not a file", File)
	case info.Size() > maxBytes:
		return nil, fmt.Errorf("%s is larger than %s", File, textfmt.Size(maxBytes))
	}
	var data []byte
	if err == nil {
		userfile.NoteInput(filepath.Join(root.Name(), name))
		data, err = root.ReadFile(name)
	}
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", File, textfmt.Reason(err))
	}
	p, err := parse(data)
	p.Name, p.Warnings = name, yamlfile.Warnings(name, data)
	return p, err
}

// Parse reads the content of a file. The error lists everything that is wrong, with lines.
func Parse(data []byte) (*Project, error) { return parse(data, runtime.GOOS == "windows") }

func parse(data []byte, windows bool) (*Project, error) {
	r, p := yamlfile.Reader{Name: File}, &Project{}
	if n := r.Document(data); n != nil {
		f := r.Mapping(n, "the file", "build", "node", "console", "proto", "course", "windows")
		r.Text(f, "course", &p.Course)
		if r.Text(f, "console", &p.Console); p.Console != "" && !filepath.IsLocal(p.Console) {
			r.Bad(f["console"].Line, "console: %q is not a file below this directory", p.Console)
		}
		for _, name := range r.List(f["proto"], "proto") {
			if name.Kind != yaml.ScalarNode || !filepath.IsLocal(name.Value) {
				r.Bad(name.Line, "proto: %q is not a file below this directory", name.Value)
			}
			p.Proto = append(p.Proto, name.Value)
		}
		Commands(&r, f, &p.Build, &p.Node)
		if f["node"] != nil {
			p.nodeLine = f["node"].Line
		}
		if n := f["windows"]; n != nil {
			var there Project
			f = r.Mapping(n, "windows", "build", "node")
			Commands(&r, f, &there.Build, &there.Node)
			if windows && there.Build != "" {
				p.Build = there.Build
			}
			if windows && there.Node != "" {
				p.Node, p.nodeLine = there.Node, f["node"].Line
			}
		}
	}
	return p, r.Err()
}

// Command returns the words of the node command. Its program must exist, so the build has
// to come first.
func (p *Project) Command() ([]string, error) {
	if p.Node == "" {
		return nil, fmt.Errorf("%s:1: it has no command that starts a node, such as node: ./my-node --id {id} --listen {listen} --data {data}", File)
	}
	words, err := shell.Argv(p.Node)
	if err == nil {
		err = shell.LookUp([]string{p.program(words[0])})
	}
	if err != nil {
		if p.Build == "" {
			err = fmt.Errorf("%w; a line `build: COMMAND` builds it before every run", err)
		}
		return nil, fmt.Errorf("%s:%d: node: %w", File, p.nodeLine, err)
	}
	return words, nil
}

// program returns how the program of a command is reached from the working directory.
func (p *Project) program(word string) string {
	inPath := filepath.Base(word) == word
	if inPath || filepath.IsAbs(word) || filepath.Clean(p.Dir) == "." {
		return word
	}
	return filepath.Join(p.Dir, word)
}

// startsCommand matches a line that is a command, and not further arguments of the line above.
var startsCommand = regexp.MustCompile(`^(?:[a-z][\w+-]* +\S|make$|\w+=\S* +\S|\S*\.sh\b|\./(?:gradlew|mvnw|configure)\b|fi$|done$)`)

// isScript reports whether the lines of a build are several commands. Otherwise line breaks separate words.
func isScript(build string) bool {
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(build), "\n"), func(line string) bool { return strings.HasPrefix(line, "#") })
	for i := 1; i < len(lines); i++ {
		if startsCommand.MatchString(lines[i]) && !strings.HasSuffix(lines[i-1], `\`) {
			// A command may have a quoted script of its own.
			if _, err := shell.Split(strings.Join(lines[:i], "\n")); err == nil {
				return true
			}
		}
	}
	return false
}

// Commands reads build and node, which project files and suites have in common.
func Commands(r *yamlfile.Reader, f yamlfile.Fields, build, node *string) {
	if n := f["build"]; n == nil || !yamlfile.IsNull(n) {
		r.Text(f, "build", build)
	}
	if isScript(*build) {
		*build = "sh -ec '" + strings.ReplaceAll(*build, "'", `'\''`) + "'"
	}
	r.Text(f, "node", node)
	if n := f["build"]; n != nil && *build != "" {
		if _, err := shell.Argv(*build); err != nil {
			r.Bad(n.Line, "build: %v", err)
		}
	}
	if n := f["node"]; n != nil && *node != "" {
		if _, err := shell.Argv(*node); err != nil {
			r.Bad(n.Line, "node: %v", err)
		}
		missing := slices.DeleteFunc([]string{"{id}", "{listen}", "{data}"}, func(place string) bool { return strings.Contains(*node, place) })
		if len(missing) > 0 {
			is := "is"
			if len(missing) > 1 {
				is = "are"
			}
			r.Bad(n.Line, "node: %s %s missing; a node needs its id, its address and its data directory", strings.Join(missing, ", "), is)
		}
	}
}
