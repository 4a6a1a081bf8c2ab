package escape

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

// sequence matches the colours, movements and titles of a terminal. In tmux and on the Linux console, `tput sgr0`
// ends with the character 0x0f.
var sequence = regexp.MustCompile(`\x1b(?:\[[0-?]*[ -/]*[@-~]\x0f?|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()][A-Z0-9]|[=>78cDEHM])`)

// StripColours returns text without the escape sequences of terminals.
func StripColours(text string) string {
	if !strings.Contains(text, "\x1b") {
		return text
	}
	return sequence.ReplaceAllString(text, "")
}

// Shown is Strip, but also keeps only the last version of a line that was drawn again, such as a progress bar.
func Shown(text string) string {
	lines := strings.Split(StripColours(text), "\n")
	for i, line := range lines {
		line = strings.TrimRight(line, "\r")
		lines[i] = line[strings.LastIndexByte(line, '\r')+1:]
	}
	return strings.Join(lines, "\n")
}
