package recipe

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// supplies are what a project had on its author's machine, and has turned out to lack here. The build adds them.
type supplies struct {
	// packages are those of Python.
	packages []string
	// folders were empty or ignored, so the archive does not have them.
	folders []string
	// modulePath has the folders in which Python has to look for the project's own modules.
	modulePath []string
	// approved are packages to which a person has agreed.
	approved []string
}

// maxSupplies ends the search for a program that makes up a new name at each start.
const maxSupplies = 12

// steps returns the commands that add them.
func (s *supplies) steps() (all []string) {
	if s.packages != nil {
		all = append(all, "pip install "+words(s.packages...))
	}
	if s.folders != nil {
		all = append(all, "mkdir -p "+words(s.folders...))
	}
	return all
}

// add reports whether the output of a program that has started in a folder asks for something new.
func (s *supplies) add(p *Project, dir, output string) bool {
	before := s.count()
	if before < maxSupplies {
		packages, _ := p.missingPackages(output, s.approved)
		s.packages = distinct(slices.Concat(s.packages, packages, newerPackages(output)))
		s.folders = distinct(append(s.folders, p.missingFolders(dir, output)...))
		s.modulePath = distinct(append(s.modulePath, p.foldersOfModules(output)...))
	}
	return s.count() > before
}

func (s *supplies) count() int { return len(s.packages) + len(s.folders) + len(s.modulePath) }

// withModulePath returns a command that starts in a folder, with PYTHONPATH if Python needs that. An editor often sets
// it on a student's machine.
func (s *supplies) withModulePath(dir, command string) string {
	program := strings.TrimPrefix(command, strings.TrimSuffix(inDir(dir, "."), "."))
	if s.modulePath == nil || !strings.HasPrefix(variables.ReplaceAllString(program, ""), "python") {
		return command
	}
	value := ""
	for _, folder := range s.modulePath {
		value += strings.TrimSuffix("$PWD/"+relative(dir, folder), "/.") + ":"
	}
	return inDir(dir, `PYTHONPATH="`+value+`$PYTHONPATH" `+program)
}

// plainPath needs no quotes of its own.
var plainPath = regexp.MustCompile(`^[\w ./-]+$`)

// foldersOfModules returns the folders that have the project's own modules which an output misses.
func (p *Project) foldersOfModules(output string) (all []string) {
	for _, module := range captures(missingModule, output) {
		own := regexp.MustCompile(`^(?:(.*?)/)?` + module + `(?:/.*)?\.py$`)
		for _, file := range first(1, p.matching(own)) {
			all = append(all, cmp.Or(capture(own, file), "."))
		}
	}
	return filter(all, plainPath.MatchString)
}

var missingModule = regexp.MustCompile(`No module named '([a-zA-Z]\w*)`)

// What generated code says about a library that is older than its generator.
var (
	newerGRPC     = regexp.MustCompile(`generated code in \S+ depends on (grpcio>=\d+(?:\.\d+)*)`)
	newerProtobuf = regexp.MustCompile(`gencode (\d+(?:\.\d+)*) runtime \d`)
)

// newerPackages returns the requirements that the project's generated code has beyond its list.
func newerPackages(output string) []string {
	all := captures(newerGRPC, output)
	for _, version := range captures(newerProtobuf, output) {
		all = append(all, "protobuf>="+version)
	}
	return all
}

// packageOf has the usual modules whose package has another name.
var packageOf = map[string]string{
	"grpc": "grpcio", "grpc_tools": "grpcio-tools", "google": "protobuf", "yaml": "PyYAML", "zmq": "pyzmq",
	"dotenv": "python-dotenv", "Crypto": "pycryptodome", "mysql": "mysql-connector-python",
}

// wellKnown are the usual modules whose package has the same name.
var wellKnown = strings.Fields(`aiohttp colorama cryptography fastapi flask lmdb matplotlib msgpack networkx numpy openpyxl
	pandas prettytable psutil pymongo redis requests rich scipy sortedcontainers sqlalchemy tabulate termcolor tinydb tqdm
	uvicorn websockets`)

// requirementsFile is where a project declares its packages.
var requirementsFile = regexp.MustCompile(`(?i)(^|/)(requirements[^/]*\.txt|pyproject\.toml|Pipfile)$`)

// missingPackages returns the packages for the modules that an output misses. A module that is neither well known,
// listed nor approved is doubtful: its file may have been forgotten, and a package of that name would be a stranger's.
// The project's own modules are left out, since they are missing because of the working directory.
func (p *Project) missingPackages(output string, approved []string) (packages, doubtful []string) {
	for _, module := range captures(missingModule, output) {
		own := regexp.MustCompile(`(?:^|/)` + module + `(?:/|\.py$)`)
		name := cmp.Or(packageOf[module], module)
		switch {
		case len(p.matching(own)) > 0 || strings.Contains(module, "_pb2"):
		case name != module || slices.Contains(wellKnown, module) || slices.Contains(approved, module) || p.lists(module):
			packages = append(packages, name)
		default:
			doubtful = append(doubtful, module)
		}
	}
	return packages, distinct(doubtful)
}

// lists reports whether a file of requirements names a package, or a README installs it.
func (p *Project) lists(name string) bool {
	required := regexp.MustCompile(`(?im)^\s*["']?` + name + `\s*($|["'=<>~!\[;])`)
	installed := regexp.MustCompile(`(?im)pip3? +install\b.* ` + name + `($|[^\w./-])`)
	return slices.ContainsFunc(p.files, func(file string) bool {
		return requirementsFile.MatchString(file) && required.MatchString(p.text[file]) ||
			isReadme(file) && installed.MatchString(p.text[file])
	})
}

// missingFile is the error of Python, of Go, or of Java.
var missingFile = regexp.MustCompile(
	`No such file or directory: '(\w[\w./-]*)'|open (\w[\w./-]*): no such file| (\w[\w./-]*) \(No such file`)

var databaseFile = regexp.MustCompile(`["'](?:\./)?(\w[\w./-]*/[^"'/]*\.(?:db|sqlite3?))["']`)

// missingFolders leaves out those that the project has elsewhere, which speak of a wrong working directory.
func (p *Project) missingFolders(dir, output string) (all []string) {
	var files []string
	for _, m := range missingFile.FindAllStringSubmatch(output, -1) {
		files = append(files, m[1]+m[2]+m[3])
	}
	if strings.Contains(output, "unable to open database file") { // SQLite does not say which
		for _, file := range p.files {
			files = append(files, captures(databaseFile, p.code(file))...)
		}
	}

	for _, file := range files {
		folder := path.Dir(file)
		hasIt := slices.ContainsFunc(p.files, func(file string) bool { return strings.Contains("/"+file, "/"+folder+"/") })
		if folder != "." && filepath.IsLocal(folder) && !hasIt {
			all = append(all, path.Join(dir, folder))
		}
	}
	return all
}
