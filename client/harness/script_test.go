package harness

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// A script says what the bank, the machine and the user do in a run. Each line is "subject: value, value, ...".
// testdata/scenarios/README.md lists the subjects and their values.
type script map[string][]string

func parseScript(text string) script {
	s := script{}
	for line := range strings.Lines(text) {
		subject, values, _ := strings.Cut(strings.TrimSpace(line), ": ")
		s[subject] = strings.Split(values, ", ")
	}
	return s
}

// has reports whether the line of a subject lists a value.
func (s script) has(subject, value string) bool { return slices.Contains(s[subject], value) }

// nth returns value n of a subject, counted from 1. Beyond the end of the line it returns fallback.
func (s script) nth(subject string, n int, fallback string) string {
	if n > len(s[subject]) {
		return fallback
	}
	return s[subject][n-1]
}

// number returns the number on the line of a subject.
func (s script) number(subject string, fallback int) int {
	number := fallback
	fmt.Sscan(s.nth(subject, 1, ""), &number)
	return number
}

// duration returns the duration on the line of a subject, or 0.
func (s script) duration(subject string) time.Duration {
	duration, _ := time.ParseDuration(s.nth(subject, 1, "0s"))
	return duration
}

// execution returns what the bank does when it gets a set for the n-th time, and how long that takes.
func (s script) execution(set, n int) (behavior string, takes time.Duration) {
	value := s.nth(fmt.Sprint("set ", set), n, "commits")
	behavior, after, _ := strings.Cut(value, " after ")
	takes, err := time.ParseDuration(after)
	if err != nil {
		takes = time.Second
	}
	return behavior, takes
}

// scriptedAmount is the amount of every transfer in a scripted test set. No calibration uses it.
const scriptedAmount = 7

// plan returns the plan of the script. Set n moves scriptedAmount from item 10n to item 10n+1, on a bank of one node.
func (s script) plan(t *testing.T) *plan.Plan {
	var rows, expected strings.Builder
	for n := 1; n <= s.number("sets", 1); n++ {
		traits := fmt.Sprintf("set %d is", n)
		from, to := 10*n, 10*n+1
		if s.has(traits, "the reverse of set 1") {
			from, to = 11, 10
		}
		fmt.Fprintf(&rows, "%d,\"(%d, %d, %d)\",\n", n, from, to, scriptedAmount)
		if s.has(traits, "mid-flight") {
			rows.WriteString(",Wait(1ms),\n")
		}
		if s.has(traits, "untypable") {
			rows.WriteString(",LF,\n")
		}
		if s.has(traits, "measured") {
			fmt.Fprintf(&expected, "%d,throughput,,>=0,1\n", n)
		}
	}

	dir := t.TempDir()
	files := map[string]string{"t.csv": rows.String()}
	if expected.Len() > 0 {
		files["t.expected.csv"] = expected.String()
	}
	testenv.WriteFiles(t, dir, files)
	options := plan.Options{Default: "{bank: {clusters: 1, nodes_per_cluster: 1, items: 200}}"}
	p, err := options.Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}

	p.KeepState = s.has("options", "kept balances")
	for i := range p.Sets {
		if !s.has(fmt.Sprintf("set %d is", i+1), "on another topology") {
			continue
		}
		p.Sets[i].Topology, err = topology.Uniform(1, 1, 300, 10)
		if err != nil {
			t.Fatal(err)
		}
	}
	if s.has("options", "attach") {
		for i := range p.Sets {
			p.Sets[i].Topology.Clusters[0].Nodes[0].Address = scriptedAddress
		}
	}
	return p
}

// exactSeeds is the number of seeds whose transcripts repeat exactly. Higher seeds let the sets of a console run ahead.
// A copy may then start one poll earlier or later, as the scheduler decides.
const exactSeeds = 500

// drawScript returns the text of a random script. Every third seed is for a console.
func drawScript(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	var text strings.Builder
	line := func(subject string, values ...string) {
		if len(values) > 0 {
			fmt.Fprintf(&text, "%s: %s\n", subject, strings.Join(values, ", "))
		}
	}
	// some returns each of the values with a chance of one in n.
	some := func(n int, values ...string) []string {
		return slices.DeleteFunc(values, func(string) bool { return !oneIn(n) })
	}

	sets := 1 + random.IntN(8)
	line("sets", fmt.Sprint(sets))
	options := slices.Concat(some(5, "kept balances"), some(12, "once", "step", "named limit"))
	mistakes := []string{"aborts", "aborts", "creates money"}
	traits := []string{"measured", "mid-flight"}
	if seed%3 == 0 || seed >= exactSeeds {
		options = slices.Concat(options, []string{"console"}, some(3, "graded"), some(2, "shared machine"))
		if seed >= exactSeeds {
			options = append(options, "overlap")
		}
		mistakes = append(mistakes, "crashes", "hangs")
		traits = append(traits, "untypable")
	} else {
		if !oneIn(4) {
			options = append(options, "overlap")
		}
		options = append(options, some(15, "attach", "set limit", "delay")...)
		mistakes = append(mistakes, "gives no answer", "cannot be reset", pick("lacks a call", "keeps old balances"),
			"misses its fault", "loses a node", "leaves a backlog", pick("stays stuck", "gives a notice"))
		traits = append(traits, "on another topology")
	}
	line("options", options...)

	mistakeOneIn := 1 + random.IntN(4)
	for n := 1; n <= sets; n++ {
		var executions []string
		behavior := "commits"
		for i := range 3 {
			// A bank often makes the same mistake again.
			if i == 0 || oneIn(2) {
				behavior = "commits"
				if oneIn(mistakeOneIn) {
					behavior = pick(mistakes...)
				}
			}
			executions = append(executions, behavior+" after "+pick("100ms", "100ms", "1s", "1s", "3s", "3s", "30s"))
		}
		line(fmt.Sprint("set ", n), executions...)
		line(fmt.Sprintf("set %d is", n), some(10, slices.Clone(traits)...)...)
		line(fmt.Sprint("before set ", n), some(5, pick("skip", "skip", "quit"))...)
		line(fmt.Sprint("after set ", n), some(25, pick("quit", "interrupt", "the disk is full", "the hook fails",
			"attempts cannot be written"))...)
	}

	line("starts", "works", pick("works", "works", "works", "works", "fails"), pick("works", "works", "works", "fails"))
	line("room for copies", pick("0", "1", "3", "8"))
	line("machine is busy until", some(2, pick("3s", "10s", "1h", "1h"))...)
	line("interrupt at", some(8, fmt.Sprint(random.IntN(8000), "ms"))...)
	return text.String()
}
