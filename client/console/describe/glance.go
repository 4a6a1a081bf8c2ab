package describe

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/internal/topology"
)

// This file tells the person, after each answer of the program, which balances paxbank has read in it.

// maxRows is the number of lines of balances that are shown of an answer.
const maxRows = 6

// Answered reads the last answer by the most likely description. That may take seconds, so it runs beside the recording.
func (g *guide) Answered(r *transcript.Recording) <-chan operator.Remark {
	g.keep(r, true)
	remark, run, base := make(chan operator.Remark, 1), g.Run, g.Draft.Base
	go func() {
		p := transcript.Proposals(r, run, base)[0]
		glance, unread := p.Glance(), ""
		if glance.Balances == nil {
			unread = transcript.NewTeacher(r, run, base).Unread()
		}
		remark <- func(out io.Writer) {
			g.proposal = p
			g.remark(out, &glance, unread)
		}
	}()
	return remark
}

// remark shows what was read, and saves the draft. unread is a command whose answer may have balances, or "".
func (g *guide) remark(out io.Writer, glance *transcript.Glance, unread string) {
	switch why := g.proposal.WhyUnpredictable(); {
	case why != "":
		if g.once(why) {
			g.say(out, "[paxbank] %s, so paxbank cannot tell which balances are right. The trial run will check "+
				"what it has learned.", why)
		}
	case glance.Balances != nil:
		g.tell(out, glance)
		g.tellGuessedSet(out, glance)
	case unread != "" && g.once(unread):
		g.say(out, "[paxbank] paxbank saw no balance there. If there was one, type `@ pick`.")
	}
	if err := g.save(); err != nil && g.once("saving") {
		g.say(out, "[paxbank] %v", err)
	}
}

// likeliest returns the best description of a recording, or nil after Ctrl-C, which must not wait for a long output to
// be read.
func (g *guide) likeliest(r *transcript.Recording) *transcript.Proposal {
	found, run, base := make(chan *transcript.Proposal, 1), g.Run, g.Draft.Base
	go func() { found <- transcript.Proposals(r, run, base)[0] }()
	select {
	case p := <-found:
		return p
	case <-g.interrupted:
		return nil
	}
}

// MayEnd tells the person once if the recording does not show how the program goes on to the next set, or how it shows
// the views that its sets need.
func (g *guide) MayEnd(out io.Writer, r *transcript.Recording) bool {
	if !g.once("ending") {
		return true
	}
	p := g.likeliest(r)
	if p == nil {
		return true
	}

	lack := g.lackOfBalances(p)
	if lack != "" {
		g.say(out, "[paxbank] %s and print some balances, or press Ctrl-D again to go on without them.", lack)
	}
	if g.LacksViews(p) {
		g.say(out, "[paxbank] paxbank has read no new view, and points for sets with LF may wait without one. Type the command "+
			"that shows the views, best after a set with LF. If one was printed, type its first words as `@ view: WORDS`. "+
			"Or press Ctrl-D again: the trial run then looks for a view in the answers to your commands.")
	}
	return lack == "" && !g.LacksViews(p)
}

// lackOfBalances says after which set the person has yet to print balances, or returns "".
func (g *guide) lackOfBalances(p *transcript.Proposal) string {
	sets := 0
	for _, read := range p.Read { // also wrong ones show how the program is asked
		sets += min(read, 1)
	}
	needed := min(2, len(g.Run.Sets))
	if p.Console.SkipNext { // no set is begun by a command
		needed = 1
	}

	switch {
	case sets >= needed:
		return ""
	case sets > 0:
		return "paxbank has read balances after only one set, and needs two. Run the next set"
	}
	return "paxbank has read no balance yet. Run a set"
}

// once reports whether something is to be said, which is only the first time.
func (g *guide) once(what string) bool {
	if g.hinted == nil {
		g.hinted = map[string]bool{}
	}
	said := g.hinted[what]
	g.hinted[what] = true
	return !said
}

// row is one balance of an item, with all nodes that show it.
type row struct {
	balance transcript.Compared
	nodes   []string
}

// rank puts what is wrong first, and the items that no set names last.
func (r *row) rank() int {
	switch {
	case !r.balance.Right:
		return 0
	case !r.balance.Untouched:
		return 1
	}
	return 2
}

// rowsOf joins the balances that differ only in their node.
func rowsOf(balances []transcript.Compared) (rows []*row) {
	type key struct {
		item, balance int64
		want          string
	}
	byKey := map[key]*row{}
	for _, b := range balances {
		k := key{b.Item, b.Balance, b.Want}
		if byKey[k] == nil {
			byKey[k] = &row{balance: b}
			rows = append(rows, byKey[k])
		}
		if b.Node != "" {
			byKey[k].nodes = append(byKey[k].nodes, b.Node)
		}
	}

	for _, r := range rows { // n2 comes before n10
		slices.SortFunc(r.nodes, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	}
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.balance.Item, b.balance.Item)) })
	return rows
}

// tell prints the balances of an answer, and whether they are right.
func (g *guide) tell(out io.Writer, glance *transcript.Glance) {
	g.say(out, "[paxbank] %s", summaryOf(glance, g.Run.On[0]))
	rows := rowsOf(glance.Balances)
	for _, r := range rows[:min(len(rows), maxRows)] {
		fmt.Fprintln(out, g.line(r))
	}
	if len(rows) > maxRows {
		fmt.Fprintf(out, "    and %d more\n", len(rows)-maxRows)
	}

	anyWrong := slices.ContainsFunc(glance.Balances, func(b transcript.Compared) bool { return !b.Right })
	if anyWrong && g.once("wrong") {
		g.say(out, "[paxbank] If the program has really printed these, go on. If paxbank has misread them, "+
			"type a right one as `@ ACCOUNT is BALANCE on NODE`.")
	}
	wrongFromStart := slices.ContainsFunc(glance.Balances, func(b transcript.Compared) bool { return !b.Right && b.Untouched })
	if wrongFromStart && g.once("saved state") {
		g.say(out, "[paxbank] Accounts that no transfer has touched do not have their initial balances. If the program "+
			"has loaded old ones from a file, the trial run will look for it.")
	}
	if isUnmoved(glance, g.Run.On[0]) && g.once("unmoved") {
		g.say(out, "[paxbank] No money has moved. If the program reads its test set from a file of its own, type "+
			"`@ testset: PATH`. If it has skipped rows, try `@ set_numbers: every_row`. If its servers were not ready, "+
			"try `@ ready: 10s`.")
	}
}

// tellGuessedSet says so if balances are wrong for a set whose number is only a guess.
func (g *guide) tellGuessedSet(out io.Writer, glance *transcript.Glance) {
	isGuessed := g.proposal.Console.RunsFirst && !g.Draft.given().RunsFirst && glance.Set != g.Run.Sets[0].Number
	anyWrong := slices.ContainsFunc(glance.Balances, func(b transcript.Compared) bool { return !b.Right })
	if isGuessed && anyWrong && g.once("guessed set") {
		g.say(out, "[paxbank] Set %d is a guess: it assumes that the program ran the first set by itself. "+
			"The next set will show more.", glance.Set)
	}
}

// isUnmoved reports whether a set should have changed some of the balances, and all are still the initial ones.
func isUnmoved(glance *transcript.Glance, bank *topology.Topology) bool {
	isWrong := func(b transcript.Compared) bool { return !b.Right }
	isChanged := func(b transcript.Compared) bool { return b.Balance != bank.Balance(b.Item) }
	return slices.ContainsFunc(glance.Balances, isWrong) && !slices.ContainsFunc(glance.Balances, isChanged)
}

// summaryOf returns the sentences above the balances of an answer.
func summaryOf(glance *transcript.Glance, bank *topology.Topology) string {
	wrong, anyChanged, allExact := 0, false, true
	for _, b := range glance.Balances {
		if !b.Right {
			wrong++
		}
		anyChanged = anyChanged || b.Want != "" && b.Balance != bank.Balance(b.Item)
		allExact = allExact && b.Exact
	}

	when := fmt.Sprintf("after set %d", glance.Set)
	if glance.Set == 0 {
		when = "before the first set"
	} else if glance.Typed {
		when = "after the transfers that you typed"
	}

	read := fmt.Sprintf("Read %d balances %s.", len(glance.Balances), when)
	if len(glance.Balances) == 1 {
		read = "Read 1 balance " + when + "."
	}
	switch {
	case wrong > 0:
		return fmt.Sprintf("%s Wrong: %d.", read, wrong)
	case !anyChanged:
		return read + " Also print one that a transfer has certainly changed."
	case !allExact:
		return read + " Several values can be right, so only a run can judge the bank."
	}
	return read + " None is wrong."
}

func (g *guide) line(r *row) string {
	text := fmt.Sprintf("%s is %d", g.Run.On[0].ItemName(r.balance.Item), r.balance.Balance)
	if r.nodes != nil {
		text += " on " + strings.Join(r.nodes, " ")
	}
	switch {
	case !r.balance.Right:
		return fmt.Sprintf("  ! %-44s want %s", text, r.balance.Want)
	case r.balance.Want == "":
		return fmt.Sprintf("    %-44s several values can be right", text)
	}
	return fmt.Sprintf("    %-44s want %s", text, r.balance.Want)
}
