package operator

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/support/sandbox"
	"paxbank/internal/topology"
)

// A scenario has three paragraphs: a description, the rows of a test set for a bank of two nodes, and what happens.
// paxbank starts the program, gives it each set, and asks once for the balances. The lines of the last paragraph are:
//
//	paxbank …             its next act, which must come within a second; "…" at the end stands for the rest
//	5s pass               paxbank does nothing for that long
//	NAME prints "text"    NAME is the first word of a command of the description
//	NAME ends "how"
//	NAME listens on PORT
//	NAME reads            the system shows it waiting for its terminal; `works` is the opposite
//	NAME computes         it needs a processor; `rests` is the opposite
//	# a comment
func TestScenarios(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txtar")
	if len(files) == 0 {
		t.Fatal("there is no scenario")
	}
	for _, file := range files {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, scenario := range archive.Files {
			t.Run(scenario.Name, func(t *testing.T) {
				if err := play(t, string(scenario.Data), 0); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

func TestStartHasADeadlineOfItsOwn(t *testing.T) {
	const scenario = `{start: bank, prompt: '> ', deadline: 2s}

1,"(1, 2, 3)",

paxbank starts bank
30s pass
bank prints "> "
paxbank types "" to bank
2s pass
paxbank fails: waited 2s for the prompt after the set…`
	if err := play(t, scenario, time.Minute); err != nil {
		t.Error(err)
	}
	if play(t, scenario, 0) == nil {
		t.Error("the start has waited beyond the deadline of the description")
	}
}

func TestWrongScenarioIsNoticed(t *testing.T) {
	const start = "{start: bank, prompt: '> ', next: go}\n\n1,\"(1, 2, 3)\",\n\npaxbank starts bank\n"
	for name, lines := range map[string]string{
		"an act that does not come": `paxbank types "go" to bank`,
		"another act":               `bank prints "> "` + "\n" + `paxbank types "run" to bank`,
		"an act during a pause":     `bank prints "> "` + "\n5s pass",
		"an unknown program":        "teller reads",
		"an unknown verb":           "bank sings",
	} {
		if play(t, start+lines, 0) == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

// play runs a scenario in virtual time, and returns its first line that does not hold.
func play(t *testing.T, scenario string, startDeadline time.Duration) error {
	return playWith(t, scenario, startDeadline, false)
}

// playWith is play in which a stall can be an act.
func playWith(t *testing.T, scenario string, startDeadline time.Duration, seesStalls bool) (err error) {
	parts := strings.SplitN(strings.TrimSpace(scenario), "\n\n", 3)
	bank, bankErr := topology.Uniform(1, 2, 9, 10)
	file, fileErr := testset.Parse("t.csv", []byte(parts[1]))
	if err := errors.Join(bankErr, fileErr); err != nil {
		t.Fatal(err)
	}
	o := Options{Console: described(t, parts[0]), Topology: bank, Name: "t.csv", Dir: t.TempDir(), StartDeadline: startDeadline}
	o.Sandbox = &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()}
	synctest.Test(t, func(t *testing.T) {
		s := &stage{acts: make(chan string, 100), exits: map[int]sandbox.Result{}}
		o.Host = func(sandbox.Step) (Host, error) { return s, nil }
		var paxbank sync.WaitGroup
		t.Cleanup(paxbank.Wait) // the test's context has ended by then
		paxbank.Go(func() {
			if err := operate(t.Context(), o, file.Sets, s, seesStalls); err != nil {
				s.act("fails: %v", err)
			}
		})
		for line := range strings.Lines(parts[2]) {
			if err = s.follow(strings.TrimSpace(line)); err != nil {
				err = fmt.Errorf("%s: %w", strings.TrimSpace(line), err)
				return
			}
		}
	})
	return err
}

// operate does what a run does with a session, and tells the stage what it has seen.
func operate(ctx context.Context, o Options, sets []testset.Set, s *stage, seesStalls bool) error {
	session, err := Start(ctx, o)
	if session != nil {
		defer session.Close()
	}
	if err != nil {
		return err
	}
	if seesStalls {
		session.Events = s.actOnStall
	}
	for i := range sets {
		set := &sets[i]
		run, _, err := GiveInTurn(ctx, session, set, o.Topology, Position{First: i == 0, Last: i == len(sets)-1}, nil)
		if err == nil {
			err = run.Ask(ctx, transcript.Items(set, o.Topology))
		}
		if err != nil {
			return err
		}
		var shown []string
		for _, b := range o.Console.ReadSet(run.Answers, set, o.Topology).Balances {
			shown = append(shown, fmt.Sprintf("%s/%d=%d", b.Node, b.Item, b.Balance))
		}
		slices.Sort(shown)
		s.act("has read %s", shown)
	}
	return nil
}

// follow does or checks one line of a scenario.
func (s *stage) follow(line string) error {
	subject, rest, _ := strings.Cut(line, " ")
	switch {
	case subject == "#":
		return nil
	case subject == "paxbank":
		return s.expect(rest)
	case rest == "pass":
		pause, err := time.ParseDuration(subject)
		if err != nil {
			return err
		}
		select {
		case act := <-s.acts:
			return fmt.Errorf("paxbank %s", act)
		case <-time.After(pause - time.Nanosecond): // it may act at the end
			return nil
		}
	}
	synctest.Wait()
	if len(s.acts) > 0 {
		return fmt.Errorf("before that, paxbank %s", <-s.acts)
	}
	return s.direct(subject, rest)
}

func (s *stage) expect(want string) error {
	select {
	case act := <-s.acts:
		if start, open := strings.CutSuffix(want, "…"); act == want || open && strings.HasPrefix(act, start) {
			return nil
		}
		return fmt.Errorf("paxbank %s", act)
	case <-time.After(time.Second):
		return errors.New("paxbank does nothing")
	}
}

// direct makes a program do something.
func (s *stage) direct(name, action string) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.named(name)
	if a == nil {
		return errors.New("no such program was started")
	}
	switch verb, object, _ := strings.Cut(action, " "); verb {
	case "prints":
		object, err = strconv.Unquote(object)
		a.print(object)
	case "ends":
		object, err = strconv.Unquote(object)
		a.end(sandbox.Result(object))
	case "listens":
		port, err := strconv.Atoi(strings.TrimPrefix(object, "on "))
		s.ports = append(s.ports, port)
		return err
	case "reads":
		a.input = supervisor.InputAwaited
	case "works":
		a.input = supervisor.InputIgnored
	case "computes", "rests":
		s.busy = verb == "computes"
	default:
		return errors.New("no such verb")
	}
	return err
}
