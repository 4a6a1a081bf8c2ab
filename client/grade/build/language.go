package build

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/intake"
	"paxbank/client/support/sandbox"
)

// language is one whose version a suite can name.
type language struct {
	name, title string
	extensions  string
	command     string // that prints the version of its compiler
}

var languages = []language{
	{"go", "Go", ".go", "GOTOOLCHAIN=local go version"},
	{"java", "Java", ".java", `"${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version`},
	{"python", "Python", ".py", "python3 --version"},
	{"node", "Node.js", ".js .jsx .mjs .cjs", "node --version"},
	{"rust", "Rust", ".rs", "rustc --version"},
	{"gcc", "GCC", ".c .cc .cpp .cxx .h .hh .hpp", "gcc -dumpfullversion"},
}

func languageOf(file string) *language {
	at := slices.IndexFunc(languages, func(l language) bool {
		return slices.Contains(strings.Fields(l.extensions), path.Ext(file))
	})
	if at < 0 {
		return nil
	}
	return &languages[at]
}

// mainLanguage returns the language of most files, or nil.
func mainLanguage(files *intake.Files) (most *language) {
	counts := map[*language]int{}
	for _, e := range files.Entries {
		if l := languageOf(e.Path); l != nil {
			counts[l]++
			if counts[l] > counts[most] {
				most = l
			}
		}
	}
	return most
}

var versionNumber = regexp.MustCompile(`\d+(\.\d+)*`)

// version asks the compiler that builds get for its version, where no file of a submission has a say. It returns
// "" if there is no answer.
func (c *Copy) version(ctx context.Context, l *language) string {
	dir, err := disk.MakeScratch(c.Scratch, "version-")
	if err != nil {
		return ""
	}
	defer os.RemoveAll(dir)
	log := filepath.Join(dir, "log")
	step := sandbox.Step{Policy: c.Policy(), Args: []string{"sh", "-c", l.command}, Log: log, OwnNetwork: true, Timeout: time.Minute}
	step.Policy.Work = filepath.Join(dir, "work")
	if os.Mkdir(step.Policy.Work, 0o755) != nil {
		return ""
	}
	end, err := sandbox.Execute(ctx, step)
	if err != nil || end.Cause != sandbox.Succeeded {
		return ""
	}
	output, _ := os.ReadFile(log) // then there is no version in it
	lines := bytes.Split(bytes.TrimSpace(output), []byte("\n"))
	return string(versionNumber.Find(lines[len(lines)-1]))
}

// otherVersion says how this machine differs from the suite's versions in a language of the submission, or returns "".
func (c *Copy) otherVersion(ctx context.Context) string {
	for i := range languages {
		l := &languages[i]
		named := c.Suite.Versions[l.name]
		if named == "" || !slices.ContainsFunc(c.Files.Entries, func(e intake.Entry) bool { return languageOf(e.Path) == l }) {
			continue
		}
		if version := c.version(ctx, l); !isVersion(version, named) {
			return fmt.Sprintf("%s %s in place of %s", l.title, cmp.Or(version, "none"), named)
		}
	}
	return ""
}

// isVersion reports whether a version such as 3.11.2 is the one that a suite names, such as 3.11.
func isVersion(version, named string) bool {
	return named != "" && strings.HasPrefix(version+".", named+".")
}

// javaRelease matches what makes javac refuse a project for a newer Java outright.
var javaRelease = anyOf(
	`<(maven\.compiler\.)?(release|source)>\s*[\d$]`, `sourceCompatibility|JavaLanguageVersion|options\.release`,
	`--release \d`,
)

// enforcesVersion reports whether the compiler of a file keeps to a version that the project names. The student's
// own compiler has then refused the same syntax.
func (c *Copy) enforcesVersion(file string) bool {
	// A project file counts in the folder of the file, and in all above it.
	above := func(matches func(content []byte) bool, names ...string) bool {
		for dir := path.Dir(file); ; dir = path.Dir(dir) {
			if slices.ContainsFunc(names, func(name string) bool { return matches(readRegular(c.Work, path.Join(dir, name))) }) {
				return true
			}
			if dir == path.Dir(dir) {
				return false
			}
		}
	}
	exists := func(content []byte) bool { return content != nil }
	switch path.Ext(file) {
	case ".go":
		return above(exists, "go.mod")
	case ".java":
		return javaRelease.MatchString(c.Commands.Build) || above(javaRelease.Match, "pom.xml", "build.gradle", "build.gradle.kts")
	case ".ts", ".tsx", ".mts", ".cts": // the project brings its compiler
		return above(exists, "node_modules/typescript/package.json")
	}
	return false
}
