package known

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/clock"

	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
)

// sleepExactly lets the kernel wake the thread. Go's timers are up to a millisecond late.
func sleepExactly(d time.Duration) {
	const coarse = 2 * time.Millisecond
	end := time.Now().Add(d)
	time.Sleep(d - coarse)
	clock.SleepExactly(time.Until(end))
}

// BenchmarkFigures reports the error of each figure, in its own unit, and how many are beyond 5 % and 0.5 ms. The nodes
// share this process, so none can be killed.
func BenchmarkFigures(b *testing.B) {
	program := os.Getenv("PAXBANK")
	if program == "" {
		program = testenv.Program(b, "client")
	}
	for _, s := range testenv.Sizes(readScenarios(b)...) {
		for _, variant := range testenv.Sizes(s.variants()...) {
			if slices.Contains(variant, "kill") {
				continue
			}
			b.Run(s.name+" "+strings.Join(variant[2:], " "), func(b *testing.B) {
				for b.Loop() {
					s.report(b, s.playWith(b, program, variant))
				}
			})
		}
	}
}

func (s *scenario) report(b *testing.B, got figures) {
	beyond := 0.0
	for _, name := range slices.Sorted(maps.Keys(s.truth)) {
		off, isClose := s.errorOf(name, got, 0.05, 0.5)
		b.ReportMetric(off, name+"-off")
		if !isClose {
			beyond++
		}
	}
	b.ReportMetric(beyond, "beyond")
	b.ReportMetric(0, "ns/op")
}

func (s *scenario) playWith(b *testing.B, program string, variant []string) figures {
	bank, err := fakebank.Start(oneCluster(b))
	if err != nil {
		b.Fatal(err)
	}
	defer bank.Stop()
	s.bank.apply(bank, sleepExactly)

	nodes := "initial_balance: 1000000\nclusters:\n  - id: c1\n    first_item: 1\n    last_item: 1000\n    nodes:\n"
	for _, node := range bank.Topology().Nodes() {
		nodes += fmt.Sprintf("      - {id: %s, address: %q}\n", node.ID, node.Address)
	}
	dir := b.TempDir()
	testenv.WriteFiles(b, dir, map[string]string{"bank.yaml": nodes, "t.csv": s.testSet()})

	command, folder := append([]string{program, "bench"}, s.flags...), "bench"
	if s.flags == nil {
		command, folder = []string{program, "run", "t.csv"}, "t"
	}
	testenv.Run(b, dir, slices.Concat(command, variant, []string{"--attach", "--erase", "--topology", "bank.yaml"})...)
	return s.figuresIn(b, filepath.Join(dir, "results", folder, "latest"))
}
