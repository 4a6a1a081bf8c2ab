package judge_test

import (
	"math/rand/v2"
	"testing"

	"paxbank/client/judge/witness"
)

const testBudget = 60_000_000

// contended executes n random transfers on some items in a random order, and observes the final balances and
// some reads. lost is the percentage that loses a lock.
func contended(seed uint64, n int, items, amount int64, lost, reads, phases int) *witness.Problem {
	r := rand.New(rand.NewPCG(seed, 7))
	p := &witness.Problem{Start: func(int64) int64 { return max(10, amount) }}
	change := make([]int64, items)
	for k := 1; k <= phases; k++ {
		first, used := len(p.Transfers), map[int64]bool{}
		for range n / phases {
			from := r.Int64N(items)
			t := witness.Transfer{
				From: from, To: (from + 1 + r.Int64N(items-1)) % items, Amount: 1 + r.Int64N(amount),
				SentIn: k, FirstPhase: k, LastPhase: k, MayAbortAtLock: lost > 0,
			}
			p.Transfers = append(p.Transfers, t)
			if p.Start(0)+change[t.From] >= t.Amount && (r.IntN(100) >= lost || !used[t.From]) {
				change[t.From] -= t.Amount
				change[t.To] += t.Amount
				used[t.From], used[t.To] = true, true
			}
			if r.IntN(100) < reads {
				p.Observations = append(p.Observations, witness.Observation{
					Balances: []witness.Balance{{Item: from, Value: p.Start(0) + change[from]}}, AfterPhase: k - 1, UntilPhase: k,
				})
			}
		}
		batch := p.Transfers[first:]
		r.Shuffle(len(batch), func(i, j int) { batch[i], batch[j] = batch[j], batch[i] })
	}
	end := witness.Observation{AfterPhase: phases, UntilPhase: phases}
	for item, by := range change {
		end.Balances = append(end.Balances, witness.Balance{Item: int64(item), Value: p.Start(0) + by})
	}
	p.Observations = append(p.Observations, end)
	return p
}

func solveGroups(p *witness.Problem) (worst witness.Verdict, steps int) {
	budget := testBudget
	for _, g := range p.Groups() {
		v, _ := witness.Solve(g, &budget)
		worst = max(worst, v)
	}
	return worst, testBudget - budget
}

func TestContended(t *testing.T) {
	for _, items := range []int64{3, 10, 30, 200} {
		for _, lost := range []int{0, 30} {
			p := contended(1, 300, items, 5, lost, 0, 1)
			if v, _ := solveGroups(p); v != witness.Found {
				t.Errorf("%d items, %d%% lost: verdict %d for a right execution", items, lost, v)
			}
			p.Observations[0].Balances[0].Value++
			if v, _ := solveGroups(p); v != witness.Refuted {
				t.Errorf("%d items, %d%% lost: verdict %d although money was made", items, lost, v)
			}
		}
	}
}

func TestBudget(t *testing.T) {
	p := contended(1, 300, 10, 5, 30, 0, 1)
	budget := 100
	if v, _ := witness.Solve(p, &budget); v != witness.OutOfSteps {
		t.Errorf("verdict %d within 100 steps", v)
	}
	_, first := solveGroups(p)
	if _, second := solveGroups(p); first != second {
		t.Errorf("%d steps, then %d", first, second)
	}
}
