package shrink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// maxOthers is how many failed checks are listed if --check names none of them.
const maxOthers = 12

// find runs the test set until one of its sets fails.
func (s *shrinking) find(ctx context.Context) (bool, error) {
	if s.LastVerdict != nil { // that failure has had its whole watch, and the result will have one
		s.choose(s.LastVerdict)
	}
	var others, limits []string // what has failed in the last run, and was not chosen
	for _, sets := range s.originals() {
		p, err := s.plan, error(nil)
		if len(sets) < len(s.plan.Sets) {
			if p, err = s.planOf(sets); err != nil {
				return false, err
			}
		}
		res, err := s.runPlan(ctx, p, fmt.Sprintf("original-%d", len(s.original)+1), false)
		if res != nil && s.RanOriginal != nil {
			err = errors.Join(err, s.RanOriginal(res))
		}
		if err != nil {
			return false, err
		}
		verdict := res.Verdict().Verdict
		if s.LastFailed { // another set's failure does not repeat that one
			verdict = lastVerdict(p, res).Verdict
		}
		s.original = append(s.original, verdict)
		if res.Stopped {
			return false, nil // the reason was printed; a smaller set would not help
		}
		for at := range res.Verdicts {
			if failure, seen, ok := s.choose(&res.Verdicts[at]); ok {
				s.before, s.set, s.failure, s.seen = sets[:at:at], sets[at], failure, seen
				s.verdict = &res.Verdicts[at]
				return true, nil
			}
		}
		others, limits = demandsOfFailures(res.Verdicts)
	}
	if limits != nil {
		s.Note("Rows about speed or views are not reduced, since a right bank can miss them in a smaller set:\n  %s", listed(limits))
		if others == nil {
			return false, nil
		}
	}
	what, last := "no set failed", result.Unknown
	if s.Check != "" {
		what = fmt.Sprintf("no cause or check with %q failed", s.Check)
	}
	if len(s.original) > 0 {
		last = s.original[len(s.original)-1]
	}
	s.Note("%s in %d runs (the last: %s): there is nothing to reduce", what, len(s.original), last)
	if others != nil {
		s.Note("These checks failed:\n  %s", listed(others))
	}
	return false, nil
}

// listed returns the first demands, each on an indented line.
func listed(demands []string) string {
	return strings.Join(lists.First(demands, maxOthers), "\n  ") +
		textfmt.If(len(demands) > maxOthers, "\n  and %d more", len(demands)-maxOthers)
}

// choose returns the failure of a verdict that candidates have to show, and spares them the watches that it has had.
func (s *shrinking) choose(v *result.SetVerdict) (failure Failure, seen result.Check, failed bool) {
	searched := v
	if s.Check == "" {
		searched = withEvidenceFirst(v)
	}
	if failure, seen, failed = FailureOf(searched, s.Check); !failed {
		return failure, seen, false
	}
	stuck := Failure{Source: result.SourceOracle, Check: result.CheckProgress}
	watch, watched := stuck.In(v)
	if lags := seen.Rule == result.RuleCatchUp; watched && lags && s.Check == "" { // the watch shows the same
		failure, seen = stuck, watch
	}
	s.Harness.Hasty = s.isStuck(failure)
	s.Harness.BriefStuckCheck = (watched || failure.Check == result.CheckCleanEnd) && !s.Harness.Hasty
	return failure, seen, true
}

// isStuck reports whether a failure shows only when long waits time out. Candidates then run in haste.
func (s *shrinking) isStuck(f Failure) bool {
	midflight := slices.ContainsFunc(s.plan.Sets, func(set plan.Set) bool { return set.Midflight() })
	lockIsLeft := midflight && f.Source == result.SourceInvariant && f.Check == result.CheckCleanEnd
	return lockIsLeft || f.Source == result.SourceOracle && f.Check == result.CheckProgress
}

// originals returns the sets of each run that looks for the failure.
func (s *shrinking) originals() (runs [][]plan.Set) {
	all := s.plan.Sets
	likely := all
	if s.LastFailed {
		likely = all[len(all)-1:]
	}
	runs = slices.Repeat([][]plan.Set{likely}, s.Attempts)
	switch {
	case len(likely) == len(all):
		return runs
	case s.plan.KeepState && len(all) > 2: // the earlier sets are likely to matter, and most of all the last one
		return slices.Insert(runs, 1, all[len(all)-2:], all)
	case s.plan.KeepState:
		return slices.Insert(runs, 1, all)
	}
	return append(runs, all)
}

// tryAlone forgets the earlier sets if the set also fails without them.
func (s *shrinking) tryAlone(ctx context.Context) error {
	if isStream(&s.set.Set) { // if it passes alone, its timing is far more likely to be the reason
		s.before = nil
	}
	passedAlone := s.LastFailed && s.position() == len(s.plan.Sets)-1
	if len(s.before) == 0 || passedAlone {
		return nil
	}
	failed, err := s.fails(ctx, nil, s.set.Set, s.Attempts)
	if failed {
		s.before = nil
	} else if err == nil {
		s.Note("set %d failed after the sets before it, but not alone in %d runs: those that it needs are kept",
			s.set.Number, s.Attempts)
	}
	return err
}
