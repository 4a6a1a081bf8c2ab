package consoles_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
)

// teller is a console to which transfers are typed.
type teller struct {
	*process
	mu      sync.Mutex
	changes map[int]int
	locked  map[int]bool
}

const tellerConsole = "start: BANK\nprompt: '> '\ntype: {transfer: 'pay {from} {to} {amount}'}\nask: ['{item}']\n"

// newTeller leaves each transfer to pay. form has the node, the balance and the item of an answer.
func newTeller(form string, pay func(t *teller, from, to, amount int)) program {
	return func(p *process) {
		t := &teller{process: p, changes: map[int]int{}, locked: map[int]bool{}}
		for {
			a := numbers(p.ask("> "))
			if len(a) == 3 {
				pay(t, a[0], a[1], a[2])
				continue
			}
			t.mu.Lock()
			balance := 10 + t.changes[a[0]]
			t.mu.Unlock()
			for _, n := range owners(a[0]) {
				p.printf(form, n, balance, a[0])
			}
		}
	}
}

const usualForm = "n%[1]d: %[2]d\n"

func (t *teller) move(from, to, amount int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.changes[from] -= amount
	t.changes[to] += amount
	delete(t.locked, from)
}

// lock reports whether an item was free. move frees it again.
func (t *teller) lock(item int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	free := !t.locked[item]
	t.locked[item] = true
	return free
}

func inOneCluster(from, to int) bool { return slices.Equal(owners(from), owners(to)) }

func TestTypedTransfersTakeTurns(t *testing.T) {
	t.Parallel()
	// locks gives up a transfer while another one is under way.
	locks := func(t *teller, from, to, amount int) {
		if amount < 50 && t.lock(from) {
			t.after(400*time.Millisecond, func() { t.move(from, to, amount) })
		}
	}
	oneSide := func(t *teller, from, to, amount int) {
		if amount < 50 && inOneCluster(from, to) {
			t.move(from, to, amount)
		}
	}
	const sets = header + "1,\"(21, 22, 1)\",\n,\"(21, 23, 99)\",\n,\"(21, 1061, 2)\",\n,\"(21, 22, 3)\",\n"
	for name, c := range map[string]struct {
		pay         func(*teller, int, int, int)
		order, want string
	}{
		"a right bank meets no lock":     {locks, "", "pass"},
		"no lock excuses a transfer":     {oneSide, "", "fail"},
		"staff ask for them all at once": {oneSide, setting.Free, "pass"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newVirtualProject(t, sets, newTeller(usualForm, c.pay))
			p.Order, p.Semantics = c.order, setting.Lenient
			res := p.expect(tellerConsole+"deadline: 20s", c.want)
			doubtful := slices.ContainsFunc(res.Verdicts[0].NotJudged, judge.NoCrossShardCommit)
			if atOnce := c.order != ""; doubtful != atOnce || res.Run.Sets[0].Rules.NoLockAborts == atOnce {
				t.Errorf("rules %+v, not judged: %v", res.Run.Sets[0].Rules, res.Verdicts[0].NotJudged)
			}
		})
	}
}

func TestCrossShardTransfersWaitForTheFirstElection(t *testing.T) {
	t.Parallel()
	// Its election takes 2 s, and fails if anything is typed before.
	bank := func(p *process) {
		began, failed := time.Now(), false
		newTeller(usualForm, func(t *teller, from, to, amount int) {
			failed = failed || time.Since(began) < 2*time.Second
			if !failed || inOneCluster(from, to) {
				t.move(from, to, amount)
			}
		})(p)
	}
	newVirtualProject(t, header+"1,\"(21, 1061, 2)\",\n", bank).expect(tellerConsole+"deadline: 4s", "pass")
}

func TestRunsOfASearchShareACalibration(t *testing.T) {
	t.Parallel()
	const sets = header + "1,\"(21, 22, 1)\",\n"
	for name, c := range map[string]struct{ fields, form string }{
		"known form":   {"confirmed: no\n", usualForm},
		"derived form": {"", "%[2]d ~ n%[1]d ~ %[3]d\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			starts := 0
			p := newVirtualProject(t, sets, func(p *process) {
				starts++
				newTeller(c.form, (*teller).move)(p)
			})
			p.write("t.course.yaml", "bank: {clusters: 1, items: 100}")
			p.read()
			search := &operator.Memory{}
			for i, memory := range []*operator.Memory{search, search, nil} {
				p.Memory, starts = memory, 0
				p.expect(tellerConsole+c.fields, "pass")
				if once, remembers := starts == 1, i == 1; once != remembers {
					t.Errorf("run %d has started the program %d times", i, starts)
				}
			}
		})
	}
}

func TestFailureAfterOnTimeoutSaysSo(t *testing.T) {
	t.Parallel()
	hangs := func(t *teller, from, to, amount int) {
		if from == 21 {
			t.readLine()
			return
		}
		t.move(from, to, amount)
	}
	p := newVirtualProject(t, header+"1,\"(31, 32, 1)\",\n2,\"(21, 22, 1)\",\n", newTeller(usualForm, hangs))
	var notices []string
	p.Notice = func(text string) { notices = append(notices, text) }
	p.expect(tellerConsole+"on_timeout: skip\ntimeout: 1s\ndeadline: 4s", "pass fail")
	if all := strings.Join(notices, "\n"); !strings.Contains(all, "set 2 did not end") || strings.Contains(all, "set 1") {
		t.Errorf("notices: %q", notices)
	}
}

func TestPassAfterOnTimeoutSaysSo(t *testing.T) {
	t.Parallel()
	hangsAfterwards := func(t *teller, from, to, amount int) {
		t.move(from, to, amount)
		if from == 21 {
			t.readLine()
		}
	}
	p := newVirtualProject(t, header+"1,\"(31, 32, 1)\",\n2,\"(21, 22, 1)\",\n", newTeller(usualForm, hangsAfterwards))
	res := p.expect(tellerConsole+"on_timeout: skip\ntimeout: 1s\ndeadline: 4s", "pass pass", "paxbank typed `on_timeout`")
	if res.Run.Sets[0].Console.ForcedEnd {
		t.Error("set 1 has ended by itself")
	}
}

func TestSavedStateThatOnlyItsItemOpens(t *testing.T) {
	t.Parallel()
	p := newVirtualProject(t, oneSet, func(p *process) {
		for {
			item := numbers(p.ask("> "))[0]
			balance := cmp.Or(p.load(fmt.Sprint("item", item)), "10")
			p.store(fmt.Sprint("item", item), balance)
			p.printf("n%d: %s\n", owners(item)[0], balance)
		}
	})
	p.virtual["rm"] = func(p *process) { must(0, os.Remove(p.path(p.args[len(p.args)-1]))) }
	must(0, os.Chtimes(p.write("item21", "4"), time.Unix(1, 0), time.Unix(1, 0)))
	o, calibration := p.options(tellerConsole), p.calibration()
	p.inItsTime(func(ctx context.Context) {
		if got := operator.SavedState(ctx, o, calibration, []int64{21}); !slices.Equal(got, []string{"item21"}) {
			t.Errorf("got %q", got)
		}
	})
}

// A second run is a second chance for a race, so only a wrong start earns one.
func TestOnlyAWrongStartIsSavedState(t *testing.T) {
	t.Parallel()
	const runsFirst = "first_set: runs\n"
	for name, c := range map[string]struct {
		habits, description, saved string
		isFound                    bool
	}{
		"loaded":                        {"", "", "4", true},
		"loaded, and runs at once":      {"at-once", runsFirst, "4", true},
		"loaded, and lists its own":     {"own-items", "", "4", true},
		"loaded, and crashes in a set":  {"crashes", "", "4", true},
		"initial, and runs at once":     {"at-once", runsFirst, "10", false},
		"reset, and runs at once":       {"at-once reset-at-start", runsFirst, "4", false},
		"reset when a set begins":       {"reset-in-set", "", "4", false},
		"reset, and misses a transfer":  {"at-once reset-at-start misses", runsFirst, "4", false},
		"reset, and has a race at once": {"at-once reset-at-start race", runsFirst, "4", false},
	} {
		has := func(habit string) bool { return slices.Contains(strings.Fields(c.habits), habit) }
		starts := 0
		p := newVirtualProject(t, oneSet, func(p *process) {
			starts++
			saved, hasRun := p.load("db"), false
			balance := numbers(cmp.Or(saved, "10"))[0] // of item 21, which sends
			p.store("db", fmt.Sprint(balance))
			if has("reset-at-start") {
				balance = 10
			}
			runSet := func() {
				transfer := numbers(p.sets(p.args[1])[1][0][1])
				switch hasRun = true; {
				case has("crashes") && saved != "":
					panic("duplicate key")
				case has("reset-in-set"):
					balance = 10
				case has("misses"):
					return
				case has("race") && starts == 1:
					balance -= transfer[2]
				}
				balance -= transfer[2]
			}
			if has("at-once") {
				runSet()
			}
			for {
				if p.ask("> ") == "go" {
					runSet()
				} else if hasRun || !has("own-items") {
					p.printf("n%d: %d\n", owners(21)[0], balance)
				}
			}
		})
		p.virtual["rm"] = func(p *process) { must(0, os.Remove(p.path(p.args[len(p.args)-1]))) }
		must(0, os.Chtimes(p.write("db", c.saved), time.Unix(1, 0), time.Unix(1, 0)))
		o := p.options("start: BANK {testset}\nprompt: '> '\nnext: go\nask: ['show {item}']\nrestart: each_set\n" + c.description)
		calibration := p.calibration()
		p.inItsTime(func(ctx context.Context) {
			if got := operator.SavedState(ctx, o, calibration, []int64{21}); slices.Equal(got, []string{"db"}) != c.isFound {
				t.Errorf("%s: got %q", name, got)
			}
		})
	}
}
