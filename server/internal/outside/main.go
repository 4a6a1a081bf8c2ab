// Command outside measures how many planted bugs the client finds from outside. It builds them
// into the real server, and runs test sets and client explore on each.
//
//	make outside [MUTANTS='regexp'] [FOR=5m] [ROTATE=key]
//
// The exit code is 1 if a bug survives, and 70 if the measurement failed.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"paxbank/server/sim/mutants"
)

// finding is how a bug showed. Higher is better.
type finding int

const (
	survived finding = iota
	// byAssertion: a node stopped itself in every set that failed, and no client got a wrong answer.
	// Other banks have no such checks.
	byAssertion
	byResults
)

func (f finding) String() string { return [...]string{"**survived**", "assertion", "results"}[f] }

func main() {
	only := flag.String("run", mutants.Textbook(), "the planted bugs whose names match")
	budget := flag.Duration("for", 5*time.Minute, "time of client explore for a bug that the test sets miss; 0: none")
	rotate := flag.String("rotate", "", "only the two textbook bugs that this `key` selects, which midflight.csv has to find")
	flag.Parse()
	searches := [][]string{{"run", "testsets/midflight.csv"}, {"run", "testsets/course.csv"}}
	if *budget > 0 {
		searches = append(searches, []string{"explore", "--budget", budget.String()})
	}
	enough := byResults
	if *rotate != "" {
		*only, searches, enough = mutants.Rotation(*rotate), searches[:1], byAssertion
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	counts, err := measure(ctx, *only, searches, enough)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "outside:", err)
		os.Exit(70)
	}
	fmt.Printf("\n%d found by their results, %d only by the server's assertions, %d survived\n", counts[byResults], counts[byAssertion], counts[survived])
	os.Exit(min(counts[survived], 1))
}

// measure runs the searches, which are arguments of the client, on each bug until a finding is good enough.
func measure(ctx context.Context, only string, searches [][]string, enough finding) (map[finding]int, error) {
	pattern, err := regexp.Compile(only)
	if err != nil {
		return nil, err
	}
	all, err := mutants.All()
	if err != nil {
		return nil, err
	}
	if all = slices.DeleteFunc(all, func(m mutants.Mutant) bool { return !pattern.MatchString(m.Name) }); len(all) == 0 {
		return nil, fmt.Errorf("no planted bug matches %s", only)
	}
	dir, err := os.MkdirTemp("", "outside")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	overlay, err := mutants.WriteOverlay(".", dir, all)
	if err != nil {
		return nil, err
	}
	if out, err := exec.CommandContext(ctx, "go", "build", "-overlay", overlay, "-o", dir, "./server", "./client").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("the planted bugs do not build: %w\n%s", err, out)
	}
	fmt.Println("| planted bug | found by | where |\n|---|---|---|")
	counts := map[finding]int{}
	for _, m := range all {
		best, where := survived, ""
		for _, args := range searches {
			if best >= enough || args[0] == "explore" && best != survived {
				break
			}
			found, set, err := try(ctx, dir, m.Name, args, enough)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", m.Name, err)
			}
			if found > best {
				best, where = found, strings.Join(args, " ")+", "+set
			}
		}
		counts[best]++
		fmt.Printf("| %s | %s | %s |\n", m.Name, best, where)
	}
	return counts, nil
}

// lookEvery is the interval at which the results of a running client are read.
const lookEvery = 250 * time.Millisecond

// try runs the client on the server with one bug, as it would on a submission.
func try(ctx context.Context, dir, bug string, args []string, enough finding) (best finding, where string, err error) {
	results := filepath.Join(dir, "results")
	defer os.RemoveAll(results)
	node := fmt.Sprintf("%q --id {id} --listen {listen} --data {data}", filepath.Join(dir, "server"))
	running, stop := context.WithCancel(ctx)
	defer stop()
	go func() { // later sets are not needed then
		for ; running.Err() == nil; time.Sleep(lookEvery) {
			if found, _, _ := bestIn(results, args[0]); found >= enough {
				stop()
			}
		}
	}()
	cmd := exec.CommandContext(running, filepath.Join(dir, "client"), append(args, "--results", results, "--node-cmd", node)...)
	cmd.Env = append(os.Environ(), mutants.Env+"="+bug)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	// 69: a node does not start again after its assertion has failed.
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil || running.Err() == nil && !slices.Contains([]int{0, 1, 2, 69}, cmd.ProcessState.ExitCode()) {
		return survived, "", fmt.Errorf("%w\n%s", cmp.Or(ctx.Err(), err), out)
	}
	return bestIn(results, args[0])
}

// bestIn returns the best finding that a command of the client has written so far.
func bestIn(results, command string) (best finding, where string, err error) {
	pattern := "summary.json"
	if command == "explore" {
		pattern = "finding-*/verify-*/summary.json"
	}
	files, err := filepath.Glob(filepath.Join(results, "*", "latest", pattern))
	for _, file := range files {
		data, readErr := os.ReadFile(file)
		found, set, parseErr := classify(data)
		if err = errors.Join(err, readErr, parseErr); found > best {
			best, where = found, set
		}
	}
	return best, where, err
}

// classify returns the best finding in a summary.json, and its set and cause.
func classify(data []byte) (best finding, where string, err error) {
	type check struct{ Check, Verdict string }
	var summary struct {
		Sets []struct {
			Set     int
			Verdict string
			Checks  []check
			Causes  []struct{ Name string }
		}
	}
	err = json.Unmarshal(data, &summary)
	for _, s := range summary.Sets {
		found := byResults
		if slices.Contains(s.Checks, check{"process", "fail"}) && !slices.Contains(s.Checks, check{"serialisable", "fail"}) {
			found = byAssertion
		}
		if s.Verdict == "fail" && found > best {
			if best, where = found, fmt.Sprintf("set %d", s.Set); len(s.Causes) > 0 {
				where += ": " + s.Causes[0].Name
			}
		}
	}
	return best, where, err
}
