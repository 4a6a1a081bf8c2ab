package laws

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

// This file has the laws by which equal banks get equal verdicts, whatever they do with their locks.

var (
	lockSeeds     = flag.Uint64("lock-seeds", 0, "how many banks with locks the laws draw")
	firstLockSeed = flag.Uint64("first-lock-seed", 0, "the seed of the first of them")
)

// A bank with locks has this many items, so that some are spare. The sets name the first two of each cluster.
const (
	itemsWithLocks = 24
	firstItemOfC2  = itemsWithLocks/2 + 1
)

func TestEqualBanksGetEqualVerdicts(t *testing.T) {
	for seed := range max(*lockSeeds, testenv.Seeds[uint64](t, 60)) {
		seed += *firstLockSeed
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			x, d := drawWithLocks(seed)
			verdict := x.verdictOfRun(t)
			if x.locking.mistake == "" && verdict.Verdict != result.Pass && !hidesDecision(x, verdict) {
				t.Fatal("a right bank does not pass:", x.describe(verdict))
			}

			laws := []func(*testing.T, *trial, *dice, result.SetVerdict){
				optionalPartsCostNothing, aCutChangesNothing, aFurtherTransferExcusesNothing, slownessChangesNothing,
			}
			for _, law := range laws {
				law(t, x, d, verdict)
			}
		})
	}
}

// Law 1. Leaving out optional fields or calls costs a right bank nothing, unless it hides a decision. If it hides a
// mistake, the pass says what was not judged.
func optionalPartsCostNothing(t *testing.T, x *trial, _ *dice, verdict result.SetVerdict) {
	full := x.with(func(full *trial) { full.locking.offers = everythingOptional })
	ofFull := full.verdictOfRun(t)

	if x.locking.mistake == "" && ofFull.Verdict != result.Pass {
		t.Error("law 1: a right bank with all optional parts does not pass:", full.describe(ofFull))
	}
	if ofFull.Verdict == result.Fail && x.passesInSilence(verdict) {
		t.Error("law 1:", x.describe(verdict), "\nbut", full.describe(ofFull))
	}
}

// Law 2. With kept balances, cutting a set in two does not change whether the bank passes. The whole set may pass only
// if it says that it has not judged some lock, since the cut adds a wait and the reads at the end of a set.
func aCutChangesNothing(t *testing.T, x *trial, d *dice, verdict result.SetVerdict) {
	commands := x.sets[0].commands
	at := 1 + d.IntN(len(commands)-1)
	cut := x.with(func(cut *trial) {
		cut.kept = true
		cut.sets = []drawnSet{{x.sets[0].live, commands[:at]}, {liveAfter(x.sets[0].live, commands[:at]), commands[at:]}}
	})
	ofCut := cut.verdictOfRun(t)

	cutFailsRightBank := x.locking.mistake == "" && ofCut.Verdict != result.Pass && !hidesDecision(cut, ofCut)
	if cutFailsRightBank || x.differ(verdict, ofCut) {
		t.Error("law 2:", x.describe(verdict), "\nbut", cut.describe(ofCut))
	}
}

// Law 3. A further transfer never excuses a mistake that the shorter set shows.
func aFurtherTransferExcusesNothing(t *testing.T, x *trial, d *dice, verdict result.SetVerdict) {
	if verdict.Verdict != result.Fail {
		return
	}
	longer := x.with(func(longer *trial) {
		longer.sets = []drawnSet{{x.sets[0].live, append(slices.Clone(x.sets[0].commands), d.transfer())}}
	})

	ofLonger := longer.verdictOfRun(t)
	isExcused := x.passesInSilence(ofLonger) || x.locking.mistake == neverAborts && ofLonger.Verdict == result.Pass
	if isExcused {
		t.Error("law 3:", x.describe(verdict), "\nbut", longer.describe(ofLonger))
	}
}

// Law 4. A bank that is slower throughout, but within its deadlines, gets the same verdict and the same cause.
func slownessChangesNothing(t *testing.T, x *trial, _ *dice, verdict result.SetVerdict) {
	slower := x.with(func(slower *trial) {
		slower.queue = 300 * time.Millisecond
		if slower.locking.ackDelay > 0 {
			slower.locking.ackDelay += 2 * slower.queue
		}
	})
	ofSlower := slower.verdictOfRun(t)

	if ofSlower.Verdict != verdict.Verdict || firstCause(ofSlower) != firstCause(verdict) {
		t.Error("law 4:", x.describe(verdict), "\nbut", slower.describe(ofSlower))
	}
}

// hidesDecision reports whether a set is unknown only because its bank shows a decision neither in time nor in a log.
func hidesDecision(x *trial, verdict result.SetVerdict) bool {
	namesTheCall := strings.Contains(x.report(verdict), "the optional call Inspect.Log would show")
	return x.locking.answersAfterAck && !x.locking.offers.log && verdict.Verdict == result.Unknown && namesTheCall
}

// passesInSilence reports whether a set passes without a word on locks that were not judged. A bank that
// reports quiet and none of its locks gets no such word, since it looks like one whose locks have always been gone.
func (x *trial) passesInSilence(verdict result.SetVerdict) bool {
	if offers := x.locking.offers; offers.quiet && !offers.counts && !offers.lockTable {
		return false
	}

	isAboutLocks := func(gap gap.Gap) bool { return strings.Contains(gap.Kind, "lock") }
	return verdict.Verdict == result.Pass && !slices.ContainsFunc(verdict.NotJudged, isAboutLocks)
}

func (x *trial) differ(a, b result.SetVerdict) bool {
	return a.Verdict == result.Fail && x.passesInSilence(b) || b.Verdict == result.Fail && x.passesInSilence(a)
}

func firstCause(verdict result.SetVerdict) string {
	if len(verdict.Causes) == 0 {
		return ""
	}
	return verdict.Causes[0].Name
}

// verdictOfRun returns the verdict of the first set that does not pass, or else of the last with the gaps of all.
func (x *trial) verdictOfRun(t *testing.T) (verdict result.SetVerdict) {
	var gaps []gap.Gap
	for _, set := range x.run(t) {
		verdict = judge.Judge(&set, nil)
		if verdict.Verdict != result.Pass {
			return verdict
		}
		gaps = append(gaps, verdict.NotJudged...)
	}
	verdict.NotJudged = gaps
	return verdict
}

// with returns a changed copy of a trial.
func (x *trial) with(change func(*trial)) *trial {
	changed := *x
	changed.locking = new(*x.locking)
	change(&changed)
	return &changed
}

func (x *trial) describe(verdict result.SetVerdict) string {
	text := fmt.Sprintf("\nset %d: %s (%s), not judged: %v\n%s rules, order %s, %+v\n%s",
		verdict.Set, verdict.Verdict, firstCause(verdict), verdict.NotJudged, x.rules, x.order, *x.locking, x.csv())
	for _, check := range verdict.Checks {
		if check.Verdict != result.Pass {
			text += fmt.Sprintf("%s %s: %s\n", check.Verdict, check.Check, check.Message)
		}
	}
	return text
}

// drawWithLocks returns the trial of a seed, with one set in which clusters lose their majority and get it back.
func drawWithLocks(seed uint64) (*trial, *dice) {
	const s = time.Second
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 3))}
	x := &trial{
		seed: seed, rules: oneOf(d, setting.Lenient, setting.Lenient, setting.Strict),
		order: oneOf(d, setting.Conflict, setting.Conflict, setting.Serial),
	}

	lenient := x.rules == setting.Lenient
	x.locking = &locking{
		abortsAtLock: lenient && d.coin(), unlocksAfterAck: lenient && d.coin(), answersAfterAck: d.IntN(4) == 0,
		changesAtCommit: d.coin(), readsSkipLocks: d.coin(), keepsPrepare: d.coin(),
		voteTimeout: oneOf(d, s/10, 2*s, 12*s), resend: oneOf(d, s/5, s, 8*s), ackDelay: oneOf(d, 0, 0, s/10, 2*s),
		offers: oneOf(d, optional{}, optional{d.coin(), d.coin(), d.coin(), d.coin(), d.coin()}),
	}
	if !lenient { // the strict rules demand an abort within the deadline of a command that waits for the lock
		x.locking.voteTimeout = min(x.locking.voteTimeout, 2*s)
	}
	if d.coin() {
		x.locking.mistake = oneOf(d, neverAborts, keepsLockAfterAbort, keepsLockWithoutFunds, keepsReceiverLocked, votesNo)
	}

	set := drawnSet{live: []string{"n1", "n2", "n4", "n5"}}
	var down string
	for range 2 + d.IntN(3) {
		if down != "" {
			set.commands, down = append(set.commands, "R("+down+")"), ""
		} else if len(set.commands) > 0 || d.coin() {
			down = oneOf(d, "n2", "n5", "n5")
			set.commands = append(set.commands, "F("+down+")")
		}
		for range max(d.IntN(3), 2-len(set.commands)) {
			set.commands = append(set.commands, d.transfer())
		}
	}
	x.sets = []drawnSet{set}
	return x, d
}

func (d *dice) transfer() string {
	items := []int{1, 2, firstItemOfC2, firstItemOfC2 + 1}
	d.Shuffle(len(items), func(a, b int) { items[a], items[b] = items[b], items[a] })
	return fmt.Sprintf("(%d, %d, %d)", items[0], items[1], oneOf(d, 1, 2, 4, 50))
}

// liveAfter returns the nodes that are live after some commands.
func liveAfter(live, commands []string) []string {
	live = slices.Clone(live)
	for _, command := range commands {
		node := strings.Trim(command[1:], "()")
		if command[0] == 'R' {
			live = append(live, node)
		} else if command[0] == 'F' {
			live = slices.DeleteFunc(live, func(id string) bool { return id == node })
		}
	}
	slices.Sort(live)
	return live
}
