package links

import (
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/internal/topology"
)

func TestLatencyOutlastsFaults(t *testing.T) {
	top, err := topology.Uniform(2, 2, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	within, between := &link{pair: pair{"n1", "n2"}}, &link{pair: pair{"n1", "n3"}}
	l := &Links{topology: top, links: map[pair]*link{within.pair: within, between.pair: between}}
	l.SetLatency(1, 40)
	l.Cut("n1", "n2", "line 2")
	l.Heal("")
	if within.latency != 1 || between.latency != 40 {
		t.Errorf("healed: %d within a cluster, %d between clusters", within.latency, between.latency)
	}
}

// Each message takes the delay and no longer, however many are under way, and also if they exceed maxHeld.
func TestDelayedMessagesDoNotWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay, gap, messages = 20 * time.Millisecond, time.Millisecond, 50
		near, far := net.Pipe()
		o := newOutlet(new(atomic.Bool))
		o.to = near
		o.delay.Store(int64(delay))
		message, began := make([]byte, maxHeld/8), time.Now()
		go func() {
			for range messages {
				if err := o.sendFrames([]frame{{opaque: true, bytes: message}}); err != nil {
					t.Error(err)
				}
				time.Sleep(gap)
			}
		}()
		for i := range time.Duration(messages) {
			_, err := io.CopyN(io.Discard, far, int64(len(message)))
			if took := time.Since(began) - i*gap; took != delay || err != nil {
				t.Errorf("message %d took %s, %v", i, took, err)
			}
		}
	})
}

func TestBypassed(t *testing.T) {
	top, err := topology.Uniform(2, 2, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		within, between          int // connections
		committed, crossed, want bool
	}{
		{0, 0, false, false, false},
		{1, 0, true, false, false},
		{1, 1, true, true, false},
		{0, 1, true, true, true},
		{1, 0, true, true, true},
	} {
		l := &Links{topology: top, links: map[pair]*link{{"n1", "n2"}: {opened: c.within}, {"n1", "n3"}: {opened: c.between}}}
		if why := l.Bypassed(c.committed, c.crossed); (why != "") != c.want {
			t.Errorf("%+v: %q", c, why)
		}
	}
}
