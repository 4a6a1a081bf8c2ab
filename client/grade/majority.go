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
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/record"
	"paxbank/client/support/shell"
	"paxbank/client/support/textfmt"
)

const (
	// majorityLimit is the time for the whole try on the reference machine.
	majorityLimit = 90 * time.Second
	// majorityDir has the logs of the try, in the results of a submission.
	majorityDir = "majority"
)

// majorityTry finds out whether a submission that runs by a console needs a majority of its processes. It begins beside
// the first section if the machine has room, and otherwise after it. A try that fails shows nothing, and costs nothing.
type majorityTry struct {
	begin, cancel context.CancelFunc
	logs          string        // those of the last try stay until this one has ended
	ended         chan struct{} // closed once result is set
	result        *record.Majority
}

// startMajorityTry returns nil for a bank on nodes. The caller must stop the try.
func (s *submission) startMajorityTry(ctx context.Context, how intake.Commands) *majorityTry {
	if how.Console == "" {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	waiting, begin := context.WithCancel(ctx)
	try := &majorityTry{begin: begin, cancel: cancel, logs: s.folder.Path(s.folder.Aside()), ended: make(chan struct{})}
	go func() {
		defer close(try.ended)
		if !s.Overlap || !s.policy().HasOwnFiles() || s.machine.Admit(waiting, s.admitLater) != nil {
			<-waiting.Done()
		}
		try.result = majorityOf(s.majority(ctx, how, try.logs))
	}()
	return try
}

func (t *majorityTry) stop() {
	if t != nil {
		t.cancel()
		<-t.ended
	}
}

// awaitMajorityTry gives the result of the try to a section that has run. The try can hold the score, so no section is
// complete before it. It reports false if staff have interrupted the try.
func (s *submission) awaitMajorityTry(ctx context.Context, try *majorityTry, attempt *score.SectionResult) bool {
	if try == nil || attempt.Status != score.Graded {
		return true
	}

	if s.majorityResult == nil {
		s.time.Stop()
		s.progress(s.grade.Submission, "a transfer without a majority")
		try.begin()
		<-try.ended
		if ctx.Err() != nil && !outOfTime(ctx) {
			return false
		}
		s.majorityResult = try.result
		_ = s.folder.TakeLogs(try.logs, majorityDir) // the result quotes its evidence
	}
	attempt.NoMajority = s.majorityResult.Result == record.MajorityNotNeeded
	return true
}

// majorityOf returns the result of a try as the grade has it.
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

func (s *submission) majority(ctx context.Context, how intake.Commands, logs string) (*record.Majority, error) {
	dir := disk.Abs(filepath.Join(logs, majorityDir))
	description, err := transcript.ParseConsole("console", []byte(how.Console))
	if err = errors.Join(err, disk.RemoveAll(dir)); err != nil {
		return nil, err
	}
	replicated := slices.IndexFunc(s.Suite.Sections, func(sec suite.Section) bool { return !sec.Plan.Rules.LocalExecution && !suite.Midflight(sec.Generated) })
	switch why := operator.CannotTryMajority(description); {
	case replicated < 0:
		return record.NotShown("not tried, since the course has `execution: local`"), nil
	case why != "":
		return record.NotShown(why), nil
	}
	node, err := shell.Argv(how.Node)
	if err != nil {
		return nil, err
	}
	j := s.job(&s.Suite.Sections[replicated], dir, how.Console, how.Node, node)
	j.Majority = true
	s.copy.Apply(j.Policy)
	if j.Scratch, err = disk.MakeScratch(s.temp, "majority-"); err != nil {
		return nil, err
	}
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	defer s.machine.Hold(machine.Tolerant)()
	limit := machine.Scaled(majorityLimit, s.factor)
	switch e, err := s.runWorker(ctx, s.Worker, j, limit, func(*worker.Event) {}); {
	case err != nil:
		return nil, err
	case !e.Stopped:
		return cmp.Or(e.Majority, record.NotShown("the attempt gave no result")), nil
	case ctx.Err() != nil:
		return record.NotShown("the attempt was stopped: " + context.Cause(ctx).Error()), nil
	}
	return record.NotShown(fmt.Sprintf("the attempt was not finished after %s", limit.Round(time.Second))), nil
}
