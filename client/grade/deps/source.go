package deps

import (
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/textfile"
)

// maxFile is the size from which a file is not read further.
const maxFile = 1 << 20

// source is the copy of a submission.
type source struct {
	root  *os.Root
	files []string // before its build
	// build and start are its commands, with the scripts that they lead to. Of start, only its needs are left.
	build, start string
}

// foreignDirs have no project of the student's.
var foreignDirs = []string{"node_modules", "vendor", "target", "testdata", "site-packages"}

// thirdPartyDir matches the usual folders for copies of other people's code.
var thirdPartyDir = regexp.MustCompile(
	`(?i)(^|/)((third|3rd)[_-]?party|vendored|_?vendor|extern|externals?|_?deps|submodules|subprojects|contrib)/`)

func isThirdParty(file string) bool { return thirdPartyDir.MatchString(file) }

func newSource(root *os.Root, build, start string) *source {
	s := &source{root: root}
	_ = fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".": // what cannot be read declares nothing
		case d.IsDir() && (d.Name()[0] == '.' || slices.Contains(foreignDirs, d.Name())):
			return fs.SkipDir
		case d.Type().IsRegular():
			s.files = append(s.files, name)
		}
		return nil
	})
	s.build, s.start = s.withScripts(build), s.needsOf(s.withScripts(start))
	return s
}

func (s *source) close() {
	if s != nil {
		s.root.Close()
	}
}

const (
	// maxScripts and maxScript bound the scripts that are searched, in number and in bytes of each.
	maxScripts = 50
	maxScript  = 64 << 10
)

var (
	word             = regexp.MustCompile(`[\w.+-]+`)
	scriptExtensions = []string{"", ".sh", ".bash", ".mk", ".py"}
	// readers are the programs that run a file without being told its name.
	readers = map[string]string{"Makefile": "make", "makefile": "make", "GNUmakefile": "make", "justfile": "just"}
)

// withScripts returns commands together with the scripts that they name, and those that these name.
func (s *source) withScripts(commands string) string {
	scripts := map[string][]string{} // by a word that leads to them
	for _, file := range s.files {
		name := path.Base(file)
		if slices.Contains(scriptExtensions, path.Ext(name)) && wrappers[name] == "" {
			scripts[name] = append(scripts[name], file)
		}
		if program := readers[name]; program != "" {
			scripts[program] = append(scripts[program], file)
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

// maxProjects is how many project files of one kind are provided for.
const maxProjects = 10

// projects returns the files whose base name matches a pattern, those that the commands most likely mean first:
// the files in a directory that they name, and then the outermost. It leaves out the files of copied libraries, unless
// the commands name their directory.
func (s *source) projects(patterns ...string) []string {
	named := map[string]bool{}
	for _, name := range word.FindAllString(s.build+"\n"+s.start, -1) {
		named[name] = true
	}
	rank := func(file string) int {
		if dir := path.Dir(file); dir != "." && named[path.Base(dir)] {
			return -strings.Count(file, "/")
		}
		return strings.Count(file, "/")
	}
	var files []string
	for _, pattern := range patterns {
		files = append(files, s.find(pattern)...)
	}
	files = slices.DeleteFunc(files, func(file string) bool {
		return isThirdParty(file) && !named[path.Base(path.Dir(file))]
	})
	slices.SortStableFunc(files, func(a, b string) int { return rank(a) - rank(b) })
	return files[:min(len(files), maxProjects)]
}

// find returns the files whose base name matches a pattern.
func (s *source) find(pattern string) []string {
	return slices.DeleteFunc(slices.Clone(s.files), func(name string) bool {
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
	text, _ := io.ReadAll(textfile.NewReader(io.LimitReader(f, maxFile)))
	return string(text)
}

// within reports whether a path is dir or lies below it.
func within(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }
