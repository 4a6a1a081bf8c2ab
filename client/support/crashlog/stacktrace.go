package crashlog

import (
	"iter"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/textfmt"
)

// Exception is an exception, a panic or a failed assertion.
type Exception struct {
	Message string
	// Place is the innermost line of the program's own code, such as "bank.py:12", or "" if none was printed.
	Place string
	// Uncaught: the text shows that nothing has handled it. Otherwise the program may only have logged it.
	Uncaught bool
}

const (
	// maxTraceLines is how far a trace is followed. Runtimes shorten a deep recursion themselves.
	maxTraceLines = 200
	// linesBefore is how much is read above a trace. Node.js prints the place, the source and the message there.
	linesBefore = 6
	// maxLine leaves out lines that are data, and keeps the search quick.
	maxLine = 2000
	// maxMessage is the number of characters that fit a headline.
	maxMessage = 160
	// maxExceptions bounds the work for a program that logs one for every request.
	maxExceptions = 1000
)

// Exceptions returns the exceptions of a text in their order.
func Exceptions(text string) (all []Exception) {
	for _, e := range exceptionsIn(splitLines(text)) {
		if all = append(all, e); len(all) == maxExceptions {
			break
		}
	}
	return all
}

// headline matches a line that names a panic or an exception, with or without a trace. A recovered panic is often
// logged behind a name or a time.
var headline = regexp.MustCompile(`^((\S+ ){0,3}panic: |fatal error: |Exception in thread |(Caused by: |Uncaught )?[\w.]*(Error|Exception)\b)`)

// Complaints returns, by the number of its line from 0, each exception of a text and each line that names one without a
// trace. Unlike an exception, such a line may be the program's own message, so it is only fit for quoting.
func Complaints(text string) map[int]string {
	lines := splitLines(text)
	byLine := map[int]string{}
	for line, e := range exceptionsIn(lines) {
		if anyFrame.MatchString(lines[line]) {
			line-- // Java and Node.js print the message above the first frame
		}
		byLine[line] = e.Message
	}
	for i, line := range lines {
		if headline.MatchString(line) {
			byLine[i] = strings.TrimSpace(line)
		}
	}
	return byLine
}

// groupMargin is what Python prints before each line of a group of exceptions, such as that of an asyncio.TaskGroup.
var groupMargin = regexp.MustCompile(`(?m)^ +\| `)

// splitLines returns the lines of a text without such margins.
func splitLines(text string) []string {
	if strings.Contains(text, " | ") {
		text = groupMargin.ReplaceAllString(text, "")
	}
	return strings.Split(strings.ReplaceAll(text, "\r", ""), "\n")
}

// exceptionsIn yields each exception with the line at which it is recognised.
func exceptionsIn(lines []string) iter.Seq2[int, Exception] {
	return func(yield func(int, Exception) bool) {
		for i := range lines {
			if e := exceptionAt(lines, i); e.Message != "" && !yield(i, e) {
				return
			}
		}
	}
}

// exceptionAt returns the exception that is recognised at a line. It has no message if there is none.
func exceptionAt(lines []string, i int) Exception {
	for _, r := range runtimes {
		if len(lines[i]) > maxLine || !strings.Contains(lines[i], r.mark) {
			continue
		}
		t := trace{before: lines[max(0, i-linesBefore):i], first: lines[i], rest: lines[i+1 : min(len(lines), i+maxTraceLines)]}
		if e := r.read(t); e.Message != "" {
			e.Message = textfmt.Cut(strings.Join(strings.Fields(e.Message), " "), maxMessage)
			return e
		}
	}
	return Exception{}
}

// Likeliest returns the exception that most likely explains why a running program has gone wrong: the first uncaught
// one, since later ones often follow from it, or else the latest. all must not be empty.
func Likeliest(all []Exception) Exception {
	if i := slices.IndexFunc(all, func(e Exception) bool { return e.Uncaught }); i >= 0 {
		return all[i]
	}
	return all[len(all)-1]
}

// String returns the message with its place.
func (e Exception) String() string {
	if e.Place == "" {
		return e.Message
	}
	return e.Message + " (at " + e.Place + ")"
}

// ShortPlace returns the place without its directory.
func (e Exception) ShortPlace() string { return baseName(e.Place) }

// trace is the output around a line that may belong to an exception.
type trace struct {
	before []string
	first  string
	rest   []string
}

// previous returns the line before the first, or "".
func (t trace) previous() string {
	if len(t.before) == 0 {
		return ""
	}
	return t.before[len(t.before)-1]
}

// ownPlaces returns the places of those frames that are not in a library. frame has the groups file and line.
func ownPlaces(lines []string, frame, library *regexp.Regexp) (places []string) {
	for _, line := range lines {
		if m := frame.FindStringSubmatch(line); m != nil && !library.MatchString(line) {
			places = append(places, m[1]+":"+m[2])
		}
	}
	return places
}

// leading returns the lines up to the first that does not match.
func leading(lines []string, pattern *regexp.Regexp) []string {
	end := slices.IndexFunc(lines, func(line string) bool { return !pattern.MatchString(line) })
	if end < 0 {
		return lines
	}
	return lines[:end]
}

func firstOf(texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	return texts[0]
}

// group returns the first group of a pattern in a line, or "".
func group(pattern *regexp.Regexp, line string) string {
	if m := pattern.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	return ""
}
