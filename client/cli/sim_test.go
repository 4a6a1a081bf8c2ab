//go:build linux

package cli

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"paxbank/client/explore/shrink"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// The part of the simulator of grading that operates a console: CONTRIBUTING.md#the-simulators. It runs the real commands.

var (
	firstSeed = flag.Uint64("first", 1, "the seed of the first history")
	histories = flag.Uint64("histories", 4, "the number of histories")
)

// consoleStep is something that a person does.
type consoleStep struct {
	text string
	do   func(*consoleWorld)
}

func oneOf[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// stepKind draws a step. All that the person writes in it has the mark.
type stepKind func(rng *rand.Rand, mark string) consoleStep

// drawConsoleHistory uses only some kinds of step, so that these often follow each other.
func drawConsoleHistory(seed uint64) []consoleStep {
	mixes := [][]stepKind{
		{editStep, suiteStep, runStep, runStep, wholeRecording, stoppedRecording, flawedRecording},
		{stoppedRecording, flawedRecording},
		{editStep, wholeRecording},
		{suiteStep, runStep, stoppedRecording},
	}
	rng, kinds := rand.New(rand.NewPCG(seed, 0)), mixes[seed%uint64(len(mixes))]
	steps := []consoleStep{suiteStep(rng, "")}
	for _, letter := range "abcdefgh" {
		steps = append(steps, oneOf(rng, kinds...)(rng, "work-"+string(letter)))
	}
	return steps
}

func editStep(rng *rand.Rand, mark string) consoleStep {
	path := descriptionPath + oneOf(rng, "", "", ".draft")
	return consoleStep{"write " + mark + " into " + path, func(w *consoleWorld) {
		w.write(path, "# "+mark+"\n"+toyDescription)
		w.marks = w.storedMarks() // a person may overwrite their own work
	}}
}

func suiteStep(rng *rand.Rand, _ string) consoleStep {
	sections := oneOf(rng, allPublic, lastHidden, lastUnused, allHidden)
	return consoleStep{"the suite gets " + sections, func(w *consoleWorld) { w.setSections(sections) }}
}

func someSignal(rng *rand.Rand) syscall.Signal {
	return oneOf(rng, syscall.SIGINT, syscall.SIGINT, syscall.SIGINT, syscall.SIGKILL)
}

func runStep(rng *rand.Rand, _ string) consoleStep {
	command, stall, stop := oneOf(rng, "run", "grade"), 1+rng.IntN(toySets), someSignal(rng)
	restart := "restart: " + oneOf(rng, "each_set", "each_set", "after_crash") // only the former lets sets overlap
	text := fmt.Sprintf("paxbank %s with %q: %s in set %d", command, restart, stop, stall)
	return consoleStep{text, func(w *consoleWorld) {
		w.write("toy.yaml", toyDescription+restart)
		w.write("runs.consoles/ann.yaml", toyDescription+restart)
		w.stopRun(command, stall, stop)
	}}
}

func wholeRecording(rng *rand.Rand, mark string) consoleStep {
	return toyRecorder{mark: mark}.step(rng)
}

func stoppedRecording(rng *rand.Rand, mark string) consoleStep {
	return toyRecorder{mark: mark, stop: someSignal(rng)}.step(rng)
}

func flawedRecording(rng *rand.Rand, mark string) consoleStep {
	return toyRecorder{mark: mark, flaw: oneOf(rng, "no-build", "no-start", "ends-early", "ends-early")}.step(rng)
}

func (s toyRecorder) step(rng *rand.Rand) consoleStep {
	s.start = "sh bank.sh {testset}" + oneOf(rng, "", "", "", "", " other")
	text := fmt.Sprintf("paxbank describe --start %q, typing %s; flaw %q, signal %d", s.start, s.mark, s.flaw, s.stop)
	return consoleStep{text, func(w *consoleWorld) { w.describe(s) }}
}

// playConsole returns the first violation of a rule, or "".
func playConsole(t *testing.T, steps []consoleStep) string {
	w := newConsoleWorld(t)
	for _, step := range steps {
		step.do(w)
		if w.checkMarks(); w.violation != "" {
			break
		}
	}
	return strings.ReplaceAll(w.violation, w.dir+string(filepath.Separator), "")
}

func TestHistoriesOfConsoles(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "bwrap")
	if err := (&sandbox.Policy{Mode: sandbox.Required}).Check(true); err != nil {
		testenv.Unsupported(t, err.Error())
	}
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+*histories; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			steps := drawConsoleHistory(seed)
			violation := playConsole(t, steps)
			if violation == "" {
				return
			}
			t.Error(violation)
			fails := func(some []consoleStep) (bool, error) { return playConsole(t, some) != "", nil }
			shortest, _ := shrink.Minimise(steps, fails) // fails has no error
			for _, step := range shortest {
				t.Log(step.text)
			}
		})
	}
}
