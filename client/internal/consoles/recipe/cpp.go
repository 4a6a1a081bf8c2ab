package recipe

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	cpp = language{
		regexp.MustCompile(`\.(?:c|cc|cpp|cxx|h|hpp)$`), regexp.MustCompile(`\bint\s+main *\(`),
		regexp.MustCompile(`#include *"(?:.*/)?(\w+)\.`), stem,
	}
	header = regexp.MustCompile(`\.h(?:pp)?$`)

	cmakeFile       = regexp.MustCompile(`(?:^|/)CMakeLists\.txt$`)
	cmakeExecutable = regexp.MustCompile(`(?i)add_executable\s*\(\s*([\w-]+)([^)]*)`)

	makeVariable = regexp.MustCompile(`(?m)^(\w+) *[:?]?= *(.*)`)
	// makeRule is a rule with its commands, whose target has no ending, as that of an object file would.
	makeRule   = regexp.MustCompile(`(?m)^((?:\S*/)?[\w-]+(?:\.out)?) *:((?:[^=\n].*)?(?:\n\t.*)+)`)
	makeOutput = regexp.MustCompile(`-o +([\w./-]+)`)
)

// cppBuild has the commands of a build file, where madeOf returns the program that it makes of an entry point.
func (p *Project) cppBuild(root, build string, madeOf func(*program) string) toolchain {
	files, entries := p.sources(cpp, root)
	programs := p.programsOf(cpp, root, files, entries)
	for _, one := range programs {
		made := madeOf(one)
		one.name, one.command = stem(made), executable(path.Join(root, made))
	}
	return toolchain{root, build, programs, len(files)}
}

// mentionOf matches the source or object file of an entry point in a build file. A main.cpp needs its folder.
func mentionOf(dir string, one *program) *regexp.Regexp {
	name := stem(one.file)
	if folder := path.Dir(relative(dir, one.file)); one.name != name && folder != "." {
		name = path.Base(folder) + "/" + name
	}
	return regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\.(?:o|c|cc|cpp|cxx)\b`)
}

// cmakeBuilds avoids the folder `build`, whose cache has the paths of the student's machine.
func (p *Project) cmakeBuilds() (all []toolchain) {
	for _, root := range p.roots("CMakeLists.txt") {
		all = append(all, p.cppBuild(root, "cmake -B built && cmake --build built -j 2", func(one *program) string {
			for _, file := range below(root, p.matching(cmakeFile)) {
				for _, m := range cmakeExecutable.FindAllStringSubmatch(p.text[file], -1) {
					if dir := path.Dir(file); isBelow(dir, one.file) && mentionOf(dir, one).MatchString(m[2]) {
						return path.Join("built", relative(root, dir), m[1])
					}
				}
			}
			return "built/" + one.name
		}))
	}
	return all
}

// makefiles builds everything anew, since the programs that were handed in may be for another system.
func (p *Project) makefiles() (all []toolchain) {
	for _, root := range p.roots("Makefile", "makefile") {
		rules := expanded(cmp.Or(p.text[path.Join(root, "Makefile")], p.text[path.Join(root, "makefile")]))
		all = append(all, p.cppBuild(root, "make -B", func(one *program) string {
			for _, m := range makeRule.FindAllStringSubmatch(rules, -1) {
				for line := range strings.Lines(m[2]) {
					if mentionOf(root, one).MatchString(line) {
						return cmp.Or(capture(makeOutput, line), m[1])
					}
				}
			}
			return one.name
		}))
	}
	return all
}

// expanded returns a Makefile with the values of its plain variables.
func expanded(makefile string) string {
	makefile = strings.ReplaceAll(makefile, "\\\n", " ")
	// A variable uses those above it, so the last comes first.
	for _, m := range slices.Backward(makeVariable.FindAllStringSubmatch(makefile, -1)) {
		use := "$(" + m[1] + ")"
		if len(makefile)+strings.Count(makefile, use)*len(m[2]) < maxFileBytes {
			makefile = strings.ReplaceAll(makefile, use, strings.TrimSpace(m[2]))
		}
	}
	return makefile
}

// cppCompiler links each entry point with all other sources.
func (p *Project) cppCompiler() []toolchain {
	files, entries := p.sources(cpp, ".")
	common := slices.DeleteFunc(without(files, entries), header.MatchString)
	for _, file := range filter(files, header.MatchString) {
		common = append(common, "-I"+path.Dir(file))
	}

	t := p.cppBuild(".", "mkdir -p bin", func(one *program) string { return "bin/" + one.name })
	for _, one := range t.programs {
		compile := []string{"g++", "-std=c++20", "-O1", "-pthread", "-o", "bin/" + one.name, one.file}
		one.build = words(append(compile, distinct(common)...)...)
	}
	return []toolchain{t}
}
