package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"github.com/gocarina/gocsv"
)

// load is what a benchmark was run with.
type load struct{ Between, Cross, InFlight int }

// measurements are the rates of all runs of each load.
type measurements map[load][]float64

func (m measurements) median(l load) float64 {
	rates := slices.Sorted(slices.Values(m[l]))
	return (rates[len(rates)/2] + rates[(len(rates)-1)/2]) / 2
}

// predict returns the model's rate for a load, and what limits it. Its inputs are the runs without distance
// that had only one kind of transfers: their latency alone, and their cost at this load.
func (m measurements) predict(l load, earlyRelease bool) (perS float64, limit string, err error) {
	var micros [4]float64
	for i, input := range []load{{0, 0, 1}, {0, 100, 1}, {0, 0, l.InFlight}, {0, 100, l.InFlight}} {
		if m[input] == nil {
			return 0, "", fmt.Errorf("the model needs a run with %+v", input)
		}
		micros[i] = 1e6 / m.median(input)
	}
	d := deployment{cpu: micros[2], crossCPU: micros[3], between: 1000 * float64(l.Between)}
	if earlyRelease {
		d.between /= roundTrips // only the vote is waited for
	}
	processors, clients := 1e6/d.mix(l.Cross), float64(l.InFlight)*1e6/d.latency(l.Cross, micros[0], micros[1])
	if processors < clients {
		return processors, "processors", nil
	}
	return clients, "in flight", nil
}

// compareCommand holds the model against what TestLoad of client/e2e/hosts has measured.
func compareCommand(args []string, stdout, stderr io.Writer) error {
	earlyRelease := len(args) > 0 && args[0] == "-early-release"
	if earlyRelease {
		args = args[1:]
	}
	if len(args) != 1 {
		return badUsage(stderr, "want scale compare FILE, such as docs/scale.csv; -early-release before it if the servers ran with that")
	}
	data, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}
	var runs []struct {
		Between  int     `csv:"between_ms"`
		Cross    int     `csv:"cross_percent"`
		InFlight int     `csv:"in_flight"`
		PerS     float64 `csv:"committed_per_s"`
	}
	if err := gocsv.UnmarshalBytes(data, &runs); err != nil {
		return fmt.Errorf("%s: %w", args[0], err)
	}
	m := measurements{}
	var loads []load
	for i, r := range runs {
		l := load{r.Between, r.Cross, r.InFlight}
		if r.InFlight < 1 || !(r.PerS > 0) {
			return fmt.Errorf("%s:%d: in_flight and committed_per_s must be positive", args[0], i+2)
		}
		if m[l] = append(m[l], r.PerS); len(m[l]) == 1 {
			loads = append(loads, l)
		}
	}
	rows := [][]string{{"Cross %", "In flight", "Apart, ms", "Measured", "Model", "Limit", "Ratio"}}
	for _, l := range loads {
		model, limit, err := m.predict(l, earlyRelease)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		ratio := fmt.Sprintf("%.2f", m.median(l)/model)
		if l.Between == 0 && l.Cross%100 == 0 {
			ratio = "input"
		}
		rows = append(rows, []string{strconv.Itoa(l.Cross), strconv.Itoa(l.InFlight), strconv.Itoa(l.Between), rate(m.median(l)), rate(model), limit, ratio})
	}
	return table(stdout, rows)
}
