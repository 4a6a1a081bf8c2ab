package transcript

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Teacher derives fields of a description from what a person points at in a recording.
type Teacher struct {
	l      *learner
	r      *Recording
	finder *patternFinder
}

// NewTeacher takes the arguments of Proposals.
func NewTeacher(r *Recording, run *Run, base string) *Teacher {
	l := newLearner(run, base)
	steps := l.withoutStartup(stepsOf(r, l.names))
	l = l.withCommands(l.commandMaker().withArguments(steps))
	return &Teacher{l, r, newPatternFinder(l.names)}
}

const taught = "from your example"

// Balance returns the fields that read "item is balance on node" in the latest answer that has it. node is "" for a
// console that does not name nodes.
func (t *Teacher) Balance(item string, balance int64, node string) ([]Field, error) {
	want := record.Printed{Balance: balance}
	var known bool
	if want.Item, known = t.l.names.item(item); !known {
		return nil, fmt.Errorf("%s is no known account. %s", item, accountsAdvice(t.l.names.bank, item))
	}
	if want.Node, known = t.l.names.nodeOrPort(node); !known && node != "" {
		return nil, fmt.Errorf("%s is no known node. The nodes are %s", node, strings.Join(topology.IDs(t.l.names.bank.Nodes()), ", "))
	}
	for _, s := range slices.Backward(t.l.commands) {
		parts := s.answer(true)
		candidates := t.finder.appendPatterns(nil, parts, want.Item, balance)
		if fields := t.best(parts, candidates, func(b record.Printed) bool {
			return b.Item == want.Item && b.Balance == balance && (b.Node == want.Node || node == "")
		}); fields != nil {
			return fields, nil
		}
	}
	names := t.l.names.nameOf(want.Item)
	if node != "" {
		names += ", " + node
	}
	const format = "no output has %s and %d together. Let the program print that balance first. %s"
	return nil, fmt.Errorf(format, names, balance, accountsAdvice(t.l.names.bank, "NAME"))
}

// best returns the fields of the candidate that reads an example, and the most balances that the sets can give.
func (t *Teacher) best(parts []Part, candidates []patterns, isExample func(record.Printed) bool) (fields []Field) {
	bank, most := t.l.names.bank, 0
	plain := *t.l.base
	plain.balance, plain.nodePart, plain.itemPart, plain.Forms = nil, nil, nil, nil
	for _, one := range []bool{false, true} {
		plain.OneReplica = one
		for _, found := range candidates {
			d := found.reading(&plain)
			if d == nil {
				continue
			}
			shown := d.Read(parts, bank)
			at := slices.IndexFunc(shown.Balances, isExample)
			if at < 0 {
				continue
			}
			if score := t.plausible(shown.Balances) - len(shown.Unread); fields == nil || score > most {
				confirmed := Forms{shown.formOf(&shown.Balances[at]): true}.With(t.l.base.Forms)
				most, fields = score, append(found.fields(taught), FormsField(confirmed))
			}
		}
		if fields != nil && one {
			return append(fields, guess("replicas", "one", "your example names no node"))
		} else if fields != nil {
			return fields
		}
	}
	return nil
}

// plausible counts the balances that are the initial ones or belong to items of the sets, less the others.
func (t *Teacher) plausible(balances []record.Printed) (score int) {
	bank := t.l.names.bank
	first := serialBalances(t.l.run.Sets[0], bank)
	for _, b := range balances {
		switch after, named := first[b.Item]; {
		case named && b.Balance == after:
			score += 2
		case b.Balance == bank.Balance(b.Item) || t.l.run.names(b.Item):
			score++
		default:
			score--
		}
	}
	return score
}

// FormsField returns the field `forms`.
func FormsField(forms Forms) Field {
	var entries []string
	for _, form := range slices.Sorted(maps.Keys(forms)) {
		entries = append(entries, quoted(form)+": "+map[bool]string{true: "yes", false: "no"}[forms[form]])
	}
	return Field{Text: "forms: {" + strings.Join(entries, ", ") + "}", Sure: true, Why: "a person said whether these show balances"}
}

// Unread returns the last command if its answer may show balances: it has a line with a number, and is about no
// transfer. Otherwise it returns "".
func (t *Teacher) Unread() string {
	if len(t.l.commands) == 0 {
		return ""
	}
	s := &t.l.commands[len(t.l.commands)-1]
	if t.l.namesTransfers(s) || t.l.reports(s) || s.lines.Has("{from}") {
		return ""
	}
	for _, p := range s.answer(true) {
		for line := range strings.Lines(p.Text[:strings.LastIndexByte(p.Text, '\n')+1]) {
			line = withoutTimes(visible(line))
			if number.MatchString(line) && !menuLine.MatchString(line) && !setPattern.MatchString(line) && !strings.Contains(s.before, line) {
				return s.lines.yaml()
			}
		}
	}
	return ""
}

// Reports says how many outcomes, reads and views the given patterns find in the recording.
func (t *Teacher) Reports() string {
	all := testset.Set{Commands: slices.Concat(t.commands(testset.Transfer), t.commands(testset.Read))}
	parts, count := t.all(), map[outcome.Outcome]int{}
	answers, unattributed := t.l.base.answers(parts, &all, t.l.names.bank)
	for _, a := range append(answers, unattributed...) {
		count[a.Outcome]++
	}
	refusals, views := count[outcome.Failed]+count[outcome.InsufficientFunds], len(t.l.base.Read(parts, t.l.names.bank).Views)
	return fmt.Sprintf("Read so far: %d committed, %d refused, %d answers to reads, %d views.", count[outcome.Committed], refusals, count[outcome.Value], views)
}

// all returns the output of all terminals.
func (t *Teacher) all() []Part {
	return append([]Part{{Text: t.r.Text()}}, slices.Concat(t.r.Others...)...)
}

// maxOffered is the number of lines whose numbers can be picked.
const maxOffered = 16

// Offer is the beginning of the last answer, with a label after each number that a person can pick.
type Offer struct {
	Lines []string

	part  Part
	plain []string
	spots []spot
}

// Offer returns the numbers of the last answer, or nil if it has none.
func (t *Teacher) Offer() *Offer {
	if len(t.l.commands) == 0 {
		return nil
	}
	for _, p := range t.l.commands[len(t.l.commands)-1].answer(true) {
		o := &Offer{part: p}
		for i, row := range unwrapped(rowsOf(&p)) {
			o.plain = append(o.plain, strings.ToValidUTF8(row.text, "?"))
			if len(o.Lines) < maxOffered && digits.MatchString(row.text) && !menuLine.MatchString(row.text) {
				o.Lines = append(o.Lines, o.labelled(i))
			}
		}
		if o.spots != nil {
			return o
		}
	}
	return nil
}

// number is one that stands by itself, unlike the 1 of n1.
var number = regexp.MustCompile(`\b[0-9]+(?:\.0+)?\b`)

func (o *Offer) labelled(i int) string {
	const mostInLine = 12
	line, text, end := o.plain[i], "", 0
	numbers := outsideTimes(number, line)
	for _, at := range numbers[:min(len(numbers), mostInLine)] {
		o.spots = append(o.spots, spot{i, at[0], at[1]})
		text, end = fmt.Sprintf("%s%s‹%d›", text, line[end:at[1]], len(o.spots)), at[1]
	}
	return text + line[end:]
}

// Pick returns the fields that read the number with a label of the offer as a balance.
func (t *Teacher) Pick(o *Offer, label int) ([]Field, error) {
	if label < 1 || label > len(o.spots) {
		return nil, fmt.Errorf("type one of the numbers in ‹ ›, from 1 to %d", len(o.spots))
	}
	at := o.spots[label-1]
	line := o.plain[at.line]
	value, _ := whole(line[at.begin:at.end])
	var candidates []patterns
	for _, item := range t.itemsNear(o, at) {
		candidates = append(candidates, t.finder.patternsAt(o.plain, at, item, o.part.Item != "")...)
	}
	candidates = candidates[:min(len(candidates), 4*maxPatterns)]
	parts := t.l.commands[len(t.l.commands)-1].answer(true)
	if fields := t.best(parts, candidates, func(b record.Printed) bool { return b.Balance == value }); fields != nil {
		return fields, nil
	}
	return nil, fmt.Errorf("paxbank cannot tell whose balance that is. %s", accountsAdvice(t.l.names.bank, "NAME"))
}

// itemsNear returns the names of items around a spot.
func (t *Teacher) itemsNear(o *Offer, at spot) (items []string) {
	if o.part.Item != "" {
		return []string{o.part.Item}
	}
	for _, i := range nearby(at.line, len(o.plain)) {
		for _, name := range word.FindAllString(withoutTimes(o.plain[i]), maxAtoms) {
			if _, isItem := t.l.names.item(name); isItem && !slices.Contains(items, name) {
				items = append(items, name)
			}
		}
	}
	return items
}

// texts returns the lines of the recording, the latest first, each with those after it.
func (t *Teacher) texts() (all []string) {
	for _, s := range slices.Backward(t.l.commands) {
		all = append(all, clientTexts(s.output)...)
	}
	return all
}

// Outcome returns a pattern for the lines that say of a transfer, in these words, that it committed or was refused.
func (t *Teacher) Outcome(words string, committed bool) (string, error) {
	group := map[bool]string{true: "committed", false: "refused"}[committed]
	var found []string
	for _, text := range t.texts() {
		at := strings.Index(text, words)
		if at < 0 {
			continue
		}
		said := capture{at, at + len(words), "(?P<outcome>(?P<" + group + ">" + loose(words) + "))"}
		for _, c := range t.commands(testset.Transfer) {
			for _, captures := range transferCaptures(text, c, t.l.names) {
				found = append(found, patternOf(text, append(captures, said)))
			}
		}
	}
	if found = shortestFirst(found); len(found) == 0 {
		return "", fmt.Errorf("no output has %q together with the sender and the receiver of a transfer", words)
	}
	return found[0], nil
}

// Read returns a pattern for the lines that answer a read as this one was answered.
func (t *Teacher) Read(item string, balance int64) (string, error) {
	if known, ok := t.l.names.item(item); ok {
		item = t.l.names.nameOf(known)
	}
	var found []string
	for _, s := range slices.Backward(t.l.commands) {
		if s.item == "" { // the others answer `ask`
			found = append(found, readPatterns(clientTexts(s.output), item, strconv.FormatInt(balance, 10))...)
		}
	}
	if found = shortestFirst(found); len(found) == 0 {
		return "", fmt.Errorf("no output of a set has %s and %d together", item, balance)
	}
	return found[0], nil
}

// View returns the field that takes lines with these words for new views.
func (t *Teacher) View(words string) (Field, error) {
	for _, line := range numbered(t.all()) {
		if at := strings.Index(line, words); at >= 0 && digits.MatchString(line[at:]) {
			f := viewField(t.l.names, strings.TrimSpace(line[at:]))
			f.Why = taught
			return f, nil
		}
	}
	return Field{}, fmt.Errorf("no output has %q followed by a ballot number", words)
}

// PatternsField returns a field with a list of taught patterns.
func PatternsField(key string, patterns []string) Field {
	var all []string
	for _, p := range patterns {
		all = append(all, quoted(p))
	}
	return guess(key, "["+strings.Join(all, ", ")+"]", taught)
}

// commands returns those of a kind in the first sets, which are all that a recording gets to.
func (t *Teacher) commands(kind testset.Kind) (all []testset.Command) {
	for _, set := range t.l.run.Sets {
		for _, c := range set.Commands {
			if c.Kind == kind && len(all) < maxAtoms {
				all = append(all, c)
			}
		}
	}
	return all
}

// taughtOutcome returns what the groups of a match say of a transfer.
func taughtOutcome(groups map[string]string) outcome.Outcome {
	byWords := outcomeOf(groups["outcome"])
	switch {
	case groups["committed"] != "":
		return outcome.Committed
	case groups["refused"] != "" && byWords != outcome.InsufficientFunds:
		return outcome.Failed
	}
	return byWords
}
