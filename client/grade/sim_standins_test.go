package grade

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"paxbank/client/console/trust"
	"paxbank/client/grade/build"
	"paxbank/client/grade/deps"
	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/record"
	"paxbank/client/record/recordtest"
	"paxbank/client/support/sandbox"
)

// stageTime is how long a build or a run takes, on the simulator's clock.
const stageTime = 10 * time.Millisecond

const (
	simDisk = 1 << 30
	// runLog is the file in which a stand-in says what its run was for.
	runLog = "nodes/n1.log"
	// judgedLog is the one in which it lists the verdicts of all attempts of that run.
	judgedLog = "nodes/n2.log"
)

var errSandbox = errors.New("sandbox: it did not come up")

// standIns play the builds, the runs and the disks during one command. They report what the real ones would.
type standIns struct {
	w *world
	command
	suite  *suite.Suite
	cancel func()

	writes, stages int
	stopped        bool // the command has got as far as its Stop
	// The submission that was built last, and what its build got.
	work           handIn
	lacksPackage   bool
	diskFull, busy atomic.Bool
	// verdicts has, by the directory of a run, what its attempts have sent.
	verdicts map[string]string
}

// write stands before every change to the directory of the class.
func (s *standIns) write(path string, apply func() error) error {
	s.writes++
	s.stopped = s.Stop != "" && s.writes >= s.StopAt
	switch {
	case !s.stopped:
	case s.Stop == ctrlC:
		s.cancel()
	case s.Stop == killed: // what a dead process goes on to do has no effect
		s.cancel()
		return errors.New("killed")
	case s.Stop == resultsFull || s.writes == s.StopAt:
		return syscall.ENOSPC
	}
	return s.w.write(path, apply)
}

func (s *standIns) space(string) machine.Space {
	if s.diskFull.Load() || s.Trouble == tempFull {
		return machine.Space{Size: simDisk}
	}
	return machine.Space{Size: simDisk, Free: simDisk}
}

func (s *standIns) contention() float64 { return map[bool]float64{false: 1, true: 20}[s.busy.Load()] }

// begin returns the trouble of the next build or run.
func (s *standIns) begin() trouble {
	time.Sleep(stageTime)
	s.stages++
	now := s.Trouble
	if s.stages <= s.TroubleAfter && now != tempFull {
		now = ""
	}
	s.diskFull.Store(now == tempFills)
	s.busy.Store(now == machineBusy)
	return now
}

func (s *standIns) build(ctx context.Context, c *build.Copy) (o deps.Outcome, output string, err error) {
	now, work := s.begin(), s.w.handedIn[c.Name]
	s.work, s.lacksPackage = work, work.fromRegistry() && (now == registryDown || now == noPipSandbox)
	s.w.checkBuildIsDue(s.command, work)
	log := filepath.Join(c.Logs, "build.log")
	if err := errors.Join(s.writeFile(log, nil), ctx.Err(), s.writeFile(log, []byte(work.who))); err != nil {
		return o, "", err
	}
	if work.flaw == deniedCall { // only a sandbox denies it
		c.Policy = func() *sandbox.Policy { return &sandbox.Policy{Mode: sandbox.Auto} }
	}
	miss := func(why downloadproxy.Reason) {
		o.Misses = []downloadproxy.Miss{{URL: "https://registry.test/p", Reason: why}}
	}
	switch {
	case now == noBuildSandbox:
		return o, "", errSandbox
	case s.lacksPackage && now == noPipSandbox:
		sandbox.ReportIncident(c.Work, errSandbox)
	case s.lacksPackage:
		miss(downloadproxy.Failed)
	case work.download == refusedURL:
		miss(downloadproxy.Refused)
	case work.download == absentPackage:
		miss(downloadproxy.Absent)
	}
	o.End = sandbox.End{Cause: sandbox.Failed, Result: "exit status 1"}
	switch {
	case work.flaw == badSyntax:
		output = "build.sh: 1: Syntax error: \"then\" unexpected\n"
	case work.flaw == noCompiler:
		output = "build.sh: 1: rustc: not found\n"
	case work.flaw == doesNotBuild:
	case work.download == forBuild && (s.lacksPackage || now == tempFull || now == tempFills):
	case work.download == forBuild && now == machineBusy:
		o.Cause = sandbox.OutOfTime
	default:
		o.End = sandbox.End{Cause: sandbox.Succeeded, Result: sandbox.Success}
	}
	return o, output, nil
}

func (s *standIns) writeFile(path string, data []byte) error {
	return disk.Change(path, func() error {
		return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644))
	})
}

func (s *standIns) run(ctx context.Context, _ []string, j *worker.Job, _ time.Duration, each func(*worker.Event)) (*worker.End, error) {
	if j.Majority {
		shown := map[bool]string{false: record.MajorityShown, true: record.MajorityNotNeeded}[s.work.flaw == needsNoMajority]
		return &worker.End{Majority: &record.Majority{Result: shown}}, s.writeFile(filepath.Join(j.Dir, runLog), nil)
	}
	now := s.begin()
	sec := simSection{
		file: strings.TrimSuffix(filepath.Base(j.TestSet), ".csv"), repeats: j.Repeats, deadline: int(j.Deadline.Seconds()),
	}
	key := s.w.suite.runKey(s.work, sec)
	var known score.DisruptionKind
	switch {
	case now == tempFull:
		known = score.Shortage
	case now == registryDown && s.lacksPackage:
		known = score.Temporary
	}
	s.w.checkRunIsDue(s.command, key, s.work, known)
	s.w.runKeys[j.Key()] = key
	if err := s.writeFile(filepath.Join(j.Dir, runLog), []byte(key)); err != nil {
		return nil, err
	}
	end, err := s.play(ctx, now, j, sec.file, func(e *worker.Event) {
		if s.verdicts == nil {
			s.verdicts = map[string]string{}
		}
		s.verdicts[j.Dir] += verdictsOf([]score.SetRun{*e.Set})
		each(e)
	})
	if err := s.writeFile(filepath.Join(j.Dir, judgedLog), []byte(s.verdicts[j.Dir])); err != nil {
		return nil, err
	}
	if end != nil {
		end.Containment = j.Policy.Describe(true)
	}
	if err == nil && ctx.Err() == nil && s.Trouble == "" && s.w.suite.sectionScore(s.work, sec) != noScore {
		s.w.finishedRuns[runAt{s.Shard, key}]++
	}
	return end, err
}

func (s *standIns) play(ctx context.Context, now trouble, j *worker.Job, file string, each func(*worker.Event)) (*worker.End, error) {
	misdescribed := strings.Contains(j.Commands.Console, string(wrongServers))
	lacks := func(d download) bool { return s.lacksPackage && s.work.download == d }
	switch {
	case now == noNodeSandbox:
		return &worker.End{Nodes: "n1 did not start", Ended: true, Incident: errSandbox.Error()}, nil
	case s.work.flaw == deniedCall:
		return &worker.End{Nodes: "io_uring_setup: Function not implemented", Ended: true}, nil
	case misdescribed && crashCounts():
		return &worker.End{}, errors.Join(s.endSet(j, file, 1, true, each), s.endSet(j, file, 2, true, each))
	case s.work.flaw == crashes, lacks(forStart), misdescribed:
		return &worker.End{Nodes: fmt.Sprintf("the bank of %s printed (1, %d, 3)", s.work.who, simFiles[file][0]), Ended: true}, nil
	}
	if err := s.endSet(j, file, 1, false, each); err != nil {
		return nil, err
	}
	end := &worker.End{}
	switch {
	case now == workerEndedOnce:
		s.Trouble = ""
		return nil, worker.ErrCutShort
	case now == workersEnded:
		return nil, worker.ErrCutShort
	case ctx.Err() == nil && s.reachesLimit(j, 2):
		return end, s.endSet(j, file, 2, true, each)
	case ctx.Err() != nil, s.work.flaw == hangsInSet2, now == machineBusy:
		return &worker.End{Stopped: true}, nil
	case now == noSecondSandbox:
		end.Incident = errSandbox.Error()
	case s.work.flaw == fillsDisk:
		s.fill(j.Scratch)
	case s.work.flaw == overLimit:
		end.Excess = "killed: used more than 2 GiB of disk"
	}
	if lacks(forSet2) {
		if err := s.writeFile(filepath.Join(j.Dir, "nodes/n3.log"), []byte("ModuleNotFoundError: No module named 'p'")); err != nil {
			return nil, err
		}
	}
	hindered := lacks(forSet2) || now == tempFull || now == tempFills || now == noSecondSandbox
	right := s.work.flaw.passesAllSets() || s.work.flaw == flaky && filepath.Base(j.Dir) != "run-2"
	return end, s.endSet(j, file, 2, hindered || !right, each)
}

// reachesLimit reports whether a set hangs until its own limit ends it. A console's set hangs until the run is stopped.
func (s *standIns) reachesLimit(j *worker.Job, number int) bool {
	return s.work.flaw == hangsInSet2 && number == 2 && j.EachSet && j.Commands.Console == ""
}

// crashCounts asks the real rule whether a set counts in which the servers crash, as they do in the calibration.
func crashCounts() bool {
	m := trust.Machine{Description: trust.Description{CanCalibrate: true, HasProcesses: true}}
	action := m.SetEnded(trust.Set{Failed: true, Crashed: true, First: true})
	if action == trust.Calibrate {
		action = m.Calibrated(trust.Calibration{Result: trust.Fails})
	}
	return action == trust.Accept
}

// fill fills the disk for a while, with a file that takes no real space.
func (s *standIns) fill(dir string) {
	path := filepath.Join(dir, "large")
	s.w.must(errors.Join(os.WriteFile(path, nil, 0o644), os.Truncate(path, simDisk)))
	before := s.diskFull.Swap(true)
	time.Sleep(time.Second)
	s.diskFull.Store(before)
}

// endSet stores the reference server's record up to a set, with a wrong balance if that set fails, and reports what the
// real judge makes of it.
func (s *standIns) endSet(j *worker.Job, file string, number int, fails bool, each func(*worker.Event)) error {
	printed := s.outputOf(j)
	name := fmt.Sprint(file, number, fails, s.reachesLimit(j, number), j.Expected, printed)
	judged, known := s.w.judged[name]
	if !known {
		run := *s.w.records[file]
		run.Sets = slices.Clone(run.Sets[:number])
		set := &run.Sets[number-1]
		if s.reachesLimit(j, number) {
			set.EndAtLimit("its own time limit")
		} else if fails {
			set.Nodes = slices.Clone(set.Nodes)
			set.Nodes[0].Balances = maps.Clone(set.Nodes[0].Balances)
			set.Nodes[0].Balances[int64(simFiles[file][number-1])]++
		}
		for i := range run.Sets {
			if printed != (output{}) {
				run.Sets[i] = asPrinted(&run.Sets[i], printed)
			}
		}
		at := slices.IndexFunc(s.suite.Sections, func(sec suite.Section) bool { return sec.Inputs == j.Inputs })
		verdicts := judge.Run(run.Sets, s.suite.Sections[at].Plan.Expected)
		var history bytes.Buffer
		s.w.must(recordtest.Write(&history, &run))
		judged = judgedSet{history.Bytes(), *score.SetRunOf(set, &verdicts[number-1])}
		s.w.judged[name] = judged
	}
	if err := s.writeFile(filepath.Join(j.Dir, record.HistoryFile), judged.history); err != nil {
		return err
	}
	each(&worker.Event{Set: &judged.result})
	return nil
}

// output is what only the record of a console can show. For the zero value, the record of the nodes will do.
type output struct {
	executesNothing, hidesReads bool
	// stopsLeader: the set has LF, and the leader is back at its end. So only a view can show the election.
	stopsLeader, showsViews, elects bool
}

func (s *standIns) outputOf(j *worker.Job) output {
	text, work := j.Commands.Console, s.work
	if text == "" {
		return output{}
	}
	o := output{
		executesNothing: work.flaw == executesNothing,
		hidesReads:      j.Commands.OwnConsole || strings.Contains(text, string(withoutRead)),
		showsViews:      strings.Contains(text, "\nview:"),
	}
	o.stopsLeader = o.showsViews || strings.Contains(text, string(withoutView)) || work.flaw == electsNobody
	o.elects = o.stopsLeader && work.flaw != electsNobody
	return o
}

// asPrinted returns the record of a console that prints the final balances of a node.
func asPrinted(onNodes *record.Set, o output) record.Set {
	transfer := onNodes.Set.Commands[0]
	set := record.Set{
		Set: onNodes.Set, Topology: onNodes.Topology, Order: onNodes.Order, Semantics: onNodes.Semantics,
		LiveAtEnd: onNodes.LiveAtEnd, Console: &record.Console{Read: 2, Said: []record.Said{{Text: "sent"}}},
	}
	for _, item := range []int64{transfer.From, transfer.To} {
		set.Console.Balances = append(set.Console.Balances, record.Printed{Node: "n1", Item: item, Balance: onNodes.Nodes[0].Balances[item]})
	}

	set.Set.Commands = []testset.Command{transfer}
	add := func(c testset.Command) {
		c.Line = transfer.Line
		set.Set.Commands = append(set.Set.Commands, c)
	}
	if o.hidesReads {
		add(testset.Command{Kind: testset.Read, Item: transfer.From, Text: "(1)"})
	}
	if o.executesNothing { // the set begins with the expected balances, and its two transfers cancel each other
		add(testset.NewTransfer(set.Topology, transfer.To, transfer.From, transfer.Amount))
		set.StartBalances = map[int64]int64{transfer.From: 7, transfer.To: 13}
		set.Console.Stale = map[string]map[int64][2]int64{} // without it, a regrade takes the balances from the set before
	}
	if o.stopsLeader {
		add(testset.Command{Kind: testset.LeaderFail, Text: "LF"})
		add(faults.Switch("n1", true))
	}
	set.NoViews = !o.showsViews
	if o.showsViews && o.elects {
		set.Views = []record.View{{Ballot: "1", Leader: "n1"}, {Ballot: "2", Leader: "n2"}}
	}
	return set
}

type judgedSet struct {
	history []byte
	result  score.SetRun
}
