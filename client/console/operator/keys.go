package operator

import (
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"
)

// keyGap is the time between two keys that are no text. A menu changes the terminal's mode for each one, which drops
// what was typed ahead.
const keyGap = 60 * time.Millisecond

// keys has what the keys send that a description names. Escape is last, since the arrows begin with it.
var keys = []struct{ name, usual, application string }{
	{"{up}", "\x1b[A", "\x1bOA"},
	{"{down}", "\x1b[B", "\x1bOB"},
	{"{right}", "\x1b[C", "\x1bOC"},
	{"{left}", "\x1b[D", "\x1bOD"},
	{"{tab}", "\t", "\t"},
	{"{escape}", "\x1b", "\x1b"},
}

// withKeyNames returns a line that a person has typed as a description has it.
func withKeyNames(line string) string {
	for _, k := range keys {
		line = strings.NewReplacer(k.usual, k.name, k.application, k.name).Replace(line)
	}
	return line
}

var hasArrow = regexp.MustCompile(`\{(?:up|down|right|left)\}`).MatchString

// cutKey returns what is sent for a line up to its first named key, and the rest. sent is "" if it has none.
func cutKey(line string, application bool) (sent, rest string) {
	first := len(line)
	rest = line
	for _, k := range keys {
		before, after, found := strings.Cut(line, k.name)
		if !found || len(before) >= first {
			continue
		}
		first, sent, rest = len(before), before+k.usual, after
		if application {
			sent = before + k.application
		}
	}
	return sent, rest
}
