package build

import (
	"cmp"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"paxbank/client/support/toolchain"
)

// firstLine returns the first line of a submitted file, cut to the longest that a #! line can be.
func (c *Copy) firstLine(file string) string {
	const longest = 256
	f, err := os.OpenInRoot(c.Root, file)
	if err != nil {
		return ""
	}
	defer f.Close()
	start, _ := io.ReadAll(io.LimitReader(f, longest)) // a folder has none
	line, _, _ := strings.Cut(string(start), "\n")
	return strings.TrimSpace(line)
}

// fileCounts returns the number of submitted files in each language.
func (c *Copy) fileCounts() map[*toolchain.Language]int {
	counts := map[*toolchain.Language]int{}
	for _, e := range c.Files.Entries {
		l := toolchain.OfFile(e.Path)
		if path.Ext(e.Path) == "" {
			l = toolchain.OfScript(c.firstLine(e.Path))
		}
		if l != nil {
			counts[l]++
		}
	}
	return counts
}

// mainLanguage returns the language of most files, or nil.
func (c *Copy) mainLanguage() (most *toolchain.Language) {
	counts := c.fileCounts()
	for _, l := range toolchain.Languages {
		if counts[l] > counts[most] {
			most = l
		}
	}
	return most
}

// commandText has the commands that build and start the copy.
func (c *Copy) commandText() string { return c.Commands.Build + "\n" + c.startText() }

// languages returns the languages in which the submission has a file, or whose programs its commands call.
func (c *Copy) languages() []*toolchain.Language {
	counts, commands := c.fileCounts(), c.commandText()
	isUnused := func(l *toolchain.Language) bool { return counts[l] == 0 && !l.IsCalledBy(commands) }
	return slices.DeleteFunc(slices.Clone(toolchain.Languages), isUnused)
}

// version returns the version of the submission's compiler, or "" if there is none or it chooses its own.
func (c *Copy) version(l *toolchain.Language) string {
	if c.ownInterpreter(l) != "" {
		return ""
	}
	return c.Compilers.Of(l)
}

// ownInterpreter returns an interpreter that the submission may run with in place of the one in PATH, or "".
func (c *Copy) ownInterpreter(l *toolchain.Language) string {
	commands := c.commandText()
	if own := l.ReplacementIn(commands); own != "" || l.IsCalledBy(commands) || !l.IsInterpreted() {
		return own
	}
	for _, e := range c.Files.Entries {
		script := ""
		switch {
		case path.Ext(e.Path) == ".sh":
			script = string(readRegular(c.Root, e.Path))
		case path.Ext(e.Path) == "" || toolchain.OfFile(e.Path) == l:
			script = c.firstLine(e.Path)
		}
		if own := l.ReplacementIn(script); own != "" {
			return own
		}
	}
	return ""
}

// Versions returns the version of each compiler that the submission uses, by the name of the language.
func (c *Copy) Versions() map[string]string {
	versions := map[string]string{}
	for _, l := range c.languages() {
		if version := c.version(l); version != "" {
			versions[l.Name] = version
		}
	}
	return versions
}

// refusal says which release of a language the project asks for and does not get, or returns "".
func (c *Copy) refusal(l *toolchain.Language) string {
	if l.Name != "python" {
		return ""
	}
	return c.Python.Refusal
}

// otherVersion says how the sandbox differs from the suite or the shell in a language of the submission, or returns "".
func (c *Copy) otherVersion() string {
	for _, l := range c.languages() {
		if other := cmp.Or(c.refusal(l), c.Compilers.AgainstSuite(l), c.Compilers.AgainstShell(l)); other != "" {
			return other
		}
	}
	return ""
}

// lacksVersion is otherVersion for the languages that the submission is written in, and the interpreter that it starts.
// A script beside the bank, such as one that plots its speed, does not count.
func (c *Copy) lacksVersion() string {
	main, commands := c.mainLanguage(), c.commandText()
	for _, l := range c.languages() {
		if l != main && !l.IsCalledBy(commands) {
			continue
		}
		againstSuite := c.Compilers.AgainstSuite(l)
		if own := c.ownInterpreter(l); own != "" {
			againstSuite = c.Compilers.InterpreterAgainstSuite(l, own)
		}
		if other := cmp.Or(c.refusal(l), againstSuite, c.Compilers.AgainstShell(l)); other != "" {
			return other
		}
	}
	return ""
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
