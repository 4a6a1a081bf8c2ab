package runner

import (
	"context"
	"math"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
)

// tablePrinter makes the tables that rows in the middle of a set ask for, such as PrintDB. It stores them in the
// record.
type tablePrinter struct {
	// render returns the table that a row asks for, from the state at that row. If it is nil, such rows are ignored.
	render func(now *record.Set, row testset.Print) string

	nodes           *nodeStates
	items           *itemLocations
	record          *recorder
	idleWaiter      *idleWaiter
	reader          *nodeReader
	replySizeLimits *replySizeLimits
	loans           *hiddenLoans
}

// commandsBeforeNextTable returns how many commands can run, from a position of the set on, before the next row that
// asks for a table. It returns math.MaxInt if there is no such row.
func (p *tablePrinter) commandsBeforeNextTable(position int) int {
	rows := p.record.set.Set.Prints
	next := len(p.record.set.Tables)
	if p.render == nil || next >= len(rows) {
		return math.MaxInt
	}
	return rows[next].After - position // After is the number of commands that stand before the row
}

// printTablesBefore waits until the nodes are idle, and adds to the record the tables that rows such as PrintDB ask for
// directly before the command at a position. It does nothing if there is no such row.
func (p *tablePrinter) printTablesBefore(ctx context.Context, position int) {
	if p.commandsBeforeNextTable(position) > 0 {
		return
	}

	// The problems of this wait are dropped. They could excuse a wrong result, and asking for a table must not do that.
	_ = p.idleWaiter.waitUntilIdle(ctx, betweenCommands)

	set := p.record.set
	snapshot := p.snapshot(ctx)
	for p.commandsBeforeNextTable(position) <= 0 {
		row := set.Set.Prints[len(set.Tables)]
		set.Tables = append(set.Tables, p.render(snapshot, row))
	}
}

// snapshot returns a copy of the record as if the set ended now, with the present state of every node.
func (p *tablePrinter) snapshot(ctx context.Context) *record.Set {
	snapshot := *p.record.set
	snapshot.Busy = speed.Busy(snapshot.Calls)
	snapshot.Ended = p.record.clock.now()
	snapshot.LiveAtEnd = p.nodes.where(p.nodes.isLive)

	itemsByCluster := p.items.namedIn(&snapshot)
	reports := make([]nodeReport, len(p.nodes.ids))
	_ = callNodes(ctx, p.nodes.ids, collectTimeout, func(ctx context.Context, i int, id string) error {
		reports[i] = p.reader.read(ctx, id, itemsByCluster[p.nodes.clusterOf[id]])
		return nil // the table shows which nodes did not answer
	})
	storeReports(&snapshot, reports, p.nodes.topology)
	p.loans.removeFrom(&snapshot)

	// These answers have used up a part of each node's size limit. Set it anew for the answers at the end of the set.
	p.replySizeLimits.allowRepliesFor(snapshot.Set.Commands, p.items)
	return &snapshot
}
