package cli

import "testing"

// Each collection scans the whole live heap, so their number is what the limit costs.
func TestMuchGarbageNeedsFewCollections(t *testing.T) {
	const live = 250 << 20
	collections := func(garbage int64) (count int) {
		for allocated := int64(live); allocated < live+garbage; count++ {
			allocated += min(roomForGarbage(live, allocated), live)
		}
		return count
	}

	const garbage = 20 << 30
	if got, unlimited := collections(garbage), garbage/live; got > unlimited*3/2 {
		t.Errorf("%d collections, and Go's default needs %d", got, unlimited)
	}
	if room := roomForGarbage(live, 4*live); room > live/4 {
		t.Errorf("a usual run gets %d MiB for garbage", room>>20)
	}
}
