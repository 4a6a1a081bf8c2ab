package crashlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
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

// Last returns the last line of an output that speaks of an error, or else its last line.
func Last(output string) (last string) {
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		line = strings.TrimSpace(line)
		isStackFrame := strings.HasPrefix(line, "at ")
		if strings.HasPrefix(line, "panic:") || errorWords.MatchString(line) && !isStackFrame {
			return line
		}
		last = cmp.Or(last, line)
	}
	return cmp.Or(last, "no output")
}
