package sitting

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/consoles/operator"
	"paxbank/client/transcript"
)

// maxRows is the number of lines of balances that are shown of an answer.
const maxRows = 6

// Answered reads the last answer by the most likely description. That may take seconds, so it runs beside the session.
func (g *guide) Answered(r *transcript.Recording, files func() []string) <-chan operator.Remark {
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
			g.remark(out, &glance, unread, files)
		}
	}()
	return remark
}

// remark shows what was read, and saves the draft. unread is a command whose answer may have balances, or "".
func (g *guide) remark(out io.Writer, glance *transcript.Glance, unread string, files func() []string) {
	if glance.Balances != nil {
		g.tell(out, glance, files)
	} else if unread != "" && g.once(unread) {
		g.say(out, "[paxbank] No balance was read. If that shows one, say which: `@ %s is 9 on %s`, or `@ pick`.",
			g.someItem(), g.Run.On[0].Nodes()[0].ID)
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

// MayEnd tells the person once if the session does not show how the program goes on to the next set.
func (g *guide) MayEnd(out io.Writer, r *transcript.Recording) bool {
	if !g.once("ending") {
		return true
	}
	p, sets := g.likeliest(r), 0
	if p == nil {
		return true
	}
	for _, read := range p.Read { // also wrong ones show how the program is asked
		sets += min(read, 1)
	}
	needed := min(2, len(g.Run.Sets))
	if p.Console.SkipNext { // no set is begun by a command
		needed = 1
	}
	if sets >= needed {
		return true
	}
	g.say(out, "[paxbank] Balances were read after %d of the %d sets that a description needs. "+
		"Print some once the next set has ended, or press Ctrl-D again.", sets, needed)
	return false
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

func (g *guide) someItem() string {
	bank := g.Run.On[0]
	return bank.ItemName(bank.Items.Ranges[0].First)
}

// row is one balance of an item, with all nodes that show it.
type row struct {
	transcript.Compared
	nodes []string
}

// rank puts what is wrong first, and the items that no set names last.
func (r *row) rank() int {
	switch {
	case !r.Right:
		return 0
	case !r.Untouched:
		return 1
	}
	return 2
}

func rowsOf(balances []transcript.Compared) (rows []*row) {
	type key struct {
		item, balance int64
		want          string
	}
	byKey := map[key]*row{}
	for _, b := range balances {
		k := key{b.Item, b.Balance, b.Want}
		if byKey[k] == nil {
			byKey[k] = &row{Compared: b}
			rows = append(rows, byKey[k])
		}
		if b.Node != "" {
			byKey[k].nodes = append(byKey[k].nodes, b.Node)
		}
	}
	for _, r := range rows {
		slices.SortFunc(r.nodes, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	}
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.Item, b.Item)) })
	return rows
}

// tell prints the balances of an answer beside those that the set gives.
func (g *guide) tell(out io.Writer, glance *transcript.Glance, files func() []string) {
	wrong, foreign := 0, false
	for _, b := range glance.Balances {
		if !b.Right {
			wrong++
			foreign = foreign || b.Untouched
		}
	}
	when, agreement := fmt.Sprintf("set %d gives", glance.Set), "all as"
	if glance.Typed {
		when = "the typed transfers give"
	}
	if glance.Set == 0 {
		when = "the bank begins"
	}
	if wrong > 0 {
		agreement = fmt.Sprintf("%d of them not as", wrong)
	}
	moved := func(b transcript.Compared) bool { return b.Want != "" && b.Balance != g.Run.On[0].Balance(b.Item) }
	if wrong == 0 && !slices.ContainsFunc(glance.Balances, moved) {
		g.say(out, "[paxbank] Read %d balances. They confirm nothing: print one that a set has moved.",
			len(glance.Balances))
	} else {
		g.say(out, "[paxbank] Read %d balances, %s %s:", len(glance.Balances), agreement, when)
	}
	rows := rowsOf(glance.Balances)
	for _, r := range rows[:min(len(rows), maxRows)] {
		fmt.Fprintln(out, g.line(r))
	}
	if len(rows) > maxRows {
		fmt.Fprintf(out, "    and %d more\n", len(rows)-maxRows)
	}
	if wrong > 0 && g.once("wrong") {
		g.say(out, "[paxbank] If the program has printed these, go on. If they are misread, give an example: `@ ITEM is BALANCE on NODE`.")
	}
	if foreign && g.once("saved state") {
		g.tellSavedState(out, files())
	}
}

func (g *guide) line(r *row) string {
	text := fmt.Sprintf("%s is %d", g.Run.On[0].ItemName(r.Item), r.Balance)
	if r.nodes != nil {
		text += " on " + strings.Join(r.nodes, " ")
	}
	switch {
	case !r.Right:
		return fmt.Sprintf("  ! %-44s want %s", text, r.Want)
	case r.Want == "":
		return fmt.Sprintf("    %-44s left open", text)
	}
	return fmt.Sprintf("    %-44s want %s", text, r.Want)
}

func (g *guide) tellSavedState(out io.Writer, written []string) {
	groups := operator.SimilarFiles(written)
	if groups == nil {
		return
	}
	g.say(out, "[paxbank] Items that no set names have other balances than the initial ones. The bank may start from saved state: "+
		"it has written to %s, which came with the project. To start without that:", escape.Text(operator.Listed(groups[0])))
	fmt.Fprintf(out, "@ setup: %s\n", escape.Text(operator.RemoveCommand(groups[0])))
}
