package schedule

import (
	"slices"
	"testing"
)

func TestOneMoreCopyFitsTheBudget(t *testing.T) {
	using := func(copies int, processors float64) []processorUse {
		return slices.Repeat([]processorUse{{processors: processors, isKnown: true}}, copies)
	}
	for name, c := range map[string]struct {
		copies     []processorUse
		processors float64
		want       bool
	}{
		"a third, while no use is known":   {make([]processorUse, 2), 2, true},
		"a third beside busy ones":         {using(2, 0.8), 2, true},
		"a third on a single processor":    {using(2, 0.3), 1, false},
		"a fourth, while no use is known":  {make([]processorUse, 3), 64, false},
		"a fourth within the share":        {using(3, 0.25), 2, true},
		"a fourth beyond the share":        {using(3, 0.35), 2, false},
		"an unknown use counts as average": {append(using(2, 0.35), processorUse{}), 2, false},
	} {
		if got := fitsBudget(c.copies, c.processors); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
