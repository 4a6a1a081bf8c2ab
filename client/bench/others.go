package bench

import (
	"math"
	"os"

	machineload "paxbank/client/support/load"
)

// This file tells the bank and paxbank from the other programs of the machine.

// busyPercent is the share of the processors from which on other programs lower a result. The
// kernel's own work for the nodes, and what the host of a virtual machine takes, stay below it.
const busyPercent = 30

// listeners returns the processes of the attached nodes that are on this machine, and whether these are all.
func (m *measurement) listeners() (pids []int, isAll bool) {
	var addresses []string
	for _, node := range m.bank.topology.Nodes() {
		addresses = append(addresses, node.Address)
	}
	return machineload.Listeners(addresses)
}

// findsNodes reports whether ownProcesses has the whole bank. Behind an attached adapter, it is another process.
func (m *measurement) findsNodes() bool {
	if !m.env.Attach {
		return true
	}
	_, isAll := m.listeners()
	return isAll && !m.bank.control.BehindAdapter.Load()
}

// ownProcesses returns paxbank, whose descendants are the nodes that it has started, and the attached nodes.
func (m *measurement) ownProcesses() []int {
	if !m.env.Attach || !m.seesNodes {
		return []int{os.Getpid()}
	}
	nodes, _ := m.listeners() // a fault may have ended one
	return append(nodes, os.Getpid())
}

// othersPercent returns the share of the processors that other programs have used, or nil if that is not known.
func (m *measurement) othersPercent() *float64 {
	share, isKnown := m.others.Share()
	percent := math.Round(100 * share)
	mayBeTheNodes := !m.seesNodes && percent >= busyPercent
	if !isKnown || mayBeTheNodes {
		return nil
	}
	return &percent
}

// machineWasIdle is false if that is not known.
func (m *measurement) machineWasIdle() bool {
	percent := m.othersPercent()
	return percent != nil && *percent < busyPercent
}
