package judge

import (
	"fmt"
	"strings"

	"paxbank/client/record"
)

// killedAtLimit reports whether a process was ended by its sandbox. A record has only the words of its end, and only
// the sandbox begins them so.
func killedAtLimit(how string) bool { return strings.HasPrefix(how, "killed: ") }

// exitMessage says how a console has ended in a set.
func exitMessage(c *record.Console) string {
	if killedAtLimit(c.Exit) {
		return fmt.Sprintf("the program exceeded a limit that all its processes share (%s)", c.Exit)
	}
	return c.ExitMessage()
}

// nodeExitMessage says how the process of a node has ended in a set.
func nodeExitMessage(id, how string) string {
	what := fmt.Sprintf("exited on its own (%s), but a node must run until it is stopped", how)
	if killedAtLimit(how) {
		what = fmt.Sprintf("exceeded a limit (%s)", how)
	}
	return fmt.Sprintf("the process of node %s %s; its output is in nodes/%s.log", id, what, id)
}
