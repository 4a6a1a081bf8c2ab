package consoles_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/input/setting"
	"paxbank/internal/testenv"
)

const chattySets = header + `1,"(31, 32, 4)","[n1, n2, n3, n4, n5, n6]"
,(32),
2,"(21, 22, 3)","[n1, n2, n3, n4, n5, n6]"
,"(21, 23, 50)",
,(24),
`

// startChatty returns the fields that start the console with many commands.
func startChatty(habits string) string {
	base := "env: {HABITS: '" + habits + "'}\nsettle: 100ms\nstart: CHATTY {testset}\n"
	if strings.Contains(habits, "store") {
		base += "processes: {store: CHATTY store}\n"
	}
	return base
}

// learn returns the description that is learned from some typed lines, which a trial run must confirm.
func (p *project) learn(base, typed string) string {
	p.Helper()
	learned, err := p.tryToLearn(base, typed)
	if err != nil {
		p.Fatal(err)
	}
	return learned
}

// tryToLearn is learn with an error for what no trial run confirms.
func (p *project) tryToLearn(base, typed string) (description string, err error) {
	o, calibration := p.options(base), p.calibration()
	run := &transcript.Run{Order: setting.Free, Semantics: setting.Lenient, Keep: p.plan.KeepState, Rules: p.plan.Rules}
	for _, set := range p.plan.Sets {
		run.Sets, run.On = append(run.Sets, &set.Set), append(run.On, set.Topology)
	}
	p.inItsTime(func(ctx context.Context) {
		var recording *transcript.Recording
		if recording, err = recordTyped(ctx, o, strings.NewReader(typed), false, io.Discard); err != nil {
			return
		}
		learned, fault, failed := confirmAlone(ctx, o, calibration, transcript.Proposals(recording, run, p.withToy(base)))
		description = learned.YAML("")
		if failed != nil || fault != nil {
			err = fmt.Errorf("%v, %v:\n%s\n%s", failed, fault, description, recording.Text())
		}
	})
	return description, err
}

// The person was slow enough for the first election, and paxbank is not.
func TestPauseIsLearnedOnlyIfItHelps(t *testing.T) {
	t.Parallel()
	for election, pauses := range map[time.Duration]bool{0: false, 5 * time.Second: true} {
		starts := 0
		p := newVirtualProject(t, oneSet, func(p *process) {
			if starts++; starts == 1 {
				electing(0)(p)
			}
			electing(election)(p)
		})
		learned := p.learn("start: BANK\n", "pay 21 22 3\nshow 21\nshow 22\n")
		if strings.Contains(learned, "\nready: 10s") != pauses {
			t.Errorf("with an election of %s:\n%s", election, learned)
		}
	}
}

func TestLearningKeepsWhatThePersonDid(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, c := range map[string]struct {
		habits, typed string
		want          []string
		bugs          []string // habits that must fail the second set
	}{
		"each replica's table, views, speed, reads and outcomes": {
			typed: "help,exit,show 31,tables,views,speed,exit,show 21",
			want: []string{
				"\nnext: exit ", "\nask: [views, speed, tables] ", "\ntables: changed", "\nread: ", "\noutcome: ", "\nperformance: ",
				"\nview: '(?P<ballot>NEW-VIEW ballot", "# left out: help", "# left out: 'show {item}'",
			},
			bugs: []string{"stale", "lies", "misreads"},
		},
		"an outcome on the next line": {
			habits: "two-lines", typed: "exit,tables,exit,tables", want: []string{`\n +reply +from`}, bugs: []string{"lies"},
		},
		"only the leader's balances": {
			typed: "exit,show 31,exit,show 21", want: []string{"not only the leader"},
		},
		"a command that resets the bank": {
			habits: "keeps", typed: "help,exit,tables,wipe,exit,tables", want: []string{"\nbetween_sets: wipe ", "\nnext: exit ", "# left out: help"},
		},
		"no command that resets the bank": {
			habits: "keeps", typed: "exit,show 31,exit,show 21", want: []string{"\nrestart: each_set"},
		},
		"a question at the start": {
			habits: "store", typed: "@store 2,exit,tables,exit,tables", want: []string{`answers: {'Shards to serve\? ': 2}`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, base := newVirtualProject(t, chattySets, nil), startChatty(c.habits)
			learned := p.learn(base, strings.ReplaceAll(c.typed, ",", "\n")+"\n")
			for _, want := range c.want {
				if !strings.Contains(learned, want) {
					t.Errorf("no %q in\n%s", want, learned)
				}
			}
			p.expect(learned, "pass pass")
			for _, bug := range c.bugs {
				p.expect(strings.Replace(learned, "HABITS: '", "HABITS: '"+bug+" ", 1)+"deadline: 5s\n", "pass fail")
			}
		})
	}
}

func TestDiagnosisBlamesOnlyWhatItHasShown(t *testing.T) {
	t.Parallel()
	const right = "prompt: 'bank> '\nnext: exit\nask: ['show {item}']\ndeadline: 4s\n"
	for name, c := range map[string]struct {
		habits, more          string
		field, works, mistake string
	}{
		"a bank that does nothing":       {habits: "idle"},
		"a bank that applies all twice":  {habits: "twice", mistake: "applies every transfer twice"},
		"a question that nobody answers": {habits: "store", field: "answers", works: `answers: {'Shards to serve\? ': 2}`},
		"two wrong fields":               {more: "done: finished\nbalance: '(?P<balance>none)'\n", field: "done"},
		"a first set that is never run":  {more: "first_set: runs\n", field: "first_set", works: "first_set: typed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newVirtualProject(t, oneSet, nil)
			trial, err := p.diagnose(startChatty(c.habits) + right + c.more)
			if err != nil || trial.Mistake != c.mistake || (trial.Defect == nil) != (c.mistake != "") {
				t.Fatalf("%+v, %v", trial, err)
			}
			if f := trial.Defect; f != nil && (f.Field != c.field || f.Works != c.works) {
				t.Errorf("%+v", f)
			}
			if c.mistake != "" {
				p.expect(startChatty(c.habits)+right, "fail")
			}
		})
	}
}

// The node dies if the client greets it in its first seconds, which no person would do.
func TestClientIsStartedAfterAPause(t *testing.T) {
	t.Parallel()
	p := newVirtualProject(t, oneSet, func(p *process) {
		if p.args[1] != "node" {
			p.store("greeted", "yes")
			p.sleep(4 * time.Second)
			runChatty(p)
		}
		if p.sleep(3 * time.Second); p.load("greeted") != "" {
			p.exit(1)
		}
		p.sleep(time.Hour)
	})
	base := "start: BANK {testset}\nprocesses: {node: BANK node}\ndeadline: 18s\n"
	p.expect(base+"prompt: 'bank> '\nnext: exit\nask: ['show {item}']\n", "pass")
}

func TestExpectedRowOfAnItemThatNoTransferNames(t *testing.T) {
	t.Parallel()
	for balance, verdict := range map[string]string{"10": "pass", "11": "fail"} {
		p := newVirtualProject(t, oneSet, nil)
		p.write("t.expected.csv", "Set,Check,Item,Expected\n1,balance,77,"+balance+"\n")
		p.read()
		p.expect(startChatty("")+"prompt: 'bank> '\nnext: exit\nask: ['show {item}']\ndeadline: 5s\n", verdict)
	}
}
