package build

import (
	"os/exec"
	"path"
	"strings"
	"testing"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/support/shell"
	"paxbank/internal/testenv"
)

// syntaxErrorIn returns the error for which a build gets 0 once the version of its language is settled, or "".
func syntaxErrorIn(output string, files ownFiles) string {
	f := facts{first: firstError(output, files), settled: true, hint: lacking(output, score.AbsentModule, score.NotFetched)}
	if f.review() != nil {
		return ""
	}
	return f.first.String()
}

func TestSyntaxErrors(t *testing.T) {
	own := gradetest.Files{
		"main.go": "package main\nimport \"x.example/y\"\nfunc main() {\n", "A.java": "import io.grpc.Server;\nclass A {\n", "a.cpp": "#include <zmq.h>\nint x\n",
		"a.ts": "import a from 'a'\nlet x = \n", "main.rs": "use tonic::Status;\nfn main() {\n", "a.py": "import grpc\ndef f(:\n", "a.js": "import {a} from 'a'\nlet = (\n",
		"broken.sh": "if then\n", "bash.sh": "list=(a b)\n", "bank": "\xcf\xfa\xed\xfe(", "Makefile": "all:\n  go build\n", "notes.txt": "a\nb\n",
	}
	files := func(file string) []ownFile {
		if name := strings.TrimPrefix(path.Clean(file), "/tmp/work/"); own[name] != "" {
			return []ownFile{{name, []byte(own[name])}}
		}
		return nil
	}
	for output, want := range (gradetest.Files{
		"# bank\n./main.go:3:14: syntax error: unexpected EOF, expected }":                     "main.go:3",
		"./main.go:3:2: undefined: ballot":                                                     "",
		`./main.go:2:8: "os" imported and not used`:                                            "main.go:2",
		"broken.sh: 1: pkill: not found\nA.java:2: error: reached end of file while parsing":   "A.java:2",
		"A.java:1: error: ';' expected":                                                        "A.java:1",
		"[ERROR] COMPILATION ERROR : \n[ERROR] /tmp/work/A.java:[2,9] cannot find symbol":      "",
		"a.cpp:1:1: warning: unused\na.cpp:2:6: error: expected initializer at end of input":   "a.cpp:2",
		"a.ts(2,8): error TS1109: Expression expected.":                                        "a.ts:2",
		"a.ts:2:5 - error TS2322: Type 'string' is not assignable to type 'number'.":           "",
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
		if got := syntaxErrorIn(output, files); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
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

// The compilers of this machine print what firstError reads.
func TestRealSyntaxErrors(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for command, file := range map[string][2]string{
		"go vet a.go": {"a.go", "package a\nfunc f( {\n"}, "javac A.java": {"A.java", "class A {\n"}, "python3 -m py_compile a.py": {"a.py", "def f(:\n"},
		"rustc a.rs": {"a.rs", "fn main() { let = 1; }\n"}, "g++ -c a.cpp": {"a.cpp", "int x\n"}, "node --check a.js": {"a.js", "let x = (;\n"},
		"bash a.sh": {"a.sh", "echo 'a\n"}, "make": {"Makefile", "all:\n  true\n"},
	} {
		args, _ := shell.Argv(command)
		if _, err := exec.LookPath(args[0]); err != nil {
			continue
		}
		dir := t.TempDir()
		gradetest.Write(t, dir, gradetest.Files{file[0]: file[1]})
		output, _ := testenv.Try(t, dir, args...)
		files := func(name string) []ownFile { return []ownFile{{path.Base(name), []byte(file[1])}} }
		if got := syntaxErrorIn(plainOutput(output), files); !strings.HasPrefix(got, file[0]+":") {
			t.Errorf("%s gives %q for:\n%s", command, got, output)
		}
	}
}

func TestLacking(t *testing.T) {
	for output, want := range map[string]score.Reason{
		"main.go:3:8: module lookup disabled by GOPROXY=off":                               score.NotFetched,
		`Get "https://proxy.example/x/@v/v1.zip": dial tcp: lookup x`:                      score.NotFetched,
		"npm error code EAI_AGAIN":                                                         score.NotFetched,
		"Error: Cannot find module '@grpc/grpc-js'":                                        score.AbsentModule,
		"Plugin x or one of its dependencies could not be resolved":                        "",
		"error: failed to get `tokio` as a dependency":                                     "",
		"sh: 1: protoc: not found\nmake: *** Error 127":                                    score.MissingTool,
		"make: cargo: No such file or directory":                                           score.MissingTool,
		"go: go.mod requires go >= 1.99":                                                   score.MissingTool,
		"b.sh: 2: set: Illegal option -o pipefail":                                         score.OtherShell,
		"b.sh: 1: source: not found":                                                       score.OtherShell,
		`./bank cannot be started: exec: "./bank": stat ./bank: no such file or directory`: "",
		"./main.go:7:2: undefined: ballot":                                                 "",
		"failed to get item 5: not found":                                                  "",
		"sh: 1: ./bank: not found":                                                         "",
		"Error: Cannot find module './peers.js'":                                           "",
		"dial tcp 127.0.0.1:5001: connection refused":                                      "",
	} {
		var got score.Reason
		if held := lacking(output, score.AbsentModule, score.NotFetched); held != nil {
			got = held.Reason
		}
		if got != want {
			t.Errorf("%s: %q, want %q", output, got, want)
		}
	}
}

func TestAMissingModuleIsAFailedDownloadOnlyAfterOne(t *testing.T) {
	missed := func(reason downloadproxy.Reason) []downloadproxy.Miss { return []downloadproxy.Miss{{Reason: reason}} }
	for name, c := range map[string]struct {
		copy Copy
		want score.Reason
	}{
		"no download":                {Copy{}, score.AbsentModule},
		"a file that need not exist": {Copy{misses: missed(downloadproxy.Absent)}, score.AbsentModule},
		"a file that is not stored":  {Copy{misses: missed(downloadproxy.NotStored)}, score.NotFetched},
		"packages were not fetched":  {Copy{deps: deps.Environment{Unfetched: "requirements.txt"}}, score.NotFetched},
		"a failed installation":      {Copy{deps: deps.Environment{Problems: []string{"pip"}}}, score.NotFetched},
	} {
		hint := lacking("No module named 'locks'", c.copy.moduleReason(), score.NotFetched)
		if got := (facts{hint: hint, zeroBySuite: true}).review(); got == nil || got.Reason != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestADeclaredPackageThatIsMissingHoldsLostPoints(t *testing.T) {
	for name, c := range map[string]struct {
		deps deps.Environment
		want score.Ruling
	}{
		"all is there":  {deps.Environment{}, score.Stands},
		"not fetched":   {deps.Environment{Unfetched: "requirements.txt"}, score.Retry},
		"not installed": {deps.Environment{Problems: []string{"no wheel"}}, score.Retry},
	} {
		built := Copy{Files: &intake.Files{}, deps: c.deps}
		lost, _ := score.Decide(score.Outcome{Ran: true, Disruptions: built.Disruptions()})
		full, _ := score.Decide(score.Outcome{Ran: true, FullPoints: true, Disruptions: built.Disruptions()})
		if excused := built.MayHaveLackedDownload(t.TempDir()); lost != c.want || full != score.Stands || excused == lost.IsFinal() {
			t.Errorf("%s: the rulings are %v and %v; it may have lacked a download: %t", name, lost, full, excused)
		}
	}
}
