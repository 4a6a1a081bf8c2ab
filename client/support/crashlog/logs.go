package crashlog

import (
	"iter"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/escape"
)

// logName tells a log from the files in which a bank keeps its state.
var logName = regexp.MustCompile(`(?i)log|\.(?:out|err)$|error|debug`)

// endOfLog is how many lines of a log count. The others may be from earlier runs.
const endOfLog = 25

// InLogs takes the names and texts of the files that a failed program has written. It returns the log that most likely
// says why, and its lines that do; or no lines.
func InLogs(files iter.Seq2[string, string]) (log string, lines []string) {
	for name, text := range files {
		if !logName.MatchString(name) {
			continue
		}
		all := strings.Split(strings.TrimSpace(escape.Shown(text)), "\n")
		found := FirstError(strings.Join(all[max(0, len(all)-endOfLog):], "\n"))
		if Weight(found) > Weight(lines) {
			log, lines = name, found
		}
	}
	return log, lines
}

// Weight is 2 for lines that speak of an error, 1 for others, and 0 for none.
func Weight(lines []string) int {
	if Mentioned(strings.Join(lines, "\n")) {
		return 2
	}
	return min(len(lines), 1)
}
