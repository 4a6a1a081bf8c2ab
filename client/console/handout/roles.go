package handout

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
)

// role matches a name such as c1.leader as the argument of a command.
var role = regexp.MustCompile(`(?i)[\w-]+\.(leader|follower\d*s?)\b`)

// nameNodes replaces the roles of F and R in the lines of a checked test set by the nodes that it assumes. A console knows
// no roles, and paxbank does not know its leaders.
func nameNodes(file *testset.File, lines []string) {
	for i := range file.Sets {
		for _, c := range file.Sets[i].Commands {
			if c.Role && c.Node != "" && role.MatchString(lines[c.Line-1]) {
				line := &lines[c.Line-1]
				*line = strings.Replace(*line, role.FindString(*line), c.Node, 1)
			}
		}
	}
}
