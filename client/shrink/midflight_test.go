package shrink

import (
	"errors"
	"strings"
	"testing"

	"paxbank/client/testset"
	"paxbank/internal/topology"
)

func TestFewRunsReduceAMidflightSet(t *testing.T) {
	set := parsed(t, `1,"Hold(c1 > c2); Start(1, 3001, 1); Wait(held c1 > c2); Hold(c2 > c1); Release(c1 > c2); Wait(held c2 > c1);`+
		`Hold(c1 > c2); Release(c2 > c1); Wait(held c1 > c2); Start(1); Start(2, 1, 2); Resend; Kill(c1.leader); Wait(idle); (1, 3001, 4)"`)
	const needed = "Hold(c1 > c2) Start(1, 3001, 1) Wait(held c1 > c2)"
	runs, budget := 0, errors.New("budget")
	best, err := Set(set, topology.Default(), Options{}, func(candidate testset.Set) (bool, error) {
		if runs++; runs > 6 {
			return false, budget
		}
		return strings.HasPrefix(texts(candidate), needed) && strings.Contains(texts(candidate), "Kill"), nil
	})
	if want := needed + " Kill(c1.leader) Wait(idle)"; texts(best) != want || !errors.Is(err, budget) {
		t.Errorf("%s (%v), want %s", texts(best), err, want)
	}
}
