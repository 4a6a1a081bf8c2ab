// Command table measures the reference server and the two other banks in turn, and prints their rates in Markdown.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"peers/common"
)

// columns has the programs of the banks. The first is paxbank, which also measures the limit.
var columns = []struct{ name, program string }{
	{"reference server", "paxbank"},
	{"hashicorp/raft with raft-wal", "peer-hashicorp-raft"},
	{"dragonboat", "peer-dragonboat"},
}

// row is a load, with the flags that give it to paxbank and to the two other banks.
type row struct {
	name, reference, peers string
	isBatched              bool
}

func rows() (all []row) {
	for count := range strings.SplitSeq(*clients, ",") {
		all = append(all, row{name: count, reference: "--unary --inflight 1 --clients " + count, peers: "--clients " + count})
	}
	const streamed, batched = "--clients 16 --inflight 256", "--clients 16 --batch 256"
	return append(all,
		row{"16 × 256, an entry for each transfer", streamed, batched, true},
		row{"16 × 256, an entry for each batch", streamed, batched + " --packed", true})
}

// result is what a bank prints. Only paxbank has the floor: the rates of a gRPC server that answers at once.
type result struct {
	common.Result
	Floor struct {
		Calls    float64 `json:"unary_calls_per_s"`
		Streamed float64 `json:"stream_transfers_per_s"`
	} `json:"floor"`
}

var (
	bin      = flag.String("bin", "bin", "directory with the programs of the banks")
	results  = flag.String("results", "results", "directory on the disk that is to be measured")
	clients  = flag.String("clients", "1,64,1024", "numbers of clients, one for each row")
	duration = flag.String("duration", "2s", "how long each run measures")
	warmUp   = flag.String("warmup", "1s", "how long the load runs before that")
	repeat   = flag.Int("repeat", 3, "runs of which each figure is the median")
)

func main() {
	flag.Parse()
	if err := printTable(); err != nil {
		fmt.Fprintln(os.Stderr, "table:", err)
		os.Exit(1)
	}
}

func printTable() error {
	if *repeat < 1 {
		return errors.New("--repeat must be at least 1")
	}
	dir, err := os.MkdirTemp(*results, "peers-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	fmt.Printf("Committed transfers a second. Runs for each figure: %d, of %s each.\n\n| clients |", *repeat, *duration)
	for _, column := range columns {
		fmt.Printf(" %s |", column.name)
	}
	fmt.Printf(" empty gRPC |\n|---|%s\n", strings.Repeat("---|", len(columns)+1))
	for _, r := range rows() {
		line, err := r.measure(dir)
		if err != nil {
			return err
		}
		fmt.Println(line)
	}
	return nil
}

// measure lets the banks take turns, so that a slow minute of the machine does not hit only one of them.
func (r row) measure(dir string) (string, error) {
	rates, limits := make([][]float64, len(columns)), []float64{}
	for range *repeat {
		for i, column := range columns {
			flags := r.peers
			if i == 0 {
				flags = "bench --json --floor --cross 0 --read 0 " + r.reference
			}
			measured, err := run(column.program, flags, dir)
			if err != nil {
				return "", fmt.Errorf("%s with the clients %s: %w", column.name, r.name, err)
			}

			rates[i] = append(rates[i], measured.CommittedPerSecond)
			if i == 0 && r.isBatched {
				limits = append(limits, measured.Floor.Streamed)
			} else if i == 0 {
				limits = append(limits, measured.Floor.Calls)
			}
		}
	}

	line := fmt.Sprintf("| %s |", r.name)
	for _, values := range append(rates, limits) {
		line += fmt.Sprintf(" %.0f |", median(values))
	}
	return line, nil
}

func run(program, flags, dir string) (measured result, err error) {
	args := append(strings.Fields(flags), "--duration", *duration, "--warmup", *warmUp, "--results", dir)
	cmd := exec.Command(filepath.Join(*bin, program), args...)
	var messages bytes.Buffer
	cmd.Stderr = &messages
	output, err := cmd.Output()
	if err != nil {
		return measured, fmt.Errorf("%w\n%s", err, &messages)
	}
	for line := range strings.Lines(messages.String()) {
		if strings.HasPrefix(line, "warning:") {
			fmt.Fprintf(os.Stderr, "%s: %s", program, line)
		}
	}
	err = json.Unmarshal(output, &measured)
	return measured, err
}

func median(values []float64) float64 {
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}
