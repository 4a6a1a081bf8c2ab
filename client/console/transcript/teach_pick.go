package transcript

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/record"
)

// With `@ pick`, a person points at a balance without having to name its item and its node:
//
//	acct 21‹1› ~ 8‹2› units    an Offer; `@ 2` picks the 8

// maxOffered is the number of lines whose numbers can be picked: most of a screen.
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
	if len(t.learner.commands) == 0 {
		return nil
	}
	for _, p := range t.learner.commands[len(t.learner.commands)-1].answer(true) {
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

// labelled returns a line with a label after each number, and notes where these are.
func (o *Offer) labelled(i int) string {
	const mostInLine = 12 // of a line that lists a whole database, the first entries are enough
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
	candidates = candidates[:min(len(candidates), 4*maxPatterns)] // the item is not known, and they read only one answer

	parts := t.learner.commands[len(t.learner.commands)-1].answer(true)
	if fields := t.best(parts, candidates, func(b record.Printed) bool { return b.Balance == value }); fields != nil {
		return fields, nil
	}
	return nil, fmt.Errorf("paxbank cannot tell whose balance that is. %s", accountsAdvice(t.learner.names.bank, "NAME"))
}

// itemsNear returns the names of items around a spot.
func (t *Teacher) itemsNear(o *Offer, at spot) (items []string) {
	if o.part.Item != "" {
		return []string{o.part.Item}
	}
	for _, i := range nearby(at.line, len(o.plain)) {
		for _, name := range word.FindAllString(withoutTimes(o.plain[i]), maxAtoms) {
			if _, isItem := t.learner.names.item(name); isItem && !slices.Contains(items, name) {
				items = append(items, name)
			}
		}
	}
	return items
}
