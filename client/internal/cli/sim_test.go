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

	"paxbank/client/sandbox"
	"paxbank/client/shrink"
	"paxbank/internal/testenv"
)

// The part of the simulator of grading that operates a console: docs/simulator.md. It runs the real commands.

var (
	firstSeed = flag.Uint64("first", 1, "the seed of the first history")
	histories = flag.Uint64("histories", 2, "the number of histories")
)

// consoleStep is something that a person does.
type consoleStep struct {
	text string
	do   func(*consoleWorld)
}

func oneOf[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// drawConsoleStep returns a step. All that the person writes in it has a mark with this number.
func drawConsoleStep(rng *rand.Rand, number int) consoleStep {
	mark := fmt.Sprintf("work-%c", 'a'+number)
	switch rng.IntN(12) {
	case 0, 1, 2:
		path := descriptionPath + oneOf(rng, "", "", ".draft")
		return consoleStep{"write " + mark + " into " + path, func(w *consoleWorld) {
			w.write(path, "# "+mark+"\n"+toyDescription)
			w.marks = w.storedMarks() // a person may overwrite their own work
		}}
	case 3:
		sections := oneOf(rng, allPublic, lastHidden, lastUnused, allHidden)
		return consoleStep{"the suite gets " + sections, func(w *consoleWorld) { w.setSections(sections) }}
	case 4, 5:
		command, stall := oneOf(rng, "run", "grade"), 1+rng.IntN(toySets)
		stop := oneOf(rng, syscall.SIGINT, syscall.SIGINT, syscall.SIGKILL)
		text := fmt.Sprintf("paxbank %s: %s in set %d", command, stop, stall)
		return consoleStep{text, func(w *consoleWorld) { w.stopRun(command, stall, stop) }}
	}
	s := toySitting{mark: mark, start: "sh bank.sh {testset}" + oneOf(rng, "", "", "", " other")}
	s.flaw = oneOf(rng, "", "", "", "", "no-build", "no-start", "ends-early")
	s.stop = oneOf(rng, 0, 0, 0, syscall.SIGINT, syscall.SIGINT, syscall.SIGKILL)
	text := fmt.Sprintf("paxbank describe --start %q, typing %s; flaw %q, signal %d", s.start, mark, s.flaw, s.stop)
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
			rng, steps := rand.New(rand.NewPCG(seed, 0)), make([]consoleStep, 10)
			for i := range steps {
				steps[i] = drawConsoleStep(rng, i)
			}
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
