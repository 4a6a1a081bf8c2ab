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

// bank is a column of the table.
type bank struct {
	name, program string
	args          []string
}

var banks = []bank{
	{"reference server", "paxbank", strings.Fields("bench --json --unary --inflight 1 --cross 0 --read 0")},
	{"hashicorp/raft with raft-wal", "peer-hashicorp-raft", nil},
	{"dragonboat", "peer-dragonboat", nil},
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
	for _, b := range banks {
		fmt.Printf(" %s |", b.name)
	}
	fmt.Printf("\n|---|%s\n", strings.Repeat("---|", len(banks)))

	for count := range strings.SplitSeq(*clients, ",") {
		row, err := measureRow(count, dir)
		if err != nil {
			return err
		}
		fmt.Println(row)
	}
	return nil
}

// measureRow lets the banks take turns, so that a slow minute of the machine does not hit only one of them.
func measureRow(clients, dir string) (string, error) {
	rates := make([][]float64, len(banks))
	for range *repeat {
		for i, b := range banks {
			rate, err := b.measure(clients, dir)
			if err != nil {
				return "", fmt.Errorf("%s with %s clients: %w", b.name, clients, err)
			}
			rates[i] = append(rates[i], rate)
		}
	}

	row := fmt.Sprintf("| %s |", clients)
	for _, ofBank := range rates {
		row += fmt.Sprintf(" %.0f |", median(ofBank))
	}
	return row, nil
}

func (b bank) measure(clients, dir string) (float64, error) {
	load := []string{"--clients", clients, "--duration", *duration, "--warmup", *warmUp, "--results", dir}
	cmd := exec.Command(filepath.Join(*bin, b.program), slices.Concat(b.args, load)...)
	var messages bytes.Buffer
	cmd.Stderr = &messages

	output, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("%w\n%s", err, &messages)
	}
	for line := range strings.Lines(messages.String()) {
		if strings.HasPrefix(line, "warning:") {
			fmt.Fprintf(os.Stderr, "%s: %s", b.name, line)
		}
	}

	var result common.Result
	err = json.Unmarshal(output, &result)
	return result.CommittedPerSecond, err
}

func median(values []float64) float64 {
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}
