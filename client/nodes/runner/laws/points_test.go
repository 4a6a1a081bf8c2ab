package laws

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/stall"
	"paxbank/client/record/events"
	"paxbank/client/record/speed"
	"paxbank/internal/testenv"
)

// This file keeps the table of points, points.golden: what right and wrong banks get for the shipped test sets.
// After a change of a rule, -update rewrites it, and the difference shows who gains and who loses.

var (
	update   = flag.Bool("update", false, "rewrite the table of points")
	allAlone = flag.Bool("all-alone", false, "run every set of the table alone too, and not only one in eight")
)

// contestant is a bank in the table of points.
type contestant struct {
	name   string
	strict bool
	kept   bool // balances; each set is then worth one point
	order  string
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
	lenient("pauses-once", locking{pausesOnce: true}, "counts", "bare")
	lenient("re-elects", locking{reElects: true}, "counts", "bare")
	lenient("slow-status", locking{statusTakes: 300 * ms}, "counts")
	add(contestant{name: "slow-election-under-load", pace: pace{election: 12 * s}, locking: locking{isLoaded: new(atomic.Bool)}}, "counts")
	add(contestant{name: "kept-pauses-once", kept: true, locking: locking{pausesOnce: true}}, "counts")
	add(contestant{name: "strict-waits", strict: true, pace: pace{election: 200 * ms}}, "all")
	add(contestant{name: "strict-vote-timeout", strict: true, pace: electsSlowly}, "all")
	add(contestant{name: "strict-short-vote-timeout", strict: true, pace: electsSlowly, locking: locking{voteTimeout: 20 * ms}}, "all")

	stale := locking{mistake: asksStaleLeader, voteTimeout: 20 * ms}
	lenient("stale-leader", stale, "all", "counts", "bare")
	add(contestant{name: "strict-stale-leader", strict: true, pace: electsSlowly, locking: stale}, "all")
	lenient("stale-leader-slow", locking{mistake: asksStaleLeader}, "counts", "bare")
	lenient("stale-slow-status", locking{mistake: asksStaleLeader, voteTimeout: 20 * ms, statusTakes: 300 * ms}, "counts", "bare")
	lenient("stale-after-reset", locking{mistake: staleLeaderOutlivesReset, voteTimeout: 20 * ms}, "counts")
	add(contestant{name: "kept-stale-leader", kept: true, locking: stale}, "counts")
	lenient("votes-too-slowly", locking{mistake: votesTooSlowly}, "counts")
	lenient("down-node-is-not-reset", locking{mistake: downNodeIsNotReset}, "counts")
	lenient("refuses-first-try", locking{mistake: refusesFirstTry}, "counts", "bare")
	lenient("lock-expires", locking{mistake: lockOnlyExpires, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("hidden-lock-expires", locking{mistake: hiddenLockOnlyExpires, abortsAtLock: true, readsSkipLocks: true}, "all")
	lenient("never-aborts", locking{mistake: neverAborts}, "counts", "bare")
	lenient("lock-after-abort", locking{mistake: keepsLockAfterAbort, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("lock-without-funds", locking{mistake: keepsLockWithoutFunds, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("receiver-stays-locked", locking{mistake: keepsReceiverLocked, abortsAtLock: true, readsSkipLocks: true}, "counts", "bare")
	lenient("load-frees-lock", locking{mistake: keepsReceiverLocked, readsSkipLocks: true, isLoaded: new(atomic.Bool)}, "counts")
	lenient("credits-twice", locking{mistake: creditsTwice}, "counts")
	// Commands that are sent together would time out at the same instant, and chance would give one the stuck check.
	add(contestant{
		name: "slow-and-credits-twice", order: setting.Serial, pace: pace{election: 35 * s}, locking: locking{mistake: creditsTwice},
	}, "counts")
	lenient("votes-no", locking{mistake: votesNo}, "counts", "bare")
	return all
}

// The whole table takes minutes, so only a sample of its banks guards every change.
func TestTableOfPointsSample(t *testing.T) { playTable(t, isInSample) }
func TestTableOfPointsRest(t *testing.T) {
	playTable(t, func(name string) bool { return !isInSample(name) })
}

func isInSample(name string) bool {
	return slices.Contains([]string{
		"waits-at-lock/all", "aborts-at-lock/bare", "kept-pauses-once/counts", "strict-waits/all",
		"stale-leader/counts", "credits-twice/counts", "votes-no/bare",
	}, name)
}

// playTable plays the chosen banks, and compares their rows with the table.
func playTable(t *testing.T, isChosen func(name string) bool) {
	testenv.Long(t)
	banks := contestants()
	rows, hasPlayed := make([]string, len(banks)), make([]bool, len(banks))
	t.Run("banks", func(t *testing.T) {
		for i, bank := range banks {
			if !isChosen(bank.name) {
				continue
			}
			t.Run(bank.name, func(t *testing.T) {
				t.Parallel()
				rows[i] = bank.play(t, "course") + bank.play(t, "partitions")
				hasPlayed[i] = true
			})
		}
	})

	// The banks that have not played keep their rows.
	const file = "points.golden"
	for line := range strings.Lines(testenv.ReadFile(t, ".", file)) {
		name, _, _ := strings.Cut(line, " ")
		if i := slices.IndexFunc(banks, func(c contestant) bool { return c.name == name }); i >= 0 && !hasPlayed[i] {
			rows[i] += line
		}
	}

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
	x := &trial{shipped: name, kept: c.kept, order: c.order, rules: setting.Lenient, pace: c.pace, habits: habits{locking: &c.locking}}

	// A request takes an odd time, so that it never ends at the same instant as a poll, where chance would order the two.
	x.queue, x.staggered = 37*time.Microsecond, true
	c.voteDelay = 3 * time.Millisecond
	if c.strict {
		x.rules = setting.Strict
	}
	expected, err := testset.ParseExpected(name+".expected.csv", shippedFile(name+".expected.csv"))
	must(t, err)
	if c.kept {
		expected = nil // its rows are for sets that begin with a reset
	}

	endWithReset := func(o *runner.Options) {
		o.EndsWithReset = !c.kept
		o.Events = onStall(func(e events.Stalled) {
			if isQuick := max(c.election, c.resend) < stall.Shown; c.mistake == "" && isQuick {
				t.Errorf("a right bank shows a stall in %s %d: %s", name, e.Set, e.Facts.Missing(true))
			}
		})
	}
	var points []string
	x.withRunner(t, nil, endWithReset, func(p *plan.Plan, bank *modelBank, r *runner.Runner) {
		for position, s := range p.Sets {
			set, verdict := x.attempt(t, r, p, position, expected)
			if set.ResetFailed() {
				bank.forgetLeftovers()
			}
			points = append(points, c.pointsOf(verdict))

			if c.mistake == "" && verdict.Verdict != result.Pass {
				t.Errorf("a right bank does not pass %s: %s", name, x.report(verdict))
			}
			requests := fmt.Sprintf("%3d", bank.takeRequestCount())
			if indexed.FoundStuck(&set) {
				requests = "until stuck" // their number depends on which poll ends the wait
			}
			if len(set.Earlier) > 0 {
				requests += ", second attempt"
			}
			rows += fmt.Sprintf("%-30s %-10s %2d  %-7s %5s", c.name, name, s.Number, verdict.Verdict, c.pointsOf(verdict))
			if !c.losesRace(verdict) {
				rows += fmt.Sprintf("  failed %3.0f %%  requests %s", speed.FiguresOf(set).Rates[condition.Failed], requests)
			}
			rows += "\n"
		}
	})

	// The law: a set has the same points alone as in its file. A bank whose memory outlives the reset is not the same
	// bank in both places.
	if c.kept || c.mistake == staleLeaderOutlivesReset {
		return rows
	}
	for position := 1; position < len(points); position++ {
		if isSampled := (position+len(c.name))%8 == 0; !isSampled && !*allAlone {
			continue
		}
		x.withRunner(t, nil, endWithReset, func(p *plan.Plan, _ *modelBank, r *runner.Runner) {
			if _, alone := x.attempt(t, r, p, position, expected); c.pointsOf(alone) != points[position] {
				t.Errorf("%s %d has %s alone, and %s in its file", name, alone.Set, c.pointsOf(alone), points[position])
			}
		})
	}
	return rows
}

// losesRace reports whether a set has failed by transfers that lost a race. The scheduler decides which they are.
func (c contestant) losesRace(v result.SetVerdict) bool {
	return c.mistake == votesTooSlowly && v.Verdict == result.Fail
}

func (c contestant) pointsOf(v result.SetVerdict) string {
	if c.losesRace(v) && v.Score < v.MaxScore {
		return "not all"
	}
	return fmt.Sprintf("%g/%g", v.Score, v.MaxScore)
}

// forgetLeftovers does what new processes do after a reset that has left balances behind.
func (b *modelBank) forgetLeftovers() {
	defer b.enter()()
	for _, n := range b.nodes {
		n.errors = nil
	}
}

// takeRequestCount returns how many transfers with different names the bank has got since the last call.
func (b *modelBank) takeRequestCount() int {
	defer b.enter()()
	defer clear(b.requests)
	return len(b.requests)
}
