package harness

import (
	"fmt"
	"strings"

	"paxbank/client/plan"
)

// tellProcessIDs lets a user attach a debugger. Nodes that paxbank has not started have no known process.
func (x *nodeSource) tellProcessIDs(set *plan.Set) {
	if x.Hooks.ProcessIDs == nil || x.bank.processes == nil {
		return
	}

	var ids []string
	for _, node := range set.Topology.Nodes() {
		if pid := x.bank.processes.PID(node.ID); pid != 0 {
			ids = append(ids, fmt.Sprintf("%s=%d", node.ID, pid))
		}
	}
	x.Hooks.ProcessIDs(strings.Join(ids, " "))
}
