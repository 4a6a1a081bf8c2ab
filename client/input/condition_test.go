package input_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
)

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		text    string
		kind    condition.Kind
		in, out float64
	}{
		{"10", condition.Whole, 10, 11}, {"==10,0", condition.Whole, 10, 100}, {"<>9", condition.Whole, 8, 9}, {"!=8|9", condition.Whole, 7, 9},
		{"!= <5 | >10", condition.Whole, 5, 11}, {"≥ 2", condition.Whole, 2, 1}, {"<5|>5", condition.Whole, 4, 5},
		{">=0,5/s", condition.Rate, 0.5, 0.4}, {">100 TPS", condition.Rate, 101, 100},
		{"<1.1ms", condition.Latency, 1099, 1100}, {"<=20", condition.Latency, 20_000, 20_001}, {"≤0.125s", condition.Latency, 125_000, 125_001},
	} {
		set, err := condition.Parse(c.text, c.kind)
		if err != nil || !set.Has(c.in) || set.Has(c.out) {
			t.Errorf("%q: %+v, %v; want a set with %g and without %g", c.text, set, err, c.in, c.out)
		}
	}
}

func TestTwoMeaningsAreRefused(t *testing.T) {
	for text, kind := range map[string]condition.Kind{
		"!=aborted|!=unavailable": condition.Outcome, "committed|!=failed": condition.Outcome, "!=1|!=2": condition.Whole, ">=5|<=10": condition.Whole,
		">=1.000": condition.Rate, ">=1,500/s": condition.Rate, "<=1.500ms": condition.Latency,
	} {
		set, err := condition.Parse(text, kind)
		if !errors.As(err, new(condition.Ambiguous)) || len(set.Alternatives) == 0 {
			t.Errorf("%q: %+v, %v; want it refused as ambiguous, with its literal meaning", text, set, err)
		}
	}
}

func TestNegationIsTheComplement(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var words, numbers []string
		for range 1 + random.IntN(3) {
			words = append(words, string(outcome.All[random.IntN(len(outcome.All))]))
			numbers = append(numbers, fmt.Sprint([]string{"", "=", "<", "<=", ">", ">="}[random.IntN(6)], random.IntN(9)))
		}
		checkComplement(t, strings.Join(words, "|"), condition.Outcome)
		checkComplement(t, strings.Join(numbers, " | "), condition.Whole)
	}
}

func checkComplement(t *testing.T, text string, kind condition.Kind) {
	set, err := condition.Parse(text, kind)
	negation, errOfNegation := condition.Parse("!="+text, kind)
	if (err == nil) != (errOfNegation == nil) {
		t.Fatalf("%q: %v, but its negation: %v", text, err, errOfNegation)
	}
	for i, o := range outcome.All {
		if kind == condition.Outcome && set.HasOutcome(o) == negation.HasOutcome(o) {
			t.Errorf("%q and its negation agree on %s", text, o)
		}
		if kind == condition.Whole && set.Has(float64(i)) == negation.Has(float64(i)) {
			t.Errorf("%q and its negation agree on %d", text, i)
		}
	}
}

func TestRank(t *testing.T) {
	want := []int{2001, 1001, 1801, 1901, 1981, 1999, 2001}
	for i, name := range condition.Latencies {
		if got := condition.Rank(name, 2001); got != want[i] {
			t.Errorf("%s of 2001 has rank %d, want %d", name, got, want[i])
		}
	}
}

func FuzzParse(f *testing.F) {
	for i, text := range []string{"!=failed|value", ">=2|1", ">1,5 tps", "!=<=1.5s", "|", "!=\n"} {
		f.Add(text, uint8(i))
	}
	f.Fuzz(func(t *testing.T, text string, kind uint8) {
		if set, err := condition.Parse(text, condition.Kind(kind%4)); err == nil && len(set.Alternatives) == 0 {
			t.Errorf("%q is accepted, and denotes nothing", text)
		}
	})
}
