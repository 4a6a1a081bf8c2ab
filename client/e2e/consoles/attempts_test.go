package consoles_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// The bank counts how often it gets each set. Its election, its lines and its losses make paxbank repeat some.
func TestEveryAttemptIsReported(t *testing.T) {
	t.Parallel()
	repeated := 0
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 2))
		election, form := oneOf(random, 0, time.Second), oneOf(random, usualForm, usualForm, "%[2]d ~ n%[1]d ~ %[3]d\n")
		given := map[int]int{} // by sender
		bank := func(p *process) {
			began := time.Now()
			newTeller(form, func(t *teller, from, to, amount int) {
				given[from]++
				if loses := from < 100 && random.IntN(3) == 0; loses {
					to = 99
				}
				if time.Since(began) >= election {
					t.move(from, to, amount)
				}
			})(p)
		}
		p := newVirtualProject(t, header+"1,\"(21, 31, 3)\",\n2,\"(22, 32, 4)\",\n", bank)
		res, err := p.run(tellerConsole + "deadline: 4s\n")
		if err != nil {
			t.Fatal(err)
		}
		for i, set := range res.Run.Sets {
			repeated += len(set.Earlier)
			if got := len(set.Earlier) + 1; got != given[21+i] {
				t.Errorf("seed %d: set %d ran %d times, and has %d attempts", seed, i+1, given[21+i], got)
			}
			for k := range set.Earlier {
				testenv.ReadFile(t, p.results, report.AttemptsDir, fmt.Sprint(k+1), "history.jsonl")
			}
		}
		if text := testenv.ReadFile(t, p.results, report.MarkdownFile); strings.Count(text, "does not count") != given[21]+given[22]-2 {
			t.Errorf("seed %d: the transfers came %v times:\n%s", seed, given, text)
		}
	}
	if repeated == 0 {
		t.Error("no set was repeated")
	}
}
