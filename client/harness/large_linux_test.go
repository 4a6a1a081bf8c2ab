package harness

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// randomSet returns one set for the default bank. A tenth of its commands are reads, and a tenth of its transfers go
// across clusters.
func randomSet(commands int) string {
	const clusters, perCluster = 3, 3000
	random := rand.New(rand.NewPCG(1, 1))
	var text strings.Builder
	for range commands {
		cluster, place := random.IntN(clusters), random.IntN(perCluster)
		from := cluster*perCluster + place + 1
		if random.IntN(10) == 0 {
			fmt.Fprintf(&text, "1,(%d)\n", from)
			continue
		}

		if random.IntN(10) == 0 {
			cluster = (cluster + 1 + random.IntN(clusters-1)) % clusters
		}
		to := cluster*perCluster + (place+1+random.IntN(perCluster-1))%perCluster + 1
		fmt.Fprintf(&text, "1,\"(%d, %d, %d)\"\n", from, to, 1+random.IntN(5))
	}
	return text.String()
}

// BenchmarkLargeSet compares the time of a whole run with the time in which its commands are under way, and then
// regrades the run.
func BenchmarkLargeSet(b *testing.B) {
	programs := testenv.Programs(b, "client", "server")
	for _, commands := range testenv.Sizes(300, 300_000, 3_000_000) {
		b.Run(fmt.Sprint(commands), func(b *testing.B) {
			dir := b.TempDir()
			testenv.WriteFiles(b, dir, map[string]string{"t.csv": randomSet(commands)})
			results := filepath.Join(dir, "results", "t", "latest")

			for b.Loop() {
				began := time.Now()
				cost := costOf(b, programs, dir, "run", "t.csv")
				ran := time.Now()
				regradeCost := costOf(b, programs, dir, "regrade", results)
				b.ReportMetric(time.Since(ran).Seconds(), "regrade-s")
				b.ReportMetric(regradeCost["memory-MB"], "regrade-MB")

				measured := performanceIn(b, results)
				b.ReportMetric(ran.Sub(began).Seconds(), "run-s")
				b.ReportMetric(cost["memory-MB"], "run-MB")
				b.ReportMetric(float64(measured.WallMicros)/1e6, "commands-s")
				b.ReportMetric(measured.ThroughputTPS, "succeeded/s")
				b.ReportMetric(measured.LatencyMicros.Mean/1e3, "latency-ms")
			}
		})
	}
}

func performanceIn(b *testing.B, results string) report.Performance {
	var summary report.Summary
	if err := json.Unmarshal([]byte(testenv.ReadFile(b, results, report.SummaryFile)), &summary); err != nil {
		b.Fatal(err)
	}
	return summary.Performance
}
