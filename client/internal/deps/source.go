package deps

import (
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxFile is the size from which a project or source file is not read further. Large lock files have 2 MiB.
const maxFile = 8 << 20

// source is the copy of a submission, before its build.
type source struct {
	root  *os.Root
	files []string
	// commands is the text of its commands and makefile, in which build flags are looked for.
	commands string
}

func newSource(root *os.Root, commands string) *source {
	s := &source{root: root}
	_ = fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".": // what cannot be read declares nothing
		case d.IsDir() && (d.Name()[0] == '.' || slices.Contains([]string{"node_modules", "vendor", "target", "testdata", "site-packages"}, d.Name())):
			return fs.SkipDir
		case d.Type().IsRegular():
			s.files = append(s.files, name)
		}
		return nil
	})
	s.commands = commands + "\n" + s.read("Makefile")
	return s
}

// find returns the files whose base name matches a pattern.
func (s *source) find(pattern string) []string { return matching(s.files, pattern) }

func matching(names []string, pattern string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		matched, _ := path.Match(pattern, path.Base(name)) // the patterns are constants
		return !matched
	})
}

func (s *source) has(name string) bool {
	_, err := s.root.Lstat(name)
	return err == nil
}

// read returns the text of a file, or "". PowerShell writes UTF-16 for `pip freeze >requirements.txt`.
func (s *source) read(name string) string {
	f, err := s.root.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(transform.NewReader(io.LimitReader(f, maxFile), unicode.BOMOverride(transform.Nop)))
	return string(text)
}

// within reports whether a path is dir or lies below it.
func within(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }

// outermost returns those files that have none of the others in a directory above them.
func outermost(files []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return slices.ContainsFunc(files, func(other string) bool { return other != file && within(file, path.Dir(other)) })
	})
}
