package shrink

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/explore/form"
	"paxbank/client/harness"
	"paxbank/client/harness/repeat"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
)

// reproduction is the result of a search: a smaller test set that still fails.
type reproduction struct {
	*shrinking
	path  string // of the test set; its expected file is next to it
	how   string // how the set was found
	cause string // of the run that is shown, as run prints it
	tally repeat.Tally
	// otherwise counts the runs with another failure, which are passes in tally.
	otherwise int
}

// finish measures the smallest set, and larger ones until one fails dependably. It writes and prints the result.
func (s *shrinking) finish(ctx context.Context, how string) (repeat.Tally, error) {
	var measured []*reproduction
	var tallies []repeat.Tally
	var r *reproduction
	var verifyErr error
	if err := s.keepOutput(); err != nil {
		return repeat.Tally{}, err
	}
	for _, f := range finalists(append(s.failed, candidate{s.best, s.before})) {
		next, began := s.reproductionOf(f, how), time.Now()
		if _, err := next.write(); err != nil {
			return repeat.Tally{}, err
		}
		verifyErr = next.verify(ctx) // the file stays, even if it could not be verified
		s.verifications = next.verifications
		measured, tallies = append(measured, next), append(tallies, next.tally)
		r = measured[preferred(tallies)]
		hasToDo := r.tally.Fail > 0 && s.budget.left(time.Now()) < time.Since(began)
		if verifyErr != nil || ctx.Err() != nil || r.isConfirmed() || hasToDo {
			break
		}
		s.Note("%s: %s", sizeOf(&f.set, &s.set), next.rate())
		how = "smaller sets failed too rarely"
	}
	s.shown = r.shown
	files, err := r.write()
	if err != nil {
		return r.tally, errors.Join(verifyErr, err)
	}
	for _, row := range files.Dropped {
		s.Note("the expectation %s is dropped: its command was removed", row)
	}
	if r.tally.Fail > 0 && !r.isConfirmed() {
		s.Note("the result does not fail dependably: run it with --repeat 10")
	}
	return r.tally, errors.Join(verifyErr, r.print(files))
}

// keepOutput copies the user's files that the result is about to replace, and empties them. They become no more open
// than the files that they are made from.
func (s *shrinking) keepOutput() error {
	if s.Output == "" || s.Output == "-" {
		return nil
	}
	paths := []string{s.Output}
	if s.failure.Expected() && s.Form == nil {
		paths = append(paths, expectedBeside(s.Output))
	}
	for _, path := range paths {
		kept, err := userfile.File{Path: path, Mode: 0o666}.Replace(nil)
		if err != nil {
			return fmt.Errorf("%s cannot be written: %w", path, err)
		}
		if kept != "" {
			s.Note("%s", userfile.Note(path, harness.Shown(kept)))
		}
	}
	return nil
}

func expectedBeside(testSet string) string {
	return strings.TrimSuffix(testSet, filepath.Ext(testSet)) + ".expected.csv"
}

// reproductionOf gives a finalist a copy of the search's state, which its runs change.
func (s *shrinking) reproductionOf(f candidate, how string) *reproduction {
	own := *s
	own.best, own.before = f.set, f.before
	r := &reproduction{shrinking: &own, path: filepath.Join(s.dir, "shrunk.csv")}
	if s.Output != "" && s.Output != "-" {
		r.path = s.Output
	}
	r.how = fmt.Sprintf("from %s to %s; %s", sizeOf(&s.set.Set, &s.set), sizeOf(&f.set, &s.set), how)
	if len(f.before) > 0 {
		r.how += "; it needs " + textfmt.Count(len(f.before), "earlier set")
	}
	return r
}

// isConfirmed reports whether no larger set is needed. The runs of a console end with the first failure.
func (r *reproduction) isConfirmed() bool {
	return isDependable(r.tally) || r.Harness.Console != nil && r.tally.Fail > 0
}

// position returns that of the failed set in the plan.
func (s *shrinking) position() int {
	return slices.IndexFunc(s.plan.Sets, func(set plan.Set) bool { return set.Number == s.set.Number })
}

// write writes the test set, and an expected file if the failed check is an expected
// row.
func (r *reproduction) write() (*Files, error) {
	if r.Form != nil { // without comments, which the program may not read
		p, err := r.Form.Write(r.path, append(Bare(r.before), r.best))
		if err != nil {
			return nil, err
		}
		return &Files{TestSet: form.Text(p)}, nil
	}
	command := invoked.FromHere(r.args())
	if r.Harness.Graded { // the student must not get the paths of staff
		command = harness.Unplaced(r.args())
	}
	head := []string{
		fmt.Sprintf("set %d of %s reduced: %s", r.set.Number, harness.Relative(r.plan.Path), r.how),
		r.rate() + ": " + r.finding(),
		"run it with: " + escape.CommandLine(command),
	}
	expected := r.plan.Expected
	if !r.failure.Expected() {
		expected = nil
	}
	var foot []string
	if r.NotesLast {
		head, foot = nil, head
	}
	files, err := r.format(head, expected)
	if err == nil {
		err = os.WriteFile(r.path, slices.Concat(files.TestSet, comments(foot)), 0o644)
	}
	if err == nil && files.Expected != nil {
		err = os.WriteFile(expectedBeside(r.path), files.Expected, 0o644)
	}
	return files, err
}

func comments(lines []string) (text []byte) {
	for _, line := range lines {
		text = fmt.Appendf(text, "# %s\n", strings.Join(strings.Fields(line), " "))
	}
	return text
}

// sets returns the smallest set after those that it needs. Generated sets all run on the bank of set 1, and a course
// may give other banks to other numbers, so they are numbered anew.
func (r *reproduction) sets() []testset.Set {
	sets := append(Bare(r.before), r.best)
	if r.LastFailed {
		for i := range sets {
			sets[i].Number = i + 1
		}
	}
	return sets
}

// format returns the files of the smallest set, after the earlier sets that it needs.
func (r *reproduction) format(head []string, expected []testset.Expectation) (*Files, error) {
	sets := r.sets()
	last := sets[len(sets)-1]
	if len(r.before) == 0 {
		return Write(r.path, head, last, expected, r.set.Topology)
	}
	text := bytes.NewBuffer(comments(head))
	file := testset.File{Sets: sets}
	if err := file.Format(text); err != nil {
		return nil, err
	}
	// Expectations name lines, so they are written for a head as long as all that precedes the set.
	preceding := bytes.Count(text.Bytes(), []byte("\n")) - len(r.best.Commands) - len(r.best.Prints) - 1
	files, err := Write(r.path, make([]string, preceding), last, expected, r.set.Topology)
	if err == nil {
		files.TestSet = text.Bytes()
	}
	return files, err
}

// verify runs the written file and counts how often it fails. An interrupt ends it
// early.
func (r *reproduction) verify(ctx context.Context) error {
	p, err := r.topologyFlags().Read(r.path)
	if err != nil { // if most transfers that are left lack the money, the set looks like one for a richer bank
		r.Bank.Bank.InitialBalance = new(r.set.Topology.InitialBalance)
		p, err = r.topologyFlags().Read(r.path)
	}
	if err != nil {
		return fmt.Errorf("the smaller set cannot be read back: %w", err)
	}
	p.Sets = p.Sets[:len(r.before)+1] // a form may add a set
	p.Rules.Delay = r.plan.Rules.Delay
	for !r.verified() && ctx.Err() == nil {
		r.Harness.Hasty = r.isStuck(r.failure) && r.tally.Fail > 0 // one whole watch shows that the bank is stuck
		began := time.Now()
		results, err := r.runSideBySide(ctx, p)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		for _, res := range results {
			r.count(lastVerdict(p, res), res.Dir)
		}
		if isOutOfTime := r.budget.left(time.Now()) < time.Since(began); isOutOfTime && r.tally.Fail > 0 {
			break
		}
	}
	return nil
}

// runSideBySide does the next runs of the result, as many as the machine has room for.
func (r *reproduction) runSideBySide(ctx context.Context, p *plan.Plan) ([]*harness.Result, error) {
	width := 1
	if r.isLongMidflight() {
		width = min(max(r.Jobs, 1), verifyRuns-r.tally.Runs())
		r.Harness.Notice = nil // each bank would repeat what the original run has said
	}
	results, first := make([]*harness.Result, width), r.verifications+1
	r.verifications += width
	errs := make([]error, width)
	SideBySide(ctx, 1, width, func(i int) {
		results[i], errs[i] = r.runPlan(ctx, p, fmt.Sprintf("verify-%d", first+i), false)
	})
	results = slices.DeleteFunc(results, func(res *harness.Result) bool { return res == nil })
	r.verifications -= width - len(results) // the last ones had no room
	return results, cmp.Or(errs...)
}

// count adds a run of the result to the tally.
func (r *reproduction) count(v *result.SetVerdict, dir string) {
	switch seen, failed := r.shows(r.best, v); {
	case failed && r.Harness.Hasty:
		r.tally.Add(result.Fail)
	case failed:
		r.seen, r.shown, r.cause = seen, dir, r.causeOf(v)
		r.tally.Add(result.Fail)
	case v.Verdict == result.Unknown:
		r.tally.Add(result.Unknown)
	case v.Verdict == result.Fail:
		r.otherwise++
		r.tally.Add(result.Pass)
	default:
		r.tally.Add(result.Pass)
	}
}

// verified reports whether the result has run often enough. Each failure of a console can take its whole deadline.
func (r *reproduction) verified() bool {
	return r.tally.Runs() == verifyRuns || r.Harness.Console != nil && r.tally.Fail > 0
}

// CauseOf returns why a set failed, as run prints it.
func CauseOf(v *result.SetVerdict, columns int) string {
	var text strings.Builder
	_ = report.NewScreen(report.Fit(&text, columns), &plan.Plan{}, report.Options{}).Cause(v) // a Builder takes all
	return text.String()
}

// causeOf is CauseOf for the failure that the search keeps, which --check may have chosen among several.
func (s *shrinking) causeOf(v *result.SetVerdict) string {
	isKept := func(check int) bool {
		if s.Check == "" {
			return v.Checks[check].Verdict == result.Fail
		}
		return s.failure.isAt(v, check)
	}
	at := slices.IndexFunc(v.Causes, func(c result.Cause) bool { return slices.ContainsFunc(c.Checks, isKept) })
	chosen := *v
	chosen.Causes = v.Causes[max(at, 0):]
	return CauseOf(&chosen, s.Columns)
}

// finding says what is wrong. Only an expected row is named, since the user has written it.
func (r *reproduction) finding() string {
	if r.failure.Expected() || r.seen.Message == "" {
		return result.CheckLine(&r.seen)
	}
	return r.seen.Message
}

// rate describes how often the set fails.
func (r *reproduction) rate() string {
	if r.tally.Runs() == 0 {
		return "not verified"
	}
	rate := fmt.Sprintf("fails in %d of %d runs", r.tally.Fail, r.tally.Runs())
	if r.otherwise > 0 {
		rate += fmt.Sprintf("; %d failed in another way", r.otherwise)
	}
	if r.tally.Unknown > 0 {
		rate += fmt.Sprintf("; %d had no verdict", r.tally.Unknown)
	}
	return rate
}

// print prints the result of the search. With -o - the test set goes to stdout and the
// result to stderr.
func (r *reproduction) print(files *Files) error {
	to := r.Stdout
	if r.Output == "-" {
		if _, err := r.Stdout.Write(files.TestSet); err != nil {
			return err
		}
		to = r.Stderr
	}
	how := fmt.Sprintf("set %d of %s reduced: %s", r.set.Number, r.plan.Path, r.how)
	if r.Repeated != nil { // the caller has named the set and its failure
		how = "reduced: " + r.how
	}
	how, rate := report.Wrap(how, r.Columns), report.Wrap(r.rate(), r.Columns)
	_, err := fmt.Fprintf(to, "%s\n%s\n%swritten to %s\nrun it with: %s\n", how, rate, r.cause, harness.Shown(r.path), escape.CommandLine(r.args()))
	if r.shown != "" && err == nil {
		_, err = fmt.Fprintf(to, "see what happens in it: %s\n", harness.Shown(filepath.Join(r.shown, report.HTMLFile)))
	}
	return err
}

// args returns the command that runs the result.
func (r *reproduction) args() []string { return r.Command(r.path, r.topologyFlags()) }

// topologyFlags returns the topology flags for the new file, which has one set and
// another directory.
func (r *reproduction) topologyFlags() *plan.Options {
	return r.Bank.Elsewhere(r.plan, r.sets()[len(r.before)].Number)
}
