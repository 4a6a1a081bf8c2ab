//go:build unix

package toolchain

import (
	"debug/elf"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// newHome makes a home directory with scripts, in which ~ stands for that directory. PATH has only the given folders.
func newHome(t *testing.T, path string, scripts map[string]string) (expand func(string) string) {
	home, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	expand = func(text string) string { return strings.ReplaceAll(text, "~", home) }
	for name, script := range scripts {
		testenv.WriteFiles(t, home, map[string]string{name: "#!/bin/sh\n" + expand(script) + "\n"})
		if err := os.Chmod(filepath.Join(home, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("HOME", home)
	t.Setenv("PATH", expand(path))
	return expand
}

func TestOnlyTheInstallationIsShown(t *testing.T) {
	const python = "echo False; echo ~/.pyenv/versions/3.15.0; echo 3.15.0"
	pyenv := map[string]string{
		".pyenv/shims/python3": python, ".pyenv/versions/3.15.0/bin/python3": "", ".pyenv/versions/3.15.0/lib/python3.15/os.py": "",
		".pyenv/versions/3.15.0/pip.conf": "", ".pyenv/versions/3.9.0/bin/python3": "",
	}
	for name, c := range map[string]struct {
		path              string
		scripts, named    map[string]string
		visible, wantPath string
	}{
		"pyenv": {
			path: "/first:~/.pyenv/shims", scripts: pyenv,
			visible: "~/.pyenv/versions/3.15.0/bin/python3 ~/.pyenv/versions/3.15.0/lib/python3.15", wantPath: "/first:~/.pyenv/versions/3.15.0/bin:~/.pyenv/shims",
		},
		"another version than the suite names": {
			path: "~/.pyenv/shims", scripts: pyenv, named: map[string]string{"python": "3.11"}, wantPath: "~/.pyenv/shims",
		},
		"conda, with its logins and other environments": {
			path: "~/conda/bin",
			scripts: map[string]string{
				"conda/bin/python3": "echo False; echo ~/conda; echo 3.15.1", "conda/.condarc": "", "conda/etc/token": "",
				"conda/conda-meta/python-3.15.1-0.json": "", "conda/envs/solution/bin/server": "",
			},
			visible: "~/conda/bin", wantPath: "~/conda/bin",
		},
		"a virtual environment stays in front": {
			path:    "~/venv/bin:/last",
			scripts: map[string]string{"venv/bin/python3": "echo True; echo ~/uv/3.15; echo 3.15.1", "uv/3.15/bin/python3": ""},
			visible: "~/uv/3.15/bin/python3", wantPath: "~/venv/bin:~/uv/3.15/bin:/last",
		},
		"a prefix that has a person's own files": {
			path:     "~/.local/bin",
			scripts:  map[string]string{".local/bin/python3": "echo False; echo ~/.local; echo 3.15.1", ".local/share/keyrings/login": ""},
			wantPath: "~/.local/bin",
		},
		"a script in ~/bin": {path: "~/bin", scripts: map[string]string{"bin/mvn": "", "lib/secret": ""}, wantPath: "~/bin"},
		"a lone program in the folder of a course": {
			path: "~/course/bin",
			scripts: map[string]string{
				"course/bin/node": "echo ~/course; echo v26.1.0", "course/bin/upload": "", "course/lib/solution.js": "", "course/share/final.csv": "",
			},
			visible: "~/course/bin/node", wantPath: "~/course/bin",
		},
		"Go in its own workspace": {
			path:     "~/work/bin",
			scripts:  map[string]string{"work/bin/go": "echo ~/work; echo ~/work; echo go1.27.1", "work/src/solution/main.go": ""},
			wantPath: "~/work/bin",
		},
		"Go beside it": {
			path:    "~/sdk/bin",
			scripts: map[string]string{"sdk/bin/go": "echo ~/work; echo ~/sdk; echo go1.27.1", "sdk/src/fmt/print.go": "", "sdk/pkg/mod/private": ""},
			visible: "~/sdk/bin/go ~/sdk/src", wantPath: "~/sdk/bin",
		},
		"rustup": {
			path: "~/.cargo/bin",
			scripts: map[string]string{
				".cargo/bin/rustc": `[ "$1" = --version ] && echo rustc 1.100.0 || echo ~/.rustup/stable`, ".cargo/credentials.toml": "",
				".rustup/stable/bin/rustc": "",
			},
			visible: "~/.rustup/stable/bin/rustc", wantPath: "~/.rustup/stable/bin:~/.cargo/bin",
		},
		"SDKMAN": {
			path: "~/.sdkman/java/bin:~/.sdkman/maven/bin",
			scripts: map[string]string{
				".sdkman/java/bin/javac": "echo '    java.home = ~/.sdkman/java' >&2; echo javac 25.0.1", ".sdkman/java/release": "",
				".sdkman/maven/bin/mvn": "", ".sdkman/maven/boot/plexus-classworlds.jar": "", ".sdkman/etc/config": "",
			},
			visible:  "~/.sdkman/java/bin ~/.sdkman/java/release ~/.sdkman/maven/bin ~/.sdkman/maven/boot",
			wantPath: "~/.sdkman/java/bin:~/.sdkman/maven/bin",
		},
		"a shim that fails": {path: "~/.pyenv/shims", scripts: map[string]string{".pyenv/shims/python3": python + "; exit 1"}, wantPath: "~/.pyenv/shims"},
		"a program in a folder with others, which fails": {
			path: "~/work/bin", scripts: map[string]string{"work/bin/node": "exit 1", "work/lib/solution.js": ""}, wantPath: "~/work/bin",
		},
	} {
		t.Run(name, func(t *testing.T) {
			expand := newHome(t, c.path, c.scripts)
			var policy sandbox.Policy
			Find(t.Context(), "/").Access(c.named, nil).Show(&policy)
			if want := strings.Fields(expand(c.visible)); !slices.Equal(policy.Visible, want) {
				t.Errorf("visible are %q, want %q", policy.Visible, want)
			}
			if got, want := policy.Path(), expand(c.wantPath); got != want {
				t.Errorf("PATH is %s, want %s", got, want)
			}
		})
	}
}

func TestVersionsAreComparedByTheirRelease(t *testing.T) {
	python := Named("python")
	for _, c := range []struct{ shell, named, sandbox, againstSuite, againstShell string }{
		{"3.15.0", "", "3.15.2", "", ""},
		{"3.15.0", "", "3.11.2", "", "Python 3.11.2 in place of the shell's 3.15.0"},
		{"3.15.0", "", "", "", "Python none in place of the shell's 3.15.0"},
		{"3.1.0", "", "3.15.0", "", "Python 3.15.0 in place of the shell's 3.1.0"},
		{"", "", "3.11.2", "", ""},
		{"3.15.0", "3.11", "3.11.2", "", ""},
		{"3.11.2", "3.15", "3.11.2", "Python 3.11.2 in place of 3.15", ""},
		{"3.15.0", "3.15", "3.11.2", "Python 3.11.2 in place of 3.15", "Python 3.11.2 in place of the shell's 3.15.0"},
	} {
		shell := &Shell{installations: []installation{{tool: &tool{language: "python"}, version: c.shell}}}
		v := NewVersions(shell, map[string]string{"python": c.named}, func(*Language) string { return c.sandbox })
		if suite, shell := v.AgainstSuite(python), v.AgainstShell(python); suite != c.againstSuite || shell != c.againstShell {
			t.Errorf("%+v: got %q and %q", c, suite, shell)
		}
	}
}

func TestAnotherInterpreterThanTheOneThatWasAsked(t *testing.T) {
	for command, want := range map[string]string{
		"python3 bank.py": "", "#!/usr/bin/env python3": "", ".venv/bin/python3 bank.py": "", "./bank --python3.14x": "",
		"#!/usr/bin/python3": "/usr/bin/python3", "#! /opt/bin/python": "/opt/bin/python", "python3.14 bank.py": "python3.14",
		"cd a && pypy3 bank.py": "pypy3",
	} {
		if got := Named("python").ReplacementIn(command); got != want {
			t.Errorf("%q: got %q", command, got)
		}
	}
	if Named("go").ReplacementIn("/usr/bin/python3 x") != "" || Named("node").ReplacementIn("/usr/bin/node bank.js") == "" {
		t.Error("the interpreter of one language counts for another")
	}
}

// isShown reports whether the sandbox of an access has a path.
func isShown(a Access, path string) bool {
	for ; path != "/"; path = filepath.Dir(path) {
		if slices.Contains(a.Visible, path) {
			return true
		}
		if names, isThinned := a.Only[filepath.Dir(path)]; isThinned && !slices.Contains(names, filepath.Base(path)) {
			return false
		}
	}
	return false
}

func TestAnInstallationIsShownWithoutItsPackages(t *testing.T) {
	const site = "lib/python3.15/site-packages/"
	python := "echo False; echo ~/x; echo 3.15.0"
	for name, c := range map[string]struct {
		program, script, shown, leftOut, tools string
		records                                map[string]string
		whole                                  bool // as a sandbox shows a prefix outside of the home directories
	}{
		"Python": {
			program: "python3", script: python,
			shown:   "lib/python3.15/os.py lib/libpython3.15.so " + site + "pip/main.py " + site + "pip-26.1.dist-info/METADATA",
			leftOut: "lib/libbank.so " + site + "bank.py " + site + "bank.pth " + site + "pipeline/a.py " + site + "__pycache__/bank.pyc",
		},
		"packages that the suite names": {program: "python3", script: python, tools: "~/x/" + site, shown: site + "grpc/a.py"},
		"Node.js": {
			program: "node", script: "echo ~/x; echo v26.1.0", whole: true,
			shown: "lib/node_modules/npm/index.js", leftOut: "lib/node_modules/bank/index.js lib/node_modules/@staff/bank/index.js lib/node/bank.js",
		},
		"GCC": {
			program: "gcc", script: "echo 16.1.0",
			shown: "lib/gcc/libgcc.a lib64/libstdc++.a lib64/libasan.so.8", leftOut: "lib/libbank.a lib/libbank.so include/bank.h bin/bank",
		},
		"the workspace of Go": {
			program: "go", script: "echo ~/x; echo /; echo go1.27.1", whole: true,
			shown: "bin/protoc-gen-go", leftOut: "bin/bank src/bank/main.go pkg/mod/bank/main.go",
		},
		"conda": {
			program: "python3", script: python, whole: true,
			records: map[string]string{
				"python-3.15.0-0": `{"files": ["bin/python3", "lib/python3.15/os.py"], "depends": ["libzlib >=1", "__glibc"]}`,
				"libzlib-1.3-0":   `{"files": ["lib/libz.so", "include/zlib.h"], "depends": ["python"]}`,
				"python-bank-1-0": `{"files": ["lib/libbank.so", "share/bank/bank.jar"], "depends": ["python"]}`,
			},
			shown:   "lib/libz.so include/zlib.h lib/python3.15/os.py lib/python3.15/__pycache__/os.pyc bin/pip " + site + "pip/main.py",
			leftOut: "lib/libbank.so share/bank/bank.jar include/bank.h bin/bank envs/bank/bin/bank pkgs/bank/bank.py " + site + "bank.py",
		},
	} {
		t.Run(name, func(t *testing.T) {
			scripts := map[string]string{"x/bin/" + c.program: c.script}
			for file := range strings.FieldsSeq(c.shown + " " + c.leftOut) {
				scripts["x/"+file] = ""
			}
			expand := newHome(t, "~/x/bin", scripts)
			for name, record := range c.records {
				testenv.WriteFiles(t, expand("~/x/conda-meta"), map[string]string{name + ".json": record})
			}

			access := Find(t.Context(), "/").Access(nil, strings.Fields(expand(c.tools)))
			if c.whole {
				access.Visible = []string{expand("~/x")}
			}
			for files, want := range map[string]bool{c.shown: true, c.leftOut: false} {
				for file := range strings.FieldsSeq(files) {
					if isShown(access, expand("~/x/"+file)) != want {
						t.Errorf("%s is shown: %t", file, !want)
					}
				}
			}
		})
	}
}

func TestCargosHomeKeepsOnlyItsOwnPrograms(t *testing.T) {
	expand := newHome(t, "/nowhere", map[string]string{"cargo/bin/cargo": "", "cargo/bin/bank": "", "cargo/git/bank/lib.rs": ""})
	t.Setenv("CARGO_HOME", expand("~/cargo"))
	access := System().Access(nil, nil)
	access.Visible = []string{expand("~/cargo")}
	for file, want := range map[string]bool{"bin/cargo": true, "bin/bank": false, "git/bank/lib.rs": false} {
		if isShown(access, expand("~/cargo/"+file)) != want {
			t.Errorf("%s is shown: %t", file, !want)
		}
	}
}

func TestTheLibrariesOfAProgramAreFound(t *testing.T) {
	testenv.NeedLinux(t)
	program, err := elf.Open("/bin/sh")
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	needed, _ := program.ImportedLibraries()

	prefix := t.TempDir()
	files := map[string]string{"lib/python3/lib-dynload/a.so": testenv.ReadFile(t, "/bin/sh"), "lib/libbank.so": ""}
	for _, name := range needed {
		files["lib/"+name] = ""
	}
	testenv.WriteFiles(t, prefix, files)
	if got := linkedLibraries(prefix, glob(prefix, "lib/python3")); len(got) != len(needed) {
		t.Errorf("got %q, want %q", got, needed)
	}
}
