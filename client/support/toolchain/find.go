package toolchain

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"
)

// installation is where the shell has a program.
type installation struct {
	tool *tool
	// found is the directory of PATH that has the program, or a shim or link for it.
	found string
	// prefix is the directory above the real program's "bin", or "" if that is not known.
	prefix  string
	version string // or ""
	// isVirtual: found belongs to a virtual environment of Python, which has packages of its own.
	isVirtual bool
	// workspaces are where `go install` puts programs and their sources.
	workspaces []string
}

// tool is a program that builds or runs submissions.
type tool struct {
	program  string
	language string // whose version it has, or ""
	// parts are what it needs of its prefix, as patterns with spaces between. People keep other things in a prefix too.
	parts string
	// locate fills in the prefix and the version, as far as they can be known.
	locate func(ask asker, i *installation)
}

// mayBeLinked reports whether the tool may need shared libraries that are not among its parts.
func (t *tool) mayBeLinked() bool {
	return t.language != "" && t.language != "go" && t.language != "java"
}

// asker runs the program of a tool, and returns its output, or "" if it has failed.
type asker func(args ...string) string

// gccLibraries are those that GCC itself links programs with.
const gccLibraries = " lib*/libgcc_s* lib*/libstdc++* lib*/libsupc++.* lib*/libatomic* lib*/libgomp* lib*/libitm.*" +
	" lib*/libquadmath.* lib*/libssp* lib*/lib*san.* lib*/lib*san_preinit.o lib*/libcc1.*"

var tools = []*tool{
	{"go", "go", "bin/go bin/gofmt go.env VERSION lib pkg/include pkg/tool src", locateGo},
	{"javac", "java", "bin conf include jmods lib release", locateJava},
	{"python3", "python", "bin/python* bin/pip bin/pip3* include/python* lib/python3* lib64/python3* lib*/libpython3*", locatePython},
	{"node", "node", "bin/node bin/np[mx] bin/corepack include/node lib/node_modules/npm lib/node_modules/corepack", locateNode},
	{"rustc", "rust", "bin/cargo* bin/rust* lib/rustlib libexec/rust* lib/libLLVM* lib/librustc* lib/libstd-*", locateRust},
	{"gcc", "gcc", "bin/*gcc* bin/*[cg]++* bin/cc bin/cpp include/c++ lib/gcc libexec/gcc lib*/*.spec" + gccLibraries, locateGCC},
	{"mvn", "", "bin boot conf lib", locateOrAsk("boot/plexus-*", mavenHome)},
	{"gradle", "", "bin lib", locateOrAsk("lib/gradle-*", gradleHome)},
	{"cmake", "", "bin/cmake bin/cpack bin/ctest share/cmake-*", locateOrAsk("share/cmake-*", cmakePrefix)},
}

func locateGo(ask asker, i *installation) {
	output := ask("env", "GOPATH", "GOROOT", "GOVERSION")
	i.prefix, i.version = pathAndVersion(output)
	// In a workspace, "src" also has a person's own code.
	gopath, _, _ := strings.Cut(output, "\n")
	i.workspaces = append(filepath.SplitList(gopath), filepath.Join(os.Getenv("HOME"), "go"))
	for _, workspace := range i.workspaces {
		if isSameFile(workspace, i.prefix) {
			i.prefix = ""
		}
	}
}

var javaHome = regexp.MustCompile(`java\.home = (.*\S)`)

func locateJava(ask asker, i *installation) {
	output := ask("-J-XshowSettings:properties", "-version")
	if m := javaHome.FindStringSubmatch(output); m != nil {
		i.prefix, i.version = m[1], versionIn(output)
	}
}

func locatePython(ask asker, i *installation) {
	// With -I, no file of the working directory is imported.
	output := ask("-I", "-c", "import sys; print(sys.prefix != sys.base_prefix, sys.base_prefix, sys.version.split()[0], sep='\\n')")
	i.prefix, i.version = pathAndVersion(output)
	i.isVirtual = strings.HasPrefix(output, "True")
}

func locateNode(ask asker, i *installation) {
	i.prefix, i.version = pathAndVersion(ask("-p", `path.resolve(process.execPath, '../..') + '\n' + process.version`))
}

func locateRust(ask asker, i *installation) {
	i.prefix, i.version = pathAndVersion(ask("--print", "sysroot") + ask("--version"))
}

// locateGCC does not ask for the prefix: a script in front of GCC adds flags that it needs, and must stay in front.
func locateGCC(ask asker, i *installation) {
	locateBy("lib/gcc")(ask, i)
	i.version = versionIn(ask("-dumpfullversion"))
}

// locateBy follows the links to a program. The directory above its "bin" is its prefix if it has a path that matches
// the pattern, which tells an installation from a folder of scripts.
func locateBy(pattern string) func(asker, *installation) {
	return func(_ asker, i *installation) {
		program, err := filepath.EvalSymlinks(filepath.Join(i.found, i.tool.program))
		if err != nil {
			return
		}
		prefix := filepath.Dir(filepath.Dir(program))
		if own, _ := fs.Glob(os.DirFS(prefix), pattern); own != nil { // the pattern is well-formed
			i.prefix = prefix
		}
	}
}

// pathAndVersion reads the last two lines of an output.
func pathAndVersion(output string) (path, version string) {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	if len(lines) < 2 {
		return "", ""
	}
	return strings.TrimSpace(lines[len(lines)-2]), versionIn(output)
}

// answerTime is enough for a JVM on a cold network disk.
const answerTime = time.Minute

// Find asks the compilers in PATH where they are installed. They run in dir, whose files may choose a version and run
// a program for that. So it must not belong to a submission.
func Find(ctx context.Context, dir string) *Shell {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	shell := &Shell{installations: make([]installation, len(tools))}
	var all sync.WaitGroup
	for at, t := range tools {
		all.Go(func() { shell.installations[at] = t.find(ctx, dir) })
	}
	all.Wait()
	shell.only = withoutPackages(shell.installations)
	return shell
}

// System returns a shell without compilers of its own, for a suite that chooses them itself.
func System() *Shell { return &Shell{only: withoutPackages(nil)} }

// find runs the tool in a directory, with some more variables.
func (t *tool) find(ctx context.Context, dir string, env ...string) installation {
	i := installation{tool: t}
	program, err := exec.LookPath(t.program)
	if err != nil {
		return i
	}
	i.found = filepath.Dir(program)
	t.locate(func(args ...string) string {
		cmd := exec.CommandContext(ctx, program, args...)
		cmd.Dir, cmd.WaitDelay = dir, time.Second
		cmd.Env = slices.Concat(cmd.Environ(), []string{showJavaSettings}, env)
		output, err := cmd.CombinedOutput()
		if err != nil {
			return ""
		}
		return string(output)
	}, &i)
	return i
}
