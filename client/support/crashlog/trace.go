package crashlog

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Trace is what a runtime has printed about the place of an exception.
type Trace struct {
	// Frames are the calls in the program's own files, innermost first: "node.js:42 Node.apply".
	Frames []string
	// Source is the innermost of these lines with the marks below it, if the runtime has quoted it.
	Source []string
}

// Place returns the innermost line of the program's own code, such as "node.js:42", or "".
func (t Trace) Place() string { return framePlace.FindString(firstOf(t.Frames)) }

var framePlace = regexp.MustCompile(`^.*?:\d+`)

// TraceAt returns the trace of the complaint in a line of a text, as Complaints numbers them.
func TraceAt(text string, line int) Trace {
	lines := splitLines(text)
	before, rest := lines[max(0, line-maxTraceLines):line], lines[line+1:min(len(lines), line+maxTraceLines)]

	if strings.Contains(lines[line], pythonTraceback) {
		return pythonTrace(leading(rest, indented))
	}
	if above := trailing(before, indented); slices.ContainsFunc(above, pythonFrame.MatchString) {
		return pythonTrace(above)
	}
	if m := rustPanic.FindStringSubmatch(lines[line]); m != nil {
		return Trace{Frames: []string{baseName(m[2])}}
	}
	if goMessage.MatchString(lines[line]) {
		return Trace{Frames: ownFrames(firstGoroutine(rest))}
	}

	t := Trace{Frames: ownFrames(framesIn(leading(rest, indented)))}
	if at, source := nodeSource(before); at.isOwn {
		t.Source = source
		if t.Place() != at.String() { // a SyntaxError has no frame there
			t.Frames = slices.Insert(t.Frames, 0, at.String())
		}
	}
	return t
}

var (
	indented = regexp.MustCompile(`^\s+\S`)
	// marks matches the line with which a runtime points into the source above it.
	marks = regexp.MustCompile(`^\s*[~^]+\s*$`)
)

// pythonTrace reads the lines between "Traceback" and the message.
func pythonTrace(lines []string) (t Trace) {
	frames := framesIn(lines)
	slices.Reverse(frames)
	t.Frames = ownFrames(frames)

	for i := range lines {
		if f, ok := frameAt(lines, i); ok && f.isOwn {
			t.Source = nil
			if i+2 < len(lines) && marks.MatchString(lines[i+2]) {
				t.Source = lines[i+1 : i+3]
			}
		}
	}
	return t
}

// firstGoroutine returns the frames of the goroutine that has panicked.
func firstGoroutine(lines []string) []frame {
	heading := slices.IndexFunc(lines[:min(len(lines), linesToGoroutine)], goRoutine.MatchString)
	if heading < 0 {
		return nil
	}
	t, _ := threadAt(lines[heading], lines[heading+1:])
	return t.frames
}

var nodePlace = regexp.MustCompile(`^(\S.*\.[cm]?[jt]s):(\d+)$`)

// nodeSource reads what Node.js prints above an uncaught exception, with or without an empty line after it:
//
//	file:///bank/node.js:42
//	  x.term;
//	    ^
func nodeSource(before []string) (at frame, source []string) {
	for len(before) > 0 && before[len(before)-1] == "" {
		before = before[:len(before)-1]
	}
	for _, quoted := range []int{2, 0} { // at the end of a file, there is nothing to quote
		if len(before) <= quoted {
			continue
		}
		place := before[len(before)-quoted-1]
		if m := nodePlace.FindStringSubmatch(place); m != nil {
			return frame{file: m[1], line: m[2], isOwn: !frameLibrary.MatchString(place)}, before[len(before)-quoted:]
		}
	}
	return frame{}, nil
}

// trailing returns the lines after the last that does not match.
func trailing(lines []string, pattern *regexp.Regexp) []string {
	start := len(lines)
	for start > 0 && pattern.MatchString(lines[start-1]) {
		start--
	}
	return lines[start:]
}

// traceLine matches the lines of a stack trace that are neither indented nor its message.
var traceLine = regexp.MustCompile(`^(?:goroutine \d+ .*\[|created by |\[signal |exit status \d+$|Node\.js v\d|[{}]$|During handling of the above|` +
	`The above exception was|note: run with|stack backtrace:)`)

// LastLines returns the last different lines of a text that are no part of a stack trace, in their order. Lines that
// differ only in their time are equal.
func LastLines(text string, most int) (last []string) {
	lines, complaints := splitLines(text), Complaints(text)
	seen := map[string]bool{"": true}
	for i, line := range slices.Backward(lines) {
		if len(last) == most {
			break
		}
		if _, isComplaint := complaints[i]; isComplaint || isInTrace(lines, i) {
			continue
		}
		if message := strings.TrimSpace(logTime.ReplaceAllString(line, "")); !seen[message] {
			seen[message] = true
			last = append(last, message)
		}
	}
	slices.Reverse(last)
	return last
}

func isInTrace(lines []string, i int) bool {
	line := lines[i]
	isAbove := func(distance int, pattern *regexp.Regexp) bool {
		return i+distance < len(lines) && pattern.MatchString(lines[i+distance])
	}
	isPythonMessage := i > 0 && indented.MatchString(lines[i-1]) && pythonMessage.MatchString(line)
	isSource := nodePlace.MatchString(line) || marks.MatchString(line) || isAbove(1, marks) || isAbove(2, marks)
	return indented.MatchString(line) || traceLine.MatchString(line) || isAbove(1, goFrame) || isPythonMessage || isSource
}
