package build

import (
	"errors"
	"os"
	"path"
	"path/filepath"

	"paxbank/client/grade/intake"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/toolchain"
	"paxbank/internal/textfile"
)

// pythonDir, in the copy, has scripts that lead the usual names of Python to the release that the project asks for.
const pythonDir = ".paxbank-python"

// PythonPath is the directory that goes in front of PATH for a copy with an Interpreter.
const PythonPath = sandbox.WorkPlace + "/" + pythonDir

// Python is what a project asks for, and gets.
type Python struct {
	// Interpreter is the path of one that replaces the machine's python3, or "".
	Interpreter string
	// Refusal says which release it does not get, and why, or is "".
	Refusal string
}

// AskedPython returns the release that a project asks for, or "". isDeclared: it does so in a file .python-version,
// and not only by the name of a program in its commands.
func AskedPython(root string, files *intake.Files, commands intake.Commands) (release string, isDeclared bool) {
	outermost := ""
	for _, name := range named(files, ".python-version") {
		if outermost == "" || len(path.Dir(name)) < len(path.Dir(outermost)) {
			outermost = name
		}
	}
	if release = toolchain.PythonInFile(textfile.Decode(readRegular(root, outermost))); release != "" {
		return release, true
	}

	c := Copy{Commands: commands}
	return toolchain.PythonInCommands(c.commandText()), false
}

// usePython changes a copy that nothing has run in.
func (c *Copy) usePython() error {
	dir := filepath.Join(c.Work, pythonDir)
	err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755))
	python, pip := []string{c.Python.Interpreter}, []string{c.Python.Interpreter, "-m", "pip"}
	for name, command := range map[string][]string{"python": python, "python3": python, "pip": pip, "pip3": pip} {
		script := "#!/bin/sh\nexec " + escape.CommandLine(command) + " \"$@\"\n"
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o755))
	}
	return err
}
