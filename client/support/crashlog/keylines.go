package crashlog

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

var (
	// boilerplate matches what build tools print around every failure.
	boilerplate = regexp.MustCompile(`^(make(\[\d+\])?: (\*\*\* \[|Leaving)|collect2:|\[(INFO|WARNING)\]|\[ERROR\]( *$| (COMPILATION|To see|Re-run|For more|\[Help|After correcting|  +mvn))` +
		`|FAILURE:|BUILD FAILED|> (Task|Run with|Get more)|\* (Try|What went|Where)|\d+ actionable|npm (error|ERR!) (A complete|Log files|You can rerun)|(?i:warning)|[\W_]*$)`)
	errorWords = regexp.MustCompile(`(?i)error|fail|fatal|cannot|could not|unable|not found|no such|exception|denied`)
)

// KeyLines returns the first error of an output with its continuation, and the last line. It is never empty.
// The names of groups of failed builds, which staff have written into their overrides, are hashes of these lines.
func KeyLines(output string) []string {
	if _, failure, isGradle := strings.Cut(output, "* What went wrong:\n"); isGradle && strings.TrimSpace(failure) != "" {
		output = failure // its greeting may speak of errors too
	}
	var lines []string
	for line := range strings.Lines(output) {
		if line = strings.TrimSpace(line); !boilerplate.MatchString(line) {
			lines = append(lines, line)
		}
	}
	if lines == nil { // it is all that there is to compare
		return strings.Split(strings.TrimSpace(output), "\n")[:1]
	}
	first := slices.IndexFunc(lines, errorWords.MatchString)
	if first < 0 {
		return lines[len(lines)-1:]
	}
	end := first + 1
	for end < len(lines) && (strings.HasPrefix(lines[end], ">") || strings.HasSuffix(lines[end-1], ":")) {
		end++
	}
	if end == len(lines) {
		return lines[first:]
	}
	return append(lines[first:end:end], lines[len(lines)-1])
}

// Mentioned reports whether a text speaks of an error.
func Mentioned(text string) bool {
	return errorWords.MatchString(text) || strings.Contains(text, "panic")
}

var (
	// logTime matches the time with which loggers begin a line: "2027/01/05 13:38:06 ", "[13:38:06.120] ",
	// "time=2027-01-05T13:38:06Z ".
	logTime = regexp.MustCompile(`(?:time=)?["\[]?\b(?:\d{4}[/-]\d\d[/-]\d\d[ T])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?["\]]?\s+(?:- )?`)
	// goFatal matches a line of Go's package log at the end of an output, as log.Fatal leaves it. go run adds the status.
	goFatal = regexp.MustCompile(`(.*\d{4}/\d\d/\d\d \d\d:\d\d:\d\d.*)(?:\s+exit status 1)?\s*$`)
)

// Last returns the line with which a program has most likely ended, without the time at which it was logged. That is the
// message of log.Fatal, or the last line that speaks of an error, or else the last line.
func Last(output string) string {
	line := cmp.Or(group(goFatal, output), lastError(output))
	return cmp.Or(strings.TrimSpace(logTime.ReplaceAllString(line, "")), "no output")
}

// lastError returns the last line of an output that speaks of an error, or else its last line.
func lastError(output string) (last string) {
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		line = strings.TrimSpace(line)
		isStackFrame := strings.HasPrefix(line, "at ")
		namesError := errorWords.MatchString(line) && !isStackFrame
		if strings.HasPrefix(line, "panic:") || namesError {
			return line
		}
		last = cmp.Or(last, line)
	}
	return last
}

// fatal matches a complaint that ends a program. What follows it is its trace, or comes from a launcher.
var fatal = regexp.MustCompile(`^(?:panic|fatal error|Exception in thread "main")`)

// Supersedes reports whether the last line of an output is an error of its own, with which the program has ended after
// it had survived an earlier complaint.
func Supersedes(last, complaint string) bool {
	inTrace := strings.TrimLeft(last, " \t") != last || strings.Contains(last, strings.TrimSuffix(complaint, "…"))
	if inTrace || fatal.MatchString(complaint) || boilerplate.MatchString(last) {
		return false
	}
	return goFatal.MatchString(last) || errorWords.MatchString(last)
}
