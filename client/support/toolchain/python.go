package toolchain

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"paxbank/internal/lazy/regexp"
)

// A library often has no build for the newest Python, so a project may ask for an older one.

var (
	// pythonRelease is the first version of a file .python-version, such as 3.13.2 or cpython@3.13.
	pythonRelease = regexp.MustCompile(`(?m)^\s*(?:c?python[@-]?)?(3\.\d{1,2})\b`)
	pythonProgram = regexp.MustCompile(`(?:^|[\s;&|('"])python(3\.\d{1,2})(?:\s|$)`)
)

// PythonInFile returns the release that the text of a file .python-version names, such as 3.13, or "".
func PythonInFile(text string) string { return groupOf(pythonRelease, text) }

// PythonInCommands returns the release of the first program such as python3.13 in some commands, or "".
func PythonInCommands(commands string) string { return groupOf(pythonProgram, commands) }

// Allows reports whether the versions that a suite names admit a release of a language.
func Allows(named map[string]string, l *Language, release string) bool {
	return named[l.Name] == "" || isVersion(release, l.release(named[l.Name]))
}

// WithPython returns the shell with a release of Python in place of its own, and the path of that interpreter. It
// returns nil if that release is not installed. dir is as for Find.
func (s *Shell) WithPython(ctx context.Context, dir, release string) (other *Shell, interpreter string) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()

	python := *tools[slices.IndexFunc(tools, func(t *tool) bool { return t.language == "python" })]
	python.program = "python" + release
	found := python.find(ctx, dir, "PYENV_VERSION="+release) // pyenv's script runs only a version that is chosen
	interpreter = filepath.Join(found.prefix, "bin", python.program)
	if _, err := os.Stat(interpreter); err != nil || !isVersion(found.version, release) {
		return nil, ""
	}

	all := append(slices.Clone(s.installations), found)
	installations := append(s.Without(Named("python")).installations, found)
	return &Shell{installations, withoutPackages(all)}, interpreter
}
