package main

import (
	"fmt"
	"os"
	"runtime/metrics"
	"runtime/pprof"
	"time"
)

// A seed takes a fraction of a second and a few megabytes. Beyond these bounds it does not end, and the
// system would kill the campaign without a word about the seed.
const (
	maxSeedTime = 5 * time.Minute
	maxLiveHeap = 2 << 30
	watchEvery  = time.Second
)

// watch ends the program if a seed exceeds the bounds before stop is called.
func watch(seed uint64) (stop func()) {
	done, began := make(chan struct{}), time.Now()
	go func() {
		heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		for {
			select {
			case <-done:
				return
			case <-time.After(watchEvery):
			}
			metrics.Read(heap)
			if took, live := time.Since(began), heap[0].Value.Uint64(); took > maxSeedTime || live > maxLiveHeap {
				_ = pprof.Lookup("goroutine").WriteTo(os.Stderr, 1)
				fmt.Printf("\nFAIL seed %d: liveness: no end after %s, with %d MiB in use\n", seed, took.Round(time.Second), live>>20)
				os.Exit(1)
			}
		}
	}()
	return func() { close(done) }
}
