package operator

import (
	"fmt"
	"io"
	"strings"

	"paxbank/internal/topology"
)

// A person's line becomes part of the recording, and so of the description. One that cannot reach the process for which
// it was meant is refused before that.

// afterClientEnd says what a person can do with a session whose client has ended.
const afterClientEnd = "`@ restart` starts again, and Ctrl-D ends the session."

// deliver types a line that is not for paxbank, or says why it cannot.
func (r *recorder) deliver(line string) error {
	obstacle := r.obstacleTo(line)
	if obstacle == "" {
		return r.enter(withKeyNames(line), r.desk.Person)
	}
	r.mirror.screen.noteEnter()
	r.mirror.interrupt(func(out io.Writer) { fmt.Fprintln(out, "[paxbank] "+obstacle) })
	return nil
}

// obstacleTo says why a person's line is not typed, or returns "". A client that runs alone gets every line, since its
// own commands may begin with @.
func (r *recorder) obstacleTo(line string) string {
	if !r.desk.Person || !r.options.Console.HasProcesses() {
		return ""
	}
	process, _ := r.options.Console.Target(line)
	forClient := process == "" || process == "client"
	switch {
	case process == "" && strings.HasPrefix(line, "@"):
		return fmt.Sprintf("No process has that name. You can type to:\n  %s\n"+
			"To give the client a line that begins with @, put @client before it.", strings.Join(r.addresses(), ", "))
	case forClient && r.clientFailed():
		return "The client has ended.\n" + afterClientEnd
	}
	return ""
}

// addresses returns how the processes beside the client are addressed. The nodes are one entry.
func (r *recorder) addresses() (all []string) {
	for _, p := range r.options.Console.Processes {
		all = append(all, "@"+p.Name)
	}
	if nodes := topology.IDs(r.options.Topology.Nodes()); r.options.Console.Servers != nil {
		all = append(all, fmt.Sprintf("@%s to @%s", nodes[0], nodes[len(nodes)-1]))
	}
	return all
}
