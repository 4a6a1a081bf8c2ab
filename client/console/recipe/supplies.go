package recipe

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// supplies are what a project had on its author's machine, and has turned out to lack here. The build adds them.
type supplies struct {
	// packages are those of Python.
	packages []string
	// folders were empty or ignored, so the archive does not have them.
	folders []string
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
	before := len(s.packages) + len(s.folders)
	if before < maxSupplies {
		s.packages = distinct(append(s.packages, p.missingPackages(output)...))
		s.folders = distinct(append(s.folders, p.missingFolders(dir, output)...))
	}
	return len(s.packages)+len(s.folders) > before
}

var missingModule = regexp.MustCompile(`No module named '([a-zA-Z]\w*)`)

// packageOf has the usual modules whose package has another name.
var packageOf = map[string]string{
	"grpc": "grpcio", "grpc_tools": "grpcio-tools", "google": "protobuf", "yaml": "PyYAML", "zmq": "pyzmq",
	"dotenv": "python-dotenv", "Crypto": "pycryptodome", "mysql": "mysql-connector-python",
}

// missingPackages leaves out the project's own modules. They are missing because of the working directory, and a
// package of that name would be a stranger's.
func (p *Project) missingPackages(output string) (all []string) {
	for _, module := range captures(missingModule, output) {
		own := regexp.MustCompile(`(?:^|/)` + module + `(?:/|\.py$)`)
		if len(p.matching(own)) == 0 && !strings.Contains(module, "_pb2") {
			all = append(all, cmp.Or(packageOf[module], module))
		}
	}
	return all
}

// missingFile is the error of Python, of Go, or of Java.
var missingFile = regexp.MustCompile(
	`No such file or directory: '(\w[\w./-]*)'|open (\w[\w./-]*): no such file| (\w[\w./-]*) \(No such file`)

// missingFolders leaves out those that the project has elsewhere, which speak of a wrong working directory.
func (p *Project) missingFolders(dir, output string) (all []string) {
	for _, m := range missingFile.FindAllStringSubmatch(output, -1) {
		folder := path.Dir(m[1] + m[2] + m[3])
		hasIt := slices.ContainsFunc(p.files, func(file string) bool { return strings.Contains("/"+file, "/"+folder+"/") })
		if folder != "." && filepath.IsLocal(folder) && !hasIt {
			all = append(all, path.Join(dir, folder))
		}
	}
	return all
}
