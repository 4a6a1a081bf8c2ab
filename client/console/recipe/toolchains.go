package recipe

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

type toolchain struct {
	// root is the folder in which it builds.
	root     string
	build    string
	programs []*program
	// made returns the programs that the build has left in a copy of the project, which replace the others. It is nil
	// if the source says how they start.
	made func(built fs.FS) []*program
	// size is the number of its source files. A much smaller toolchain has helper scripts or a first attempt.
	size int
}

// toolchains returns the most likely first. Those of build files come before the bare compiler of their language.
func (p *Project) toolchains() []toolchain {
	all := slices.Concat(p.goModules(), p.mavenBuilds(), p.gradleBuilds(), p.javac(), p.python(),
		p.cmakeBuilds(), p.makefiles(), p.cppCompiler(), p.cargoBuilds(), p.nodePackages())
	all = filter(all, func(t toolchain) bool { return len(t.programs) > 0 || t.made != nil })
	all = bestFirst(all, func(t toolchain) int { return t.size })
	return filter(all, func(t toolchain) bool { return 3*t.size > all[0].size })
}

// executable returns the command of a program that is a file of the project.
func executable(file string) func(dir string) string {
	return func(dir string) string {
		name := relative(dir, file)
		if !strings.Contains(name, "/") {
			name = "./" + name
		}
		return words(name)
	}
}

// script returns the command of a program that an interpreter runs.
func script(interpreter, file string) func(dir string) string {
	return func(dir string) string { return words(interpreter, relative(dir, file)) }
}

func relatives(dir string, files []string) (all []string) {
	for _, file := range files {
		all = append(all, relative(dir, file))
	}
	return all
}

var (
	goFile   = regexp.MustCompile(`\.go$`)
	goMain   = regexp.MustCompile(`(?m)^func main\(\)`)
	goModule = regexp.MustCompile(`(?m)^module +"?([^\s"]+)`)
	goImport = regexp.MustCompile(`(?m)^(?:import)?[ \t]+(?:[\w.]+ +)?"(\S+)"$`)
)

// goModules builds each program by itself, since a package that nobody uses often no longer compiles.
func (p *Project) goModules() (all []toolchain) {
	roots := p.roots("go.mod")
	if roots == nil {
		roots = []string{"."}
	}
	for _, root := range roots {
		module := capture(goModule, p.text[path.Join(root, "go.mod")])
		importPath := func(file string) string { return path.Join(module, relative(root, path.Dir(file))) }
		golang := language{goFile, goMain, goImport, importPath}
		files, entries := p.sources(golang, root)

		t := toolchain{root: root, size: len(files)}
		for _, file := range entries {
			inPackage := func(other string) bool { return path.Dir(other) == path.Dir(file) }
			own := append([]string{file}, without(filter(files, inPackage), entries)...)
			target := []string{strings.TrimSuffix("./"+relative(root, path.Dir(file)), "/.")}
			if module == "" || len(filter(entries, inPackage)) > 1 {
				target = relatives(root, own)
			}

			name, source := nameOf(root, file), p.usedBy(golang, own, files)
			t.programs = append(t.programs, &program{
				name: name, file: file, entry: source, source: source, // any package may define flags
				build:   words(append([]string{"go", "build", "-o", "bin/" + name}, target...)...),
				command: executable(path.Join(root, "bin", name)),
			})
		}
		all = append(all, t)
	}
	return all
}

var rust = language{regexp.MustCompile(`\.rs$`), regexp.MustCompile(`\bfn main\(\)`), anyWord, stem}

func (p *Project) cargoBuilds() (all []toolchain) {
	for _, root := range p.roots("Cargo.toml") {
		all = append(all, p.compiled(rust, root, "cargo build --release", "target/release"))
	}
	return all
}

var (
	// Scripts need no main function. Those that read input or arguments, or open a port, may be programs.
	scriptEntry = regexp.MustCompile(strings.Join(
		[]string{readsInput.String(), readsArguments.String(), listens.String(), mainGuard.String()}, "|"))
	mainGuard = regexp.MustCompile(`__name__ *== *['"]__main__|require\.main`)

	python = language{regexp.MustCompile(`\.py$`), scriptEntry, anyWord, stem}
	nodeJS = language{regexp.MustCompile(`\.[cm]?js$`), scriptEntry, anyWord, stem}

	// typeScript is what Node.js runs without a build.
	typeScript = language{typeScriptFile, scriptEntry, anyWord, stem}

	relativeImport = regexp.MustCompile(`(?m)^from \.`)
	typeScriptFile = regexp.MustCompile(`\.[cm]?ts$`)
	protoFile      = regexp.MustCompile(`\.proto$`)
)

// scripts returns the programs of a language in which a file that others import is a library, unless it has a guard.
func (p *Project) scripts(l language, interpreter, dir string) toolchain {
	files, entries := p.sources(l, dir)
	entries = filter(entries, func(file string) bool {
		pattern := importOf(stem(file))
		importsIt := func(other string) bool { return other != file && pattern.MatchString(p.text[other]) }
		return mainGuard.MatchString(p.text[file]) || !slices.ContainsFunc(files, importsIt)
	})

	t := toolchain{root: dir, programs: p.programsOf(l, dir, files, entries), size: len(files)}
	for _, one := range t.programs {
		one.command = script(interpreter, one.file)
	}
	return t
}

// importOf matches the import of a module in Python or JavaScript.
func importOf(module string) *regexp.Regexp {
	name := regexp.QuoteMeta(module)
	return regexp.MustCompile(`(?m)^\s*(?:from|import) +[\w.]*\b` + name + `\b(?:[^.]|$)|` +
		`(?:require\(|from )['"]\.[\w./]*/` + name + `(?:\.\w+)?['"]`)
}

func (p *Project) python() []toolchain {
	t := p.scripts(python, "python3", ".")
	t.root = commonDir(p.matching(python.file))

	for _, one := range t.programs {
		module := strings.ReplaceAll(strings.TrimSuffix(relative(t.root, one.file), ".py"), "/", ".")
		topPackage, _, isNested := strings.Cut(module, ".")
		importsFromTop := strings.Contains(one.entry, "from "+topPackage+".")
		if isNested && (importsFromTop || relativeImport.MatchString(one.entry)) {
			one.onlyIn, one.command = t.root, func(string) string { return words("python3", "-m", module) }
		}
	}

	var steps []string
	for _, proto := range p.matching(protoFile) {
		stubs := regexp.MustCompile(`(?:^|/)` + regexp.QuoteMeta(stem(proto)) + `_pb2\.py$`)
		importers := p.importersOf(proto)
		users := filter(t.programs, func(one *program) bool {
			return slices.ContainsFunc(importers, func(file string) bool { return strings.Contains(one.source, stem(file)+"_pb2") })
		})
		if len(p.matching(stubs)) == 0 && len(users) > 0 {
			steps = append(steps, protoc(t.root, proto, users))
		}
	}
	t.build = inTurn(steps)
	return []toolchain{t}
}

var protoImport = regexp.MustCompile(`(?m)^\s*import\s+(?:public\s+|weak\s+)?["']([^"']+)["']`)

// importersOf returns a .proto file, and all that import it, also indirectly. protoc generates nothing for an import,
// but the code of the importer needs it.
func (p *Project) importersOf(proto string) []string {
	all := []string{proto}
	for i := 0; i < len(all); i++ {
		isThis := func(imported string) bool { return strings.HasSuffix("/"+all[i], "/"+imported) }
		for _, other := range p.matching(protoFile) {
			if !slices.Contains(all, other) && slices.ContainsFunc(captures(protoImport, p.text[other]), isThis) {
				all = append(all, other)
			}
		}
	}
	return all
}

// protoc writes the generated files wherever Python looks for them: at the top, beside the .proto file, and beside the
// programs that use them.
func protoc(root, proto string, users []*program) string {
	dirs := []string{root, path.Dir(proto)}
	for _, one := range users {
		dirs = append(dirs, path.Dir(one.file))
	}

	command := []string{"python3", "-m", "grpc_tools.protoc", "-I" + relative(root, path.Dir(proto))}
	for _, dir := range relatives(root, distinct(dirs)) {
		command = append(command, "--python_out="+dir, "--grpc_python_out="+dir)
	}
	return words(append(command, relative(root, proto))...)
}

// nodePackages uses the scripts `build` and `start` of a package. What `build` leaves is read like any other source.
func (p *Project) nodePackages() []toolchain {
	root := cmp.Or(append(p.roots("package.json"), ".")...)
	scripts := p.text[path.Join(root, "package.json")]
	t := p.scripts(nodeJS, "node", root)
	t.size += len(below(root, p.matching(typeScriptFile)))
	if strings.Contains(scripts, `"build":`) {
		t.build = "npm install && npm run build"
		t.made = func(built fs.FS) []*program { return Read(built).scripts(nodeJS, "node", root).programs }
	} else {
		t.programs = append(t.programs, p.scripts(typeScript, "node", root).programs...)
	}

	byStart := toolchain{root: root, build: t.build, size: t.size}
	if strings.Contains(scripts, `"start":`) && !p.isUnfit("npm start") {
		byStart.programs = []*program{verbatim("npm start", root, "npm start")}
	}
	return []toolchain{t, byStart}
}
