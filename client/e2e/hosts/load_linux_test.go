package hosts

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// TestLoad measures throughput and latency by distance between the clusters, into the CSV file that
// HOSTS_CSV names. Rounds take turns, so that a change in the machine's speed affects all rows alike.
func TestLoad(t *testing.T) {
	testenv.Long(t)
	path := os.Getenv("HOSTS_CSV")
	if path == "" {
		testenv.Optional(t, "takes ten minutes: set HOSTS_CSV to a file for the figures")
	}
	// With so many items, transfers seldom wait for each other's locks.
	b := start(t, options{balance: rich, items: 100_000})
	text := []byte("verdict,kind,between_ms,cross_percent,in_flight,committed_per_s,p50_ms,p99_ms,host,commit\n")
	commit, _ := exec.Command("git", "describe", "--always", "--dirty").Output() // a copy may have none
	for range 3 {
		for _, cross := range []int{0, 20, 100} {
			for _, inFlight := range []int{1, 256, 4096} {
				for _, ms := range []int{0, 1, 10, 50} {
					b.network.Shape(time.Duration(ms)*time.Millisecond, 0)
					clients := min(inFlight, 16)
					r := b.bench("--cross %d --clients %d --inflight %d --duration 3s --warmup 1s", cross, clients, inFlight/clients)()
					if r.CommittedPerS == nil {
						t.Fatal(r.Problems)
					}
					row := fmt.Sprintf("%s,all,%d,%d,%d,%.1f,%s,%s,%q,%s\n", r.Verdict, ms, cross, inFlight,
						*r.CommittedPerS, millis(r.LatencyMicros.P50), millis(r.LatencyMicros.P99), r.Settings.Host, bytes.TrimSpace(commit))
					t.Log(row)
					text = append(text, row...)
					b.must(os.WriteFile(path, text, 0o644))
				}
			}
		}
	}
}

// millis returns "" for a percentile that had too few samples.
func millis(us *float64) string {
	if us == nil {
		return ""
	}
	return fmt.Sprintf("%.2f", *us/1000)
}
