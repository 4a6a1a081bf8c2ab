package deps

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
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
	// commands is the text of its commands and of the scripts that they lead to.
	commands string
	request  *Request
	gaps     []gap // of the ecosystem that is being declared
}

// skip notes that a project file cannot be used. The others still are.
func (s *source) skip(file string, why error) {
	s.gaps = append(s.gaps, gap{Dir: path.Dir(file), Why: file + ": " + why.Error()})
}

func newSource(root *os.Root, r *Request) *source {
	s := &source{root: root, request: r}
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
	s.commands = s.withScripts(r.Commands)
	return s
}

const (
	// maxScripts and maxScript bound the scripts that are searched, in number and in bytes of each.
	maxScripts = 50
	maxScript  = 64 << 10
)

var (
	word             = regexp.MustCompile(`[\w.+-]+`)
	scriptExtensions = []string{"", ".sh", ".bash", ".mk", ".py"}
	// scriptsOf are the files that a program runs without being told their names.
	scriptsOf = map[string][]string{"make": {"Makefile", "makefile", "GNUmakefile"}, "npm": {"package.json"}, "just": {"justfile"}}
)

// withScripts returns commands together with the scripts that they name, and those that these name.
func (s *source) withScripts(commands string) string {
	scripts := map[string][]string{} // by a word that leads to them
	for _, file := range s.files {
		name := path.Base(file)
		if slices.Contains(scriptExtensions, path.Ext(name)) && wrappers[name] == "" {
			scripts[name] = append(scripts[name], file)
		}
		for program, names := range scriptsOf {
			if slices.Contains(names, name) {
				scripts[program] = append(scripts[program], file)
			}
		}
	}
	texts := []string{commands}
	for i := 0; i < len(texts); i++ {
		for _, name := range word.FindAllString(texts[i], -1) {
			for _, file := range scripts[name] {
				if info, err := s.root.Stat(file); err == nil && info.Size() <= maxScript && len(texts) <= maxScripts {
					texts = append(texts, s.read(file))
				}
			}
			delete(scripts, name)
		}
	}
	return strings.Join(texts, "\n")
}

// mentions reports whether the commands have a word or path, and not just a longer one.
func (s *source) mentions(name string) bool {
	inName := func(c byte) bool {
		return c == '.' || c == '-' || c == '_' || 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9'
	}
	for from := 0; ; {
		at := strings.Index(s.commands[from:], name)
		if at < 0 {
			return false
		}
		from += at + len(name)
		before, after := strings.TrimSuffix(s.commands[:from-len(name)], "./"), s.commands[from:]
		begins := before == "" || !inName(before[len(before)-1]) && !strings.HasSuffix(before, "/")
		if begins && (after == "" || !inName(after[0])) {
			return true
		}
	}
}

// Limits of the project files of one kind. They are read outside of a sandbox.
const (
	maxProjects     = 100
	maxProjectBytes = 4 << 20
)

// projectFiles returns the files whose base name matches a pattern, the outermost first and within the limits.
func (s *source) projectFiles(patterns ...string) (files []string) {
	for _, pattern := range patterns {
		files = append(files, s.find(pattern)...)
	}
	slices.SortStableFunc(files, func(a, b string) int { return depth(a) - depth(b) })
	size := int64(0)
	for i, file := range files {
		if info, err := s.root.Stat(file); err == nil {
			size += info.Size()
		}
		if size > maxProjectBytes || i == maxProjects {
			s.skip(file, errors.New("there are too many project files, or they are too large"))
			return files[:i]
		}
	}
	return files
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
	if info, err := s.root.Stat(name); err != nil || !info.Mode().IsRegular() {
		return ""
	}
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

// depth is the number of directories in a path, and 0 for ".".
func depth(dir string) int {
	if dir == "." {
		return 0
	}
	return strings.Count(dir, "/") + 1
}
