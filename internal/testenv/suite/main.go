// Command suite is `make test-all`. It gives gotestsum the packages in batches, since some get the race detector and
// others need an idle machine. It ends with what was skipped, and what to install for that.
//
//	go run ./internal/testenv/suite [-strict] [-only usual|seldom|race] [-after-quick FILE] [-events FILE] -- [flags of go test]
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"paxbank/internal/testenv"
)

// goCommand returns a call of go. The race detector needs cgo, whatever the environment says. The programs that
// tests build have no detector, and keep the setting with which they are in the build cache.
func goCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	if slices.Contains(args, "-race") {
		cmd.Env = append(os.Environ(), testenv.ProgramCgo+"="+os.Getenv("CGO_ENABLED"), "CGO_ENABLED=1")
	}
	return cmd
}

var (
	strict     = flag.Bool("strict", false, "fail on every skip that package testenv does not allow")
	only       = flag.String("only", "", "one part: usual, seldom, or race for the tests with the race detector")
	afterQuick = flag.String("after-quick", "", "the output of make test TESTFLAGS=-v: leave out the tests that it has passed whole")
	eventsFile = flag.String("events", "bin/test-all.json", "write the output of go test -json to this file")
)

func main() {
	flag.Parse()
	if err := run(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		os.Exit(1)
	}
}

func hasRaceDetector() bool { return goCommand("build", "-race", "runtime/race").Run() == nil }

// chosenBatches returns the batches that the flags ask for, in their order.
func chosenBatches() ([]batch, error) {
	pkgs, err := listPackages()
	if err != nil {
		return nil, err
	}
	var output []byte
	if *afterQuick != "" {
		if output, err = os.ReadFile(*afterQuick); err != nil {
			return nil, err
		}
	}
	quick := readQuickRun(string(output))
	usual, rare := splitSeldom(pkgs)

	switch {
	case *only == "usual":
		return planLong(usual, quick), nil
	case *only == "seldom":
		return planLong(rare, quick), nil
	case *only == "race":
		return planRace(), nil
	case *only != "":
		return nil, fmt.Errorf("-only takes usual, seldom or race, not %q", *only)
	case hasRaceDetector():
		return append(planLong(pkgs, quick), planRace()...), nil
	default:
		fmt.Println("The race detector is not used: it needs a C compiler (apt-get install gcc).")
		return planLong(pkgs, quick), nil
	}
}

func run(flags []string) error {
	batches, err := chosenBatches()
	if err != nil {
		return err
	}
	var events []byte
	var failures []error
	for _, b := range batches {
		more, err := goTest(b, flags)
		events = append(events, more...)
		failures = append(failures, err)
	}
	failures = append(failures, os.WriteFile(*eventsFile, events, 0o644))

	skipped := readSkips(events)
	skipped.print(os.Stdout)
	if tests := skipped.unplanned(); *strict && tests != nil {
		failures = append(failures, fmt.Errorf("these tests must not be skipped: %s", strings.Join(tests, ", ")))
	}
	return errors.Join(failures...)
}

// goTest runs a batch, and returns the output of go test -json.
func goTest(b batch, flags []string) (events []byte, err error) {
	gotestsum := []string{"tool", "-modfile=internal/tools/go.mod", "gotestsum", "--hide-summary=skipped", "--jsonfile", *eventsFile, "--"}
	cmd := goCommand(slices.Concat(gotestsum, flags, b.flags())...)
	for _, name := range b.packages {
		cmd.Args = append(cmd.Args, "./"+name)
	}
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	failed := cmd.Run()
	events, err = os.ReadFile(*eventsFile)
	return events, errors.Join(failed, err)
}

func shortName(pkg string) string { return strings.TrimPrefix(pkg, "paxbank/") }
