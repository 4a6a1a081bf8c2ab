package transcript

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/client/testset"
)

// readMark finds what FileOf has written for a read.
var readMark = regexp.MustCompile(`(\w+)\W+\w+\W+-7777\b`)

// FileOf is File with another set in place of the calibration's. Its reads get the row of a transfer, with the
// item alone, so the course's test set need not have any.
func (c *Calibration) FileOf(d *Console, set *testset.Set) []byte {
	other, commands := *c, slices.Clone(set.Commands)
	for i, command := range commands {
		if command.Kind == testset.Read {
			commands[i] = testset.Command{Kind: testset.Transfer, From: command.Item, To: command.Item, Amount: -7777}
		}
	}
	other.Sets = []testset.Set{{Number: 1, Commands: commands}}
	var out strings.Builder
	for line := range strings.Lines(string(other.File(d))) {
		out.WriteString(readMark.ReplaceAllString(line, "$1"))
	}
	return []byte(out.String())
}
