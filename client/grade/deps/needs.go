package deps

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// startSigns match all in a start command that a supplier acts on, besides Maven's goals and the names of folders.
var startSigns = []*regexp.Regexp{
	gradleCommand, cargoCommand, makesVenv, compilesGo,
	regexp.MustCompile(`mvnw|gradlew|mod (tidy|verify)|-trimpath|-race|CGO_ENABLED=0`),
}

// projectFile matches the names for which source.projects is asked.
var projectFile = regexp.MustCompile(
	`^(go\.(mod|sum|work.*)|package\.json|pom\.xml|(settings|build)\.gradle.*|(Cargo|pyproject)\.toml|[Rr]equirement.*)$`)

// needsOf reduces the text that starts a project to what matters for its dependencies. A supplier sees only that, so
// two texts with the same needs get the same copy.
func (s *source) needsOf(start string) string {
	var needs []string
	for _, sign := range startSigns {
		for _, found := range sign.FindAllString(start, -1) {
			needs = append(needs, strings.TrimSpace(found))
		}
	}
	for _, command := range mavenCommand.FindAllString(start, maxProjects) {
		needs = append(needs, "mvn"+strings.Join(mavenGoal.FindAllString(command, maxProjects), ""))
	}
	hasPython := len(s.pythonFiles()) > 0 || len(s.find("*.py")) > 0
	if hasPython && s.mayStartPython(start) {
		needs = append(needs, "python")
	}
	if len(s.find("package.json")) > 0 && nodeCommand.MatchString(start) {
		needs = append(needs, "node")
	}
	words := word.FindAllString(start, -1)
	for _, file := range s.files {
		folder := path.Base(path.Dir(file))
		if folder != "." && projectFile.MatchString(path.Base(file)) && slices.Contains(words, folder) {
			needs = append(needs, folder+"/")
		}
	}
	slices.Sort(needs)
	return "\n" + strings.Join(slices.Compact(needs), "\n") + "\n"
}

// Needs returns all of a Request's Start that changes what becomes of a fresh copy.
func Needs(work, start string) (string, error) {
	root, err := os.OpenRoot(work)
	if err != nil {
		return "", err
	}
	defer root.Close()
	return newSource(root, "", start).start, nil
}

// declaresDependencies reports whether the copy or the suite may name something to install.
func (s *Supplier) declaresDependencies() bool {
	declares := func(file string) bool {
		if path.Base(file) == "go.mod" {
			return strings.Contains(s.copy.read(file), "require")
		}
		return projectFile.MatchString(path.Base(file))
	}
	return slices.ContainsFunc(s.copy.files, declares) || len(s.PythonPackages) > 0 && s.copy.usesPython()
}
