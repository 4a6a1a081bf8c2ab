// Command mutants tests the simulator: it builds the planted bugs of package mutants
// into it, and simulates seeds with each until an invariant is violated. A bug that
// survives them has to fail a test of the core; the table then names the test.
//
//	mutants                          all of them
//	mutants -run 'checkpoint|undo'   those whose names match
//	mutants -seeds 5000 -for 2m      a larger budget for each
//
// It has to run inside the module and needs the go command. The exit code is 0 if
// every bug was caught, 1 if one survived, 64 for invalid usage, and 70 if a bug
// could not be built or simulated.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/server/sim/mutants"
)

func main() { os.Exit(run()) }

type tester struct {
	program  string // the simulator with all planted bugs
	overlay  string // for go build, with all planted bugs
	first    uint64
	seeds    uint64
	budget   time.Duration
	parallel int
}

func run() int {
	var (
		h    tester
		only string
	)
	flag.StringVar(&only, "run", "", "hunt only mutants whose names match this `regexp`")
	flag.Uint64Var(&h.first, "first", 1, "the first seed")
	flag.Uint64Var(&h.seeds, "seeds", 4000, "seeds for a mutant to survive")
	flag.DurationVar(&h.budget, "for", 6*time.Minute, "time for a mutant to survive")
	flag.IntVar(&h.parallel, "parallel", 1, "seeds simulated at the same time; with 1, the number of seeds needed is exact")
	rotate := flag.String("rotate", "", "hunt only the two textbook bugs that this `key` selects")
	flag.Parse()
	if *rotate != "" {
		only = mutants.Rotation(*rotate)
	}
	match, err := regexp.Compile(only)
	if flag.NArg() > 0 || err != nil || h.parallel < 1 || h.seeds < 1 {
		fmt.Fprintf(os.Stderr, "mutants: bad usage (%v); see mutants -help\n", err)
		return 64
	}
	all, err := mutants.All()
	if err != nil {
		fmt.Fprintf(os.Stderr, "mutants: %v\n", err)
		return 70
	}
	all = slices.DeleteFunc(all, func(m mutants.Mutant) bool { return !match.MatchString(m.Name) })
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		fmt.Fprintf(os.Stderr, "mutants: %v\n", err)
		return 70
	}
	defer os.RemoveAll(dir)
	if err = h.build(ctx, dir, all); err != nil {
		fmt.Fprintf(os.Stderr, "mutants: %v\n", err)
		return 70
	}
	return h.testAll(ctx, all)
}

// build builds the simulator with the mutants in it.
func (h *tester) build(ctx context.Context, dir string, all []mutants.Mutant) error {
	mod, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	name := strings.TrimSpace(string(mod))
	if err != nil || name == "" || name == os.DevNull {
		return fmt.Errorf("not inside a module (%v)", err)
	}
	root := filepath.Dir(name)
	overlay, err := mutants.WriteOverlay(root, dir, all)
	if err != nil {
		return err
	}
	program := filepath.Join(dir, "sim")
	build := exec.CommandContext(ctx, "go", "build", "-overlay", overlay, "-o", program, "./server/sim/cmd/sim")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("the planted bugs do not build: %w\n%s", err, out)
	}
	h.program, h.overlay = program, overlay
	return nil
}

// testAll tests one mutant after the other and prints the results as a Markdown
// table.
func (h *tester) testAll(ctx context.Context, all []mutants.Mutant) int {
	fmt.Printf("seeds from %d, at most %d or %s a mutant\n\n", h.first, h.seeds, h.budget)
	fmt.Println("| planted bug | caught by | seed | seeds | CPU time |\n|---|---|---|---|---|")
	var caught, tested, survived, broken int
	for i := range all {
		m := &all[i]
		f, err := h.test(ctx, m)
		test := ""
		if err == nil && f.invariant == "" {
			test, err = h.failingTest(ctx, m)
		}
		switch {
		case ctx.Err() != nil:
			fmt.Println("interrupted")
			return 70
		case err != nil:
			broken++
			fmt.Fprintf(os.Stderr, "mutants: %s: %v\n", m.Name, err)
		case test != "":
			tested++
			fmt.Printf("| %s | `%s` | | %d | %s |\n", m.Name, test, f.seeds, f.took.Round(100*time.Millisecond))
		case f.invariant == "":
			survived++
			fmt.Printf("| %s | **survived** | | %d | %s |\n", m.Name, f.seeds, f.took.Round(100*time.Millisecond))
		default:
			caught++
			fmt.Printf("| %s | %s | %d | %d | %s |\n", m.Name, f.invariant, f.seed, f.seeds, f.took.Round(100*time.Millisecond))
		}
	}
	fmt.Printf("\n%d planted bugs: %d caught by the simulator, %d by tests, %d survived, %d could not be tried\n", len(all), caught, tested, survived, broken)
	switch {
	case broken > 0 || len(all) == 0:
		return 70
	case survived > 0:
		return 1
	}
	return 0
}

// finding is the result for one mutant.
type finding struct {
	invariant string // empty if it survived
	seed      uint64
	seeds     uint64        // seeds simulated
	took      time.Duration // CPU time
}

// graceTime is how much a mutant may exceed its budget. The last seed has to end,
// and a core that loops inside a step never does.
const graceTime = time.Minute

func (h *tester) test(ctx context.Context, m *mutants.Mutant) (finding, error) {
	ctx, cancel := context.WithTimeout(ctx, h.budget+graceTime)
	defer cancel()
	simulator := exec.CommandContext(ctx, h.program,
		"-first", strconv.FormatUint(h.first, 10), "-seeds", strconv.FormatUint(h.seeds, 10),
		"-for", h.budget.String(), "-parallel", strconv.Itoa(h.parallel), "-trace", "1", "-shrink", "0", "-coverage=false")
	simulator.Env = append(os.Environ(), mutants.Env+"="+m.Name)
	simulator.Stderr = os.Stderr
	out, err := simulator.Output()
	f := finding{}
	if s := simulator.ProcessState; s != nil {
		f.took = s.UserTime() + s.SystemTime()
	}
	exit := (*exec.ExitError)(nil)
	switch {
	case ctx.Err() != nil:
		return f, fmt.Errorf("the simulator did not end within %s", h.budget+graceTime)
	case err != nil && (!errors.As(err, &exit) || exit.ExitCode() != 1):
		return f, fmt.Errorf("the simulator broke: %w\n%s", err, out)
	}
	if err := f.read(string(out)); err != nil {
		return f, err
	}
	if (err != nil) != (f.invariant != "") {
		return f, fmt.Errorf("the simulator ended with %v, but printed\n%s", err, out)
	}
	if f.invariant != "" {
		plain := exec.CommandContext(ctx, h.program, "-seed", strconv.FormatUint(f.seed, 10), "-shrink", "0")
		plain.Env = append(os.Environ(), mutants.Env+"=")
		if err := plain.Run(); err != nil {
			return f, fmt.Errorf("seed %d fails without a planted bug, too (%w): make sim SEED=%[1]d", f.seed, err)
		}
	}
	return f, nil
}

// failingTest returns a test of the core that fails with the bug and passes without, or "".
func (h *tester) failingTest(ctx context.Context, m *mutants.Mutant) (string, error) {
	run := func(bug, tests string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, "go", "test", "-overlay", h.overlay, "-vet=off", "-count=1", "-timeout=2m", "-run", tests,
			"paxbank/server/paxos", "paxbank/server/bank", "paxbank/server/twopc", "paxbank/server/replica")
		cmd.Env = append(os.Environ(), mutants.Env+"="+bug, "RAPID_NOFAILFILE=true")
		return cmd.CombinedOutput()
	}
	out, err := run(m.Name, ".")
	if err == nil {
		return "", nil
	}
	failed := testLine.FindSubmatch(out)
	if failed == nil {
		return "", fmt.Errorf("the tests broke: %w\n%s", err, out)
	}
	test := string(failed[1])
	if _, err := run("", "^"+test+"$"); err != nil {
		return "", fmt.Errorf("%s fails without a planted bug, too", test)
	}
	return test, nil
}

var (
	testLine  = regexp.MustCompile(`(?m)^--- FAIL: (\w+)`)
	failLine  = regexp.MustCompile(`(?m)^FAIL seed (\d+): (.+?) violated at `)
	totalLine = regexp.MustCompile(`(?m)^(\d+) seeds in `)
)

// read parses the output of the simulator.
func (f *finding) read(out string) error {
	total := totalLine.FindStringSubmatch(out)
	if total == nil {
		return fmt.Errorf("the simulator's output has no total:\n%s", out)
	}
	f.seeds, _ = strconv.ParseUint(total[1], 10, 64) // consists of digits
	if fail := failLine.FindStringSubmatch(out); fail != nil {
		f.seed, _ = strconv.ParseUint(fail[1], 10, 64)
		f.invariant = fail[2]
	}
	return nil
}
