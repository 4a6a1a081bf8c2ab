package oracle

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"paxbank/client/support/textfmt"
)

// Values is a set of balances: those in List or, if List is nil, all from Lo to Hi. It
// is never empty.
type Values struct {
	List   []int64 // ascending, without duplicates
	Lo, Hi int64   // the lowest and the highest, also of a list
}

func one(v int64) Values { return Values{List: []int64{v}, Lo: v, Hi: v} }

// span returns all values from lo to hi.
func span(lo, hi int64) Values {
	if lo == hi {
		return one(lo)
	}
	return Values{Lo: lo, Hi: hi}
}

func listed(list []int64) Values {
	slices.Sort(list)
	list = slices.Compact(list)
	if len(list) > maxValues {
		return span(list[0], list[len(list)-1])
	}
	return Values{List: list, Lo: list[0], Hi: list[len(list)-1]}
}

// Contains reports whether v is in the set.
func (s Values) Contains(v int64) bool {
	if s.List == nil {
		return s.Lo <= v && v <= s.Hi
	}
	_, found := slices.BinarySearch(s.List, v)
	return found
}

// Single returns the value if the set has only one.
func (s Values) Single() (v int64, ok bool) { return s.Lo, s.Lo == s.Hi }

// Plus returns the values that result if one of some amounts is added to each.
func (s Values) Plus(amounts ...int64) Values {
	if s.List == nil {
		return span(add(s.Lo, slices.Min(amounts)), add(s.Hi, slices.Max(amounts)))
	}
	var sums []int64
	for _, value := range s.List {
		for _, amount := range amounts {
			sums = append(sums, add(value, amount))
		}
	}
	return listed(sums)
}

// union returns the values of both sets, or a range that includes them.
func (s Values) union(other Values) Values {
	switch {
	case s.List != nil && other.List != nil:
		return listed(append(slices.Clone(s.List), other.List...))
	case s.List == nil && s.Lo <= other.Lo && other.Hi <= s.Hi:
		return s
	case other.List == nil && other.Lo <= s.Lo && s.Hi <= other.Hi:
		return other
	}
	return span(min(s.Lo, other.Lo), max(s.Hi, other.Hi))
}

// String formats the set for messages: "9", "8, 9 or 11", "3 to 20".
func (s Values) String() string {
	if s.List == nil {
		if s.Hi == math.MaxInt64 {
			return fmt.Sprintf("%d or more", s.Lo)
		}
		return fmt.Sprintf("%d to %d", s.Lo, s.Hi)
	}
	return textfmt.Join(s.List, ", ", " or ")
}

// Condition formats the set for an expected file, with | between alternatives. A range
// that is too wide to list becomes its lower bound, which allows more.
func (s Values) Condition() string {
	list := s.List
	if list == nil {
		if s.Hi-s.Lo >= maxValues || s.Hi-s.Lo < 0 {
			return ">=" + strconv.FormatInt(s.Lo, 10)
		}
		for v := s.Lo; v <= s.Hi; v++ {
			list = append(list, v)
		}
	}
	return textfmt.Join(list, "|", "|")
}

// add adds with saturation. Only balances that cannot occur would overflow.
func add(a, b int64) int64 {
	switch sum := a + b; {
	case a > 0 && b > 0 && sum < 0:
		return math.MaxInt64
	case a < 0 && b < 0 && sum >= 0:
		return math.MinInt64
	default:
		return sum
	}
}
