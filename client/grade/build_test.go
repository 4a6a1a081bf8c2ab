package grade

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/launch"
	"paxbank/internal/testenv"
)

func TestOwnFault(t *testing.T) {
	own := texts{
		"main.go": "package main\nimport \"x.example/y\"\nfunc main() {\n", "A.java": "import io.grpc.Server;\nclass A {\n", "a.cpp": "#include <zmq.h>\nint x\n",
		"a.ts": "import a from 'a'\nlet x = \n", "main.rs": "use tonic::Status;\nfn main() {\n", "a.py": "import grpc\ndef f(:\n", "a.js": "import {a} from 'a'\nlet = (\n",
		"broken.sh": "if then\n", "bash.sh": "list=(a b)\n", "bank": "\xcf\xfa\xed\xfe(", "Makefile": "all:\n  go build\n", "notes.txt": "a\nb\n", "gaps.go": "a\nb\n",
	}
	facts := buildFacts{
		own: func(file string) []ownFile {
			if name := strings.TrimPrefix(path.Clean(file), "/tmp/work/"); own[name] != "" {
				return []ownFile{{name, []byte(own[name])}}
			}
			return nil
		},
		incomplete: func(name string) bool { return name == "gaps.go" },
	}
	for output, want := range (texts{
		"# bank\n./main.go:3:14: syntax error: unexpected EOF, expected }":                     "main.go:3",
		"./main.go:3:2: undefined: ballot":                                                     "main.go:3",
		`./main.go:2:8: "os" imported and not used`:                                            "main.go:2",
		"./gaps.go:2:1: syntax error: unexpected name":                                         "gaps.go:2",
		"broken.sh: 1: pkill: not found\nA.java:2: error: reached end of file while parsing":   "A.java:2",
		"A.java:1: error: ';' expected":                                                        "A.java:1",
		"[ERROR] COMPILATION ERROR : \n[ERROR] /tmp/work/A.java:[2,9] cannot find symbol":      "A.java:2",
		"a.cpp:1:1: warning: unused\na.cpp:2:6: error: expected initializer at end of input":   "a.cpp:2",
		"a.ts(2,8): error TS1109: Expression expected.":                                        "a.ts:2",
		"a.ts:2:5 - error TS2322: Type 'string' is not assignable to type 'number'.":           "a.ts:2",
		"error: this file contains an unclosed delimiter\n --> main.rs:2:12":                   "main.rs:2",
		"  File \"./a.py\", line 2\n    def f(:\n          ^\nSyntaxError: invalid syntax":     "a.py:2",
		"Sorry: IndentationError: unexpected indent (a.py, line 2)":                            "a.py:2",
		"/tmp/work/a.js:2\nlet = (\n      ^\n\nSyntaxError: Unexpected end of input":           "a.js:2",
		`broken.sh: 1: Syntax error: "then" unexpected`:                                        "broken.sh:1",
		"./broken.sh: line 1: syntax error near unexpected token `then'":                       "broken.sh:1",
		"Makefile:2: *** missing separator.  Stop.":                                            "Makefile:2",
		"the flux capacitor is empty":                                                          "",
		"syntax error":                                                                         "",
		"main.go:2:8: no required module provides package x.example/y":                         "",
		"./main.go:99:1: syntax error: unexpected name":                                        "",
		"./gaps.go:2:1: undefined: Client":                                                     "",
		"bank.pb.go:9:1: undefined: grpc.Version9\n./main.go:3:2: undefined: pb.Bank":          "",
		"broken.sh: 1: protoc: not found\n./main.go:3:2: undefined: Ballot":                    "",
		"--- FAIL: TestVote\n    main.go:3: no quorum":                                         "",
		"A.java:2: error: cannot find symbol\nA.java:1: error: package io.grpc does not exist": "",
		"A.java:2: error: patterns in switch statements are a preview feature":                 "",
		"a.cpp:1:10: fatal error: zmq.h: No such file or directory":                            "",
		"a.cpp:2:1: warning: unused\n/usr/bin/ld: cannot find -lzmq":                           "",
		"a.ts(1,15): error TS2307: Cannot find module 'a'":                                     "",
		"error[E0432]: unresolved import `tonic`\n --> main.rs:1:5":                            "",
		"thread 'main' panicked at main.rs:2:5:\nCould not find `protoc`":                      "",
		"  File \"a.py\", line 1, in <module>\n    import grpc\nImportError: libstdc++":        "",
		"file:///tmp/work/a.js:1\nimport {a} from 'a'\n   ^\nSyntaxError: Named export 'a'":    "",
		`bash.sh: 1: Syntax error: "(" unexpected`:                                             "",
		`./bank: 1: Syntax error: "(" unexpected`:                                              "",
		"broken.sh: 1: cannot create /var/log/bank: Permission denied":                         "",
		"Makefile:2: *** protoc is needed.  Stop.\nmake: *** [Makefile:2: all] Error 1":        "",
		"notes.txt:1: error: expected a licence":                                               "",
	}) {
		if got := ownFault(output, facts); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%s\ngives %q, want %q", output, got, want)
		}
	}
}

func TestEqualFailures(t *testing.T) {
	groups := [][2]string{
		{"compiling ann\nno licence for /tmp/work/src/ann.c after 3s\nmake: *** [Makefile:2: all] Error 1", "no licence for /tmp/work/bob.c after 12.5s"},
		{"tool: error E41", "1 of 2 files\ntool: error E41"},
		{"tool: error E42", "tool: error E42"},
		{"[ERROR] Failed to execute goal x:y:1.0.1 on project ann: no disk\n[ERROR] [Help 1] see", "[INFO] two\n[ERROR] Failed to execute goal x:y:1.0.1 on project bank: no disk"},
		{"[ERROR] Failed to execute goal x:y:1.0.1 on project ann: no key\n[ERROR] [Help 1] see", "[ERROR] Failed to execute goal x:y:1.0.1 on project b: no key"},
		{"New: better errors\nFAILURE: Build failed\n* What went wrong:\nExecution failed for task ':a'.\n> no key\n\nBUILD FAILED in 3s", "Execution failed for task ':a'.\n> no key\nBUILD FAILED in 1m 2s"},
	}
	seen := map[string]bool{}
	for _, outputs := range groups {
		ann, bob := failureOf(outputs[0], []string{"ann", "src/ann.c"}), failureOf(outputs[1], []string{"bob", "bob.c"})
		if *ann != *bob || seen[ann.Group] {
			t.Errorf("%+v and %+v; seen before: %t", ann, bob, seen[ann.Group])
		}
		seen[ann.Group] = true
	}
}

func TestFailedBuildsNeedALook(t *testing.T) {
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	write(t, k.dir, texts{
		"suite.yaml": oneNode + "provide: {server: " + k.server + ", staff.sh: staff.sh}\noverrides: scores.yaml\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n", "scores.yaml": "", "staff.sh": "if then\n",
	})
	builds := func(name, script string) { k.add(name, texts{ManifestFile: "build: sh b.sh\n" + good, "b.sh": script}) }
	builds("ann", "seq 1000; echo no licence after 3s; exit 1")
	builds("bob", "echo no licence after 4s; exit 2")
	builds("cy", "echo no licence after 5s; exit 2")
	builds("other", "echo the moon is full; exit 1")
	builds("silent", "false")
	builds("provided", "sh staff.sh")
	builds("generated", "echo 'if then' >b.sh; exec sh b.sh")
	k.add("sources", texts{ManifestFile: "build: source env.sh && test $READY\n" + good, "env.sh": "READY=1"})
	k.add("sources in scripts", texts{
		ManifestFile: "build: sh b.sh\n" + good, "b.sh": "set -e; source env.sh; ./c.sh; sh c.sh; make", "c.sh": "#!/bin/sh -e\nlist=(a b)",
		"Makefile": "all:\n\tsource env.sh && true", "env.sh": "READY=1",
	})
	builds("unbalanced", "#!/bin/sh\necho a(\n")
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "sources in scripts", 1, "")
	expectGrade(t, c, "unbalanced", 0, "yntax error")
	expectGrade(t, c, "ann", -1, "1000 no licence after 3s")
	expectGrade(t, c, "silent", 0, "did not build")
	expectGrade(t, c, "provided", -1, "yntax error")
	expectGrade(t, c, "generated", -1, "yntax error")
	expectGrade(t, c, "sources", 1, "")
	group := find(t, c, "bob").failure().Group
	if page := testenv.ReadFile(t, c.Dir, ClassPageFile); !strings.Contains(page, "no licence after N (3)") || !strings.Contains(page, group+": {score: 0, reason: WHY}") {
		t.Errorf("the page has no group of three:\n%s", page)
	}

	write(t, k.dir, texts{"scores.yaml": group + ": {score: 0, reason: forbidden tool}\ncy: {score: 1, reason: allowed}\n"})
	stored := k.options()
	stored.Submissions = nil
	for _, o := range []Options{stored, k.options()} {
		c = k.grade(t.Context(), o)
		expectGrade(t, c, "ann", 0, "forbidden tool")
		expectGrade(t, c, "bob", 0, "forbidden tool")
		expectGrade(t, c, "cy", 1, "allowed")
		expectGrade(t, c, "other", -1, "the moon is full")
	}
	builds("bob", "true")
	k.submissions = k.submissions[1:2]
	expectGrade(t, k.grade(t.Context(), k.options()), "bob", 1, "")
}

// The compilers of this machine print what ownFault reads.
func TestRealSyntaxErrors(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for command, file := range map[string][2]string{
		"go vet a.go": {"a.go", "package a\nfunc f( {\n"}, "javac A.java": {"A.java", "class A {\n"}, "python3 -m py_compile a.py": {"a.py", "def f(:\n"},
		"rustc a.rs": {"a.rs", "fn main() { let = 1; }\n"}, "g++ -c a.cpp": {"a.cpp", "int x\n"}, "node --check a.js": {"a.js", "let x = (;\n"},
		"bash a.sh": {"a.sh", "echo 'a\n"}, "make": {"Makefile", "all:\n  true\n"},
	} {
		args, _ := launch.Argv(command)
		if _, err := exec.LookPath(args[0]); err != nil {
			continue
		}
		dir := t.TempDir()
		write(t, dir, texts{file[0]: file[1]})
		output, _ := testenv.Try(t, dir, args...)
		facts := buildFacts{
			own:        func(name string) []ownFile { return []ownFile{{path.Base(name), []byte(file[1])}} },
			incomplete: func(string) bool { return true },
		}
		if got := ownFault(plainOutput(output), facts); !strings.HasPrefix(got, file[0]+":") {
			t.Errorf("%s gives %q for:\n%s", command, got, output)
		}
	}
}

func TestPythonPackagesOfASuite(t *testing.T) {
	for list, valid := range map[string]bool{"[grpcio, 'numpy>=2']": true, "['-i https://example.com']": false, "[./lib]": false, "[{a: b}]": false} {
		dir := t.TempDir()
		write(t, dir, basics)
		write(t, dir, texts{"suite.yaml": "python_packages: " + list + "\nsections: [{testset: basics.csv}]"})
		if s, err := ReadSuite(dir + "/suite.yaml"); (err == nil) != valid || valid && len(s.PythonPackages) != 2 {
			t.Errorf("%s: %v", list, err)
		}
	}
}

// A build that names what it misses gets that and is built again, a bounded number of times.
func TestBuildsNameWhatTheyMiss(t *testing.T) {
	testenv.NeedLinux(t)
	k := newClass(t, "")
	var requests atomic.Int64
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); strings.Contains(r.URL.Path, "absent") {
			http.NotFound(w, r)
			return
		}
		io.WriteString(w, "<project/>")
	}))
	defer registry.Close()
	home, tools := t.TempDir(), t.TempDir()
	write(t, home, texts{".m2/settings.xml": "<settings><mirrors><mirror><mirrorOf>*</mirrorOf><url>" + registry.URL + "</url></mirror></mirrors></settings>"})
	// As Gradle does, it stops at the first file that it lacks. It does not work twice in one directory.
	write(t, tools, texts{"gradle": `#!/bin/sh
mkdir build || exit
for name in $(cat build.gradle); do
	test -f "${PAXBANK_REPOSITORY#file://}/x/$name/1/$name-1.jar" || { echo "> Could not find x:$name:1."; exit 1; }
done`})
	testenv.Run(t, tools, "chmod", "a+rx", "gradle", ".", "..")
	t.Setenv("HOME", home)
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	write(t, k.dir, texts{"suite.yaml": oneNode + "provide: {server: " + k.server + "}\nsections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n"})
	for name, needs := range (texts{"ann": "a b", "endless": "c d e f g h i j k l m", "unknown": "absent"}) {
		k.add(name, texts{ManifestFile: "build: ./gradlew build\n" + good, "gradlew": "exit 1", "build.gradle": needs})
	}
	o := k.options()
	o.Dependencies, o.Fetch, o.FetchOnly = filepath.Join(k.dir, "store"), true, true
	k.grade(t.Context(), o)
	if want := int64(2*(2+maxBuilds-1) + 1); requests.Swap(0) != want {
		t.Errorf("want %d requests: a POM and a jar for each name", want)
	}
	o.Fetch, o.FetchOnly = false, false
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "ann", 1, "the installed gradle stands in for gradlew")
	expectGrade(t, c, "endless", -1, "Could not find x:j:1")
	expectGrade(t, c, "unknown", -1, "the registry does not have x:absent:1")
	if requests.Load() > 0 {
		t.Errorf("%d requests without Fetch", requests.Load())
	}
}
