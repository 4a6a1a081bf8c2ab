package known

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gocarina/gocsv"

	"paxbank/client/bench"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// scenario is a paragraph of testdata/figures.txt.
type scenario struct {
	name string
	bank design
	// flags are those of bench, each variant of which is played. Without them, a set of so many commands is run.
	flags    []string
	commands int
	truth    figures
}

// figures are in commits a second, and in milliseconds.
type figures map[string]float64

func readScenarios(t testing.TB) (all []scenario) {
	for paragraph := range strings.SplitSeq(testenv.ReadFile(t, "testdata", "figures.txt"), "\n\n") {
		s := scenario{bank: design{servers: 1000}, truth: figures{}}
		for line := range strings.Lines(paragraph) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			if err := s.set(key, value); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		}
		if s.name != "" {
			all = append(all, s)
		}
	}
	return all
}

func (s *scenario) set(key, value string) (err error) {
	switch key {
	case "name":
		s.name = value
	case "service":
		for word := range strings.FieldsSeq(value) {
			service, err := time.ParseDuration(word)
			if err != nil {
				return err
			}
			s.bank.services = append(s.bank.services, service)
		}
	case "servers":
		s.bank.servers, err = strconv.Atoi(value)
	case "stall":
		s.bank.stall, err = time.ParseDuration(value)
	case "election":
		s.bank.election, err = time.ParseDuration(value)
	case "bench":
		s.flags = strings.Fields(value)
	case "run":
		s.commands, err = strconv.Atoi(value)
	default:
		if !strings.HasPrefix(key, "#") {
			s.truth[key], err = strconv.ParseFloat(value, 64)
		}
	}
	return err
}

// variants returns the further flags with which a scenario is played.
func (s *scenario) variants() (all [][]string) {
	faults := []string{"pause"}
	if s.bank.election > 0 {
		faults = append(faults, "kill")
	}
	for _, fault := range faults {
		if s.flags == nil {
			all = append(all, []string{"--fault", fault})
			continue
		}
		for _, warmup := range []string{"0s", "1s"} {
			onStream := []string{"--fault", fault, "--warmup", warmup}
			all = append(all, onStream, append(onStream, "--unary"))
		}
	}
	return all
}

// testSet returns transfers of which each waits for the one before. With an election, the leader fails in their middle.
func (s *scenario) testSet() string {
	rows := "Set Number,Transactions\n1"
	for i := range s.commands {
		if s.bank.election > 0 && i == s.commands/2 {
			rows += ",F(n1)\n"
		}
		rows += fmt.Sprintf(",\"(%d, %d, 1)\"\n", 1+i%2, 2-i%2)
	}
	return rows
}

// failoverResolution is the longest time between two polls, in milliseconds.
const failoverResolution = 50

// errorOf returns by how much a figure is off, and whether that is within a share of the truth or within some
// milliseconds.
func (s *scenario) errorOf(name string, got figures, share, millis float64) (off float64, isClose bool) {
	want := s.truth[name]
	off = got[name] - want
	switch name {
	case "failover":
		return off, math.Abs(off) <= failoverResolution
	case "throughput", "series":
		millis = 0
	}
	return off, math.Abs(off) <= max(share*want, millis)
}

// figuresIn reads the figures that paxbank has stored in a directory.
func (s *scenario) figuresIn(t testing.TB, dir string) figures {
	if s.flags == nil {
		var summary report.Summary
		readJSON(t, filepath.Join(dir, report.SummaryFile), &summary)
		p, us := summary.Performance, summary.Performance.LatencyMicros
		return figures{
			"throughput": p.ThroughputTPS, "failover": p.Failover.Max / 1000,
			"mean": us.Mean / 1000, "p50": us.P50 / 1000, "p95": us.P95 / 1000, "max": us.Max / 1000,
		}
	}

	var r bench.Result
	readJSON(t, filepath.Join(dir, "bench.json"), &r)
	if r.CommittedPerS == nil {
		t.Fatalf("%s: %q", r.Verdict, r.Problems)
	}
	got := figures{"throughput": *r.CommittedPerS, "max": r.LatencyMicros.Max / 1000}
	millis := map[string]*float64{"mean": r.LatencyMicros.Mean, "p50": r.LatencyMicros.P50, "p95": r.LatencyMicros.P95}
	if r.LightLoad != nil && r.LightLoad.LatencyMicros != nil {
		millis["light"] = r.LightLoad.LatencyMicros.Mean
	}
	for name, micros := range millis {
		if micros != nil {
			got[name] = *micros / 1000
		}
	}
	if len(r.Faults) > 0 && r.Faults[0].FailoverMillis != nil {
		got["failover"] = *r.Faults[0].FailoverMillis
	}

	var series []bench.Sample
	if err := gocsv.UnmarshalString(testenv.ReadFile(t, dir, "series.csv"), &series); err != nil {
		t.Fatal(err)
	}
	for _, sample := range series {
		if sample.From >= 0 {
			got["series"] += float64(sample.Committed) / r.Seconds
		}
	}
	return got
}

func readJSON(t testing.TB, path string, into any) {
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}
