package serial

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// hinted returns a simulated history whose hints are true: its operations took effect in the order of the list.
func hinted(n int, items int64, width, unknowns int, rng *rand.Rand) []Op {
	ops, _ := simulated(n, items, 6, width, 4, 0, rng)
	for i := range ops {
		op := &ops[i]
		if op.Outcome != Committed {
			continue
		}
		op.Hint = Hint{uint64(i + 1), uint64(i + 1)}
		if unknowns > 0 && rng.IntN(unknowns) == 0 {
			op.Outcome, op.Likely = Indeterminate, true
		}
	}
	return ops
}

func TestTrueHintsNeedNoSearch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 3000 {
		ops := hinted(1+rng.IntN(40), 2+rng.Int64N(5), 1+rng.IntN(30), 8, rng)
		if op := replayHints(ten, ops); op != nil {
			t.Fatalf("%s is not explained in\n%s", op, listing(ops))
		}
	}
	for _, items := range []int64{5, 300, 9000} {
		if got := CheckSteps(ten, hinted(30_000, items, 1500, 1000, rng), 0); got.Verdict != Yes {
			t.Errorf("30,000 operations on %d items: %v: %s", items, got.Verdict, got.Reason)
		}
	}
}

// spoil changes one answer or one time. The history may still have an order.
func spoil(op *Op, rng *rand.Rand) {
	switch {
	case rng.IntN(3) == 0:
		op.Call = time.Duration(rng.IntN(8000))
		op.Return = op.Call + time.Duration(rng.IntN(2)*1000)
	case op.Read:
		op.Value = rng.Int64N(20)
	case op.Outcome == Committed:
		op.Outcome = InsufficientFunds
	default:
		op.Outcome = Committed
	}
}

func TestHintsChangeNoVerdict(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	count := map[Verdict]int{}
	for range 6000 {
		ops := hinted(1+rng.IntN(7), 2+rng.Int64N(2), 1+rng.IntN(4), 6, rng)
		for range rng.IntN(3) {
			spoil(&ops[rng.IntN(len(ops))], rng)
		}
		for range rng.IntN(2) * len(ops) { // lies, ties and gaps
			op := &ops[rng.IntN(len(ops))]
			op.Hint, op.Likely = Hint{rng.Uint64N(5), rng.Uint64N(5)}, rng.IntN(2) == 0
		}
		want := No
		if bruteForce(ten, ops) {
			want = Yes
		}
		count[want]++
		budget := Limit{Steps: 1 << 20}
		if searched, got := reduceAndSearch(ten, ops, budget), Check(ten, ops, budget); searched.Verdict != want || got.Verdict != want {
			t.Fatalf("with hints %v, by search %v, by brute force %v:\n%s", got.Verdict, searched.Verdict, want, listing(ops))
		}
		for item := range int64(3) {
			if want == Yes && checkItems(item+1, ten, ops, budget).Verdict != Yes {
				t.Fatalf("item %d alone is refuted in a right history:\n%s", item+1, listing(ops))
			}
		}
	}
	if count[Yes] < 1000 || count[No] < 1000 {
		t.Errorf("too few cases of one kind: %v", count)
	}
}

func TestOrdersThatContradictEachOther(t *testing.T) {
	ops := []Op{transfer(1, 2, 1, 0, 9, Committed), transfer(2, 1, 1, 0, 9, Committed)}
	ops[0].Hint, ops[1].Hint = Hint{From: 1, To: 2}, Hint{From: 1, To: 2}
	if replayHints(ten, ops) == nil {
		t.Error("each transfer is said to precede the other, and the replay accepts that")
	}
	if got := CheckSteps(ten, ops, 0); got.Verdict != Yes {
		t.Errorf("false hints cost a right history its pass: %v: %s", got.Verdict, got.Reason)
	}
}

func TestImpossibleReadAmongManyIsRefuted(t *testing.T) {
	ops := hinted(6000, 2000, 1500, 0, rand.New(rand.NewPCG(3, 3)))
	wrong := 3000 + slices.IndexFunc(ops[3000:], func(op Op) bool { return op.Read })
	ops[wrong].Value = 1000
	if got := CheckSteps(ten, ops, 200_000); got.Verdict != No || !slices.Contains(got.Ops, wrong) {
		t.Errorf("got %v with %v (%s), want no with %d", got.Verdict, got.Ops, got.Reason, wrong)
	}
}

func TestImpossibleReadIsRefutedWithoutHints(t *testing.T) {
	ops := hinted(1500, 500, 400, 0, rand.New(rand.NewPCG(3, 3)))
	for i := range ops {
		ops[i].Hint = Hint{}
	}
	wrong := 1000 + slices.IndexFunc(ops[1000:], func(op Op) bool { return op.Read })
	ops[wrong].Value = 1000
	if got := CheckSteps(ten, ops, 200_000); got.Verdict != No || !slices.Contains(got.Ops, wrong) {
		t.Errorf("got %v (%s), want no with %d", got.Verdict, got.Reason, wrong)
	}
}

func TestUnknownNamesWhereTheHintsFail(t *testing.T) {
	ops := hinted(3000, 5, 1500, 0, rand.New(rand.NewPCG(4, 4)))
	wrong := 1500 + slices.IndexFunc(ops[1500:], func(op Op) bool { return op.Read })
	ops[wrong].Value = 51 // more than all the money
	got := CheckSteps(ten, ops, 1000)
	if got.Verdict != Unknown || !slices.Equal(got.Ops, []int{wrong}) || !strings.Contains(got.Reason, "does not explain "+ops[wrong].String()) {
		t.Errorf("got %v with %v (%s), want unknown with %d", got.Verdict, got.Ops, got.Reason, wrong)
	}
}

func BenchmarkHintedHistory(b *testing.B) {
	ops := hinted(300_000, 9000, 1500, 0, rand.New(rand.NewPCG(1, 1)))
	for b.Loop() {
		if got := CheckSteps(ten, ops, 0); got.Verdict != Yes {
			b.Fatal(got.Reason)
		}
	}
}
