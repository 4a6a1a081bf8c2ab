//go:build unix

package child

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"
)

// One tmux server has all sessions of a user, and the first command that needs it starts it. If that command is a
// member of a family, every later session descends from the family and inherits its variables. So the server is never a
// member, and a session is one only if a member has opened it. The server ends by itself with its last session.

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

// hasOpenedPane reports whether an environment comes from a session that a member has opened. REQUIRES: f.mu is held.
func (f *Family) hasOpenedPane(environment []string) bool {
	if !strings.Contains(valueIn(environment, clientVariable), f.mark) {
		return false
	}

	session := valueIn(environment, "TMUX")
	if _, asked := f.tmuxSessions[session]; !asked {
		if f.tmuxSessions == nil {
			f.tmuxSessions = map[string]bool{}
		}
		f.tmuxSessions[session] = takesFromClients(session)
	}
	return f.tmuxSessions[session]
}

// takesFromClients reports whether the session that a value of TMUX names has its own clientVariable. The option
// update-environment can prevent that. The session then has the server's value, whoever has opened it.
func takesFromClients(session string) bool {
	parts := tmuxValue.FindStringSubmatch(session)
	if parts == nil {
		return false
	}

	ctx, cancel := context.WithTimeout(context.Background(), tmuxTimeout)
	defer cancel()
	return exec.CommandContext(ctx, "tmux", "-S", parts[1], "show-environment", "-t", "$"+parts[2], clientVariable).Run() == nil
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
