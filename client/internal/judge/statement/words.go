package statement

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// maxDescribed marks get a sentence of their own.
const maxDescribed = 3

func (l *ledger) name(item int64) string { return "item " + l.Topology.ItemName(item) }

func on(nodes []string) string {
	return sentence.Claimed(nodes != nil, " on %s", strings.Join(nodes, " "))
}

// plain returns a request without the options of a mid-flight command.
func (l *ledger) plain(r *request) string {
	if r.Kind == testset.Move {
		return r.Text
	}
	if r.Kind == testset.Read {
		return sentence.Claimed(r.Level != testset.Linearizable, "%s ", r.Level) + "read"
	}
	return l.transfer(r.From, r.To, r.Amount)
}

func (l *ledger) transfer(from, to, amount int64) string {
	return fmt.Sprintf("(%s, %s, %d)", l.Topology.ItemName(from), l.Topology.ItemName(to), amount)
}

// subject begins a sentence about a transfer: "line 7 (1, 3001, 2), from c1 to c2,".
func (l *ledger) subject(r *request) string {
	text := sentence.Claimed(r.WarmUp, "the warm-up before ") + fmt.Sprintf("line %d %s", r.Line, l.plain(r))
	switch c := l.clustersOf(r); len(c) {
	case 1:
		text += fmt.Sprintf(", within %s,", l.Topology.Clusters[c[0]].ID)
	case 2:
		text += fmt.Sprintf(", from %s to %s,", l.Topology.Clusters[c[0]].ID, l.Topology.Clusters[c[1]].ID)
	}
	return text
}

func (l *ledger) rowText(x row) string {
	r, c := x.request, x.request.call
	text := sentence.Claimed(r.WarmUp, "warm-up ") + l.plain(r)
	switch {
	case x.Kind == "sent":
		return text + " is sent" + sentence.Claimed(c.Asked != "", " to %s", c.Asked)
	case r.position < 0 && r.Kind == testset.Transfer:
		return text + " of an earlier set has no outcome yet"
	case r.position < 0:
		text = "last read"
	}
	text += ": " + answer(r) + sentence.Claimed(c.Node != "" && c.Outcome.Definite(), ", answered by %s", c.Node)
	if r.Kind == testset.Transfer {
		text += sentence.Claimed(c.Attempts > 1, ", sent %d times", c.Attempts)
		text += sentence.Claimed(c.Attempts <= 1 && r.resent, ", sent again later")
	}
	return text
}

func answer(r *request) string {
	switch o := r.call.Outcome; {
	case o == outcome.Value:
		return strconv.FormatInt(r.call.Value, 10)
	case o.Definite():
		return strings.ReplaceAll(string(o), "_", " ")
	}
	return "no known outcome" + sentence.InBrackets(r.inferred)
}

// seen sets a wrong sighting against what it should be.
func (l *ledger) seen(a *account, s *sighting) string {
	text := fmt.Sprintf("%s is %d%s", l.name(a.item), s.value, on(s.nodes))
	if s.read != nil {
		text = fmt.Sprintf("a read of %s returns %d%s", l.name(a.item), s.value, on(s.nodes))
	}
	d := a.difference(s)
	var wants []string
	for _, slack := range d.slack {
		if want := s.value - d.off + slack; want >= 0 {
			wants = append(wants, strconv.FormatInt(want, 10))
		}
	}
	if wants == nil { // no right bank has that either
		return fmt.Sprintf("%s, and its committed transfers take %d more than it should have had", text, d.off-s.value)
	}
	if len(wants) > sentence.MaxNamed {
		return text + ", which is wrong whether or not its unanswered transfers committed"
	}
	return text + ", expected " + strings.Join(wants, " or ")
}

// effect names a deviation for programs.
func (s *search) effect(d deviation) string {
	switch applied := d.times + d.extra; {
	case s.wrong.read != nil && d.extra < 0:
		return "unseen"
	case s.wrong.read != nil:
		return "seen"
	case d.start > s.wrong.until:
		return "applied-while-down"
	case applied > 1:
		return "doubled"
	case applied < 0:
		return "reversed"
	case s.other(d).explainedBy(0) && !s.own.split:
		return "half-applied"
	case applied == 0:
		return "lost"
	}
	return "wrongly-applied"
}

// words says what a balance has of a transfer: "lacks its credit".
func (d deviation) words() string {
	side := "credit"
	if d.change < 0 {
		side = "debit"
	}
	forms := map[int64]string{-1: "has the opposite of its %s", 0: "lacks its %s", 1: "has its %s", 2: "has its %s twice"}
	return fmt.Sprintf(cmp.Or(forms[d.times+d.extra], "has its %s several times"), side)
}

// describe returns the sentence of a deviation.
func (s *search) describe(d deviation) string {
	subject := s.subject(d.request)
	own := s.name(s.own.item) + sentence.Claimed(s.own.split, "%s", on(s.wrong.nodes))
	switch {
	case d.start > s.wrong.until:
		return fmt.Sprintf("%s came while the node was down or cut off, but has changed %s", subject, own)
	case s.wrong.read != nil:
		return fmt.Sprintf("%s %s, but the read %s", subject, ended(d.request), d.words())
	}
	effect := strings.ReplaceAll(s.effect(d), "-", " ")
	text := fmt.Sprintf("%s is %s: it %s, but %s %s", subject, effect, ended(d.request), own, d.words())
	switch other, name := s.other(d), s.name(s.own.otherItem(d.request)); {
	case other.explainedBy(0):
		text += fmt.Sprintf("; %s is right", name)
	case other.explainedBy(-d.amount()):
		text += fmt.Sprintf("; %s is off by the matching %+d", name, -d.amount())
	case other.slack != nil:
		text += fmt.Sprintf("; %s is off by %+d", name, other.off)
	}
	return text
}

// ended says how a transfer has ended, after its subject.
func ended(r *request) string {
	switch o := r.call.Outcome; {
	case o == outcome.Committed || o == outcome.Aborted:
		return "was " + string(o)
	case o.Definite():
		return "ended as " + answer(r)
	}
	return "has " + answer(r)
}

// conclusion returns the sentences about the deviations that are marked.
func (s *search) conclusion(marked []deviation, certain bool) (notes []string) {
	likely := sentence.Claimed(!certain, "most likely, but not certain: ")
	switch {
	case s.strayed && marked == nil:
		return []string{"some wrong items are in no transfer of the set, so no transfer is marked"}
	case s.misreported() && marked == nil:
		return []string{"the last read of the item is right, so the node reports another balance than it has"}
	case marked == nil:
		return []string{"no small group of lost or repeated transfers explains the difference"}
	case len(s.best) > 1:
		notes = []string{"the run does not show which transfer is at fault; probably one of these: " + sentence.FirstFew(s.best, sentence.MaxNamed, s.linesOf)}
	case len(marked) > 1:
		notes = []string{fmt.Sprintf("%s%d transfers together make the difference: %s", likely, len(s.best[0]), s.linesOf(s.best[0]))}
	default:
		return []string{likely + s.describe(marked[0])}
	}
	for _, d := range marked[:min(len(marked), maxDescribed)] {
		notes = append(notes, sentence.Claimed(!certain, "perhaps ")+s.describe(d))
	}
	return notes
}

func (l *ledger) linesOf(x explanation) string {
	var parts []string
	for _, d := range x[:min(len(x), maxDescribed)] {
		parts = append(parts, fmt.Sprintf("line %d %s", d.Line, l.plain(d.request)))
	}
	return strings.Join(parts, " + ") + sentence.Claimed(len(x) > len(parts), " + %d more", len(x)-len(parts))
}

func (l *ledger) listOf(marks []mark) string {
	return sentence.FirstFew(marks, sentence.MaxNamed, func(m mark) string { return fmt.Sprintf("line %d %s", m.Line, l.plain(m.request)) })
}

func (l *ledger) describeLock(d *draft) {
	switch {
	case d.lock.state != "":
		d.title = fmt.Sprintf("%s is still %s%s at the end", l.name(d.item), d.lock.state, on(d.nodes))
	case d.unreadable():
		d.title = fmt.Sprintf("locks are left%s at the end, and %s has stopped answering", on(d.nodes), l.name(d.item))
	default:
		d.title = fmt.Sprintf("locks are left%s at the end, perhaps on %s, whose last transfer has failed", on(d.nodes), l.name(d.item))
	}
	switch len(d.marks) {
	case 0:
		d.notes = []string{"no transfer of the set names the item"}
	case 1:
		m, side := d.marks[0], "receiver"
		if m.From == d.item {
			side = "sender"
		}
		likely := sentence.Claimed(!m.certain, "probably ")
		d.notes = []string{fmt.Sprintf("%s %s, but %sstill holds the lock on its %s", l.subject(m.request), ended(m.request), likely, side)}
	default:
		d.notes = []string{"the run does not show which transfer is at fault; probably one of these holds the lock: " + l.listOf(d.marks)}
	}
	s := d.final(d.nodes[0])
	if s == nil || !s.wrong {
		return
	}
	d.notes = append(d.notes, l.seen(d.account, s))
	holders := l.holders(d.account)
	for _, extra := range []int64{1, -1} {
		if len(holders) == 1 && d.difference(s).explainedBy(extra*holders[0].change) {
			d.notes[1] += ": the balance " + deviation{entry: holders[0], extra: extra}.words()
		}
	}
}

// rivalNotes names the transfers that used the item while the first marked one was under way. A lock should have kept
// them apart.
func (l *ledger) rivalNotes(d *draft) []string {
	if len(d.marks) == 0 || d.kind != "balance" || l.Set.Console != nil {
		return nil
	}
	r := d.marks[0].request
	rivals := lists.Filtered(d.entries, func(e entry) bool { return e.request != r && e.start < r.end && r.start < e.end })
	if rivals == nil {
		return nil
	}
	list := sentence.FirstFew(rivals, maxDescribed, func(e entry) string { return l.subject(e.request) + " which " + ended(e.request) })
	return []string{fmt.Sprintf("line %d ran at the same time as %s", r.Line, list)}
}

func (l *ledger) describeAnswers(d *draft) {
	d.title = fmt.Sprintf("no order of the requests for %s explains their answers", l.name(d.item))
	d.notes = []string{"one of these answers is wrong: " + l.listOf(d.marks)}
	if len(d.marks) == 1 {
		d.notes = []string{fmt.Sprintf("the balance does not allow the answer to %s: %s", l.listOf(d.marks), answer(d.marks[0].request))}
	}
}

func (l *ledger) describePrediction(d *draft, b result.NodeBalance) {
	where := sentence.Claimed(b.Node != "", " on %s", b.Node)
	d.title = fmt.Sprintf("%s is %d%s, but by the test set it must be %s", l.name(d.item), b.Got, where, b.Want)
	for _, m := range d.marks[:min(len(d.marks), maxDescribed)] {
		d.notes = append(d.notes, fmt.Sprintf("%s %s, which the test set does not allow", l.subject(m.request), ended(m.request)))
	}
	if d.notes == nil {
		d.notes = []string{"the answers do not show which transfer makes the difference"}
	}
}
