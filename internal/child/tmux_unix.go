//go:build unix

package child

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"
)

// One tmux server has all sessions of a user, and the first command that needs it starts it. If that command is a
// member of a family, every later session descends from the family and inherits its variables. So the server is never a
// member, and a pane is one only if a member has opened a session with it.
// The server ends by itself with its last session.

// clientVariable is one of the few that a tmux session takes from the command which opens it, and not from the server.
// Programs read only the number at its beginning, which names the window of a terminal.
const clientVariable = "WINDOWID"

// tmuxTimeout bounds a question to a tmux server, which may be suspended.
const tmuxTimeout = 2 * time.Second

// tmuxValue splits the variable TMUX into the server's socket and the number of the session.
var tmuxValue = regexp.MustCompile(`^(.+),[0-9]+,([0-9]+)$`)

func (p listed) isTmuxServer() bool { return strings.HasPrefix(p.name, "tmux") && p.session == p.pid }

// Unshared returns the processes that are neither a tmux server nor below one. Parents come before their
// children in pids.
func Unshared(pids []int) []int {
	byID := map[int]listed{}
	for _, p := range processes.current().all {
		byID[p.pid] = p
	}

	shared := map[int]bool{}
	for _, pid := range pids {
		p, isListed := byID[pid]
		shared[pid] = isListed && (p.isTmuxServer() || shared[p.parent])
	}
	return slices.DeleteFunc(slices.Clone(pids), func(pid int) bool { return shared[pid] })
}

// clientMark returns clientVariable of an environment with one more mark.
func clientMark(environment []string, mark string) string {
	return clientVariable + "=" + strings.TrimSpace(valueIn(environment, clientVariable)+" "+mark)
}

// isInOtherPane reports whether an environment comes from a pane of tmux in which this process does not run.
func isInOtherPane(environment []string) bool {
	return slices.ContainsFunc([]string{"TMUX", "TMUX_PANE"}, func(name string) bool {
		value := valueIn(environment, name)
		return value != "" && value != os.Getenv(name)
	})
}

// hasOpenedPane reports whether an environment comes from the pane with which a member has opened a session. Later
// panes of that session inherit the mark too, even those that a user opens. REQUIRES: f.mu is held.
func (f *Family) hasOpenedPane(environment []string) bool {
	if !strings.Contains(valueIn(environment, clientVariable), f.mark) {
		return false
	}

	session := valueIn(environment, "TMUX")
	if _, asked := f.firstPanes[session]; !asked {
		if f.firstPanes == nil {
			f.firstPanes = map[string]string{}
		}
		f.firstPanes[session] = firstPane(session)
	}
	first := f.firstPanes[session]
	return first != "" && first == valueIn(environment, "TMUX_PANE")
}

// isFirstPane is a filter of tmux for the pane with the first number in the window with the first number.
const isFirstPane = "#{&&:#{==:#{window_index},#{base-index}},#{==:#{pane_index},#{pane-base-index}}}"

// firstPane returns the ID of the first pane of the session that a value of TMUX names. It returns "" unless the
// session has its own clientVariable. The option update-environment can prevent that, and the session then has the
// server's value, no matter who opens it.
func firstPane(session string) string {
	parts := tmuxValue.FindStringSubmatch(session)
	if parts == nil {
		return ""
	}
	socket, target := parts[1], "$"+parts[2]

	ctx, cancel := context.WithTimeout(context.Background(), tmuxTimeout)
	defer cancel()
	if exec.CommandContext(ctx, "tmux", "-S", socket, "show-environment", "-t", target, clientVariable).Run() != nil {
		return ""
	}
	list := exec.CommandContext(ctx, "tmux", "-S", socket, "list-panes", "-s", "-t", target, "-f", isFirstPane, "-F", "#{pane_id}")
	pane, _ := list.Output() // without an answer, all panes stay
	return strings.TrimSpace(string(pane))
}

// valueIn returns the value of a variable, or "".
func valueIn(environment []string, name string) string {
	for _, variable := range environment {
		if value, found := strings.CutPrefix(variable, name+"="); found {
			return value
		}
	}
	return ""
}
