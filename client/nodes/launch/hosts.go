package launch

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"time"

	"paxbank/client/support/escape"
	"paxbank/client/support/shell"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
)

// hostTimeout bounds one command of Hosts.
const hostTimeout = time.Minute

// Hosts stops and starts nodes that run on other machines, by a command of the user such as
// "ssh {host} systemctl {action} paxbank@{id}". action is stop or start.
type Hosts struct {
	command []string
	nodes   map[string]topology.Node
	access  *auth.Access
}

// ParseFaultCommand splits a --fault-cmd and checks its placeholders and that its program exists.
func ParseFaultCommand(line string) ([]string, error) {
	words, err := shell.Argv(line)
	switch {
	case err != nil:
		return nil, err
	case !strings.Contains(line, "{action}"):
		return nil, fmt.Errorf("{action} is missing, which is stop or start: 'ssh {host} systemctl {action} paxbank'")
	case !strings.Contains(line, "{host}") && !strings.Contains(line, "{id}"):
		return nil, fmt.Errorf("neither {host} nor {id} says which node it is for: 'ssh {host} systemctl {action} paxbank'")
	}
	return words, shell.LookUp(words)
}

// NewHosts returns the nodes of a topology with addresses. command is from ParseFaultCommand.
func NewHosts(command []string, t *topology.Topology, access *auth.Access) *Hosts {
	h := &Hosts{command: command, nodes: map[string]topology.Node{}, access: access}
	for _, n := range t.Nodes() {
		h.nodes[n.ID] = n
	}
	return h
}

// Kill stops a node, and returns when the command has ended.
func (h *Hosts) Kill(id string) error { return h.run(context.Background(), id, "stop") }

// Restart starts a node again, and returns its address once it serves Control.Status.
func (h *Hosts) Restart(ctx context.Context, id string) (address string, err error) {
	if err := h.run(ctx, id, "start"); err != nil {
		return "", err
	}
	address = h.nodes[id].Address
	if err := awaitReady(ctx, address, h.access.DialOptions(id), nil, DefaultReadyTimeout); err != nil {
		return "", fmt.Errorf("node %s on %s was started and is not ready: %w", id, address, err)
	}
	return address, nil
}

// Ended returns nothing: nobody tells which nodes have ended by themselves.
func (h *Hosts) Ended() map[string]string { return nil }

func (h *Hosts) run(ctx context.Context, id, action string) error {
	ctx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	host, _, err := net.SplitHostPort(h.nodes[id].Address)
	if err != nil {
		host = h.nodes[id].Address
	}
	args := shell.Fill(h.command, map[string]string{"{id}": id, "{host}": host, "{action}": action})
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		err = fmt.Errorf("it did not end within %s", hostTimeout)
	}
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(args, " "), err, escape.Text(strings.TrimSpace(escape.Shown(string(out)))))
	}
	return nil
}
