package crashlog

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// runtimes has a reader for each way in which an exception is printed. It gets the lines that contain its mark, and
// returns no message if such a line is something else. A prompt or a time may stand before the first line of a trace.
var runtimes = []struct {
	mark string
	read func(trace) Exception
}{
	{pythonTraceback, readPython},
	{"panicked at ", readRust},
	{"panic: ", readGo},
	{"fatal error: ", readGo},
	{"terminate called ", readTerminate},
	{"Assertion ", readAssertion},
	{"SUMMARY: ", readSanitizer},
	{" at ", readFrames},
	{"\tat ", readFrames},
}

const pythonTraceback = "Traceback (most recent call last)"

var (
	pythonFrame   = regexp.MustCompile(`File "([^"]+)", line (\d+)`)
	pythonLibrary = regexp.MustCompile(`/lib(?:64)?/python|\\Lib\\|-packages/|File "<|_pb2(?:_grpc)?\.py|\.(?:px[id]|pyx)"`)
	// pythonMessage wants the name of a class, so that a line of another thread is not taken for the message. Some
	// classes of modules are in lower case, such as struct.error.
	pythonMessage = regexp.MustCompile(`^(?:(?:[\w<>]+\.)*_?[A-Z]\w*[a-z]\w*|(?:\w+\.)+(?:\w*error|timeout))(?:: .*)?$`)
	// pythonUncaught is what threading, asyncio and multiprocessing print above a trace that nothing has handled.
	pythonUncaught = regexp.MustCompile(`Exception in thread|exception was never retrieved|Process \w*Process-[\d:]+$`)
)

// readPython reads a trace whose innermost frame and message come last:
//
//	Exception in thread Thread-1:
//	Traceback (most recent call last):
//	  File "bank.py", line 12, in serve
//	KeyError: 7
func readPython(t trace) Exception {
	end := slices.IndexFunc(t.rest, pythonMessage.MatchString)
	isGroup := strings.Contains(t.first, "Exception Group ") // the traces of its exceptions follow
	if end < 0 || isGroup {
		return Exception{}
	}

	places := ownPlaces(t.rest[:end], pythonFrame, pythonLibrary)
	slices.Reverse(places)
	uncaught := slices.ContainsFunc(t.before[max(0, len(t.before)-3):], pythonUncaught.MatchString)
	return Exception{Message: t.rest[end], Place: firstOf(places), Uncaught: uncaught}
}

var (
	anyFrame     = regexp.MustCompile(`^\s+at \S`)
	sourceFrame  = regexp.MustCompile(`^\s+at (?:.*\(|async )?(?:file://)?([^()]+\.(?:java|kt|scala|[cm]?[jt]s)):(\d+)`)
	frameLibrary = regexp.MustCompile(`at (?:[\w.@]+/)?(?:javax?|jdk|sun|kotlinx?|scala|io\.(?:grpc|netty|perfmark)|com\.(?:google|sun)|org\.(?:apache|springframework|codehaus|slf4j))\.` +
		`|node_modules[/\\]|(?:Grpc|OuterClass)\.java:|_pb\.js:`)
	thrown = regexp.MustCompile(`(?:^|[\s>])((?:[\w$]+\.)*[\w$]*(?:Exception|Error)(?: \[\w+\])?(?::.*)?)$`)
	// nodeVersion is the line with which Node.js ends after an uncaught exception.
	nodeVersion = regexp.MustCompile(`^Node\.js v\d`)
)

// readFrames reads a trace of Java or Node.js. Any text may be their message, so it is found by its first frame:
//
//	TypeError: Cannot read properties of undefined (reading 'term')
//	    at accept (/bank/node.js:42:9)
func readFrames(t trace) Exception {
	heading := t.previous()
	if !anyFrame.MatchString(t.first) || anyFrame.MatchString(heading) || strings.HasPrefix(heading, "Caused by: ") {
		return Exception{}
	}

	const linesToVersion = 10 // Node.js prints the fields of the error after its frames
	frames := leading(t.rest, anyFrame)
	after := t.rest[len(frames):min(len(t.rest), len(frames)+linesToVersion)]
	places := ownPlaces(append([]string{t.first}, frames...), sourceFrame, frameLibrary)
	if at, _ := nodeSource(t.before[:max(0, len(t.before)-1)]); at.isOwn { // a SyntaxError has no frame there
		places = append(places, strings.TrimPrefix(at.file, "file://")+":"+at.line)
	}
	return Exception{
		Message:  group(thrown, heading),
		Place:    firstOf(places),
		Uncaught: strings.Contains(heading, "Exception in thread") || slices.ContainsFunc(after, nodeVersion.MatchString),
	}
}

var (
	goMessage = regexp.MustCompile(`((?:panic|fatal error): .*)`)
	goRoutine = regexp.MustCompile(`^goroutine \d+ .*\[`)
	goFrame   = regexp.MustCompile(`^\s+(\S.*\.go):(\d+)`)
	goLibrary = regexp.MustCompile(`(?:^\s+|/src/)(?:runtime|internal/(?:runtime|sync))/|/go[^/]*/src/(?:sync|net|reflect|os|time|log|encoding)/|/pkg/mod/|@v\d|/vendor/|\.pb\.go:`)
)

// linesToGoroutine is how far below a panic its goroutine may be. A signal or a second panic may come between.
const linesToGoroutine = 5

// readGo reads a panic. Without a goroutine soon after it, the word is only in a message of the program.
//
//	panic: assignment to entry in nil map
//
//	goroutine 7 [running]:
//	main.(*Node).accept(...)
//		/bank/node.go:42 +0x2c
func readGo(t trace) Exception {
	if !slices.ContainsFunc(t.rest[:min(len(t.rest), linesToGoroutine)], goRoutine.MatchString) {
		return Exception{}
	}
	return Exception{Message: group(goMessage, t.first), Place: firstOf(ownPlaces(t.rest, goFrame, goLibrary)), Uncaught: true}
}

var rustPanic = regexp.MustCompile(`thread '.*panicked at (?:'(.*)', )?(\S+\.rs:\d+)`)

// readRust reads a panic. Before Rust 1.73, its message stood in quotes before the place.
//
//	thread 'main' panicked at src/node.rs:42:9:
//	called `Option::unwrap()` on a `None` value
func readRust(t trace) Exception {
	m := rustPanic.FindStringSubmatch(t.first)
	if m == nil {
		return Exception{}
	}
	message := m[1]
	if message == "" {
		message = firstOf(t.rest)
	}
	return Exception{Message: "panic: " + message, Place: m[2], Uncaught: true}
}

var (
	terminated = regexp.MustCompile(`terminate called (?:after throwing an instance of '(.*)'|(without an active exception))`)
	whatLine   = regexp.MustCompile(`^\s*what\(\):(.*)`)
)

// readTerminate reads an uncaught exception of C++, which has no place:
//
//	terminate called after throwing an instance of 'std::out_of_range'
//	  what():  map::at
func readTerminate(t trace) Exception {
	message := group(terminated, t.first)
	if message == "" {
		message = terminated.FindString(t.first)
	} else if what := group(whatLine, firstOf(t.rest)); what != "" {
		message += ": " + what
	}
	return Exception{Message: message, Uncaught: true}
}

var (
	assertion = regexp.MustCompile(`(\S+:\d+): .*: (Assertion .* failed)`)
	sanitizer = regexp.MustCompile(`SUMMARY: (AddressSanitizer: [\w-]+)(?: (\S+\.\w+:\d+))?`)
)

// readAssertion reads a line of C or C++ such as
//
//	node: node.cpp:42: void accept(): Assertion `ballot > 0' failed.
func readAssertion(t trace) Exception {
	m := assertion.FindStringSubmatch(t.first)
	if m == nil {
		return Exception{}
	}
	return Exception{Message: m[2], Place: m[1], Uncaught: true}
}

// readSanitizer reads a line such as
//
//	SUMMARY: AddressSanitizer: heap-use-after-free node.cpp:42 in accept()
func readSanitizer(t trace) Exception {
	m := sanitizer.FindStringSubmatch(t.first)
	if m == nil {
		return Exception{}
	}
	return Exception{Message: m[1], Place: m[2], Uncaught: true}
}
