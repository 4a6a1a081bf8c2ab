package suite

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/deps"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/toolchain"
	"paxbank/internal/yamlfile"
)

func (s *Suite) Provides(name string) bool {
	return slices.ContainsFunc(textfmt.SortedKeys(s.Provide), func(provided string) bool { return strings.HasPrefix(name+"/", filepath.ToSlash(provided)+"/") })
}

// Mentions returns the texts in which the suite may refer to the folders of a submission.
func (s *Suite) Mentions() string {
	makefile, _ := os.ReadFile(s.Provide["Makefile"]) // most provide none
	return strings.Join(append(textfmt.SortedKeys(s.Provide), s.Build, s.Node, s.Console, string(makefile), ""), "\n")
}

// Building has further fields of a suite that say how submissions are built.
type Building struct {
	// Downloads are URLs below which builds may fetch, besides those of the registries.
	Downloads []string `json:",omitempty"`
	// Logins are the hosts of the mirrors that get this machine's login. They decide only about failed builds.
	Logins []string `json:"-"`
	// Versions are those that the class was told to write for, by language. They decide only which lost points are final.
	Versions map[string]string `json:"-"`
	// FailedBuilds is FailedBuildsZero if every failed build gets 0 that lacked nothing.
	FailedBuilds string `json:"-"`
}

// FailedBuildsZero is a value of Building.FailedBuilds.
const FailedBuildsZero = "zero"

var versionNumber = regexp.MustCompile(`^\d+(\.\d+)*$`)

// buildingFields are the fields of the file that building reads.
var buildingFields = []string{"python_packages", "downloads", "logins", "versions", "failed_builds"}

func (r *suiteReader) building(f yamlfile.Fields, s *Suite) {
	r.pythonPackages(f, s)
	r.downloads(f, s)
	r.logins(f, s)
	r.versions(f, s)
	r.Choice(f, "failed_builds", &s.FailedBuilds, "review", FailedBuildsZero)
}

func (r *suiteReader) downloads(f yamlfile.Fields, s *Suite) {
	for _, n := range r.List(f["downloads"], "downloads") {
		if err := deps.CheckDownload(n.Value); err != nil {
			r.Bad(n.Line, "downloads: this is no URL such as https://example.com/files/: %v", err)
		}
		s.Downloads = append(s.Downloads, n.Value)
	}
}

// hostName matches a name or an address, without a port.
var hostName = regexp.MustCompile(`^([\w.-]+|[0-9a-fA-F]*:[0-9a-fA-F:]*:[0-9a-fA-F]*)$`)

func (r *suiteReader) logins(f yamlfile.Fields, s *Suite) {
	for _, n := range r.List(f["logins"], "logins") {
		if !hostName.MatchString(n.Value) {
			r.Bad(n.Line, "logins: write only the host of a mirror, such as mirror.example.edu")
		}
		s.Logins = append(s.Logins, n.Value)
	}
}

func (r *suiteReader) versions(f yamlfile.Fields, s *Suite) {
	if f["versions"] == nil {
		return
	}
	s.Versions = map[string]string{}
	r.Pairs(f["versions"], "versions", "LANGUAGE: VERSION", func(key, value *yaml.Node) {
		switch l := toolchain.Named(key.Value); {
		case l == nil:
			r.Bad(key.Line, "versions: %q is none of %s", key.Value, strings.Join(toolchain.Names(), ", "))
		case !versionNumber.MatchString(value.Value) || strings.Count(value.Value, ".") < strings.Count(l.Example, "."):
			r.Bad(value.Line, "versions: %q is no version of %s, such as %s", value.Value, key.Value, l.Example)
		}
		s.Versions[key.Value] = value.Value
	})
}

func (r *suiteReader) pythonPackages(f yamlfile.Fields, s *Suite) {
	for _, n := range r.List(f["python_packages"], "python_packages") {
		if !deps.IsRequirement(n.Value) {
			r.Bad(n.Line, "python_packages: %q is not a package with an optional version, such as grpcio>=1.60", n.Value)
		}
		s.PythonPackages = append(s.PythonPackages, n.Value)
	}
}
