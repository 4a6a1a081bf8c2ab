package statement

import (
	"slices"
	"strings"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file fills a ledger, which is the judge's table of each item's transfers and seen balances. The set ran on a
// submission's own console, which prints balances but has no times and often no answers.
//
// The oracle predicts from the test set alone what a correct bank does. It fills in where the console is silent. For
// example, a transfer without a printed answer counts as committed if every correct bank commits it.

// consoleReader enters what a submission's own console has printed into a ledger.
type consoleReader struct {
	ledger  *Ledger
	console *onconsole.Evidence
}

// consoleTime returns the time that stands for the command at a position. A console has no times, so commands that may
// run in any order get the same time, and later commands get a later one.
func consoleTime(console *onconsole.Evidence, position int) time.Duration {
	return time.Duration(console.PhaseOf[position] + 1)
}

// consoleEvents returns, by position, an event for each fault command of a console's set.
func consoleEvents(console *onconsole.Evidence) map[int]*record.Event {
	events := map[int]*record.Event{}
	for position, c := range console.Set.Set.Commands {
		if c.Marker() {
			events[position] = &record.Event{At: consoleTime(console, position), Nodes: strings.Fields(c.Node)}
		}
	}
	return events
}

// enterSet fills the ledger's account of each item from a set that ran on a submission's console: the requests, the
// printed balances of the nodes that are up to date or blamed, and the values of linearizable reads. It also notes the
// faults of each cluster, and then flags the balances that are wrong.
func (r consoleReader) enterSet() {
	l := r.ledger
	inFailedCheck := l.itemsOfFailedChecks()

	r.enterCommands()
	r.enterFinalBalances(inFailedCheck)
	r.enterReads(inFailedCheck)

	l.events = eventsByCluster(l.index, l.requests, consoleEvents(r.console))
	l.findWrongBalances()
}

// enterCommands enters the transfers of earlier sets that may still commit, and then the requests of this set.
func (r consoleReader) enterCommands() {
	l := r.ledger
	for _, fromEarlierSet := range l.set.Console.Pending {
		l.enter(notInSet, &record.Call{Command: fromEarlierSet})
	}
	for position, c := range l.set.Set.Commands {
		if isRequest := !c.Marker(); isRequest {
			r.enterCommand(position)
		}
	}
}

// enterFinalBalances enters the printed balances that can be compared with the transfers. inFailedCheck has the items
// that a failed check names.
func (r consoleReader) enterFinalBalances(inFailedCheck map[int64]bool) {
	l := r.ledger
	balances := lists.Filtered(l.set.Console.Balances, func(b record.Printed) bool {
		return !r.console.UnknownStart[b.Item]
	})

	for _, b := range balances {
		if r.isCurrent(b) {
			l.account(b.Item).addNodeBalance(b.Node, seenAtEnd(b.Balance, inFailedCheck[b.Item]))
		}
	}
	r.addMajorities(lists.Filtered(balances, func(b record.Printed) bool { return inFailedCheck[b.Item] }))
	r.addBlamedNodes(balances)
	r.sortNodes()
}

// enterReads enters the values that linearizable reads have returned. inFailedCheck has the items that a failed check
// names.
func (r consoleReader) enterReads(inFailedCheck map[int64]bool) {
	l := r.ledger
	for _, read := range l.requests {
		item := read.command.Item
		isComparable := read.command.Level == testset.Linearizable && !r.console.UnknownStart[item]
		if read.call.Outcome == outcome.Value && isComparable {
			l.account(item).addReadValue(read, inFailedCheck[item] || l.failsCheck(read))
		}
	}
}

// enterCommand adds the command at a position to the accounts of its items, with the answer that the submission has
// printed. Where the answer to a transfer is missing or cannot be right, the test set decides whether it counts.
func (r consoleReader) enterCommand(position int) {
	answer := r.console.AnswerTo[position]
	at := consoleTime(r.console, position)
	reply := outcome.Reply{Outcome: answer.Outcome, Value: answer.Value}
	call := &record.Call{Command: r.console.Commands[position], Reply: reply, Start: at, End: at}
	entered := r.ledger.enter(position, call)
	entered.onConsole = true
	if entered.command.Kind != testset.Transfer {
		return
	}

	required, _ := r.console.Oracle.Commands[position].Must()
	mustCommit := required == outcome.Committed
	mayCommit := r.console.Oracle.MayCommit(position)
	printedCommitted := entered.timesToApply == once

	switch {
	case printedCommitted && !mayCommit:
		// The answer is the mistake, so a balance is right both with and without the transfer. As for any undecided
		// transfer, the running balance leaves it out.
		entered.undecided = true
		entered.timesToApply = never
	case entered.undecided && mustCommit:
		entered.decide(once, "counted here, since a right bank commits it")
	case entered.undecided && !mayCommit:
		entered.decide(never, cannotCommit)
	case !printedCommitted && mustCommit && r.partlyAsPredicted(entered.command):
		entered.decide(once, "counted here, since a right bank commits it, and some nodes have it")
	}
}

// partlyAsPredicted reports whether the items of a transfer have the balances that the test set predicts on some nodes,
// while a check has found other balances on other nodes.
func (r consoleReader) partlyAsPredicted(transfer *testset.Command) bool {
	someWrong := slices.ContainsFunc(r.ledger.unpredictedBalances(), func(f finding.Finding) bool {
		return slices.Contains(transfer.Items(), f.Item)
	})
	return someWrong && slices.ContainsFunc(r.ledger.set.Console.Balances, func(b record.Printed) bool {
		return slices.Contains(transfer.Items(), b.Item) && r.console.Oracle.Final(b.Item).Contains(b.Balance)
	})
}

// isCurrent reports whether a printed balance is from a node that must have all transfers of its item.
func (r consoleReader) isCurrent(b record.Printed) bool {
	if b.Node == "" {
		return true
	}

	prediction := r.console.Oracle
	_, beganBehind := r.ledger.set.Console.Stale[b.Node][b.Item]
	allowedOnNode, isPredicted := prediction.Balance(b.Node, b.Item)
	allowedInCluster := prediction.Final(b.Item)
	hasOwnAllowance := allowedOnNode.String() != allowedInCluster.String() // as a node has that was stopped early
	if beganBehind || !isPredicted || hasOwnAllowance {
		return false
	}

	// The node is allowed the same balances as its cluster. If these are several, it may have stopped at any of them,
	// unless it has certainly kept up.
	_, onlyOneIsRight := allowedOnNode.Single()
	live, certain := prediction.Live(b.Node)
	mayLackCommits := prediction.Late(b.Node) || prediction.Behind(b.Node) // it has just come back, or is cut off
	keptUp := live && certain && !mayLackCommits
	return onlyOneIsRight || keptUp
}

// addMajorities adds, for each item of which no balance was entered so far, the final balance that a majority of its
// cluster has printed, and notes that its nodes may lag. If a set stops "the leader", the console need not tell which
// node that was. No node is certainly up to date then, so isCurrent has accepted none.
func (r consoleReader) addMajorities(balances []record.Printed) {
	l := r.ledger
	type itemBalance struct{ item, balance int64 }
	nodesWith := map[itemBalance][]string{}
	for _, b := range balances {
		if l.account(b.Item).seenBalances == nil {
			key := itemBalance{b.Item, b.Balance}
			nodesWith[key] = lists.Including(nodesWith[key], b.Node)
		}
	}

	for key, nodes := range nodesWith {
		cluster, exists := l.index.OwnerAtEnd(key.item)
		if exists && 2*len(nodes) > len(l.index.Topology.Clusters[cluster].Nodes) {
			a := l.account(key.item)
			a.mayLag = true
			a.seenBalances = []*seenBalance{
				{value: key.balance, from: atEnd, until: atEnd, nodes: nodes, inFailedCheck: true},
			}
		}
	}
}

// addBlamedNodes adds the balances of the nodes that need not be current, but that a failed check blames for an item.
func (r consoleReader) addBlamedNodes(balances []record.Printed) {
	l := r.ledger
	for _, b := range balances {
		blamed := slices.ContainsFunc(l.failed, func(f finding.Finding) bool {
			namesItem := f.Item == b.Item || slices.Contains(f.Items, b.Item)
			isBuiltInCheck := f.Row == nil // a row of the expected file may be wrong itself
			return isBuiltInCheck && namesItem && slices.Contains(f.Nodes, b.Node)
		})
		if blamed && l.account(b.Item).balanceOn(b.Node) == nil {
			stopped := r.stoppedAt(b.Node)
			a := l.account(b.Item)
			a.mayLag = true
			a.addNodeBalance(b.Node, seenBalance{value: b.Balance, from: stopped, until: stopped, inFailedCheck: true})
		}
	}
}

// sortNodes puts the nodes of each seen balance into the order of the topology. A console prints them in any order.
func (r consoleReader) sortNodes() {
	all := topology.IDs(r.ledger.index.Topology.Nodes())
	for _, a := range r.ledger.accounts {
		for _, s := range a.seenBalances {
			slices.SortFunc(s.nodes, func(x, y string) int { return slices.Index(all, x) - slices.Index(all, y) })
		}
	}
}

// stoppedAt returns the time since which a node is down, or atEnd if no command has left it down.
func (r consoleReader) stoppedAt(node string) time.Duration {
	set := &r.ledger.set.Set
	stopped := atEnd
	if !set.StartsLive(node) {
		stopped = 0
	}
	for position, c := range set.Commands {
		switch {
		case c.Node != node:
		case faults.Does(c.Kind, faults.Stops):
			stopped = min(stopped, consoleTime(r.console, position))
		case faults.Does(c.Kind, faults.Starts):
			stopped = atEnd
		}
	}
	return stopped
}
