package describe

import (
	"fmt"

	"paxbank/client/console/supervisor"
	"paxbank/client/support/textfmt"
)

// Bank is what processes and ports show of a bank's nodes.
type Bank struct {
	// Seen is the number of nodes that may have come up.
	Seen int
	// Ports is the number of those on which any program listens, and Listeners the number of processes that do.
	Ports, Listeners int
	nodes            int
	// Sight says what was seen, as in "the programs listen on 1 port".
	Sight string
}

func (b Bank) isUp() bool { return b.Seen >= b.nodes }

// bankOf takes the endpoints of each step, and those of all programs, which include what a launch script has left.
func bankOf(steps []step, nodes int, endpointsOf func(step int) supervisor.Endpoints, all supervisor.Endpoints) Bank {
	count := map[kind]int{}
	var missing []string
	for i, s := range steps {
		count[s.kind]++
		// The servers behind a relay have no ports of their own, but they have connections.
		if s.kind == server && endpointsOf(i) == (supervisor.Endpoints{}) {
			missing = append(missing, s.name)
		}
	}

	b := Bank{Ports: all.Ports, Listeners: all.Listeners, nodes: nodes}
	switch own := endpointsOf(clientIn(steps)); {
	case !supervisor.KnowsPorts:
		b.Seen, b.Sight = count[server], fmt.Sprintf("%d servers run (this system shows no ports)", count[server])
	case count[server] > 0:
		b.Seen = count[server] - len(missing)
		b.Sight = fmt.Sprintf("%d of the %d servers came up", b.Seen, count[server]) +
			textfmt.If(missing != nil, " (not %s)", textfmt.List(missing, textfmt.MaxNamed))
	case count[further] > 0 && own.Ports > 0: // a client may have a port for each of its accounts
		b.Seen = all.Ports - own.Ports + all.Connected
		b.Sight = fmt.Sprintf("%s (the client on %d of them)", portsListen(all.Ports), own.Ports)
	default:
		b.Seen, b.Sight = all.Ports+all.Connected, portsListen(all.Ports)
	}
	return b
}

func portsListen(n int) string { return "the programs listen on " + textfmt.Count(n, "port") }
