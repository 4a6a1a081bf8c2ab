package bench

import (
	"testing"

	"paxbank/client/bench/workload"
)

// BenchmarkRecorder is the cost of recording one operation.
func BenchmarkRecorder(b *testing.B) {
	r := newRecorder(3)
	o := workload.Op{Kind: workload.Intra, Measured: true}
	for now := int64(1); b.Loop(); now += 1000 {
		r.end(&o, committed, now%50_000_000, true)
	}
}
