package clock

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheEarlierOfTimeAndContextEndsIt(t *testing.T) {
	for _, c := range []struct {
		asked, want time.Duration
		err         error
	}{
		{time.Second, time.Second, nil},
		{time.Hour, time.Minute, context.DeadlineExceeded},
		{-time.Second, 0, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			began := time.Now()
			err := Sleep(ctx, c.asked)
			if took := time.Since(began); took != c.want || err != c.err {
				t.Errorf("%s: %v after %s, want %v after %s", c.asked, err, took, c.err, c.want)
			}
		})
	}
}
