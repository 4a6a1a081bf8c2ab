package recipe

import (
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// language says how entry points look, and how one file names another.
type language struct {
	file, entry *regexp.Regexp
	// names captures what a file uses, and nameOf returns how a file is named there.
	names  *regexp.Regexp
	nameOf func(file string) string
}

var (
	anyWord     = regexp.MustCompile(`(\w+)`)
	commentLine = regexp.MustCompile(`(?m)^[ \t]*(?://|# |\* ).*`)
	testFile    = regexp.MustCompile(`_test\.go$|(?:^|/)src/test/|(?:^|/)(?:setup\.py|build\.rs|conftest\.py)$`)
)

// code returns the text of a file without its lines of comment, which have the commands and paths of earlier versions.
func (p *Project) code(file string) string { return commentLine.ReplaceAllString(p.text[file], "") }

// sources returns the files of a language below a folder, and the entry points among them.
func (p *Project) sources(l language, dir string) (files, entries []string) {
	files = slices.DeleteFunc(below(dir, p.matching(l.file)), testFile.MatchString)
	entries = filter(files, func(name string) bool { return l.entry.MatchString(p.code(name)) })
	return files, first(maxPrograms, entries)
}

// maxPrograms bounds the work for a project that has copied a library with all its examples.
const maxPrograms = 40

// usedBy returns the code of some files, and of those among others that they use, directly or not.
func (p *Project) usedBy(l language, own, others []string) string {
	byName := map[string][]string{}
	for _, file := range others {
		byName[l.nameOf(file)] = append(byName[l.nameOf(file)], file)
	}

	var all strings.Builder
	for queue := slices.Clone(own); len(queue) > 0; queue = queue[1:] {
		code := p.code(queue[0])
		all.WriteString(code + "\n")
		for _, name := range captures(l.names, code) {
			queue = append(queue, byName[name]...)
			delete(byName, name)
		}
	}
	return all.String()
}

// programsOf returns a program for each entry point, without its command.
func (p *Project) programsOf(l language, root string, files, entries []string) (all []*program) {
	libraries := without(files, entries)
	for _, file := range entries {
		source := p.usedBy(l, []string{file}, libraries)
		all = append(all, &program{name: nameOf(root, file), file: file, entry: p.code(file), source: source})
	}
	return all
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(one string) bool { return slices.Contains(some, one) })
}

// plainName is that of an entry point or a folder which says nothing about what it does.
var plainName = regexp.MustCompile(`(?i)^(?:main|__main__|index|app|src|cmd|java|org|com|example)$`)

// nameOf returns the name of an entry point, which is that of its folder for `server/main.go`.
func nameOf(root, file string) string {
	parts := strings.Split(strings.TrimSuffix(relative(root, file), path.Ext(file)), "/")
	for _, name := range slices.Backward(parts) {
		if !plainName.MatchString(name) {
			return name
		}
	}
	return "main"
}
