package statement

import (
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// readConsole fills the ledger from what a console has printed. It has no times, so the phases of its commands stand
// for them.
func (l *ledger) readConsole(p *onconsole.Evidence) {
	l.Index, l.phases = p.Index, p.PhaseOf
	for _, c := range p.Set.Console.Pending {
		l.enter(-1, &record.Call{Command: c})
	}
	for position, c := range l.Set.Set.Commands {
		if !c.Marker() {
			l.enterPrinted(p, position)
		}
	}
	judged := map[int64]bool{}
	for _, f := range l.failed {
		for _, item := range append([]int64{f.Item}, f.Items...) {
			judged[item] = true
		}
	}
	for _, b := range p.Set.Console.Balances {
		if !p.UnknownStart[b.Item] && isCurrent(p, &b) {
			l.account(b.Item).seeState(b.Node, sighting{value: b.Balance, from: atEnd, until: atEnd, judged: judged[b.Item]})
		}
	}
	l.seeMajorities(p, judged)
	for _, r := range l.requests {
		if r.call.Outcome == outcome.Value && r.Level == testset.Linearizable && !p.UnknownStart[r.Item] {
			l.seeRead(r, judged[r.Item] || l.blames(r))
		}
	}
}

// seeMajorities adds the balance that most nodes show of a judged item, if no node is known to be current. That is so
// after LF, since a console does not tell which node it has failed.
func (l *ledger) seeMajorities(p *onconsole.Evidence, judged map[int64]bool) {
	type balance struct{ item, value int64 }
	showing := map[balance][]string{}
	for _, b := range p.Set.Console.Balances {
		if judged[b.Item] && !p.UnknownStart[b.Item] && l.account(b.Item).sightings == nil {
			shown := balance{b.Item, b.Balance}
			showing[shown] = lists.Including(showing[shown], b.Node)
		}
	}
	for _, b := range p.Set.Console.Balances {
		nodes := showing[balance{b.Item, b.Balance}]
		cluster, exists := l.OwnerAtEnd(b.Item)
		if exists && 2*len(nodes) > len(l.Topology.Clusters[cluster].Nodes) {
			a := l.account(b.Item)
			a.unsure = true
			a.sightings = []*sighting{{value: b.Balance, from: atEnd, until: atEnd, nodes: nodes, judged: true}}
		}
	}
}

// enterPrinted adds a command with the answer that was printed, or else with the outcome that it must have.
func (l *ledger) enterPrinted(p *onconsole.Evidence, position int) {
	answer, at := p.AnswerTo[position], l.timeOfPhase(position)
	reply := outcome.Reply{Outcome: answer.Outcome, Value: answer.Value}
	r := l.enter(position, &record.Call{Command: p.Commands[position], Reply: reply, Start: at, End: at})
	if r.Kind == testset.Transfer && r.times > 0 && !p.Oracle.MayCommit(position) {
		// The answer "committed" is the mistake. A node that lacks the transfer has not lost it.
		r.open, r.times = true, 0
		return
	}
	if !r.open || r.Kind != testset.Transfer {
		return
	}
	if must, _ := p.Oracle.Commands[position].Must(); must == outcome.Committed {
		r.open, r.times, r.inferred = false, 1, "it must commit"
	} else if !p.Oracle.MayCommit(position) {
		r.open, r.inferred = false, cannotCommit
	}
}

func (l *ledger) timeOfPhase(position int) time.Duration {
	return time.Duration(l.phases[position] + 1)
}

// isCurrent reports whether a balance is from a node that must have all transfers of its item.
func isCurrent(p *onconsole.Evidence, b *record.Printed) bool {
	if b.Node == "" {
		return true
	}
	_, stale := p.Set.Console.Stale[b.Node][b.Item]
	own, known := p.Oracle.Balance(b.Node, b.Item)
	if stale || !known || own.String() != p.Oracle.Final(b.Item).String() {
		return false
	}
	_, single := own.Single()
	live, certain := p.Oracle.Live(b.Node)
	return single || live && certain && !p.Oracle.Late(b.Node) && !p.Oracle.Behind(b.Node)
}
