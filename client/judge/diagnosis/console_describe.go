package diagnosis

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file puts a guess about a console into the words of a cause. Say the guess is that the transfer on line 3 was
// applied twice. The cause then names line 3, and gives as evidence a wrong balance of one of that transfer's items,
// with the line of output in which the program has printed it.
//
// The balance is quoted from a statement, which is the report on one wrong item, so that the two agree.

// describeGuess returns the cause for a guess, without its checks. check is the finding that shows the mistake best.
func describeGuess(f failure, g *guess, check *finding.Finding) result.Cause {
	j := f.judgement
	// A guess that replicas differ needs a finding about an item on which they do.
	if g.disagreement != nil && !slices.Contains(g.disagreement.Items, check.Item) {
		check = g.disagreement
	}

	// Begin with what the finding says.
	cause := causeFromFinding(g, check)
	seen := check.Message.String()
	shownItem := check.Item
	if check.Kind.Reason == finding.WithoutMajority { // reports print the command before the evidence
		seen = finding.ReportedWithoutMajority
		cause.Evidence = textfmt.Excerpt(seen + check.Quote.String())
	}

	// A statement of a wrong balance is clearer evidence, if it is known to be about the right item and nodes.
	if s, confirmed := statementOfGuess(f, g, check); s != nil {
		shownItem = s.Item
		cause.Items = []int64{s.Item}
		cause.OfBalance = true
		if confirmed {
			seen = s.Title
			cause.Evidence = textfmt.Excerpt(seen + quoteOfBalance(j.Console, s))
		}
		if check.Kind == finding.KindPredictedBalance && s.Item != check.Item && len(g.nodes) == 0 {
			cause.Nodes = s.Nodes // the finding has the wrong nodes of another item
		}
	}

	// If the guess blames a transfer, point at its line. If all nodes got it wrong, quote what the program said about
	// it.
	if transfer, found := blamedTransfer(j.Console, g, shownItem); found {
		cause.Line = j.Console.Commands[transfer].Line
		cause.Command = j.Console.Commands[transfer].Text
		if g.nodes == nil {
			if said, printed := quoteOfTransfer(j.Console, transfer); printed {
				cause.Evidence, cause.QuotesBank = textfmt.Excerpt(seen)+said, true
			}
			cause.Evidence += noteOnOutdatedContacts(j.Console, transfer)
		}
	}

	if g.mistake == expectedFile {
		pointAtRow(&cause, check, j.Findings)
	}
	addSuspects(&cause, g.suspects)
	return cause
}

// causeFromFinding returns a cause that names the mistake of a guess, with the text, nodes and command of a finding.
func causeFromFinding(g *guess, check *finding.Finding) result.Cause {
	cause := g.mistake.cause(check.ShortText(), nil)

	// A finding that replicas differ names the minority, which need not be the wrong nodes.
	cause.Nodes = check.Nodes
	if len(g.nodes) > 0 || check.Kind.Reason == finding.ReplicasDiffer {
		cause.Nodes = g.nodes
	}

	if isAboutAnswer := check.Command != nil; isAboutAnswer {
		cause.Line = check.Command.Line
		cause.Command = check.Command.Text
		if g.mistake == commitWithoutMajority {
			cause.Title = answeredWithoutMajority
		}
	}
	return cause
}

// statementOfGuess returns the clearest statement of a wrong balance that a guess explains: if possible of an item of
// the transfers that it blames, or else of an item of a finding. It returns nil if there is none, or if the finding is
// about something else than balances.
//
// A statement has to guess the outcomes that a console does not print, so it may take a right item or node for the
// wrong one. confirmed says that the guess or the finding bears out its choice.
func statementOfGuess(f failure, g *guess, check *finding.Finding) (s *result.Statement, confirmed bool) {
	isSingleBalance := check.Kind == finding.KindPredictedBalance
	isGroupOfBalances := check.Kind.AboutWitness() // no right execution gives what was printed for some items
	isOfBalances := isSingleBalance || isGroupOfBalances
	if !isOfBalances || check.Command != nil {
		return nil, false
	}

	var transferred []int64
	for _, position := range g.transfers {
		transferred = append(transferred, f.judgement.Console.Commands[position].Items()...)
	}
	clearestOf := func(items []int64) *result.Statement {
		return f.statements.clearest(func(s *result.Statement) bool {
			return s.IsOfBalance() && slices.Contains(items, s.Item)
		})
	}

	ofTransfer := clearestOf(transferred)
	if ofTransfer != nil && g.suspects == nil {
		// The kind "balance" means that the replicas agree, so there is no wrong node to single out.
		knowsNodes := ofTransfer.Kind == "balance" || len(g.nodes) > 0
		if knowsNodes {
			return ofTransfer, true
		}
	}
	if isSingleBalance {
		return clearestOf(itemsOf(check)), true
	}
	return cmp.Or(ofTransfer, clearestOf(itemsOf(check))), false
}

// quoteOfBalance returns the line of output in which a submission has printed the wrong balance that s is about, quoted
// so that it can end a sentence. It returns "" if no such line is known.
func quoteOfBalance(console *onconsole.Evidence, s *result.Statement) string {
	printed := console.Printed[s.Item][cmp.Or(s.Nodes...)]
	if printed == nil || printed.Text == "" {
		return ""
	}
	return finding.QuotedLine(printed).String()
}

// blamedTransfer returns the position of a transfer that a guess blames, if possible one that names an item.
func blamedTransfer(console *onconsole.Evidence, g *guess, item int64) (position int, found bool) {
	if len(g.transfers) == 0 {
		return 0, false
	}
	at := slices.IndexFunc(g.transfers, func(i int) bool { return indexed.NamesItem(&console.Commands[i], item) })
	return g.transfers[max(at, 0)], true
}

// quoteOfTransfer returns what the program has printed about the transfer at a position, quoted so that it can end a
// sentence. printed is false if the program has said nothing about the transfer.
func quoteOfTransfer(console *onconsole.Evidence, transfer int) (quote string, printed bool) {
	said := console.Set.Console.Said
	if k := slices.IndexFunc(said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		return finding.Quoted(said[k].Text).String(), true
	}
	return "", false
}

// noteOnOutdatedContacts returns "; n1, which the client asks, was down in set 2" for each such node of the cluster of
// a transfer's sender, or "". That node may have decided the transfer with outdated balances.
func noteOnOutdatedContacts(console *onconsole.Evidence, transfer int) (note string) {
	bank := console.Index.Topology
	owner, _ := bank.Items.Cluster(console.Commands[transfer].From)
	for _, n := range bank.Clusters[owner].Nodes {
		missedSet := console.Set.Console.Missed[n.ID]
		if missedSet > 0 && slices.Contains(console.Set.Set.Contacts, n.ID) {
			note += fmt.Sprintf("; %s, which the client asks, was down in set %d", n.ID, missedSet)
		}
	}
	return note
}
