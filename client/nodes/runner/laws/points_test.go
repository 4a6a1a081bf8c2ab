package laws

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record/speed"
	"paxbank/internal/testenv"
)

// This file keeps the table of points, points.golden: what right and wrong banks get for the shipped test sets.
// After a change of a rule, -update rewrites it, and the difference shows who gains and who loses.

var update = flag.Bool("update", false, "rewrite the table of points")

// contestant is a bank in the table of points.
type contestant struct {
	name   string
	strict bool
	pace
	locking
}

// contestants returns the right banks, and then the wrong ones. Each bank plays with every kind of Status that matters
// for it.
func contestants() []contestant {
	const s, ms = time.Second, time.Millisecond
	var all []contestant
	offers := map[string]optional{
		"all":    everythingOptional,
		"counts": {counts: true, quiet: true, resolve: true, log: true},
		"table":  {lockTable: true, log: true},
		"quiet":  {quiet: true, log: true},
		"bare":   {log: true},
	}
	add := func(bank contestant, kinds ...string) {
		if bank.voteTimeout == 0 {
			bank.voteTimeout = s
		}
		for _, kind := range kinds {
			entry := bank
			entry.name, entry.offers = bank.name+"/"+kind, offers[kind]
			all = append(all, entry)
		}
	}
	lenient := func(name string, bank locking, kinds ...string) { add(contestant{name: name, locking: bank}, kinds...) }
	electsSlowly := pace{election: 2 * s}

	lenient("waits-at-lock", locking{ackDelay: 10 * ms}, "all", "bare")
	lenient("changes-at-commit", locking{changesAtCommit: true, readsSkipLocks: true, ackDelay: 10 * ms}, "bare")
	lenient("answers-after-ack", locking{unlocksAfterAck: true, answersAfterAck: true}, "counts")
	lenient("aborts-at-lock", locking{abortsAtLock: true, ackDelay: 300 * ms}, "all", "counts", "quiet", "bare")
	lenient("unlocks-after-ack", locking{abortsAtLock: true, unlocksAfterAck: true, resend: 8 * s}, "counts", "table", "quiet", "bare")
	lenient("answers-before-unlock", locking{abortsAtLock: true, lateUnlock: 20 * ms}, "counts", "bare")
	add(contestant{name: "strict-waits", strict: true, pace: pace{election: 200 * ms}}, "all")
	add(contestant{name: "strict-vote-timeout", strict: true, pace: electsSlowly}, "all")
	add(contestant{name: "strict-short-vote-timeout", strict: true, pace: electsSlowly, locking: locking{voteTimeout: 20 * ms}}, "all")

	stale := locking{mistake: asksStaleLeader, voteTimeout: 20 * ms}
	lenient("stale-leader", stale, "all", "counts", "bare")
	add(contestant{name: "strict-stale-leader", strict: true, pace: electsSlowly, locking: stale}, "all")
	lenient("stale-leader-slow", locking{mistake: asksStaleLeader}, "counts", "bare")
	lenient("refuses-first-try", locking{mistake: refusesFirstTry}, "counts", "bare")
	lenient("lock-expires", locking{mistake: lockOnlyExpires, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("hidden-lock-expires", locking{mistake: hiddenLockOnlyExpires, abortsAtLock: true, readsSkipLocks: true}, "all")
	lenient("never-aborts", locking{mistake: neverAborts}, "counts", "bare")
	lenient("lock-after-abort", locking{mistake: keepsLockAfterAbort, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("lock-without-funds", locking{mistake: keepsLockWithoutFunds, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("receiver-stays-locked", locking{mistake: keepsReceiverLocked, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("credits-twice", locking{mistake: creditsTwice}, "counts")
	lenient("votes-no", locking{mistake: votesNo}, "counts", "bare")
	return all
}

func TestTableOfPoints(t *testing.T) {
	testenv.Long(t)
	banks := contestants()
	rows := make([]string, len(banks))
	t.Run("banks", func(t *testing.T) {
		for i, bank := range banks {
			t.Run(bank.name, func(t *testing.T) {
				t.Parallel()
				rows[i] = bank.play(t, "course") + bank.play(t, "partitions")
			})
		}
	})
	if slices.Contains(rows, "") {
		return // only some banks have played
	}

	const file = "points.golden"
	got := strings.Join(rows, "\n")
	if *update {
		must(t, os.WriteFile(file, []byte(got), 0o644))
	}
	want := strings.Split(testenv.ReadFile(t, ".", file), "\n")
	if lines := strings.Split(got, "\n"); !slices.Equal(lines, want) {
		changed := slices.DeleteFunc(lines, func(line string) bool { return slices.Contains(want, line) })
		t.Errorf("%s differs; if that is meant, run with -update. The new rows:\n%s", file, strings.Join(changed, "\n"))
	}
}

// play runs a shipped test set on the bank, and returns a row for each set. A right bank must pass them all.
func (c contestant) play(t *testing.T, name string) (rows string) {
	x := &trial{shipped: name, rules: setting.Lenient, pace: c.pace, habits: habits{locking: &c.locking}}

	// A request takes an odd time, so that it never ends at the same instant as a poll, where chance would order the two.
	x.queue = 37 * time.Microsecond
	c.voteDelay = 3 * time.Millisecond
	if c.strict {
		x.rules = setting.Strict
	}
	expected, err := testset.ParseExpected(name+".expected.csv", shippedFile(name+".expected.csv"))
	must(t, err)

	x.withRunner(t, nil, nil, func(p *plan.Plan, bank *modelBank, r *runner.Runner) {
		for _, s := range p.Sets {
			set, err := r.RunSet(context.Background(), s.Set)
			must(t, err)
			set.Semantics = x.rules

			verdict := judge.Judge(&set, expected)
			if c.mistake == "" && verdict.Verdict != result.Pass {
				t.Errorf("a right bank does not pass %s: %s", name, x.report(verdict))
			}
			requests := fmt.Sprintf("%3d", bank.takeRequestCount())
			if indexed.FoundStuck(&set) {
				requests = "until stuck" // their number depends on which poll ends the wait
			}
			rows += fmt.Sprintf("%-30s %-10s %2d  %-7s %5s  failed %3.0f %%  requests %s\n",
				c.name, name, s.Number, verdict.Verdict, fmt.Sprintf("%g/%g", verdict.Score, verdict.MaxScore),
				speed.FiguresOf(set).Rates[condition.Failed], requests)
		}
	})
	return rows
}

// takeRequestCount returns how many transfers with different names the bank has got since the last call.
func (b *modelBank) takeRequestCount() int {
	defer b.enter()()
	defer clear(b.requests)
	return len(b.requests)
}
