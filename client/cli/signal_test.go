package cli

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestSignalsThatArriveTogetherAreOne(t *testing.T) {
	for gap, want := range map[time.Duration]bool{time.Millisecond: false, time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			signals, done := make(chan os.Signal), make(chan struct{})
			time.AfterFunc(gap, func() {
				signals <- os.Interrupt
				close(done)
			})
			if got := secondSignal(signals, done); got != want {
				t.Errorf("after %s: a second signal: %t", gap, got)
			}
		})
	}
}
