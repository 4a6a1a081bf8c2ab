package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/nodes/launch"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/load"
	"paxbank/internal/topology"
)

// setJudge gives the record of a set its verdict. The two together are an attempt. setJudge adds what the run knows to
// the record, and gets the verdict from package judge. Several sets may use it concurrently.
//
// A record comes from nodes, or from a console: a student's own client program, which paxbank types into and reads. The
// items in a record may have other numbers than in the test set, because grading can rename them so that nobody can
// hard-code the answers. Options.Restore gives them their original numbers back.
type setJudge struct {
	plan         *plan.Plan
	options      *Options
	output       *userOutput
	keptBalances *keptBalances
	cpuTurns     *load.Machine
	disk         *launch.Watch

	// consoleHistory is what a console has printed in the sets that count so far, as far as later verdicts depend on
	// it: the leaders that it has listed in PrintView, for example. Package judge calls this its conduct. It stays nil
	// for nodes.
	consoleHistory atomic.Pointer[record.Conduct]
}

// judgeExecuted returns the record of the set at a position together with its verdict. It also notes in that record by
// which rules the set is judged. failure says why the bank cannot take the next set, or is nil.
func (j *setJudge) judgeExecuted(position int, executed *record.Set, failure error) *attempt {
	executed.Semantics = j.options.Semantics                               // strict or lenient
	executed.Rules = cmp.Or(executed.Rules, j.options.courseRules(j.plan)) // the course's own rules
	executed.Departure = j.keptBalances.deviationBefore(position)          // why it began with unplanned balances, or ""
	executed.BadReplays = j.keptBalances.badReplays[executed.Set.Number]
	executed.FailedInReplay = j.keptBalances.failedInReplay[executed.Set.Number]
	set := *j.withOriginalItemsAndHistory(executed)

	// Judging is heavy work, so it waits for a turn in which no other set is timing a command. The turn begins only
	// here, because the line above calls Options.Restore. That is the caller's code, and may block.
	endTurn := j.cpuTurns.BeginHeavyWork()
	defer endTurn()

	set = j.keptBalances.shortenRecord(position, set) // drops the items that only other sets have touched
	if isLarge(&set) {
		j.output.progress(fmt.Sprintf("set %d: checking %d results", executed.Set.Number, len(executed.Calls)))
	}

	a := j.examine(set)
	a.failure = failure
	return a
}

// markIfInterrupted notes in a record that the set was cut short, if the disk is full or ctx has been cancelled. For a
// cancellation, the record names the caller's TimeLimit if that is the cause, and otherwise the user.
func (j *setJudge) markIfInterrupted(ctx context.Context, set *record.Set) {
	j.disk.CheckDisk() // a node may have died of it a moment ago

	limit, reachedLimit := errors.AsType[TimeLimit](context.Cause(ctx))
	switch {
	case ctx.Err() == nil:
	case isError[*launch.FullDiskError](context.Cause(ctx)):
		set.EndAtFullDisk()
	case reachedLimit:
		set.EndAtLimit(string(limit))
	default:
		set.EndByUser()
	}
}

// judgeSkipped returns an empty record with the verdict unknown, for a set that the user has left out.
func (j *setJudge) judgeSkipped(set *plan.Set) *attempt { return j.examine(j.skippedRecord(set)) }

// judgeUnexecuted returns an empty record with the verdict unknown, for a set that paxbank could not execute for the
// given reason. With an empty reason, the verdict's explanation is derived from the commands of the set.
func (j *setJudge) judgeUnexecuted(set *plan.Set, reason string) *attempt {
	blank := j.skippedRecord(set)
	blank.Skipped = false // the user has asked for this set
	blank.Unfinished = reason
	return j.examine(blank)
}

// maxScore returns the points that a set can earn. They do not depend on what the bank does.
func (j *setJudge) maxScore(set *plan.Set) float64 {
	blank := j.skippedRecord(set)
	return judge.Set(&blank, j.plan.Expected).MaxScore
}

// skippedRecord returns the record of a set that was left out, and in which nothing has happened.
func (j *setJudge) skippedRecord(set *plan.Set) record.Set {
	// Skipped is set first, so that Options.Restore does not take this record for the record of an execution.
	blank := record.Set{Set: set.Set, Topology: set.Topology, Semantics: j.options.Semantics, Skipped: true}

	blank = j.options.Restore(&blank)

	// A console cannot show everything that nodes can, so other checks apply to it.
	if console := j.options.Console; console != nil {
		blank.Console = &record.Console{}
		blank.NoViews = !console.ShowsViews()
	}
	return blank
}

// topologyWithOriginalNames returns the topology of a set as the test file has it. Grading may run a set with renamed
// items, and Options.Restore puts the original names back into every record, also into a blank one.
func (j *setJudge) topologyWithOriginalNames(set *plan.Set) *topology.Topology {
	return j.skippedRecord(set).Topology
}

// examine judges the record of a set, and returns it together with its verdict and findings.
func (j *setJudge) examine(set record.Set) *attempt {
	a := &attempt{record: set}
	a.verdict, a.findings = judge.Examine(&a.record, j.plan.Expected)
	return a
}

// previewWithoutExpected returns a preliminary verdict on the balances that a student's client program has printed so
// far, without comparing them with the file of expected results. The result also says whether transfers under way could
// still change the verdict.
func (j *setJudge) previewWithoutExpected(partial *record.Set) judge.Reading {
	withHistory := onconsole.WithConduct(j.consoleHistory.Load(), partial)
	return judge.Read(withHistory, nil)
}

// previewWithExpected returns the verdict that a set would get if the student's client program printed nothing more. It
// uses the file of expected results, and stores nothing. The result also says whether transfers under way could still
// change the verdict.
func (j *setJudge) previewWithExpected(executed *record.Set) judge.Reading {
	return judge.Read(j.withOriginalItemsAndHistory(executed), j.plan.Expected)
}

// withOriginalItemsAndHistory returns a copy of a record in which renamed items have their original names. For a
// console, the copy also has what the console printed in earlier sets.
func (j *setJudge) withOriginalItemsAndHistory(executed *record.Set) *record.Set {
	restored := j.options.Restore(executed)
	return onconsole.WithConduct(j.consoleHistory.Load(), &restored)
}

// learnFrom remembers what later sets need from the execution that gives a set its verdict: the final balances, and
// what a student's client program has printed.
func (j *setJudge) learnFrom(counted *attempt) {
	j.keptBalances.update(counted)
	if history := counted.verdict.Conduct; history != nil {
		j.consoleHistory.Store(history)
	}
}

// isLarge reports whether a set has so many results that judging and writing them deserves a progress message.
func isLarge(set *record.Set) bool { return len(set.Calls) > report.SideFileThreshold }
