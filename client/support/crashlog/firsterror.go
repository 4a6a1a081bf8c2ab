package crashlog

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

// forms are the ways in which tools report an error for certain. The groups of a pattern are the lines to show.
var forms = []*regexp.Regexp{
	// gcc, clang, javac, tsc: "Bank.java:12: error: cannot find symbol", and three lines below "symbol: class Node"
	form(`^[ \t]*(\S+\.\w+[:(]\d+[\d:,)]* (?:- )?(?:fatal )?error\b.*)(?:\n.*\n.*\n +(symbol:.*))?`),
	// Go, protoc and Kotlin name the column, and need not say "error": "peer.proto:16:23: Expected type name."
	form(`^(?:vet: |e: )?(\S+\.(?:go|proto|kt):\d+:\d+:? (?:[^wW ]|[wW][^a]).*)`),
	// javac in Maven: "[ERROR] /src/Bank.java:[12,5] cannot find symbol"
	form(`^\[ERROR\] (\S+\.\w+:\[\d+.*)(?:\n(?:\[ERROR\])? +(symbol:.*))?`),
	// rustc: "error[E0425]: cannot find value", and below it " --> src/main.rs:3:5"
	form(`^(error(?:\[E\d+\])?: .*)\n *(--> .*)`),
	// linkers: "bank.cpp:(.text+0x1d): undefined reference to `pthread_create'", "/usr/bin/ld: cannot find -lgrpc++"
	form(`^(.*(?:undefined reference to|multiple definition of|\bld: cannot find|\bld(?:\.\w+)?: error).*)`),
	// Python names the innermost call last: `File "bank.py", line 3`, that line, and "KeyError: 7"
	form(`^ +(File ".*", line \d+).*\n(?:    .*\n|\n)*([\w.]+(?:Error|Exception)\b.*)`),
	// Java: `Exception in thread "main" java.net.BindException: …`, and below it the innermost call
	form(`^(Exception in thread .*)(?:\n\s+(at .*))?`),
	// Go and Node.js: "panic: index out of range", "Error: Cannot find module 'ws'"
	form(`^((?:panic|fatal error|\w*Error(?: \[\w+\])?): .*)`),
}

// harmless matches a line that only seems to speak of an error: "INFO error count: 0", "finished with no errors".
var harmless = regexp.MustCompile(`(?m)^.*(?:\b(?:INFO|DEBUG|TRACE)\b|(?i:\b(?:0|no) (?:error|failure)|(?:errors?|failures?|count)[:=] ?0\b)).*\n`)

func form(pattern string) *regexp.Regexp { return regexp.MustCompile("(?m)" + pattern) }

// FirstError returns the first error of an output that has no colours. If no tool has reported one for certain, it returns
// the KeyLines of the lines that are not harmless. It returns nil for an empty output.
func FirstError(output string) []string {
	if strings.TrimSpace(output) == "" {
		return nil
	}

	// The last line stays in any case, so that there is something to show.
	lines := KeyLines(harmless.ReplaceAllString(strings.TrimSpace(output), ""))
	earliest := len(output)
	for _, form := range forms {
		if at := form.FindStringIndex(output); at != nil && at[0] < earliest {
			groups := form.FindStringSubmatch(output[at[0]:])[1:]
			lines, earliest = strings.Split(strings.TrimSpace(strings.Join(groups, "\n")), "\n"), at[0]
		}
	}
	return append(lines, innermostCause(output[earliest:])...)
}

var (
	// javaTrace matches an uncaught exception with all its calls and causes.
	javaTrace = regexp.MustCompile(`\AException in thread .*(?:\n(?:\s.*|Caused by: .*))*`)
	javaCause = regexp.MustCompile(`(?m)^Caused by: .*`)
)

// innermostCause returns the last cause of the exception with which a text begins, or nil. The outer ones only wrap it.
func innermostCause(text string) []string {
	causes := javaCause.FindAllString(javaTrace.FindString(text), -1)
	return causes[max(0, len(causes)-1):]
}
