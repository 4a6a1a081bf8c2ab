// Command suite is `make test` and `make test-all`. It runs go test on every package, and ends with what
// was skipped and what to install for it.
//
//	go run ./internal/testenv/suite [-race] [-strict] [-slowest N] -- [flags of go test]
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// withoutRace are packages that the race detector would only slow down, up to ten times: they start
// no goroutine, or only run other programs. `make race` covers them too.
var withoutRace = []string{
	"client/flood", "client/internal/judge", "client/interop", "client/oracle", "client/starter", "client/testset",
	"client/transcript", "docs", "examples/gradescope", "internal/arch", "internal/compat", "internal/gen/release",
	"internal/planner", "server/bank", "server/sim", "site/build", "site/page",
}

// goCommand returns a call of go. The race detector needs cgo, whatever the environment says.
func goCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	if slices.Contains(args, "-race") {
		cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
	}
	return cmd
}

func main() {
	race := flag.Bool("race", false, "use the race detector, if this machine has it")
	strict := flag.Bool("strict", false, "fail on every skip that package testenv does not allow")
	slowest := flag.Int("slowest", 0, "list this many of the slowest tests")
	flag.Parse()
	r := newResults(os.Stdout)
	r.noRace = whyNoRace(*race)
	err := run(r, flag.Args())
	r.summarize(*slowest)
	if skipped := r.unplannedSkips(); *strict && len(skipped) > 0 {
		err = errors.Join(err, fmt.Errorf("these tests must not be skipped: %s", strings.Join(skipped, ", ")))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		os.Exit(1)
	}
}

// whyNoRace returns why the race detector is not used, or "".
func whyNoRace(wanted bool) string {
	if !wanted {
		return "RACE=1 and make test-all use it"
	}
	err := goCommand("build", "-race", "runtime/race").Run()
	if err != nil {
		return "it needs a C compiler (apt-get install gcc)"
	}
	return ""
}

func run(r *results, flags []string) error {
	list := goCommand("list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...")
	list.Stderr = os.Stderr
	listed, err := list.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	var plain, raced []string
	for pkg := range strings.FieldsSeq(string(listed)) {
		if r.noRace == "" && !slices.Contains(withoutRace, shortName(pkg)) {
			raced = append(raced, pkg)
		} else {
			plain = append(plain, pkg)
		}
	}
	return errors.Join(goTest(r, flags, plain), goTest(r, append([]string{"-race"}, flags...), raced))
}

func goTest(r *results, flags, pkgs []string) error {
	if len(pkgs) == 0 {
		return nil
	}
	// make lint runs all of vet.
	cmd := goCommand(slices.Concat([]string{"test", "-json", "-vet=off"}, flags, pkgs)...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	if err := errors.Join(r.read(events), cmd.Wait()); err != nil {
		return fmt.Errorf("go test: %w", err)
	}
	return nil
}

func shortName(pkg string) string { return strings.TrimPrefix(pkg, "paxbank/") }
