package testset

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

var (
	moneyPattern = regexp.MustCompile(`^(?:[$€£]\s*([+-]?[0-9]+(?:\.0*)?)|([+-]?[0-9]+(?:\.0*)?)\s*[$€£])$`)
	wholeDecimal = regexp.MustCompile(`^([+-]?[0-9]+)\.0*$`)
	arrow        = regexp.MustCompile(`\s*(?:[-=]+>|→|⇒)\s*`)
	wordPattern  = regexp.MustCompile(`^[A-Za-z][A-Za-z _-]*$`)
)

// transferParts are the parts of a transfer.
var transferParts = [3]string{"sender", "receiver", "amount"}

// value is an element of a tuple: a number, or the name of an item.
type value struct {
	number int64
	name   string
	piece
}

func (v value) String() string {
	if v.name != "" {
		return v.name
	}
	return strconv.FormatInt(v.number, 10)
}

func (r *commandReader) part(v value) part { return part{v.name, r.at(v.offset)} }

// plain parses a cell that is a transfer or a read of numbers, with nothing unusual. Most cells are, and
// this is several times as fast as the patterns that the others need.
func (r *commandReader) plain(text string) (c Command, ok bool) {
	offset := 0
	if inside, open := strings.CutPrefix(text, "("); open && strings.HasSuffix(inside, ")") {
		text, offset = inside[:len(inside)-1], 1
	} else if !r.diag.bare { // the first transfer without parentheses gets a warning
		return c, false
	}
	at, bare, n := r.at(0), offset == 0, 0
	var numbers [len(transferParts)]int64
	canonical := append(make([]byte, 0, 64), '(')
	for word := range strings.SplitSeq(text, ",") {
		digits := strings.TrimLeft(word, " ")
		if n == len(numbers) || len(digits) > 18 || !allDigits(digits) {
			return c, false
		}
		numbers[n], _ = strconv.ParseInt(digits, 10, 64)
		begin := r.at(offset + len(word) - len(digits))
		if begin.Line != at.Line || begin.Column-at.Column > math.MaxUint8 {
			return c, false
		}
		c.offsets[n] = uint8(begin.Column - at.Column)
		canonical = append(strconv.AppendInt(canonical, numbers[n], 10), ", "...)
		offset, n = offset+len(word)+1, n+1
	}
	c.Line, c.Column, c.Text = at.Line, at.Column, string(append(canonical[:len(canonical)-2], ')'))
	if n == 1 {
		c.Kind, c.Item = Read, numbers[0]
		return c, !bare
	}
	c.Kind, c.From, c.To, c.Amount = Transfer, numbers[0], numbers[1], numbers[2]
	return c, n == len(numbers)
}

// tuple parses (s) and (s, r, amt), with an optional consistency level.
func (r *commandReader) tuple(p piece) []Command {
	s := p.text
	end := strings.IndexByte(s, ')')
	if end < 0 {
		r.bad(p.offset, "%q has no closing parenthesis (write (sender, receiver, amount))", s)
		return nil
	}
	if end+1 < len(s) {
		r.trailing(p, end)
		return nil
	}
	if i := strings.IndexAny(s[1:end], "([{]}"); i >= 0 {
		r.bad(p.offset+1+i, "unexpected %s in %q (write (sender, receiver, amount))", s[1+i:2+i], s)
		return nil
	}
	parts, level, ok := r.level(r.cut(piece{s[1:end], p.offset + 1}))
	if !ok {
		return nil
	}
	values, ok := r.values(p, parts)
	if !ok {
		return nil
	}
	switch len(values) {
	case 1:
		v := values[0]
		return []Command{{Kind: Read, Item: v.number, Level: level, Text: ReadText(v.String(), level), written: writtenAs(r.part(v))}}
	case len(transferParts):
		from, to, amount := values[0], values[1], values[2]
		if amount.name != "" {
			r.bad(amount.offset, "%q is not a whole number (%s)", amount.name, wholeNumberTip)
			return nil
		}
		if level != Linearizable && !r.diag.levelled {
			r.diag.levelled = true
			r.warn(p.offset, "%q has a consistency level, which only reads have: all transfers are strictly serialisable", s)
		}
		return []Command{{Kind: Transfer, From: from.number, To: to.number, Amount: amount.number,
			Text: fmt.Sprintf("(%s, %s, %d)", from, to, amount.number), written: writtenAs(r.part(from), r.part(to), r.part(amount))}}
	}
	tip := "a transfer has three, (sender, receiver, amount); a read has one, (item)"
	if len(values) > len(transferParts) {
		tip = "a transfer has three, (sender, receiver, amount), without separators of thousands"
	}
	r.bad(p.offset, "%q has %d numbers (%s)", s, len(values), tip)
	return nil
}

// cut splits the contents of a tuple: at commas, at semicolons if there are no commas, and
// at the arrow in (1 -> 2, 3).
func (r *commandReader) cut(inside piece) []piece {
	seps := ","
	if !strings.Contains(inside.text, ",") && strings.Contains(inside.text, ";") {
		seps = ";"
		r.warn(inside.offset, "semicolons in (%s) are read as commas", inside.text)
	}
	if spacedTriple.MatchString(inside.trim().text) {
		seps = blankRunes
		if !r.diag.bare {
			r.diag.bare = true
			r.warn(inside.offset, "blanks in (%s) are read as commas", inside.text)
		}
	}
	parts := inside.split(seps)
	if seps == blankRunes {
		parts = slices.DeleteFunc(parts, func(p piece) bool { return p.text == "" })
	}
	if len(parts) > 1 && parts[len(parts)-1].text == "" { // "(44,)"
		parts = parts[:len(parts)-1]
	}
	first := parts[0]
	if m := arrow.FindStringIndex(first.text); m != nil && m[0] > 0 {
		r.warn(first.offset, "%q is read as %q (write (sender, receiver, amount))", first.text, first.text[:m[0]]+", "+first.text[m[1]:])
		parts = slices.Insert(parts, 1, piece{first.text[m[1]:], first.offset + m[1]})
		parts[0] = piece{first.text[:m[0]], first.offset}
	}
	return parts
}

// level removes the consistency level from the end. The last of two or four elements must
// be a level; the last of three is one only if its name is known.
func (r *commandReader) level(parts []piece) ([]piece, Level, bool) {
	n := len(parts)
	if n < 2 {
		return parts, Linearizable, true
	}
	last := parts[n-1].unquote()
	word := levelWord(last.text)
	if level, known := levels[word]; known {
		return parts[:n-1], level, true
	}
	switch {
	case slices.Contains(otherLevels, word), n > len(transferParts) && wordPattern.MatchString(word):
		r.bad(last.offset, "there is no consistency level %q (%s)", last.text, levelTip)
		return nil, Linearizable, false
	case n == 2 && wordPattern.MatchString(word):
		r.bad(last.offset, "%q is not a consistency level (%s), and an amount is missing if it is a receiver (write (sender, receiver, amount))", last.text, levelTip)
		return nil, Linearizable, false
	}
	return parts, Linearizable, true
}

// values parses the elements of a tuple.
func (r *commandReader) values(p piece, parts []piece) (values []value, ok bool) {
	before := r.diag.wrong
	for _, one := range parts {
		one = one.unquote()
		v := value{piece: one}
		text := one.text
		if m := moneyPattern.FindStringSubmatch(text); m != nil && len(values) == len(transferParts)-1 {
			text = m[1] + m[2]
		}
		text = withoutDecimals(text)
		if text != one.text {
			r.warn(one.offset, "%q is read as %s (%s)", one.text, text, wholeNumberTip)
		}
		number, err := strconv.ParseInt(text, 10, 64)
		switch {
		case text == "":
			r.bad(one.offset, "a number is missing in %q (write (sender, receiver, amount) or (item))", p.text)
		case errors.Is(err, strconv.ErrRange):
			r.bad(one.offset, "number %s is too large (%s)", text, wholeNumberTip)
		case table.Grouped(text):
			r.bad(one.offset, "%q may have a decimal point or a separator of thousands (%s)", text, wholeNumberTip)
		case err == nil:
			v.number = number
		case topology.ValidItemName(text):
			v.name = text
		default:
			r.bad(one.offset, "%q is not a whole number (%s)", text, wholeNumberTip)
		}
		values = append(values, v)
	}
	return values, r.diag.wrong == before
}

// withoutDecimals returns 7 for the 7.0 of a spreadsheet, and any other text as it is.
func withoutDecimals(text string) string {
	if m := wholeDecimal.FindStringSubmatch(text); m != nil && !table.Grouped(text) {
		return m[1]
	}
	return text
}
