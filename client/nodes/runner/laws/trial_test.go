package laws

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/internal/auth"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

// trial is one run on one model bank.
type trial struct {
	order, rules, fault string
	kept                bool
	sets                []drawnSet
	shipped             string // the name of a file in testsets, which is played in the place of sets
	skipped             int    // the number of a set that is not selected, or 0
	pace
	slow bool // the pace may exceed the usual waits
	habits
	seed     uint64
	deadline time.Duration
	latency  time.Duration
	// before is called before each set, if it is not nil.
	before func(set int, b *modelBank)
}

type drawnSet struct{ live, commands []string }

func oneSet(commands ...string) []drawnSet { return []drawnSet{{commands: commands}} }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (x *trial) csv() (text string) {
	if x.shipped != "" {
		return string(shippedFile(x.shipped + ".csv"))
	}
	for i, s := range x.sets {
		live := ""
		if s.live != nil {
			live = "[" + strings.Join(s.live, ", ") + "]"
		}
		text += fmt.Sprintf("%d,%q,%q\n", i+1, s.commands[0], live)
		for _, command := range s.commands[1:] {
			text += fmt.Sprintf(",%q,\n", command)
		}
	}
	return text
}

func shippedFile(name string) []byte {
	text, err := os.ReadFile("../../../../testsets/" + name)
	if err != nil {
		panic(err)
	}
	return text
}

func (x *trial) plan(t *testing.T) *plan.Plan {
	clusters, items := 2, int64(6)
	switch {
	case x.shipped != "":
		clusters, items = 3, 9000
	case x.locking != nil:
		items = itemsWithLocks
	}
	top, err := topology.Uniform(clusters, 3, items, 10)
	must(t, err)
	file, err := testset.Parse("t.csv", []byte(x.csv()))
	must(t, err)
	p := &plan.Plan{KeepState: x.kept}
	for i := range file.Sets {
		if errs := file.Check(&file.Sets[i], top); len(errs) > 0 {
			t.Fatal(errs)
		}
		p.Sets = append(p.Sets, plan.Set{Set: file.Sets[i], Topology: top})
	}
	return p
}

// expected returns the rows that `paxbank expect` writes for the sets before the first mid-flight one.
func (x *trial) expected(t *testing.T) []testset.Expectation {
	p := x.plan(t)
	if at := slices.IndexFunc(p.Sets, func(s plan.Set) bool { return s.Midflight() }); at >= 0 {
		p.Sets = p.Sets[:at]
	}
	text := ""
	must(t, expectfile.Predict(p, x.order, x.rules, func(i int, e *oracle.Expectation) error {
		text += e.CSV(i == 0)
		return nil
	}))
	if text == "" {
		return nil
	}
	expected, err := testset.ParseExpected("e.csv", []byte(text))
	must(t, err)
	return expected
}

// withRunner starts the model bank and a runner for it, in virtual time. log and adjust may be nil.
func (x *trial) withRunner(t *testing.T, log *transcript, adjust func(*runner.Options), use func(*plan.Plan, *modelBank, *runner.Runner)) {
	synctest.Test(t, func(t *testing.T) {
		p := x.plan(t)
		top := p.Sets[0].Topology
		defer time.Sleep(24 * time.Hour) // the handlers that are left end by themselves

		bank := startModelBank(top, x.pace, x.habits, x.seed, log)
		defer bank.stop()
		transport := append(log.dialOptions(), grpc.WithContextDialer(bank.dial))
		nodes, err := session.Connect(top, &auth.Access{Transport: transport})
		must(t, err)
		defer nodes.Close()

		cuts := x.fault == setting.Partition || strings.Contains(x.csv(), "P(") || strings.Contains(x.csv(), `"H`)
		if cuts {
			bank.links, err = links.New(top, links.Options{Only: func(string, string) bool { return false }})
			must(t, err)
			defer bank.links.Close()
		}

		options := runner.Options{
			Nodes: nodes, Processes: bank, Started: time.Now(), Order: x.order, Deadline: x.deadline, Latency: x.latency,
			Fault: x.fault, Lenient: x.rules == setting.Lenient, KeepState: x.kept, Links: bank.links, Cuts: cuts,
			KeptSets: p.KeptSets(),
		}
		if adjust != nil {
			adjust(&options)
		}
		r, err := runner.New(options)
		must(t, err)
		use(p, bank, r)
	})
}

// run returns the records of the selected sets.
func (x *trial) run(t *testing.T) (records []record.Set) {
	x.withRunner(t, nil, nil, func(p *plan.Plan, bank *modelBank, r *runner.Runner) {
		for _, s := range slices.DeleteFunc(p.Sets, func(s plan.Set) bool { return s.Number == x.skipped }) {
			if x.before != nil {
				x.before(s.Number, bank)
			}
			set, err := r.RunSet(context.Background(), s.Set)
			if err != nil {
				t.Errorf("set %d: %v", s.Number, err)
			}
			set.Semantics = x.rules
			if x.kept && 0 < x.skipped && x.skipped < s.Number {
				set.Departure = "a set was not selected"
			}
			records = append(records, set)
			time.Sleep(heldUpFor * x.status) // a node that gives no status cannot be reset
		}
	})
	return records
}

// attempt runs the set at a position as the harness does on an idle machine, and returns the attempt that counts. A
// bank with isLoaded has its first attempt beside other sets.
func (x *trial) attempt(t *testing.T, r *runner.Runner, p *plan.Plan, position int, expected []testset.Expectation) (record.Set, result.SetVerdict) {
	var earlier []record.Attempt
	for {
		hindrance := judge.Unhindered
		if x.locking != nil && x.locking.isLoaded != nil {
			x.locking.isLoaded.Store(earlier == nil)
		}
		if x.locking != nil && x.locking.underLoad() {
			hindrance = judge.OwnLoad
		}

		set, err := r.RunSet(context.Background(), p.Sets[position].Set)
		must(t, err)
		set.Semantics, set.Earlier = x.rules, earlier

		verdict := judge.Judge(&set, expected)
		if !judge.ShouldRepeatAttempt(&set, &verdict, hindrance) {
			return set, verdict
		}
		earlier = append(earlier, record.Attempt{Verdict: string(verdict.Verdict), Overlapped: hindrance == judge.OwnLoad})

		if !x.kept {
			continue
		}
		if !r.StartOver(context.Background(), &set) {
			t.Fatal("the reset has failed")
		}
		for _, before := range p.Sets[:position] {
			_, err := r.RunSet(context.Background(), before.Set)
			must(t, err)
		}
	}
}

// judged returns the verdict of the first set.
func (x *trial) judged(t *testing.T) result.SetVerdict { return judge.Judge(&x.run(t)[0], nil) }

func (x *trial) report(v result.SetVerdict) string {
	text := fmt.Sprintf("set %d: %s with %+v", v.Set, v.Verdict, *x)
	for _, c := range v.Checks {
		if c.Verdict != result.Pass || c.Remark {
			text += fmt.Sprintf("\n%s %s: %s", c.Verdict, c.Check, c.Message)
		}
	}
	return text
}
