package transport

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/server/replica"
)

func TestDiallingBacksOff(t *testing.T) {
	r := redial{retryMin, connectMin}
	for range 10 {
		r = r.after(time.Millisecond, false)
	}
	if r != (redial{retryMax, connectMin}) {
		t.Errorf("after refusals: %v", r)
	}
	for range 10 {
		r = r.after(r.timeout, false)
	}
	if r.timeout != connectMax {
		t.Errorf("after timeouts: %v", r)
	}
	if r = r.after(time.Hour, true); r != (redial{retryMin, connectMin}) {
		t.Errorf("after a connection: %v", r)
	}
}

func TestLastingTroubleIsLoggedRarely(t *testing.T) {
	var tr trouble
	var logged []int64
	for second := range int64(100) {
		if second == 3 {
			tr.end()
		}
		if tr.lasts(time.Unix(second, 0)) {
			logged = append(logged, second)
		}
	}
	if want := []int64{8, 68}; !slices.Equal(logged, want) {
		t.Errorf("lines at the seconds %v, want %v", logged, want)
	}
}

// logLines is a log that a test can wait for.
type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestBothEndsNameAnotherTopology(t *testing.T) {
	logs := []logLines{make(logLines, 100), make(logLines, 100)}
	a := listenAs(t, 1, "127.0.0.1:0", nil, slog.New(slog.NewTextHandler(logs[0], nil)))
	defer a.stop()
	b := listenAs(t, 2, "127.0.0.1:0", nil, slog.New(slog.NewTextHandler(logs[1], nil)))
	defer b.stop()
	b.Configure(Config{Self: 2, Topology: 8, Epoch: 1, Deliver: func([]replica.Event) {}})
	a.configure(1, a, b)
	for i, n := range []*node{a, b} {
		select {
		case line := <-logs[i]:
			if !strings.Contains(line, otherTopology) || n.Counters().Mismatched == 0 {
				t.Errorf("n%d logs %q and counts %+v", n.number, line, n.Counters())
			}
		case <-time.After(testTimeout):
			t.Fatalf("n%d logs nothing", n.number)
		}
	}
}
