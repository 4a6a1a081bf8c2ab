package links

import (
	"testing"
	"time"

	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// A hold is about the direction of the bytes: it stops the requests of n1, or the answers of n2.
func TestHold(t *testing.T) {
	for _, held := range []pair{{"n1", "n2"}, {"n2", "n1"}} {
		for _, lose := range []bool{false, true} {
			l := nodes(t, Options{Messages: true})
			p := connect(t, l, "n1", "n2")
			if lose { // otherwise the connection is opened during the hold
				p.call()
			}
			l.Record(time.Now())
			l.Hold(held.from, held.to)
			answered := make(chan error, 1)
			go func() {
				_, err := p.client.Check(t.Context(), &healthpb.HealthCheckRequest{})
				answered <- err
			}()
			for timeout := time.After(testTimeout); !l.Queued(held.from, held.to); {
				select {
				case <-timeout:
					t.Fatalf("%v: nothing is queued", held)
				case <-time.After(time.Millisecond):
				}
			}
			connect(t, l, "n1", "n3").call()
			if !l.Connected("n2", "n1") || l.Connected("n2", "n3") {
				t.Error("want n2 to be connected with n1 only")
			}
			if len(answered) > 0 {
				t.Fatalf("%v: the call ended during the hold", held)
			}
			l.endHold(held, lose)
			if err := <-answered; (err != nil) != lose {
				t.Errorf("%v, dropped %t: the call ended with %v", held, lose, err)
			}
			for _, s := range l.Recorded().Sent {
				if s.Lost != (lose && held == pair{s.From, s.To}) {
					t.Errorf("%v, dropped %t: recorded %+v", held, lose, s)
				}
			}
			p.call()
		}
	}
}

// An error status is a usual way to say "not the leader".
func TestAHeldErrorIsAMessage(t *testing.T) {
	l := nodes(t, Options{})
	p := connect(t, l, "n1", "n2")
	p.call()
	l.Hold("n2", "n1")
	answered := make(chan error, 1)
	go func() {
		_, err := p.client.Check(t.Context(), &healthpb.HealthCheckRequest{Service: "none of this name"})
		answered <- err
	}()
	for timeout := time.After(testTimeout); !l.Queued("n2", "n1"); {
		select {
		case <-timeout:
			t.Fatal("nothing is queued")
		case <-time.After(time.Millisecond):
		}
	}
	l.Release("n2", "n1")
	if err := <-answered; err == nil {
		t.Error("the reply was no error")
	}
}
