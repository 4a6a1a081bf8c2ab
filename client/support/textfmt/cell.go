package textfmt

import (
	"strings"

	"paxbank/client/support/escape"
)

// Cell returns untrusted text for a spreadsheet. Text that would be a formula gets a
// quote in front.
func Cell(text string) string {
	text = escape.Text(text)
	if text != "" && strings.ContainsRune("=+-@\t", rune(text[0])) {
		return "'" + text
	}
	return text
}
