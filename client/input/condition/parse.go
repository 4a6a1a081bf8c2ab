package condition

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/table"
)

// Kind is what a condition is about.
type Kind int

// The kinds.
const (
	Outcome Kind = iota
	Whole        // a balance or a count
	Rate         // per second
	Latency      // in microseconds; a number without a unit means milliseconds
	Percent      // a share, from 0 to 100
)

// units has, for each kind of number, its units with the power of ten that converts them. Appending the power to
// the digits is exact where multiplying is not: 1.1 × 1000 is more than 1100.
var units = map[Kind]map[string]string{
	Whole:   {"": ""},
	Percent: {"%": ""}, // 0.01 alone may be meant as a hundredth
	Rate:    {"": "", "/s": "", "tps": ""},
	Latency: {"": "e3", "us": "", "µs": "", "μs": "", "ms": "e3", "s": "e6"},
}

var wrongUnit = map[Kind]string{
	Whole:   "unexpected unit in %q",
	Percent: "%q is not a share in percent (write, for example, <=1%%)",
	Rate:    "unexpected unit in %q",
	Latency: "%q is not a duration (write, for example, <=20ms)",
}

var (
	// spellings are those of spreadsheets, word processors and programming languages. "!=" is listed so that its
	// sign does not pair with one that follows.
	spellings  = strings.NewReplacer("≤", "<=", "≥", ">=", "≠", "!=", "<>", "!=", "!=", "!=", "==", "=")
	comparison = regexp.MustCompile(`(?s)^(<=|>=|!=|=|<|>)?\s*(.*)$`)
	quantity   = regexp.MustCompile(`^([+-]?[0-9]+(?:[.,][0-9]+)?)\s*(us|µs|μs|ms|s|/s|tps|%)?$`)
)

// Ambiguous is the error for a text with two meanings. Stored runs may contain such a text, so Parse also returns
// the literal one: a point is a decimal point, and each alternative stands for itself.
type Ambiguous string

func (a Ambiguous) Error() string { return string(a) }

// Parse reads a condition.
func Parse(text string, kind Kind) (Set, error) {
	if o := outcome.Outcome(text); kind == Outcome && slices.Contains(outcome.All[:], o) { // most rows
		return Set{Alternatives: []Condition{{Op: "=", Outcome: o}}}, nil
	}
	text = spellings.Replace(strings.TrimSpace(text))
	rest, negated := strings.CutPrefix(text, "!=")
	r := reader{kind: kind}
	var set Set
	switch {
	case strings.Contains(rest, "!="):
		r.doubt("in %q it is unclear what != applies to (write it once, in front: !=a|b means neither a nor b)", text)
	case negated && strings.ContainsAny(rest, "|<=>"): // the complement of a single value is one condition
		set.Negated, text = true, rest
	}
	for alternative := range strings.SplitSeq(text, "|") {
		c, err := r.alternative(strings.TrimSpace(alternative))
		if err != nil {
			return Set{}, err
		}
		set.Alternatives = append(set.Alternatives, c)
	}
	if (Set{Alternatives: set.Alternatives}).hasEveryNumber() {
		r.doubt("every number meets %q, since | means or (for a range, write each limit on its own)", text)
	}
	return set, r.ambiguous
}

// Limit reads a condition that has to be one comparison by op, with a number that is not negative.
func Limit(text string, kind Kind, op string) (float64, error) {
	set, err := Parse(text, kind)
	if err != nil {
		return 0, err
	}
	limit := math.Abs(set.Alternatives[0].Number)
	if set.Negated || !slices.Equal(set.Alternatives, []Condition{{Op: op, Number: limit}}) {
		return 0, fmt.Errorf("%q is not a single limit with %s", text, op)
	}
	return limit, nil
}

// reader reads the alternatives of one text, and keeps the first doubt about its meaning.
type reader struct {
	kind      Kind
	ambiguous error
}

func (r *reader) doubt(format, text string) {
	r.ambiguous = cmp.Or(r.ambiguous, error(Ambiguous(fmt.Sprintf(format, text))))
}

func (r *reader) alternative(text string) (Condition, error) {
	parts := comparison.FindStringSubmatch(text)
	op, operand := cmp.Or(parts[1], "="), parts[2]
	if operand == "" {
		return Condition{}, errors.New("the expected result is missing (write a value, alternatives with |, or a comparison such as >=2)")
	}
	if r.kind == Outcome {
		return outcomeCondition(op, operand)
	}
	number, err := r.number(operand)
	if r.kind == Whole && op == "=" && number != math.Trunc(number) {
		err = fmt.Errorf("%q is not a whole number, so no result can match it", operand)
	}
	return Condition{Op: op, Number: number}, err
}

func outcomeCondition(op, word string) (Condition, error) {
	c := Condition{Op: op, Outcome: outcome.Outcome(strings.ToLower(word))}
	if !slices.Contains(outcome.All[:], c.Outcome) {
		names := strings.Fields(strings.Trim(fmt.Sprint(outcome.All), "[]"))
		return c, fmt.Errorf("%q is not an outcome (outcomes are %s)", word, strings.Join(names, ", "))
	}
	if strings.ContainsAny(op, "<>") {
		return c, fmt.Errorf("outcomes cannot be compared with %s (use = or !=)", op)
	}
	return c, nil
}

const twoMarks = "%q may have a decimal mark or a separator of thousands (write, for example, 3000, or 2.5)"

// number reads a number with its unit.
func (r *reader) number(text string) (float64, error) {
	parts := quantity.FindStringSubmatch(strings.ToLower(text))
	if parts == nil {
		return 0, fmt.Errorf("%q is not a number (write, for example, 10, >=2 or <=20ms)", text)
	}
	digits, unit := parts[1], parts[2]
	power, known := units[r.kind][unit]
	if !known {
		return 0, fmt.Errorf(wrongUnit[r.kind], text)
	}
	if table.Grouped(digits) {
		if r.kind == Whole {
			return 0, fmt.Errorf(twoMarks, digits)
		}
		r.doubt(twoMarks, digits)
	}
	number, err := strconv.ParseFloat(strings.Replace(digits, ",", ".", 1)+power, 64)
	if err != nil {
		return 0, fmt.Errorf("the number %q is out of range", digits)
	}
	return number, nil
}
