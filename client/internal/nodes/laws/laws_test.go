package laws

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/session"
	"paxbank/client/testset"
	"paxbank/internal/auth"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

var lawSeeds = flag.Uint64("seeds", 1, "how many sets the laws try for each order, rules and kind of fault")

const midflight = "mid-flight"

// trial is one set on one model bank.
type trial struct {
	order, rules, fault string
	commands            []string
	pace
	seed     uint64
	deadline time.Duration
	latency  time.Duration
}

func (x trial) judged(t *testing.T) (v judge.SetVerdict) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		top, err := topology.Uniform(2, 3, 6, 10)
		must(err)
		file, err := testset.Parse("t.csv", []byte(`1,"`+strings.Join(x.commands, "\"\n,\"")+`"`))
		must(err)
		if errs := file.Check(&file.Sets[0], top); len(errs) > 0 {
			t.Fatal(errs)
		}
		defer time.Sleep(time.Hour) // the handlers that are left end by themselves
		bank := startModelBank(top, x.pace, x.seed)
		defer bank.stop()
		nodes, err := session.Connect(top, &auth.Access{Transport: []grpc.DialOption{grpc.WithContextDialer(bank.dial)}})
		must(err)
		defer nodes.Close()
		r, err := runner.New(runner.Options{
			Nodes: nodes, Processes: bank, Started: time.Now(), Order: x.order, Deadline: x.deadline, Latency: x.latency,
			Fault: strings.TrimPrefix(x.fault, midflight), Nudge: x.rules == record.SemanticsCourse,
		})
		must(err)
		set, err := r.RunSet(t.Context(), file.Sets[0])
		must(err)
		set.Semantics = x.rules
		v = judge.Judge(&set, nil)
	})
	return v
}

func (x trial) report(v judge.SetVerdict) string {
	text := fmt.Sprintf("%s with %+v", v.Verdict, x)
	for _, c := range v.Checks {
		if c.Verdict != judge.Pass || c.Remark {
			text += fmt.Sprintf("\n%s %s: %s", c.Verdict, c.Check, c.Message)
		}
	}
	return text
}

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// draw gives a trial its commands and its pace. No single step of the bank takes as long as a watch.
func (x *trial) draw() {
	const s = time.Second
	rng := rand.New(rand.NewPCG(x.seed, 1))
	x.pace = pace{
		election: oneOf(rng, 0, s, 14*s), catchUp: oneOf(rng, 0, 3*s, 18*s), vote: oneOf(rng, s/3, s, 4600*time.Millisecond),
		finish: oneOf(rng, 0, 0, 13*s), status: oneOf(rng, 0, 0, 4*s), stall: oneOf(rng, 0, 0, 7*s),
	}
	down, up := "F(n%d)", "R(n%d)"
	if x.fault == midflight {
		down, up = "Kill(n%d)", "Restart(n%d)"
	}
	first := 1 + rng.IntN(6)
	last := oneOf(rng, fmt.Sprintf(down, 1+rng.IntN(6)), "LF")
	faults := []string{fmt.Sprintf(down, first), fmt.Sprintf(up, first), last}
	if rng.IntN(3) == 0 {
		faults[1], faults[2] = faults[2], faults[1]
	}
	x.commands = nil
	for _, fault := range append(faults[:1+rng.IntN(3)], "(1)") {
		for range 1 + rng.IntN(4) {
			items := rng.Perm(6)
			x.commands = append(x.commands, fmt.Sprintf("(%d, %d, %d)", 1+items[0], 1+items[1], 1+rng.IntN(7)))
		}
		x.commands = append(x.commands, fault)
		if x.fault == midflight {
			x.commands = append(x.commands, "Wait(idle)")
		}
	}
}

func deadlines() []time.Duration {
	if testenv.Quick() {
		return []time.Duration{runner.DefaultDeadline}
	}
	return []time.Duration{time.Second, runner.DefaultDeadline, 20 * time.Second}
}

// A right bank never fails, whichever nodes it elects and however slowly it makes progress. That holds with every
// deadline, so a longer one turns no pass or unknown into a fail.
func TestARightBankFailsWithNoDeadline(t *testing.T) {
	var x trial
	passed, tried := 0, 0
	for range *lawSeeds {
		for _, x.order = range []string{record.OrderConflict, record.OrderFree, record.OrderSerial} {
			for _, x.rules = range []string{record.SemanticsStrict, record.SemanticsCourse} {
				for _, x.fault = range []string{record.FaultPause, record.FaultKill, midflight} {
					x.seed++
					if testenv.Quick() && x.seed%4 != 1 { // these still have every order, both rules and every fault
						continue
					}
					tried++
					x.draw()
					var v judge.SetVerdict
					for _, x.deadline = range deadlines() {
						if v = x.judged(t); v.Verdict == judge.Fail {
							t.Error(x.report(v))
						}
					}
					if v.Verdict == judge.Pass {
						passed++
					}
				}
			}
		}
	}
	if t.Logf("%d of %d sets pass with the longest deadline", passed, tried); passed < tried*2/3 {
		t.Error("too many are unknown")
	}
}

func TestABankThatGetsNoNearerFails(t *testing.T) {
	const never = 30 * time.Minute
	ordinary := []string{"(1, 4, 1)", "LF(c1)", "(1, 4, 2)", "R(c1.leader)", "(1, 4, 3)"}
	interrupted := []string{"(1, 4, 1)", "Kill(c1.leader)", "Wait(idle)", "(1, 4, 2)", "R(n1)", "R(n2)", "R(n3)", "(1, 4, 3)"}
	sets := [][]string{ordinary, interrupted}
	if testenv.Quick() {
		sets = sets[:1]
	}
	for _, p := range []pace{{}, {election: never}, {catchUp: never}, {finish: never}, {stall: never, vote: time.Second}} {
		for _, commands := range sets {
			x := trial{rules: record.SemanticsCourse, commands: commands, pace: p}
			want := judge.Fail
			if p == (pace{}) {
				want = judge.Pass
			}
			if v := x.judged(t); v.Verdict != want {
				t.Error(x.report(v))
			}
		}
	}
}

func TestAWaitThatReachesItsUpperLimitLeavesTheSetUnknown(t *testing.T) {
	testenv.Long(t)
	x := trial{commands: []string{"F(c1.follower1)"}, pace: pace{catchUp: 30 * time.Second}}
	for range 20 {
		x.commands = append(x.commands, "(1, 2, 2)", "(2, 1, 1)")
	}
	x.commands = append(x.commands, "R(c1.follower1)")
	if v := x.judged(t); v.Verdict != judge.Unknown || !strings.Contains(x.report(v), "still made progress") {
		t.Error(x.report(v))
	}
}

func TestABankIsNotIdleWhileAMessageMayBeUnderWay(t *testing.T) {
	for late, want := range map[time.Duration]judge.Verdict{0: judge.Pass, 9 * time.Second: judge.Fail} {
		x := trial{commands: []string{"(1, 4, 1)"}, pace: pace{lateLock: late}, latency: 10 * time.Second}
		if v := x.judged(t); v.Verdict != want {
			t.Error(x.report(v))
		}
	}
}
