package bench

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchdogCancelsOnlyLateCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w watchdog
		for i, seconds := range []time.Duration{2, 2, 4, 2, 4, 4, 1} {
			ctx := w.start(t.Context(), 3*time.Second)
			time.Sleep(seconds * time.Second)
			if late := seconds > 3; late != (ctx.Err() != nil) {
				t.Errorf("call %d of %d s: %v", i, seconds, ctx.Err())
			}
			w.stop()
			time.Sleep(time.Minute)
		}
	})
}
