// Package toolchain gives sandboxes the compilers that the shell of staff has, and says which versions they have got.
// docs/reference/dependencies.md describes it for users.
//
// Version managers such as pyenv and rustup keep compilers in the home directory, which a sandbox does not show. So
// [Find] asks each compiler where it is installed, and [Shell.Access] shows that installation and nothing around it.
// [Versions] then compares what a sandbox really has with what the suite names, or else with what the shell has.
package toolchain

import (
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Language is one whose version a suite can name.
type Language struct {
	// Name is its key in a suite's versions and in a grade, and Title what people read.
	Name, Title string
	// Example is a version with the parts that change with the language.
	Example string

	extensions string
	programs   *regexp.Regexp // in a command that needs it
	// command prints the version in a sandbox.
	command string
}

// Languages are all languages, in the order in which they are listed.
var Languages = []*Language{
	{"go", "Go", "1.27", ".go", word(`go`), "GOTOOLCHAIN=local go version"},
	{"java", "Java", "25", ".java", word(`javac?|mvnw?|gradlew?`), `"${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version`},
	{"python", "Python", "3.15", ".py", word(`python3?|pip3?`), "python3 --version"},
	{"node", "Node.js", "26", ".js .jsx .mjs .cjs .ts .tsx .mts .cts", word(`node|np[mx]`), "node --version"},
	{"rust", "Rust", "1.100", ".rs", word(`cargo|rustc`), "rustc --version"},
	{"gcc", "GCC", "16", ".c .cc .cpp .cxx .h .hh .hpp", word(`gcc|g\+\+|cmake`), "gcc -dumpfullversion"},
}

// BuildTools have versions as languages do, but a suite cannot name them.
var BuildTools = []*Language{
	{Name: "maven", Title: "Maven", command: "mvn --batch-mode --version | grep 'Apache Maven'"},
	{Name: "gradle", Title: "Gradle", command: "gradle --version | grep '^Gradle '"},
	{Name: "cmake", Title: "CMake", command: "cmake --version | grep 'cmake version'"},
}

// refusals match what each build tool prints when it ends a build.
var refusals = map[string]*regexp.Regexp{
	"maven":  regexp.MustCompile(`(?m)^\[ERROR\] .*(?:Maven|\[Help 1\])`),
	"gradle": regexp.MustCompile(`(?m)^FAILURE: `),
	"cmake":  regexp.MustCompile(`(?m)^CMake Error`),
}

// Refuser returns the build tool that has ended a build with this output, or nil.
func Refuser(output string) *Language {
	for _, tool := range BuildTools {
		if refusals[tool.Name].MatchString(output) {
			return tool
		}
	}
	return nil
}

// word matches one of some programs as a whole word of a command.
func word(programs string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[\s;&|('"])(` + programs + `)(\s|$)`)
}

// Named returns the language with a name, or nil.
func Named(name string) *Language {
	return first(func(l *Language) bool { return l.Name == name })
}

// Names returns the names of all languages, sorted.
func Names() (names []string) {
	for _, l := range Languages {
		names = append(names, l.Name)
	}
	slices.Sort(names)
	return names
}

// Describe returns versions by the name of their language as text, such as "Go 1.27.5, Python 3.15.0".
func Describe(versions map[string]string) string {
	var parts []string
	for _, l := range Languages {
		if version := versions[l.Name]; version != "" {
			parts = append(parts, l.Title+" "+version)
		}
	}
	return strings.Join(parts, ", ")
}

// OfFile returns the language of a source file, or nil.
func OfFile(file string) *Language {
	return first(func(l *Language) bool { return slices.Contains(strings.Fields(l.extensions), path.Ext(file)) })
}

func first(matches func(*Language) bool) *Language {
	if at := slices.IndexFunc(Languages, matches); at >= 0 {
		return Languages[at]
	}
	return nil
}

// IsCalledBy reports whether a command calls one of the language's programs.
func (l *Language) IsCalledBy(command string) bool { return l.programs.MatchString(command) }

// otherInterpreters match, by language, an interpreter that need not be the one in PATH: it has an absolute path, or a
// version in its name.
var otherInterpreters = map[string]*regexp.Regexp{
	"python": word(`(#!)?/\S*/python[\d.]*|python\d\.\d+|python2|pypy3?`),
	"node":   word(`(#!)?/\S*/node(js)?|nodejs`),
}

// IsInterpreted reports whether its programs run from their source.
func (l *Language) IsInterpreted() bool { return otherInterpreters[l.Name] != nil }

// ReplacementIn returns the interpreter that a script or a command starts in place of the one in PATH, or "".
func (l *Language) ReplacementIn(script string) string {
	if !l.IsInterpreted() {
		return ""
	}
	return strings.TrimSpace(strings.TrimLeft(otherInterpreters[l.Name].FindString(script), " \t\r\n;&|('\"#!"))
}

// OfScript returns the language of a script by its first line, or nil.
func OfScript(firstLine string) *Language {
	if !strings.HasPrefix(firstLine, "#!") {
		return nil
	}
	return first(func(l *Language) bool { return l.IsCalledBy(firstLine) || l.ReplacementIn(firstLine) != "" })
}

// release returns the parts of a version that change with the language, such as 3.15 of 3.15.2.
func (l *Language) release(version string) string {
	parts := strings.Split(version, ".")
	wanted := strings.Count(l.Example, ".") + 1
	return strings.Join(parts[:min(wanted, len(parts))], ".")
}

// isVersion reports whether a version such as 3.15.2 is the one that is named, such as 3.15.
func isVersion(version, named string) bool {
	return named != "" && strings.HasPrefix(version+".", named+".")
}

var versionNumber = regexp.MustCompile(`\d+(\.\d+)*`)

// versionIn returns the version in the last line of a compiler's output, or "". Warnings come before it.
func versionIn(output string) string {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return versionNumber.FindString(lines[len(lines)-1])
}
