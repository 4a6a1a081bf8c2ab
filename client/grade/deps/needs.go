package deps

import (
	"os"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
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
		if folder != "." && slices.Contains(words, folder) && mattersForStart(path.Base(file), start) {
			needs = append(needs, folder+"/")
		}
	}
	slices.Sort(needs)
	return "\n" + strings.Join(slices.Compact(needs), "\n") + "\n"
}

// mattersForStart reports whether a start can need more of a project file than the build has fetched. For Maven,
// Gradle and Cargo, that is so only if it calls them.
func mattersForStart(name, start string) bool {
	switch {
	case name == "pom.xml":
		return mavenCommand.MatchString(start)
	case strings.Contains(name, ".gradle"):
		return gradleCommand.MatchString(start)
	case name == "Cargo.toml":
		return cargoCommand.MatchString(start)
	}
	return projectFile.MatchString(name)
}

// Demands is what the commands of a project ask of a fresh copy.
type Demands struct {
	// Needs has all of the start that changes what becomes of the copy. A copy with more serves too.
	Needs []string
	// Words are those of the build and of its scripts, sorted.
	Words []string
}

// DemandsOf takes the Build and the Start of a Request.
func DemandsOf(work, build, start string) (Demands, error) {
	root, err := os.OpenRoot(work)
	if err != nil {
		return Demands{}, err
	}
	defer root.Close()

	s := newSource(root, build, start)
	words := word.FindAllString(s.build, -1)
	slices.Sort(words)
	needs := strings.FieldsFunc(s.start, func(r rune) bool { return r == '\n' })
	return Demands{Needs: needs, Words: slices.Compact(words)}, nil
}

// Beyond returns the first need that a copy with some others lacks, or "".
func (d Demands) Beyond(provided []string) string {
	for _, need := range d.Needs {
		if !slices.Contains(provided, need) {
			return need
		}
	}
	return ""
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
