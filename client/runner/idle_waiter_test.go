package runner

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/testset"
	"paxbank/internal/testenv"
)

// A bank that never becomes idle gets the full wait once, and again at the end.
func TestTheSameWaitIsNotRepeated(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	b, r := bank(t, Options{})
	b.Applied = func(node string, index uint64) uint64 {
		if node == "n2" {
			return 0
		}
		return index
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1), failed(2, "n6"), recovered(3, "n6"), transfer(4, 1, 2, 1)}})
	var got []string
	for _, p := range res.Problems {
		how, _, _ := strings.Cut(p.Text, " after")
		got = append(got, string(p.Kind)+": "+how)
	}
	if want := []string{"idle: timed out", "idle: gave up", "idle_at_end: timed out"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
