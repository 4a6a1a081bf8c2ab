package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file makes the causes of a set that ran on a submission's own console, which shows little more than final
// balances. A cause is the report of one mistake, with the failed checks (findings) that follow from it.
//
// Some findings name their mistake by themselves, such as a crash. For wrong balances there is a guess from
// console_guess.go: the mistake, transfers and nodes that would give exactly these balances. The evidence for a guess
// is taken from a statement, which is the report on one wrong item.

// causesOnConsole returns the causes of a set that ran on a submission's own console. Findings with the same mistake
// share a cause. A finding that is only unknown has none.
func causesOnConsole(f failure) (causes []result.Cause) {
	j := f.judgement
	guessOfItem := guessMistakes(j.Console)

	failed := lists.Filtered(f.open, func(i int) bool { return finding.Fails(j.Findings[i]) })
	slices.SortStableFunc(failed, func(a, b int) int {
		return slices.Compare(obscurityOf(&j.Findings[a], f.statements), obscurityOf(&j.Findings[b], f.statements))
	})

	for _, i := range failed {
		check := &j.Findings[i]
		items := itemsOf(check)

		g := &guess{mistake: mistakeOfConsoleFinding(j.Set.Console, check)}
		switch {
		case g.mistake != nil: // the finding names it
		case items != nil && guessOfItem[items[0]] != nil:
			g = guessOfItem[items[0]]
		case len(causes) > 0: // a row of the expected file, or the rest of a long list
			causes[0].Checks = append(causes[0].Checks, i)
			continue
		case check.Row != nil:
			g.mistake = expectedFile
		default:
			g.mistake = unpredictedBalance
		}

		at := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == g.mistake.name })
		if at < 0 {
			at = len(causes)
			causes = append(causes, describeGuess(f, g, check))
		}
		causes[at].Checks = append(causes[at].Checks, i)
		causes[at].Items = inFront(causes[at].Items, items)
	}
	return causes
}

// itemsOf returns the items that a finding is about: a group, a single item, or none.
func itemsOf(f *finding.Finding) []int64 {
	if len(f.Items) == 0 && f.Item != 0 {
		return []int64{f.Item}
	}
	return f.Items
}

// obscurityOf returns the sort key of a finding: the lower, the easier the finding is to understand. The first number
// is 0 for the end of the program, 1 for a negative balance, 2 for a single wrong balance, and otherwise 3. Except
// after 0, a second number gives the first position in shown that is about one of the finding's items.
func obscurityOf(f *finding.Finding, shown statements) []int {
	isSingleBalance := f.Kind == onboth.KindPredictedBalance && f.Omitted == 0
	switch {
	case f.Kind == onboth.KindProcess:
		return []int{0}
	case slices.ContainsFunc(f.Balances, func(b result.NodeBalance) bool { return b.Got < 0 }):
		return []int{1, shown.rank(f.Item)}
	case isSingleBalance:
		return []int{2, shown.rank(f.Item)}
	}
	return []int{3, shown.rank(itemsOf(f)...)}
}

// mistakeOfConsoleFinding returns the mistake that follows from the kind of a finding alone, in a set that ran on a
// submission's console: the program has ended, crashed or exceeded a limit, an item is overdrawn, the total is wrong,
// an invalid command was executed, or a read was refused. For other kinds it returns nil.
func mistakeOfConsoleFinding(console *record.Console, f *finding.Finding) *mistake {
	switch {
	case f.Kind == onboth.KindProcess && indexed.KilledAtLimit(console.Exit):
		return overLimit
	case f.Kind == onboth.KindProcess && console.Crashed != "":
		return nodeExits
	case f.Kind == onboth.KindProcess:
		return programEnds
	case f.Kind == onboth.KindOverdraft:
		return overdraft
	case f.Kind == onboth.KindTotal:
		return moneyCreated
	case f.Kind == onboth.KindOutcome && f.Wanted.Outcome == outcome.Invalid:
		return invalidExecuted
	case f.Kind == onboth.KindOutcome:
		return readRefused
	}
	return nil
}

// describeGuess returns the cause for a mistake that was guessed from a console's balances: its title, evidence, nodes
// and rival mistakes, and the line of a blamed transfer, but not its checks. check is the finding that shows the
// mistake best. If the statement of an item shows the wrong balance, the cause names that item.
func describeGuess(f failure, g *guess, check *finding.Finding) result.Cause {
	j := f.judgement
	if g.disagreement != nil && !slices.Contains(g.disagreement.Items, check.Item) {
		check = g.disagreement // the replicas may agree on the item of the other finding
	}

	cause := g.mistake.cause(check.ShortText(), nil)
	cause.Nodes = check.Nodes
	if len(g.nodes) > 0 || check.Kind.Reason == onboth.ReplicasDiffer { // the finding names only the minority
		cause.Nodes = g.nodes
	}
	if check.Command != nil {
		cause.Line = check.Command.Line
		cause.Command = check.Command.Text
		if g.mistake == commitWithoutMajority {
			cause.Title = answeredWithoutMajority
		}
	}

	seen := check.Message.String()
	item := check.Item
	if s, proven := statementOfGuess(f, g, check); s != nil {
		item = s.Item
		cause.Items = []int64{s.Item}
		cause.OfBalance = true
		if proven {
			seen = s.Title
			cause.Evidence = sentence.Clip(seen + quoteOfBalance(j.Console, s))
		}
		if check.Kind == onboth.KindPredictedBalance && s.Item != check.Item && len(g.nodes) == 0 {
			cause.Nodes = s.Nodes // the finding has the wrong nodes of another item
		}
	}

	if transfer, found := blamedTransfer(j.Console, g, item); found {
		cause.Line = j.Console.Commands[transfer].Line
		cause.Command = j.Console.Commands[transfer].Text
		if g.nodes == nil {
			cause.Evidence = withWhatWasSaid(j.Console, transfer, seen, cause.Evidence)
		}
	}

	cause.Evidence = strings.TrimPrefix(cause.Evidence, cause.Command+" is ") // reports print the command before it
	if g.mistake == expectedFile {
		pointAtRow(&cause, check, j.Findings)
	}
	addSuspects(&cause, g.suspects)
	return cause
}

// statementOfGuess returns the clearest statement of a wrong balance that a guess explains: if possible of an item of
// the transfers that it blames, or else of an item of a finding. It returns nil if there is none, or if the finding is
// about something else than balances.
//
// A statement has to guess the outcomes that a console does not print, so it may take a right item or node for the
// wrong one. proven says that the guess or the finding confirms its choice.
func statementOfGuess(f failure, g *guess, check *finding.Finding) (s *result.Statement, proven bool) {
	isSingleBalance := check.Kind == onboth.KindPredictedBalance
	isOfBalances := isSingleBalance || check.Kind.AboutWitness()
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

// withWhatWasSaid returns the evidence of a cause that blames a transfer. It is what was seen, followed by what the
// program has printed about the transfer; or the fallback, if it has printed nothing. It also says whether the server
// that the client asks was down in an earlier set.
func withWhatWasSaid(console *onconsole.Evidence, transfer int, seen, fallback string) string {
	printed := console.Set.Console
	text := fallback
	if k := slices.IndexFunc(printed.Said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		text = sentence.Clip(seen) + finding.Quoted(printed.Said[k].Text).String()
	}

	bank := console.Index.Topology
	owner, _ := bank.Items.Cluster(console.Commands[transfer].From)
	for _, n := range bank.Clusters[owner].Nodes {
		if missed := printed.Missed[n.ID]; missed > 0 && slices.Contains(console.Set.Set.Contacts, n.ID) {
			text += fmt.Sprintf("; %s, which the client asks, was down in set %d", n.ID, missed)
		}
	}
	return text
}
