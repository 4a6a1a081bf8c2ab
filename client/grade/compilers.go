package grade

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/build"
	"paxbank/client/grade/disk"
	"paxbank/client/support/toolchain"
)

// compilers are those that the sandboxes of a class get.
type compilers struct {
	access   toolchain.Access
	versions toolchain.Versions
	shell    *toolchain.Shell
	python   build.Python
}

// findCompilers takes the compilers from the shell, unless the suite chooses them by its variables.
func (g *grader) findCompilers() compilers {
	var shell *toolchain.Shell
	if g.Suite.SetsEnv("PATH") {
		shell = toolchain.System()
	} else {
		shell = g.findShell(context.Background(), g.neutralDir())
	}
	if g.Suite.SetsEnv("JAVA_HOME") {
		shell = shell.Without(toolchain.Named("java"))
	}

	named := g.Suite.Versions
	access := shell.Access(named, g.Suite.Tools)
	ask := func(l *toolchain.Language) string { return g.askVersion(l, g.policyWith(access), g.scratch) }
	return compilers{access: access, versions: toolchain.NewVersions(shell, named, ask), shell: shell}
}

// compilersFor returns those of the class, with the release of Python that a project asks for if it may have that.
func (g *grader) compilersFor(src *source) compilers {
	usual, python := g.compilers(), toolchain.Named("python")
	release, isDeclared := build.AskedPython(src.root, src.files, src.commands)
	if release == "" || strings.HasPrefix(usual.versions.Of(python)+".", release+".") {
		return usual
	}

	refused := func(why string) compilers {
		if isDeclared {
			has := cmp.Or(usual.versions.Of(python), "none")
			usual.python.Refusal = fmt.Sprintf("Python %s in place of the %s of its .python-version, which %s", has, release, why)
		}
		return usual
	}
	if !toolchain.Allows(g.Suite.Versions, python, release) || g.Suite.SetsEnv("PATH") {
		return refused("the suite does not allow")
	}
	shell, interpreter := usual.shell.WithPython(context.Background(), g.neutralDir(), release)
	if shell == nil {
		return refused("is not installed")
	}

	access := shell.Access(g.Suite.Versions, g.Suite.Tools)
	access.Path = build.PythonPath + string(os.PathListSeparator) + access.Path
	return compilers{access, usual.versions.With(python, shell), shell, build.Python{Interpreter: interpreter}}
}

// neutralDir returns the directory in which version managers choose the compilers: that of the suite, where staff may
// have a .python-version. If a student could have put such a file there, it is the root.
func (g *grader) neutralDir() string {
	const separator = string(filepath.Separator)
	dir, err := filepath.EvalSymlinks(filepath.Dir(disk.Abs(g.Suite.Path)))
	if err != nil {
		return separator
	}
	for _, entry := range g.Submissions {
		for _, part := range g.handedIn(entry).Parts {
			handedIn, err := filepath.EvalSymlinks(part.Path)
			if err == nil && strings.HasPrefix(dir+separator, handedIn+separator) {
				return separator
			}
		}
	}
	return dir
}

// Compiler is one that submissions get.
type Compiler struct {
	Title   string
	Version string // or "" if the sandbox has none
	// AgainstSuite and AgainstShell say how it differs from the suite's versions and from the shell's, or are "".
	AgainstSuite, AgainstShell string
}

// CheckCompilers asks the compiler of each language in a sandbox like that of a build.
func CheckCompilers(o Options) (list []Compiler, err error) {
	g := newGrader(o)
	if g.scratch, err = os.MkdirTemp("", disk.ScratchPrefix); err != nil {
		return nil, err
	}
	defer disk.RemoveAll(g.scratch)
	if err := g.policy().LetEnter(g.scratch); err != nil {
		return nil, err
	}

	versions := g.compilers().versions
	for _, l := range slices.Concat(toolchain.Languages, toolchain.BuildTools) {
		list = append(list, Compiler{l.Title, versions.Of(l), versions.AgainstSuite(l), versions.AgainstShell(l)})
	}
	return list, nil
}
