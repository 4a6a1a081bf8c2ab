package consoles_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
)

// unasked returns a bank that prints its balances after each set. It waits for Enter before the sets from a position
// on, and credits item 32 with an extra.
func unasked(waitsFrom int, extra int64) program {
	return func(p *process) {
		text, _ := os.ReadFile(p.args[len(p.args)-1])
		file, _ := testset.Parse("t.csv", text)
		for i, set := range file.Sets {
			if i >= waitsFrom {
				p.ask("Press Enter to go on: ")
			}
			p.printf("Set %d\n", set.Number)
			change := map[int64]int64{}
			for _, c := range set.Commands {
				if c.Kind == testset.Transfer && c.Amount <= 10+change[c.From] {
					change[c.From] -= c.Amount
					change[c.To] += c.Amount + map[int64]int64{32: extra}[c.To]
				}
			}
			for _, item := range slices.Sorted(maps.Keys(change)) {
				for n := range int64(3) {
					p.printf("n%d: {%d: %d}\n", item/1000*3+n+1, item, 10+change[item])
				}
			}
		}
	}
}

func TestBalancesThatComeUnasked(t *testing.T) {
	const sets = oneSet + `2,"(31, 32, 4)","[n1, n2, n3, n4, n5, n6]"
3,"(41, 42, 2)","[n1, n2, n3, n4, n5, n6]"
`
	const never = 9
	for waitsFrom, typed := range map[int]string{0: "\n\n", 1: "\n", never: ""} {
		t.Run(fmt.Sprint("from ", waitsFrom), func(t *testing.T) {
			t.Parallel()
			p := newVirtualProject(t, sets, unasked(waitsFrom, 0))
			learned := p.learn("start: BANK {testset}\n", typed)
			if !strings.Contains(learned, "ask: [None]") {
				t.Fatal(learned)
			}
			p.expect(learned, "pass pass pass")
			newVirtualProject(t, sets, unasked(waitsFrom, 1)).expect(learned, "pass fail pass")
		})
	}
}
