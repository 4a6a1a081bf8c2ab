// Command suite is `make test` and `make test-all`. It runs go test on every package, and ends with what
// was skipped and what to install for it.
//
//	go run ./internal/testenv/suite [-race] [-strict] [-slowest N] [-skips FILE] [-after FILE] -- [flags of go test]
//
// CI runs it on several machines. The first writes its skipped tests to a file with -skips, and the others get that
// file with -after. They run only what they can add.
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
// tests build have no detector, and keep the setting with which they are in the build cache. That a test has passed
// without the detector is no reason to skip it.
func goCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	if slices.Contains(args, "-race") {
		cmd.Env = append(os.Environ(), testenv.ProgramCgo+"="+os.Getenv("CGO_ENABLED"), "CGO_ENABLED=1", testenv.PassedDir+"=")
	}
	return cmd
}

func main() {
	race := flag.Bool("race", false, "use the race detector, if this machine has it")
	strict := flag.Bool("strict", false, "fail on every skip that package testenv does not allow")
	slowest := flag.Int("slowest", 0, "list this many of the slowest tests")
	skips := flag.String("skips", "", "write the skipped tests to this file")
	after := flag.String("after", "", "a file from -skips on a machine without bubblewrap: run only what this one adds")
	flag.Parse()
	r := newResults(os.Stdout)
	r.noRace = whyNoRace(*race)
	err := run(r, *after, flag.Args())
	r.summarize(*slowest)
	if *skips != "" {
		err = errors.Join(err, writeSkips(*skips, r.skips))
	}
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

func run(r *results, after string, flags []string) error {
	pkgs, err := listPackages()
	if err != nil {
		return err
	}
	_, noBubblewrap := exec.LookPath("bwrap")
	m := machine{race: r.noRace == "", bubblewrap: noBubblewrap == nil, long: os.Getenv(testenv.SkipLong) == ""}
	if after != "" {
		if m.skipped, err = readSkips(after); err != nil {
			return err
		}
	}
	for _, b := range plan(pkgs, m) {
		err = errors.Join(err, goTest(r, b, flags))
	}
	return err
}

func goTest(r *results, b batch, flags []string) error {
	// make lint runs all of vet. With fewer collections the compiler needs a fifth less time; the tests do not get
	// that setting. The caller's flags come last, so that they count.
	args := slices.Concat([]string{"test", "-json", "-vet=off", "-toolexec=env GOGC=400"}, b.flags(), flags)
	for _, name := range b.packages {
		args = append(args, "./"+name)
	}
	cmd := goCommand(args...)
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
