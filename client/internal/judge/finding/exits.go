package finding

import (
	"fmt"
	"strings"

	"paxbank/client/record"
)

// KilledAtLimit reports whether a process was ended by its sandbox. A record has only the words of its end, and only
// the sandbox begins them so.
func KilledAtLimit(how string) bool { return strings.HasPrefix(how, "killed: ") }

// ExitMessage says how a console has ended in a set.
func ExitMessage(c *record.Console) string {
	if KilledAtLimit(c.Exit) {
		return fmt.Sprintf("the program exceeded a limit that all its processes share (%s)", c.Exit)
	}
	return c.ExitMessage()
}

// NodeExitMessage says how the process of a node has ended in a set.
func NodeExitMessage(id, how string) string {
	what := fmt.Sprintf("exited on its own (%s), but a node must run until it is stopped", how)
	if KilledAtLimit(how) {
		what = fmt.Sprintf("exceeded a limit (%s)", how)
	}
	return fmt.Sprintf("the process of node %s %s; its output is in nodes/%s.log", id, what, id)
}
