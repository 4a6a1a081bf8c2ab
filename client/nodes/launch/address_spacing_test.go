package launch

import (
	"testing"

	"paxbank/internal/ports"
)

func TestNoNodeGetsTheSecondPortOfAnother(t *testing.T) {
	taken := map[int]bool{}
	for range 60 {
		e, err := freePort(portFirst, portFirst+1500)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(e.release)
		number, _ := ports.Of(e.address())
		taken[number] = true
	}
	for number := range taken {
		for _, offset := range []int{1, 10, 100, 500, 1000} {
			if taken[number+offset] {
				t.Errorf("nodes have the ports %d and %d", number, number+offset)
			}
		}
	}
}
