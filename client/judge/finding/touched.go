package finding

import (
	"fmt"

	"paxbank/client/support/textfmt"
)

// Touched returns the end of a sentence that lists the lines which change an item: "; touched by lines 3, 5", or "; no
// transfer of the set touches it".
func Touched(lines []int) string {
	switch len(lines) {
	case 0:
		return "; no transfer of the set touches it"
	case 1:
		return fmt.Sprintf("; touched by line %d", lines[0])
	}
	return "; touched by lines " + textfmt.List(lines, textfmt.MaxNamed)
}
