package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/record"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

const (
	// majorityLimit is the time for the whole try on the reference machine.
	majorityLimit = 90 * time.Second
	// majorityDir has the logs of the attempt, in the results of a submission.
	majorityDir = "majority"
)

// majorityAttempt finds out whether a submission that runs by a console needs a majority of its processes. It begins beside
// the first section if the machine has room, and otherwise after it. An attempt that fails shows nothing, and costs nothing.
type majorityAttempt struct {
	// begin starts it at the latest. without are the files with saved state that it then does not get.
	begin  func(without []string)
	cancel context.CancelFunc
	logs   string        // those of the last attempt stay until this one has ended
	ended  chan struct{} // closed once result is set
	result *record.Majority
}

// startMajorityAttempt returns nil for a bank on nodes. The caller must stop the attempt.
func (r *runner) startMajorityAttempt(ctx context.Context) *majorityAttempt {
	if !r.isConsole() {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	waiting, stopWaiting := context.WithCancel(ctx)
	found := make(chan []string, 1)
	attempt := &majorityAttempt{cancel: cancel, logs: r.folder.Path(r.folder.Aside()), ended: make(chan struct{})}
	attempt.begin = func(without []string) {
		found <- without
		stopWaiting()
	}

	go func() {
		defer close(attempt.ended)
		defer stopWaiting()
		var without []string
		if beside := r.class.Overlap && r.class.policy().HasOwnFiles() && r.class.machine.Admit(waiting, r.class.admitLater) == nil; !beside {
			select {
			case without = <-found:
			case <-ctx.Done():
			}
		}
		attempt.result = majorityOf(r.majority(ctx, attempt.logs, without))
	}()
	return attempt
}

func (t *majorityAttempt) stop() {
	if t != nil {
		t.cancel()
		<-t.ended
	}
}

// awaitMajorityAttempt gives the result of the attempt to a section that has run. The attempt can hold the score, so no section is
// complete before it. It reports false if staff have interrupted the attempt.
func (r *runner) awaitMajorityAttempt(ctx context.Context, attempt *majorityAttempt, a *attempt) bool {
	if attempt == nil || a.result.Status != score.Graded {
		return true
	}

	if a.majority == nil {
		r.clock.Stop()
		r.class.progress(r.name, "a transfer without a majority")
		attempt.begin(r.without)
		<-attempt.ended
		if ctx.Err() != nil && !outOfTime(ctx) {
			return false
		}
		a.majority = attempt.result
		_ = r.folder.TakeLogs(attempt.logs, majorityDir) // the result quotes its evidence
	}
	a.result.NoMajority = a.majority.Result == record.MajorityNotNeeded
	return true
}

// majorityOf returns the result of an attempt as the grade has it.
func majorityOf(m *record.Majority, err error) *record.Majority {
	if err != nil {
		m = record.NotShown("the attempt failed: " + err.Error())
	}
	m.Reason = textfmt.OneLine(m.Reason)
	for i, line := range m.Evidence {
		m.Evidence[i] = textfmt.OneLine(line)
	}
	return m
}

func (r *runner) majority(ctx context.Context, logs string, without []string) (*record.Majority, error) {
	dir := disk.Abs(filepath.Join(logs, majorityDir))
	description, err := transcript.ParseConsole("console", []byte(r.work.copy.Commands.Console))
	if err = errors.Join(err, disk.RemoveAll(dir)); err != nil {
		return nil, err
	}
	replicated := slices.IndexFunc(r.class.Suite.Sections, func(sec suite.Section) bool { return !sec.Plan.Rules.LocalExecution && !suite.Midflight(sec.Generated) })
	switch why := operator.CannotTryMajority(description); {
	case replicated < 0:
		return record.NotShown("not tried, since the course has `execution: local`"), nil
	case why != "":
		return record.NotShown(why), nil
	}
	j := r.job(&r.class.Suite.Sections[replicated], dir, without)
	j.Majority = true
	r.work.copy.Apply(j.Policy)
	if j.Scratch, err = sandbox.MakeScratch(r.work.temp, "majority-"); err != nil {
		return nil, err
	}
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	defer r.class.machine.Hold(machine.Tolerant)()
	limit := machine.Scaled(majorityLimit, r.class.factor)
	switch e, err := r.class.runWorker(ctx, r.class.Worker, j, limit, func(*worker.Event) {}); {
	case err != nil:
		return nil, err
	case !e.Stopped:
		return cmp.Or(e.Majority, record.NotShown("the attempt gave no result")), nil
	case ctx.Err() != nil:
		return record.NotShown("the attempt was stopped: " + context.Cause(ctx).Error()), nil
	}
	return record.NotShown(fmt.Sprintf("the attempt was not finished after %s", limit.Round(time.Second))), nil
}
