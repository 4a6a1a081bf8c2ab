package suite

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/internal/deps"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/yamlfile"
)

func (s *Suite) Provides(name string) bool {
	return slices.ContainsFunc(wording.SortedKeys(s.Provide), func(provided string) bool { return strings.HasPrefix(name+"/", filepath.ToSlash(provided)+"/") })
}

// Mentions returns the texts in which the suite may refer to the folders of a submission.
func (s *Suite) Mentions() string {
	makefile, _ := os.ReadFile(s.Provide["Makefile"]) // most provide none
	return strings.Join(append(wording.SortedKeys(s.Provide), s.Build, s.Node, s.Console, string(makefile), ""), "\n")
}

// Building has further fields of a suite that say how submissions are built.
type Building struct{}

// buildingFields are the fields of the file that building reads.
var buildingFields = []string{"python_packages"}

func (r *suiteReader) building(f yamlfile.Fields, s *Suite) { r.pythonPackages(f, s) }

func (r *suiteReader) pythonPackages(f yamlfile.Fields, s *Suite) {
	if f["python_packages"] == nil {
		return
	}
	for _, n := range r.List(f["python_packages"], "python_packages") {
		if !deps.IsRequirement(n.Value) {
			r.Bad(n.Line, "python_packages: %q is not a package with an optional version, such as grpcio>=1.60", n.Value)
		}
		s.PythonPackages = append(s.PythonPackages, n.Value)
	}
}
