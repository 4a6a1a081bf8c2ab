package support_test

import (
	"strings"
	"testing"

	"paxbank/client/support/crashlog"
)

func TestTheFirstRealErrorIsFoundAmongTheNoise(t *testing.T) {
	const script = "Traceback (most recent call last):\n  File \"build.py\", line 9, in <module>\n    run(command)\nRuntimeError: the command failed\n"
	for _, c := range []struct{ name, output, want string }{
		{"nothing", " \n", ""},
		{"protoc", "a.proto:3:1: warning: Import b.proto is unused.\npeer.proto:16:23: Expected type name.\n" + script, "peer.proto:16:23: Expected type name."},
		{"Go", "go: downloading example.org/errors v1.0.0\n# bank\n./main.go:7:2: undefined: x\n", "./main.go:7:2: undefined: x"},
		{
			"g++", "g++ -Werror=format -c a.cpp\na.cpp:2:1: warning: unused\na.cpp:9:3:   required from here\na.h:5:7: error: no match\nmake: *** [a.o] Error 1\n",
			"a.h:5:7: error: no match",
		},
		{"javac", "Note: errors.java is deprecated\nBank.java:12: error: cannot find symbol\n1 error\n", "Bank.java:12: error: cannot find symbol"},
		{"Maven", "[ERROR] COMPILATION ERROR :\n[ERROR] /src/Bank.java:[12,5] cannot find symbol\n[ERROR] Failed to execute goal\n", "/src/Bank.java:[12,5] cannot find symbol"},
		{"tsc", "> tsc\nsrc/a.ts(3,1): error TS2304: Cannot find name 'x'.\n", "src/a.ts(3,1): error TS2304: Cannot find name 'x'."},
		{"rustc", "Compiling thiserror v1.0.0\nerror[E0425]: cannot find value\n --> src/main.rs:3:5\n", "error[E0425]: cannot find value|--> src/main.rs:3:5"},
		{
			"a linker", "g++ -o bank error.o\n/usr/bin/ld: a.o: in function `main':\na.cpp:(.text+0x1d): undefined reference to `f'\ncollect2: error: ld returned 1\n",
			"a.cpp:(.text+0x1d): undefined reference to `f'",
		},
		{
			"Python", "no errors so far\nTraceback (most recent call last):\n  File \"a.py\", line 9, in <module>\n    f()\n  File \"b.py\", line 3, in f\n    d[7]\n    ~^^^\nKeyError: 7\n",
			`File "b.py", line 3|KeyError: 7`,
		},
		{"Java", "Exception in thread \"main\" java.net.BindException: in use\n\tat Bank.main(Bank.java:4)\n", `Exception in thread "main" java.net.BindException: in use|at Bank.main(Bank.java:4)`},
		{"Node.js", "  throw new Error(text);\n  ^\n\nError: Cannot find module 'ws'\nNode.js v22\n", "Error: Cannot find module 'ws'"},
		{"a log that names its places", "main.go:12: listening\npanic: no leader\n", "panic: no leader"},
		{"a harmless line", "INFO error count: 0\nloaded with no errors\nCannot continue: nodes.json not found\n", "Cannot continue: nodes.json not found"},
		{"only a harmless line", "INFO error count: 0\n", "INFO error count: 0"},
		{"a missing symbol", "A.java:1: error: cannot find symbol\n  Node n;\n  ^\n  symbol:   class Node\n", "A.java:1: error: cannot find symbol|symbol:   class Node"},
		{"an unknown tool", "reading\ncannot open x\nstopped\n", "cannot open x|stopped"},
	} {
		if got := strings.Join(crashlog.FirstError(c.output), "|"); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
