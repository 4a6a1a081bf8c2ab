package rpc

import (
	"context"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyASlowLookupGetsMoreTime(t *testing.T) {
	for name, tc := range map[string]struct {
		needs, want time.Duration
		late        error
		connects    bool
	}{
		"slow lookup":    {3 * firstTimeout, (1 + 2 + 3) * firstTimeout, &net.DNSError{IsTimeout: true}, true},
		"no name server": {time.Hour, ConnectTimeout, &net.DNSError{IsTimeout: true}, false},
		"black hole":     {time.Hour, firstTimeout, os.ErrDeadlineExceeded, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), ConnectTimeout)
			defer cancel()
			start := time.Now()
			_, err := retrySlowLookups(ctx, func(ctx context.Context) (net.Conn, error) {
				select {
				case <-time.After(tc.needs):
					return nil, nil
				case <-ctx.Done():
					return nil, &net.OpError{Op: "dial", Err: tc.late}
				}
			})
			if took := time.Since(start); took != tc.want || (err == nil) != tc.connects || Unreachable(err) == tc.connects {
				t.Errorf("%s: %v after %s, want %s", name, err, took, tc.want)
			}
		})
	}
}
