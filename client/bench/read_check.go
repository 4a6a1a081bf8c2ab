package bench

import (
	"sync"

	"paxbank/internal/topology"
)

// readCheck checks the balances that reads return. In a load without transfers every read
// must return the initial balance.
type readCheck struct {
	topology *topology.Topology
	active   bool

	mu             sync.Mutex
	wrong          int64
	item, returned int64 // of the first wrong read
}

// check checks the balance that a read returned.
func (c *readCheck) check(item, balance int64) {
	if !c.active || balance == c.topology.Balance(item) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.wrong++; c.wrong == 1 {
		c.item, c.returned = item, balance
	}
}

// report adds the result to an audit.
func (c *readCheck) report(a *audit) {
	if !c.active {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	a.balances = a.note(a.balances, c.wrong == 0, "%d reads were wrong; the first returned %d for item %d, expected its initial balance of %d, since there were no transfers",
		c.wrong, c.returned, c.item, c.topology.Balance(c.item))
}
