package support_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/support/crashlog"
)

func TestFind(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []crashlog.Exception
	}{
		"a Python thread, with a menu between its lines": {`Choice: Exception in thread Thread-1 (serve):
Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 1038, in _bootstrap_inner
OPTIONS
Your choice: 
  File "bank.py", line 12, in serve
    ballots[n]
  File "/usr/lib/python3.11/queue.py", line 7, in get
KeyError: 7
`, []crashlog.Exception{{Message: "KeyError: 7", Place: "bank.py:12", Uncaught: true}}},
		"a Python exception that was logged": {`ERROR:root:no answer
Traceback (most recent call last):
  File "a.py", line 3, in call
  File "b.py", line 9, in send
socket.TimeoutError
`, []crashlog.Exception{{Message: "socket.TimeoutError", Place: "b.py:9", Uncaught: false}}},
		"a Java thread": {`> Exception in thread "pool-1" java.lang.IllegalStateException: no ballot at 3
	at java.base/java.util.Objects.requireNonNull(Objects.java:259)
	at bank.Node.lambda$accept$0(Node.java:42)
	at bank.Main.run(Main.java:7)
Caused by: java.io.IOException: closed
	at bank.Log.add(Log.java:5)
`, []crashlog.Exception{{Message: "java.lang.IllegalStateException: no ballot at 3", Place: "Node.java:42", Uncaught: true}}},
		"a Java exception that was logged": {`java.net.ConnectException: Connection refused
        at java.base/sun.nio.ch.Net.connect0(Native Method)
        at Peer.send(Peer.java:18)
`, []crashlog.Exception{{Message: "java.net.ConnectException: Connection refused", Place: "Peer.java:18", Uncaught: false}}},
		"Node.js": {`/bank/node.js:42
  x.term;
    ^

TypeError: Cannot read properties of undefined (reading 'term')
    at Socket.emit (node:events:517:28)
    at /bank/node.js:42:5

Node.js v20.1.0
`, []crashlog.Exception{{Message: "TypeError: Cannot read properties of undefined (reading 'term')", Place: "/bank/node.js:42", Uncaught: true}}},
		"Go": {`panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47]

goroutine 7 [running]:
panic({0x4, 0x5})
	/usr/local/go/src/runtime/panic.go:785 +0x132
main.(*Node).accept(...)
	/bank/node.go:42 +0x2c
`, []crashlog.Exception{{Message: "panic: runtime error: invalid memory address or nil pointer dereference", Place: "/bank/node.go:42", Uncaught: true}}},
		"Rust": {"thread 'tokio-runtime-worker' (77) panicked at src/node.rs:42:9:\nno leader\n",
			[]crashlog.Exception{{Message: "panic: no leader", Place: "src/node.rs:42", Uncaught: true}}},
		"an older Rust": {"thread 'main' panicked at 'no leader', src/node.rs:42:9\n",
			[]crashlog.Exception{{Message: "panic: no leader", Place: "src/node.rs:42", Uncaught: true}}},
		"a C++ exception": {"terminate called after throwing an instance of 'std::out_of_range'\n  what():  map::at\n",
			[]crashlog.Exception{{Message: "std::out_of_range: map::at", Place: "", Uncaught: true}}},
		"a C++ assertion": {"node: src/node.cpp:42: void Node::accept(): Assertion `ballot > 0' failed.\n",
			[]crashlog.Exception{{Message: "Assertion `ballot > 0' failed", Place: "src/node.cpp:42", Uncaught: true}}},
		"a sanitizer": {"SUMMARY: AddressSanitizer: heap-use-after-free node.cpp:42 in accept()\n",
			[]crashlog.Exception{{Message: "AddressSanitizer: heap-use-after-free", Place: "node.cpp:42", Uncaught: true}}},
		"messages of a program":   {"Error: no leader\nno panic: retrying\ncommitted\n  at n1: 7\nSUMMARY: 3 of 4\nAssertion holds\n", nil},
		"a trace that is cut off": {"Traceback (most recent call last):\n  File \"a.py\", line 3", nil},
	} {
		for _, text := range []string{c.text, strings.ReplaceAll(c.text, "\n", "\r\n")} {
			if got := crashlog.Exceptions(text); !slices.Equal(got, c.want) {
				t.Errorf("%s: got %#v, want %#v", name, got, c.want)
			}
		}
	}
}

func TestLikeliest(t *testing.T) {
	early, late := crashlog.Exception{Message: "early"}, crashlog.Exception{Message: "late"}
	first, second := crashlog.Exception{Message: "first", Uncaught: true}, crashlog.Exception{Message: "second", Uncaught: true}
	if got := crashlog.Likeliest([]crashlog.Exception{early, first, second, late}); got != first {
		t.Errorf("of uncaught ones, got %v", got)
	}
	if got := crashlog.Likeliest([]crashlog.Exception{early, late}); got != late {
		t.Errorf("of logged ones, got %v", got)
	}
}
