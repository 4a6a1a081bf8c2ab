package grade

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/harness/regrade"
	"paxbank/client/record"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// The simulator of grading. One seed gives a small class with known right scores, and the history of a term. The real
// grader and store play it; only builds, runs, free space and the clock are stand-ins.
//
//	sim_model_test.go     suites, submissions and their right scores
//	sim_history_test.go   what can happen in a term
//	sim_world_test.go     plays a history
//	sim_standins_test.go  builds, runs and failing writes
//	sim_rules_test.go     what must hold for scores and results
//	sim_files_test.go     what must hold for reports, gradebook and upload
//	sim_real_test.go      histories with real processes
var (
	firstSeed   = flag.Uint64("first", 1, "the seed of the first history")
	histories   = flag.Uint64("histories", 30, "the number of histories")
	maxFailures = flag.Int("failures", 1, "the number of failed histories at which to stop")
)

// simulator has what all histories share.
type simulator struct {
	execute func(*world, command) (exitCode int)
	provide string // a line of the suite that real nodes need
	// records are real runs of the reference server, by test set. judged has what the stand-ins have made of them.
	records map[string]*record.Run
	judged  map[string]judgedSet
	group   string // of the builds that lack their compiler
}

func newSimulator(t *testing.T) *simulator {
	sim := &simulator{execute: withStandIns, records: map[string]*record.Run{}, judged: map[string]judgedSet{}}
	w := (&simulator{provide: "provide: {server: " + testenv.Program(t, "server") + "}\n"}).newWorld(t.TempDir())
	w.edit(func(s *simSuite) {
		s.sections = nil
		for file := range simFiles {
			s.sections = append(s.sections, simSection{name: file, file: file, points: 1, repeats: 1, deadline: 20})
		}
	})
	w.receive(handIn{who: "reference", flaw: flawless})
	suite, err := suite.Read(filepath.Join(w.dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Suite: suite, Sandbox: sandbox.None, Worker: []string{os.Args[0], worker.Command}}
	class, err := command{Names: []string{"reference"}}.call(t.Context(), w.dir, o)
	if err != nil || !class.Grades[0].Correct() {
		t.Fatalf("the reference server does not pass: %v", err)
	}
	for _, r := range class.Grades[0].Sections {
		stored, err := regrade.Load(filepath.Join(w.results(0), "submissions", "reference", r.Runs[0].Dir))
		if err != nil {
			t.Fatal(err)
		}
		sim.records[r.Name] = stored.Run
	}
	synctest.Test(t, func(t *testing.T) {
		w = sim.newWorld(t.TempDir())
		w.receive(handIn{simStudents[0], 1, noCompiler, noDownload})
		if w.perform(command{Names: simStudents}); w.violation != "" {
			t.Fatal(w.violation)
		}
		sim.group = w.stored[0][simStudents[0]].BuildFailure().Group
	})
	return sim
}

// play plays a history, and returns the first violation or "".
func (w *world) play(steps []step) string {
	for _, s := range steps {
		if s.do(w); w.violation != "" {
			return w.violation
		}
	}
	w.checkRecovery()
	return w.violation
}

// shortest leaves out steps as long as the history still fails.
func shortest(steps []step, fails func([]step) bool) []step {
	for i := range slices.Backward(steps) {
		if fewer := slices.Delete(slices.Clone(steps), i, i+1); fails(fewer) {
			return shortest(fewer, fails)
		}
	}
	return steps
}

func listed(steps []step) string {
	var text strings.Builder
	for _, s := range steps {
		text.WriteString("\n  " + s.text)
	}
	return text.String()
}

// memoryDir returns a new directory, in memory if the system has such a disk: a history syncs hundreds of files.
func memoryDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "paxbank-sim-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func TestHistories(t *testing.T) {
	testenv.NeedLinux(t)
	sim := newSimulator(t)
	t.Setenv("TMPDIR", memoryDir(t))
	failures := 0
	for seed := *firstSeed; seed < *firstSeed+testenv.Seeds(t, *histories); seed++ {
		play := func(steps []step) (violation string) {
			synctest.Test(t, func(t *testing.T) {
				w := sim.newWorld(t.TempDir())
				w.pages = seed%20 == 1
				violation = w.play(steps)
			})
			return violation
		}
		steps := newHistorian(seed).history()
		if play(steps) != "" {
			steps = shortest(steps, func(steps []step) bool { return play(steps) != "" })
			t.Errorf("seed %d (make sim-grade SEED=%[1]d): %s\nthe shortest history, before a last grading of all:%s",
				seed, play(steps), listed(steps))
			if failures++; failures == *maxFailures {
				return
			}
		}
		if played := seed - *firstSeed + 1; played%500 == 0 {
			t.Logf("%d of %d histories", played, *histories)
		}
	}
}
