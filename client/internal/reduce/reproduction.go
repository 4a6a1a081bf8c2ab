package reduce

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/harness"
	"paxbank/client/internal/format"
	"paxbank/client/plan"
	"paxbank/client/report"
	"paxbank/client/shrink"
)

// reproduction is the result of a search: a smaller test set that still fails.
type reproduction struct {
	*shrinking
	path  string // of the test set; its expected file is next to it
	how   string // how the set was found
	drawn string // the report of a run that failed, or ""
	tally check.Tally
}

// finish writes the smallest set, runs the written file several times and prints the
// result.
func (s *shrinking) finish(ctx context.Context, how string) (check.Tally, error) {
	r := &reproduction{shrinking: s, path: filepath.Join(s.dir, "shrunk.csv")}
	if s.Output != "" && s.Output != "-" {
		r.path = s.Output
	}
	r.how = fmt.Sprintf("%s, of %s; %s", sizeOf(&s.best, &s.set), sizeOf(&s.set.Set, &s.set), how)
	files, err := r.write()
	if err != nil {
		return r.tally, err
	}
	for _, row := range files.Dropped {
		s.Note("the expectation %s is dropped: its command was removed", row)
	}
	// The file stays, even if it could not be verified.
	err = r.verify(ctx)
	files, writeErr := r.write()
	if writeErr == nil {
		writeErr = r.print(files)
	}
	return r.tally, errors.Join(err, writeErr)
}

// write writes the test set, and an expected file if the failed check is an expected
// row.
func (r *reproduction) write() (*shrink.Files, error) {
	head := []string{
		fmt.Sprintf("set %d of %s reduced: %s", r.set.Number, harness.Relative(r.plan.Path), r.how),
		r.rate() + ": " + format.Check(&r.seen),
		"run it with: " + escape.CommandLine(harness.Unplaced(r.args())),
	}
	expected := r.plan.Expected
	if !r.failure.Expected() {
		expected = nil
	}
	files, err := shrink.Write(r.path, head, r.best, expected, r.set.Topology)
	if err == nil {
		err = os.WriteFile(r.path, files.TestSet, 0o644)
	}
	if err == nil && files.Expected != nil {
		err = os.WriteFile(strings.TrimSuffix(r.path, filepath.Ext(r.path))+".expected.csv", files.Expected, 0o644)
	}
	return files, err
}

// verify runs the written file and counts how often it fails. An interrupt ends it
// early.
func (r *reproduction) verify(ctx context.Context) error {
	p, err := r.topologyFlags().Read(r.path)
	if err != nil {
		return fmt.Errorf("the smaller set cannot be read back: %w", err)
	}
	for i := 1; i <= verifyRuns && ctx.Err() == nil; i++ {
		res, err := r.runPlan(ctx, p, fmt.Sprintf("verify-%d", i), false)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		v := &res.Verdicts[0]
		switch seen, failed := r.failure.In(v); {
		case failed:
			r.seen, r.drawn = seen, filepath.Join(res.Dir, report.HTMLFile)
			r.tally.Add(check.Fail)
		case v.Verdict == check.Unknown:
			r.tally.Add(check.Unknown)
		default: // includes failures of other checks
			r.tally.Add(check.Pass)
		}
	}
	return nil
}

// rate describes how often the set fails.
func (r *reproduction) rate() string {
	if r.tally.Runs() == 0 {
		return "not verified"
	}
	rate := fmt.Sprintf("fails in %d of %d runs (95 %% interval %s)", r.tally.Fail, r.tally.Definite(), check.Wilson(r.tally.Fail, r.tally.Definite()))
	if r.tally.Unknown > 0 {
		rate += fmt.Sprintf(", %d more runs are unknown", r.tally.Unknown)
	}
	return rate
}

// print prints the result of the search. With -o - the test set goes to stdout and the
// result to stderr.
func (r *reproduction) print(files *shrink.Files) error {
	to := r.Stdout
	if r.Output == "-" {
		if _, err := r.Stdout.Write(files.TestSet); err != nil {
			return err
		}
		to = r.Stderr
	}
	_, err := fmt.Fprintf(to, "set %d of %s reduced: %s\n%s: %s\nwritten to %s\nrun it with: %s\n",
		r.set.Number, r.plan.Path, r.how, r.rate(), format.Check(&r.seen), harness.Shown(r.path), escape.CommandLine(r.args()))
	if r.drawn != "" && err == nil {
		_, err = fmt.Fprintf(to, "see what happens in it: %s\n", harness.Shown(r.drawn))
	}
	return err
}

// args returns the command that runs the result.
func (r *reproduction) args() []string {
	return r.Command(r.path, r.topologyFlags())
}

var ofOneSet = regexp.MustCompile(`^([0-9]+)=(.+)$`)

// topologyFlags returns the topology flags for the new file, which has one set and
// another directory.
func (r *reproduction) topologyFlags() *plan.Options {
	topologyFlags := r.Bank
	topologyFlags.Sets, topologyFlags.Topology = "", nil
	for _, t := range r.Bank.Topology {
		m := ofOneSet.FindStringSubmatch(t)
		switch {
		case m == nil:
			topologyFlags.Topology = append(topologyFlags.Topology, t)
		case m[1] == fmt.Sprint(r.set.Number):
			return &plan.Options{Topology: []string{m[2]}}
		}
	}
	stem := strings.TrimSuffix(r.plan.Path, filepath.Ext(r.plan.Path))
	if beside := stem + ".course.yaml"; topologyFlags.Course == "" {
		if _, err := os.Stat(beside); err == nil {
			topologyFlags.Course = beside
		}
	}
	if topologyFlags.Course != "" || len(topologyFlags.Topology) > 0 || !topologyFlags.Bank.Empty() {
		return &topologyFlags
	}
	for _, beside := range []string{stem + ".yaml", stem + ".topology.yaml"} {
		if _, err := os.Stat(beside); err == nil {
			topologyFlags.Topology = []string{beside}
			break
		}
	}
	return &topologyFlags
}
