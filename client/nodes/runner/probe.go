package runner

import (
	"context"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/failover"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
)

// probeReadTimeout is the deadline of a read that the runner sends for its own purposes.
const probeReadTimeout = readiness.PromptTimeout

// probeReader sends reads that are no commands of the set, and that the record does not list. Such a read shows whether
// a cluster works, and makes a bank do what it does only on a request.
type probeReader struct {
	set     *record.Set
	clock   runClock
	items   *itemLocations
	control *nodeControl
	session *session.Session
}

// readIn reads one item in each of some clusters, all at the same time. It reports whether any read returned a balance.
func (p *probeReader) readIn(ctx context.Context, clusters ...int) (anyAnswered bool) {
	outcomes := make([]outcome.Outcome, len(clusters))

	inParallel(len(clusters), len(clusters), func(i int) {
		item, hasItems := p.itemToRead(clusters[i])
		if !hasItems {
			return
		}

		sent := p.clock.now()
		outcomes[i] = p.session.Read(ctx, item, probeReadTimeout).Outcome

		// The timing of a failover needs to know when the cluster first got a request.
		p.control.bank.WithFailoverLog(func(log *failover.Log) { log.NotePrompt(clusters[i], sent, p.clock.now()) })
	})
	return slices.Contains(outcomes, outcome.Value)
}

// itemToRead returns an item of a cluster. It prefers an item that no command of the set names, because that one cannot
// be locked. hasItems is false if the cluster has no items at all.
func (p *probeReader) itemToRead(cluster int) (item int64, hasItems bool) {
	commandsByItem := countCommandsByItem(p.set.Set.Commands)

	// If no item qualifies, the loop ends with the last one.
	for item = range p.items.topology.Items.Of(cluster) {
		clusterNow, _ := p.items.clusterOf(item)
		if commandsByItem[item] == 0 && clusterNow == cluster {
			break
		}
	}
	return item, item != 0
}
