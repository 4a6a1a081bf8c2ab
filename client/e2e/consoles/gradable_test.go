package consoles_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/internal/testenv"
)

// chainedSets share their items, so that no set passes with the balances of another.
const chainedSets = header + `1,"(21, 22, 3)","[n1, n2, n3, n4, n5, n6]"
2,"(22, 23, 4)","[n1, n2, n3, n4, n5, n6]"
,"(1021, 1022, 1)",
3,"(21, 23, 2)","[n1, n2, n3, n4, n5, n6]"
`

// ledger is a bank whose habits decide how its sets can be told apart.
type ledger struct {
	keeps   bool
	pace    string // "command", "number", "first" (the first set runs by itself) or "whole"
	unasked bool   // it prints its balances after each set
	heading string // where it names a set: "before" it runs, "after" that, in "each" line, or ""
	stays   bool   // at a prompt, after its whole file
	takes   time.Duration
	bug     string // in the transfer from 22: "loses", "crashes", "hangs" or "sleeps"
}

func (l ledger) run(p *process) {
	sets, change, done := p.sets(append(p.args, "in.csv")[1]), map[int]int{}, 0
	next := func() {
		done++
		l.runSet(p, done, sets[done], change)
	}
	for l.pace == "whole" && done < len(sets) || l.pace == "first" && done == 0 {
		next()
	}
	for l.pace != "whole" || l.stays || !l.unasked {
		switch line := p.ask("bank> "); {
		case strings.HasPrefix(line, "show "):
			showItem(p, "", numbers(line)[0], change)
		case line == "go" && l.pace == "number":
			done = append(numbers(p.ask("Which set:\n")), 0)[0] - 1
			next()
		case line == "go":
			next()
		}
	}
}

func showItem(p *process, prefix string, item int, change map[int]int) {
	for _, n := range owners(item) {
		p.printf("%sn%d: {%d: %d}\n", prefix, n, item, 10+change[item])
	}
}

func (l ledger) runSet(p *process, number int, rows [][]string, change map[int]int) {
	name := map[string]string{l.heading: fmt.Sprintf("[Set %d] ", number)}
	p.print(name["before"] + "\n")
	if p.sleep(l.takes); !l.keeps {
		clear(change)
	}
	for _, row := range rows {
		a := numbers(row[1])
		switch map[int]string{22: l.bug}[a[0]] {
		case "loses":
			change[a[1]]--
		case "crashes":
			p.exit(1)
		case "hangs":
			p.sleep(time.Hour)
		case "sleeps":
			p.sleep(230 * time.Second)
		}
		if a[2] <= 10+change[a[0]] {
			change[a[0]] -= a[2]
			change[a[1]] += a[2]
		}
	}
	if p.print(name["after"] + "\n"); l.unasked {
		for _, item := range slices.Sorted(maps.Keys(change)) {
			showItem(p, name["each"], item, change)
		}
	}
}

// typed is what a person types to show two sets.
func (l ledger) typed() (lines string) {
	for set := 1; set <= 2; set++ {
		switch {
		case l.pace == "number":
			lines += fmt.Sprintf("go\n%d\n", set)
		case l.pace == "command", l.pace == "first" && set > 1:
			lines += "go\n"
		}
		if !l.unasked {
			lines += fmt.Sprintf("show %d\n", 20+set)
		}
	}
	return lines
}

// graded returns the bank in a course with further rules, run as grading does.
func (l ledger) graded(t *testing.T, rules string) *project {
	p := newVirtualProject(t, chainedSets, l.run)
	p.write("t.course.yaml", "bank: {clusters: 2, items: 2000}\n"+rules)
	p.read()
	p.plan.KeepState, p.Graded = l.keeps, true
	return p
}

const wholeFileConsole = "start: BANK {testset}\nnext: None\ndeadline: 4s\n"

func TestWholeFileWithKeptBalances(t *testing.T) {
	t.Parallel()
	verdicts := map[string]string{"": "pass pass pass", "loses": "pass fail pass", "crashes": "pass fail", "hangs": "pass unknown"}
	for _, heading := range []string{"before", "after", "each"} {
		for bug, want := range verdicts {
			l := ledger{keeps: true, pace: "whole", unasked: true, heading: heading, bug: bug, takes: 3 * time.Second}
			p := l.graded(t, "")
			second := p.expect(wholeFileConsole+"ask: [None]", want).Run.Sets[1].Console
			if second.AtLimit != (bug == "hangs") {
				t.Errorf("%+v: set 2 is %+v", l, second)
			}
			log := strings.Split(testenv.ReadFile(t, p.results, "nodes", "console.log"), "\n")
			for _, b := range second.Balances {
				if !strings.Contains(log[b.Line-1], b.Text) {
					t.Errorf("%+v: %q is not on line %d", l, b.Text, b.Line)
				}
			}
		}
	}
}

func TestSetsThatCannotBeToldApartAreALimit(t *testing.T) {
	t.Parallel()
	for ask, l := range map[string]ledger{
		"ask: [None]":          {keeps: true, pace: "whole", unasked: true},
		"ask: ['show {item}']": {keeps: true, pace: "whole", heading: "before"},
	} {
		p := l.graded(t, "")
		if _, err := p.tryToLearn(wholeFileConsole+ask+"\n", l.typed()); !strings.Contains(fmt.Sprint(err), "a limit of paxbank") {
			t.Errorf("%s: the trial run gave %v", ask, err)
		}
		_, err := p.run(wholeFileConsole + ask)
		if _, limited := errors.AsType[*operator.LimitError](err); !limited {
			t.Errorf("%s: the run gave %v", ask, err)
		}
	}
}

var descriptions = flag.Uint64("descriptions", 40, "the number of random descriptions")

func TestCommandThatRunsASetIsNoQuestion(t *testing.T) {
	t.Parallel()
	l := ledger{keeps: true, pace: "number", unasked: true, heading: "before"}
	p := l.graded(t, "")
	p.expect(p.learn("start: BANK {testset}\n", l.typed()), "pass pass pass")
}

func oneOf[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

// someOf returns each line with a chance of one in four.
func someOf(random *rand.Rand, lines ...string) (text string) {
	for _, line := range lines {
		text += oneOf(random, line+"\n", "", "", "")
	}
	return text
}

// Whatever fields a person gives, fitting or not: with a confirmed description, a right bank passes every graded set.
func TestWhatIsConfirmedCanBeGraded(t *testing.T) {
	t.Parallel()
	seeds, confirmed := testenv.Seeds(t, *descriptions), uint64(0)
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 1))
		l := ledger{
			keeps: oneOf(random, true, false), pace: oneOf(random, "command", "number", "first", "whole", "whole"),
			unasked: oneOf(random, true, false), heading: oneOf(random, "before", "after", "each", ""), stays: oneOf(random, true, false),
		}
		fields := "deadline: 4s\n" + oneOf(random, "start: BANK {testset}\n", "start: BANK\ntestset: in.csv\n") + someOf(random,
			"restart: "+oneOf(random, "each_set", "after_crash"), oneOf(random, "next: None", "first_set: runs"), "prompt: 'bank> '",
			"replicas: one", "tables: changed", "silence: 200ms", "ready: 1s", "settle: 200ms", `set: 'Set (\d+)'`)
		rules := someOf(random, "order: "+oneOf(random, "free", "conflict"), "semantics: "+oneOf(random, "strict", "course"),
			"lock_aborts: false", "late_commits: true", "min_committed: 50%", "leader_stops: shown")
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Logf("%+v\n%s", l, rules)
			p := l.graded(t, rules)
			if learned, err := p.tryToLearn(fields, l.typed()); err == nil {
				confirmed++
				p.expect(learned, "pass pass pass")
			}
		})
	}
	if t.Logf("%d of %d are confirmed", confirmed, seeds); 4*confirmed < seeds {
		t.Error("too few to prove anything")
	}
}
