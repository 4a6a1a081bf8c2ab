package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/escape"
)

// This file turns raw output into what a person would see and quote.

// Plain returns text without the escape sequences of terminals.
func Plain(text string) string { return escape.StripColours(text) }

// visible returns what a terminal shows of a line: the text after its last carriage return.
func visible(line string) string {
	line = strings.TrimRight(line, " \t\r\n")
	return line[strings.LastIndexByte(line, '\r')+1:]
}

// The end of an output is quoted in messages, so it has to fit on half a screen.
const (
	endLines = 12
	endBytes = 800
)

// End returns the last lines of a text that have something on them.
func End(text string) string {
	text = text[max(0, len(text)-4*endBytes):] // colours and blank lines take room too

	var lines []string
	for line := range strings.Lines(Plain(text)) {
		if line = visible(line); line != "" {
			lines = append(lines, line)
		}
	}
	lines = lines[max(0, len(lines)-endLines):]

	text = strings.ToValidUTF8(strings.Join(lines, "\n"), "")
	if cut := len(text) - endBytes; cut > 0 {
		text = "…" + strings.ToValidUTF8(text[cut:], "")
	}
	return text
}

// menuLine matches the rules, entries and titles of menus: "-----", "2) Print balances", "Main menu".
var menuLine = regexp.MustCompile(`(?i)^\W*$|^\W*\d{1,2}\s*[.):\]-]\s*\pL\D*$|\bmenu\b`)

// withoutPrompt returns the end of a text without the prompt and the menu above it.
func (c *Console) withoutPrompt(text string) string {
	text = text[max(0, len(text)-8*endBytes):] // what End looks at, and a menu of the same size
	lines := strings.Split(Plain(text), "\n")
	for i, line := range slices.Backward(lines) {
		isPrompt := i == len(lines)-1 && c.isPrompt(line)
		if !isPrompt && !menuLine.MatchString(line) {
			return strings.Join(lines[:i+1], "\n")
		}
	}
	return ""
}

// isPrompt reports whether a line has the prompt of the client or of a server.
func (c *Console) isPrompt(line string) bool {
	ofClient := c.Prompt != nil && c.Prompt.MatchString(line)
	return ofClient || c.Servers != nil && c.Servers.Prompt != nil && c.Servers.Prompt.MatchString(line)
}

// crashLine begins what a runtime prints when a program dies.
var crashLine = regexp.MustCompile(`(?m)(?:^|[>:] )(panic: |fatal error: |Traceback \(most recent call last\)|Exception in thread "main"|thread 'main' panicked|terminate called |Segmentation fault)`)

// Crash returns the line that says why a program died, or "" if the text shows no crash.
func Crash(text string) string {
	text = Plain(text)
	at := crashLine.FindStringSubmatchIndex(text)
	if at == nil {
		return ""
	}
	for line := range strings.Lines(text[at[2]:]) { // Python gives the reason after the stack
		if !strings.HasPrefix(line, "Traceback") && !strings.HasPrefix(line, " ") {
			return End(line[:min(len(line), maxQuoted)])
		}
	}
	return text[at[2]:at[3]]
}
