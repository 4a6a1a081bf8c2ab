package shrink

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
)

func numbers(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i + 1
	}
	return out
}

// hasAll returns a predicate: a list fails if it contains all of the items.
func hasAll(items ...int) func([]int) (bool, error) {
	return func(list []int) (bool, error) {
		for _, i := range items {
			if !slices.Contains(list, i) {
				return false, nil
			}
		}
		return true, nil
	}
}

// The example of the paper's section 3: of 1 to 8, the items 1, 7 and 8 together
// fail.
func TestMinimisePaper(t *testing.T) {
	tried := 0
	got, err := Minimise(numbers(8), func(list []int) (bool, error) {
		tried++
		return hasAll(1, 7, 8)(list)
	})
	if err != nil || !slices.Equal(got, []int{1, 7, 8}) {
		t.Errorf("got %v, %v", got, err)
	}
	if tried > 60 {
		t.Errorf("%d tries for 8 items", tried)
	}
}

func TestMinimiseShort(t *testing.T) {
	never := func([]int) (bool, error) { t.Error("a list of one was tried"); return false, nil }
	for n := range 2 {
		if got, err := Minimise(numbers(n), never); err != nil || len(got) != n {
			t.Errorf("of %d items: %v, %v", n, got, err)
		}
	}
	got, err := Minimise(numbers(100), func(list []int) (bool, error) { return slices.Contains(list, 50), nil })
	if err != nil || !slices.Equal(got, []int{50}) {
		t.Errorf("a single item: %v, %v", got, err)
	}
}

// ddmin finds exactly the items that fail together. For a predicate that is not monotone
// it returns a failing list from which no single item can be removed.
func TestMinimiseIsOneMinimal(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 40).Draw(t, "n")
		culprits := rapid.SliceOfNDistinct(rapid.IntRange(1, n), 1, n, rapid.ID).Draw(t, "culprits")
		slices.Sort(culprits)
		odd := rapid.Bool().Draw(t, "odd")
		fails := func(list []int) (bool, error) {
			all, _ := hasAll(culprits...)(list)
			return all || odd && len(list)%7 == 3 && slices.Contains(list, culprits[0]), nil
		}
		got, err := Minimise(numbers(n), fails)
		if err != nil {
			t.Fatal(err)
		}
		if !odd {
			if !slices.Equal(got, culprits) {
				t.Fatalf("got %v, want %v", got, culprits)
			}
			return
		}
		if failed, _ := fails(got); !failed {
			t.Fatalf("%v does not fail", got)
		}
		for i := range got {
			rest := slices.Delete(slices.Clone(got), i, i+1)
			if failed, _ := fails(rest); failed && len(rest) > 0 {
				t.Fatalf("%v fails, and so does %v", got, rest)
			}
		}
	})
}

// With a bug that occurs in one run of three, and three tries for each candidate, the
// result always contains the items that cause it.
func TestMinimiseFlaky(t *testing.T) {
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 1))
		tried := 0
		got, err := Minimise(numbers(30), func(list []int) (bool, error) {
			tried++
			for range 3 {
				if failed, _ := hasAll(4, 21)(list); failed && random.IntN(3) == 0 {
					return true, nil
				}
			}
			return false, nil
		})
		if failed, _ := hasAll(4, 21)(got); err != nil || !failed {
			t.Fatalf("seed %d: %v, %v", seed, got, err)
		}
		if len(got) > 15 || tried > 1000 {
			t.Errorf("seed %d: %d items are left after %d tries", seed, len(got), tried)
		}
	}
}

// An interrupted search returns its best result.
func TestMinimiseEnds(t *testing.T) {
	enough := errors.New("enough")
	tried := 0
	got, err := Minimise(numbers(64), func(list []int) (bool, error) {
		if tried++; tried > 5 {
			return false, enough
		}
		return hasAll(3, 4)(list)
	})
	if !errors.Is(err, enough) {
		t.Fatalf("error %v", err)
	}
	if failed, _ := hasAll(3, 4)(got); !failed || len(got) >= 64 {
		t.Errorf("left with %v", got)
	}
}
