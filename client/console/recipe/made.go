package recipe

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// maxProgramBytes is how much of a compiled program is read. Its texts come before what only a debugger needs.
const maxProgramBytes = 32 << 20

// compiled returns a toolchain whose build leaves its programs below a folder, under names that only it knows.
func (p *Project) compiled(l language, root, build, folder string) toolchain {
	files, entries := p.sources(l, root)
	t := toolchain{root: root, build: build, size: len(files), programs: p.programsOf(l, root, files, entries)}
	t.made = func(built fs.FS) []*program { return p.madeOf(t.programs, built, path.Join(root, folder)) }
	return t
}

// madeOf gives each entry point the new executable that shows most of it. It leaves out those that get none.
func (p *Project) madeOf(entries []*program, built fs.FS, dir string) (all []*program) {
	type pair struct {
		entry    *program
		file     string
		likeness int
	}
	var pairs []pair
	for _, file := range p.newExecutables(built, dir) {
		content := readStart(built, file, maxProgramBytes)
		for _, entry := range entries {
			pairs = append(pairs, pair{entry, file, entry.likeness(file, content)})
		}
	}

	pairs = bestFirst(pairs, func(one pair) int { return one.likeness })
	for len(pairs) > 0 {
		best := pairs[0]
		best.entry.name, best.entry.command = stem(best.file), executable(best.file)
		all = append(all, best.entry)
		pairs = filter(pairs, func(one pair) bool { return one.entry != best.entry && one.file != best.file })
	}
	return filter(entries, func(one *program) bool { return slices.Contains(all, one) }) // in the order of the source
}

// newExecutables leaves out those that were handed in, since they may be for another system.
func (p *Project) newExecutables(built fs.FS, dir string) []string {
	names, infos := list(built, dir)
	return first(maxPrograms, filter(names, func(name string) bool {
		isNew := !p.has(name) || !infos[name].ModTime().Equal(p.infos[name].ModTime())
		return isNew && infos[name].Mode()&0o100 != 0
	}))
}

var quotedText = regexp.MustCompile(`"([^"\\{\n]{6,})`)

// likeness counts what an executable has of an entry point: its texts, the name of its file, and its own name.
func (one *program) likeness(file string, content []byte) int {
	const maxTexts = 100
	marks := append(first(maxTexts, distinct(captures(quotedText, one.entry))), one.file, path.Base(one.file))
	found := filter(marks, func(mark string) bool { return bytes.Contains(content, []byte(mark)) })
	hasItsName := strings.Contains("_"+strings.ReplaceAll(stem(file), "-", "_")+"_", "_"+one.name+"_")
	return len(found) + points(2, hasItsName)
}
