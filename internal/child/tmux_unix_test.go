//go:build unix

package child

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestOnlyTheTmuxSessionsOfAFamilyEnd(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tmux")
	for name, c := range map[string]struct {
		config      string
		userIsFirst bool
		joins       bool // somebody else opens a window in the node's session
		want        []string
	}{
		"a member starts the server": {want: []string{"essay", "other-node"}},
		"the user starts the server": {userIsFirst: true, want: []string{"essay", "other-node"}},
		"a window is added":          {joins: true, want: []string{"essay", "node", "other-node"}},
		"windows count from 1":       {config: "set -g base-index 1", want: []string{"essay", "other-node"}},
		"nothing tells them apart":   {config: "set -g update-environment DISPLAY", want: []string{"essay", "files", "node", "other-node"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir, err := os.MkdirTemp("", "tmux") // the path of a socket must be short
			if err != nil {
				t.Fatal(err)
			}
			defer os.RemoveAll(dir)
			testenv.WriteFiles(t, dir, map[string]string{"config": c.config + "\n"})
			tmux := "tmux -f config -S " + filepath.Join(dir, "socket") + " "
			defer testenv.Try(t, dir, "sh", "-c", tmux+"kill-server")

			// The script returns once the pane runs its command.
			open := func(session string) string {
				return tmux + "new-session -d -s " + session + " '" + tmux + "wait-for -S " + session + "; exec sleep 60' && " +
					tmux + "wait-for " + session
			}
			startNode := func(script string) *Process {
				cmd := exec.Command("sh", "-c", script)
				cmd.Dir = dir
				p := New(cmd)
				if err := p.StartBound(); err != nil {
					t.Fatal(err)
				}
				t.Cleanup(p.Kill)
				if err := cmd.Wait(); err != nil {
					t.Fatal(err)
				}
				return p
			}

			if c.userIsFirst {
				testenv.Run(t, dir, "sh", "-c", open("essay"))
			}
			node := startNode(open("node") + " && " + open("files"))
			startNode(open("other-node"))
			if !c.userIsFirst {
				testenv.Run(t, dir, "sh", "-c", open("essay"))
			}
			if c.joins {
				window := tmux + "new-window -d -t node: '" + tmux + "wait-for -S joined; exec sleep 60' && " + tmux + "wait-for joined"
				testenv.Run(t, dir, "sh", "-c", window)
			}
			panes := testenv.Run(t, dir, "sh", "-c", tmux+"list-panes -a -F '#{session_name} #{pane_pid}'")

			node.Kill()
			var left []string
			for pane := range strings.Lines(panes) {
				session, pid, _ := strings.Cut(strings.TrimSpace(pane), " ")
				runs := func(p listed) bool { return strconv.Itoa(p.pid) == pid && !p.ended && !p.stopped }
				if slices.ContainsFunc(listProcesses(), runs) {
					left = append(left, session)
				}
			}
			if !slices.Equal(left, c.want) {
				t.Errorf("%q are left, want %q", left, c.want)
			}
		})
	}
}
