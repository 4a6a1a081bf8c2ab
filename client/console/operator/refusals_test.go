package operator

import (
	"testing"
	"time"

	"paxbank/client/console/transcript"
)

func TestTimeThatASilentRefusalIsGiven(t *testing.T) {
	usual := newRefusals(&transcript.Console{Deadline: time.Minute}, time.Second)
	slow := newRefusals(&transcript.Console{Deadline: 90 * time.Second}, time.Second)
	if usual.timeFor(true) != 8*time.Second || slow.timeFor(true) != 45*time.Second {
		t.Errorf("before any commit: %s, and %s with a raised deadline", usual.timeFor(true), slow.timeFor(true))
	}
	slow.committed(true, 12*time.Second)
	slow.committed(true, 3*time.Second)
	if slow.timeFor(true) != 24*time.Second || slow.timeFor(false) != 45*time.Second {
		t.Errorf("after cross-shard commits: %s, and %s within a cluster", slow.timeFor(true), slow.timeFor(false))
	}
}

func TestLocksStillExcuseAfterAHastyPresumption(t *testing.T) {
	for name, c := range map[string]struct {
		presumed, commits []int // seconds
		hasty             bool
	}{
		"every end was seen":          {nil, []int{30}, false},
		"nothing commits":             {[]int{8}, nil, false},
		"commits are faster":          {[]int{8}, []int{1, 7}, false},
		"a commit is only seen late":  {[]int{1}, []int{3}, false},
		"a commit takes longer":       {[]int{8}, []int{1, 12}, true},
		"only one wait was too short": {[]int{8, 24}, []int{12}, true},
	} {
		r := newRefusals(&transcript.Console{}, time.Second)
		for _, waited := range c.presumed {
			r.presumed(time.Duration(waited) * time.Second)
		}
		for i, waited := range c.commits {
			r.committed(i%2 == 0, time.Duration(waited)*time.Second)
		}
		if r.tooHasty() != c.hasty {
			t.Errorf("%s: too hasty: %t", name, r.tooHasty())
		}
	}
}
