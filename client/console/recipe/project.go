package recipe

import (
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/escape"
	"paxbank/internal/textfile"
)

// These limits are far above a course project. They keep a huge archive from filling the memory.
const (
	maxFiles     = 20_000
	maxFileBytes = 256 << 10
	maxBytes     = 16 << 20
)

var (
	// foreignFolder has libraries, or what a build has made on the student's machine.
	foreignFolder = regexp.MustCompile(
		`^(\..+|node_modules|venv|site-packages|__pycache__|__MACOSX|vendor|third_party|target|_?deps|CMakeFiles)$`)
	// textFile has source, configuration or instructions.
	textFile = regexp.MustCompile(`(?i)\.(go|mod|py|java|gradle|kts|xml|rs|toml|c|cc|cpp|cxx|h|hpp|[cm]?[jt]s|json|` +
		`ya?ml|properties|proto|conf|md|txt|rst|sh|bat)$|(^|/)(readme[^/]*|[^/.]+)$`)
	// generatedFile is large, and mentions every word of the protocol.
	generatedFile = regexp.MustCompile(`\.pb\.\w+$|_pb2\w*\.py$|(^|/)generated[^/]*/|-lock\.json$`)
)

// Project has the files of a project, as they were when it was read.
type Project struct {
	files []string // those near the top first
	infos map[string]fs.FileInfo
	text  map[string]string // "" unless a file was read
}

// Read follows no links. What cannot be read suggests nothing.
func Read(project fs.FS) *Project {
	p := &Project{text: map[string]string{}}
	p.files, p.infos = list(project, ".")

	total := 0
	for _, name := range p.matching(textFile) {
		if total < maxBytes && !generatedFile.MatchString(name) {
			p.text[name] = readText(project, name)
			total += len(p.text[name])
		}
	}
	return p
}

// readmeAbove is the name under which a project has the README above it.
const readmeAbove = "README above"

// ReadBelow reads the project in a folder of what was handed in. A README above that folder counts as if it were in it.
func ReadBelow(handedIn fs.FS, folder string) *Project {
	project, err := fs.Sub(handedIn, folder)
	if err != nil { // its name is not UTF-8
		return &Project{}
	}
	p := Read(project)

	names, _ := list(handedIn, ".")
	names = filter(names, func(name string) bool { return isReadme(name) && !isBelow(folder, name) })
	// Each folder on the way down is optional, since a README may stand in any of them.
	wayDown := regexp.MustCompile(`(?m)(^|[ ="\x60])(?:\./)?(?:` + strings.ReplaceAll(regexp.QuoteMeta(folder), "/", "/)?(?:") + "/)")
	for _, name := range first(1, names) {
		p.files = slices.Insert(p.files, 0, readmeAbove)
		p.text[readmeAbove] = wayDown.ReplaceAllString(readText(handedIn, name), "$1./")
	}
	return p
}

// list returns the regular files below a folder, those near the top first.
func list(files fs.FS, dir string) (names []string, infos map[string]fs.FileInfo) {
	infos = map[string]fs.FileInfo{}
	_ = fs.WalkDir(files, dir, func(name string, e fs.DirEntry, err error) error {
		switch {
		case len(names) == maxFiles:
			return fs.SkipAll
		case err != nil, e.IsDir() && foreignFolder.MatchString(e.Name()):
			return fs.SkipDir
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			names, infos[name] = append(names, name), info
		}
		return nil
	})
	return bestFirst(names, func(name string) int { return -strings.Count(name, "/") }), infos
}

func readStart(files fs.FS, name string, limit int64) []byte {
	f, err := files.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	content, _ := io.ReadAll(io.LimitReader(f, limit))
	return content
}

func readText(files fs.FS, name string) string {
	text := textfile.Decode(readStart(files, name, maxFileBytes))
	if textfile.IsBinary(text) {
		return ""
	}
	return strings.ReplaceAll(text, "\r\n", "\n")
}

// Files leaves out the folders of libraries and of earlier builds.
func (p *Project) Files() []string { return p.files }

func (p *Project) has(name string) bool { return p.infos[name] != nil }

func (p *Project) matching(name *regexp.Regexp) []string { return filter(p.files, name.MatchString) }

// roots returns the folders that have a build file, and lie below no other such folder.
func (p *Project) roots(buildFiles ...string) (dirs []string) {
	for _, name := range p.files {
		isNested := slices.ContainsFunc(dirs, func(dir string) bool { return isBelow(dir, name) })
		if slices.Contains(buildFiles, path.Base(name)) && !isNested {
			dirs = append(dirs, path.Dir(name))
		}
	}
	return dirs
}

// nearest returns the closest folder above a file that has a build file, or ".".
func (p *Project) nearest(buildFile, file string) string {
	dir := path.Dir(file)
	for dir != "." && !p.has(path.Join(dir, buildFile)) {
		dir = path.Dir(dir)
	}
	return dir
}

func isBelow(dir, name string) bool { return dir == "." || strings.HasPrefix(name, dir+"/") }

func below(dir string, files []string) []string {
	return filter(files, func(name string) bool { return isBelow(dir, name) })
}

// commonDir returns the deepest folder that has all of some files.
func commonDir(files []string) string {
	dir := "."
	if len(files) > 0 {
		dir = path.Dir(files[0])
	}
	for len(below(dir, files)) < len(files) {
		dir = path.Dir(dir)
	}
	return dir
}

// stem returns the name of a file without its folder and its ending.
func stem(file string) string { return strings.TrimSuffix(path.Base(file), path.Ext(file)) }

// relative returns the path of a file of the project, as seen from one of its folders.
func relative(dir, file string) string {
	name, _ := filepath.Rel(dir, file) // both are relative
	return filepath.ToSlash(name)
}

// words joins words to a command, and quotes those that need it.
func words(all ...string) string { return escape.CommandLine(all) }

// inDir returns a command that runs in a folder of the project. The folder is part of the command, so that it does
// not outlive a command that a person replaces.
func inDir(dir, command string) string {
	if dir == "." || command == "" {
		return command
	}
	return words("cd", dir) + " && " + command
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !keep(one) })
}

// distinct keeps the first of equal values.
func distinct[T comparable](all []T) (kept []T) {
	seen := map[T]bool{}
	for _, one := range all {
		if !seen[one] {
			kept, seen[one] = append(kept, one), true
		}
	}
	return kept
}

func first[T any](n int, all []T) []T { return all[:min(n, len(all))] }

// bestFirst sorts by a score, and keeps the order of equals.
func bestFirst[T any](all []T, score func(T) int) []T {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b T) int { return score(b) - score(a) })
	return all
}

// points returns a part of a score.
func points(n int, earned bool) int {
	if earned {
		return n
	}
	return 0
}

// captures returns the first group of every match.
func captures(pattern *regexp.Regexp, text string) (all []string) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// capture returns the first group of the first match, or "".
func capture(pattern *regexp.Regexp, text string) string {
	return append(captures(pattern, text), "")[0]
}
