package recipe

import (
	"path"
	"slices"

	"paxbank/internal/lazy/regexp"
)

var (
	cpp = language{
		regexp.MustCompile(`\.(?:c|cc|cpp|cxx|h|hpp)$`), regexp.MustCompile(`\bint\s+main *\(`),
		regexp.MustCompile(`#include *"(?:.*/)?(\w+)\.`), stem,
	}
	header = regexp.MustCompile(`\.h(?:pp)?$`)
)

// cmakeBuilds avoids the folder `build`, whose cache has the paths of the student's machine.
func (p *Project) cmakeBuilds() (all []toolchain) {
	for _, root := range p.roots("CMakeLists.txt") {
		all = append(all, p.compiled(cpp, root, "cmake -B built && cmake --build built -j 2", "."))
	}
	return all
}

// makefiles builds everything anew, since the programs that were handed in may be for another system.
func (p *Project) makefiles() (all []toolchain) {
	for _, root := range p.roots("Makefile", "makefile") {
		all = append(all, p.compiled(cpp, root, "make -B", "."))
	}
	return all
}

// cppCompiler links each entry point with all other sources.
func (p *Project) cppCompiler() []toolchain {
	files, entries := p.sources(cpp, ".")
	common := slices.DeleteFunc(without(files, entries), header.MatchString)
	for _, file := range filter(files, header.MatchString) {
		common = append(common, "-I"+path.Dir(file))
	}

	t := toolchain{root: ".", build: "mkdir -p bin", programs: p.programsOf(cpp, ".", files, entries), size: len(files)}
	for _, one := range t.programs {
		one.command = executable("bin/" + one.name)
		compile := []string{"g++", "-std=c++23", "-O1", "-pthread", "-o", "bin/" + one.name, one.file}
		one.build = words(append(compile, distinct(common)...)...)
	}
	return []toolchain{t}
}
