package laws

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

const droppedAmount = 4

// situations have a transfer, T, among faults. In each, the node that executes it keeps running, or the cluster serves
// again. All end while faults excuse some or all nodes.
var situations = []string{
	"P(c1.follower1 > *); T",
	"P(* > c1.follower1); T",
	"P(c1.follower1 | *); T",
	"P(c1.follower1 | c1.follower2); T",
	"P(c1.follower1 > c1.follower2); T; (3, 6, 1)",
	"P(c1.leader > c1.followers); T",
	"P(c1.followers > c1.leader); T",
	"P(c1.follower1 > *); T; H",
	"P(c1.follower1 > *); T; F(c1.follower2)",
	"P(c1.follower1 > *); T; F(c1.follower2); F(c1.follower1)",
	"P(c1.follower1 | c1.follower2); T; P(c1.leader | *)",
	"P(c1.follower1 | c1.follower2); T; F(c1.follower1); R(c1.follower1)",
	"T; P(n1 | n2 | n3)",
	"T; LF(c1)",
	"F(c1.follower1); T; F(c1.follower2)",
	"T; F(n1); F(n2); F(n3); R(n1); R(n2); R(n3)",
	"Kill(c1.follower1); T",
	"Kill(c1.follower1); T; Kill(c1.follower2)",
	"T; Kill(c1.leader)",
	"T; Restart(c1)",
	"P(c1.follower1 > *); Freeze(c1.follower1); T; Thaw(c1.follower1)",
	"Freeze(c1.follower1); T; Kill(c1.followers)",
	"Hold(c1.leader > c1.follower1); T; Drop; Kill(c1.followers)",
	"Hold(c1.leader > c1.follower1); T; Release",
}

func situationOf(text, transfer string) drawnSet {
	commands := strings.Split(text, "; ")
	commands[slices.Index(commands, "T")] = transfer
	return drawnSet{commands: commands}
}

func TestTheSituationsHaveEveryKindOfFault(t *testing.T) {
	seen := map[testset.Kind]bool{}
	for _, text := range situations {
		x := trial{sets: []drawnSet{situationOf(text, "(1, 2, 1)")}}
		for _, c := range x.plan(t).Sets[0].Commands {
			seen[c.Kind] = true
		}
	}
	for kind := range testset.Kind(100) {
		if faults.Does(kind, ^faults.Effect(0)) && !seen[kind] {
			t.Errorf("no situation has %s", kind)
		}
	}
}

// inSituation draws a trial whose second set is a situation, and the items whose change a wrong bank drops in it.
func inSituation(text string, seed uint64) (x *trial, drops map[int64]bool) {
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 3))}
	x = &trial{seed: seed, kept: seed%2 == 1, fault: oneOf(d, features["fault"]...), order: oneOf(d, features["order"]...)}
	x.rules = oneOf(d, setting.Lenient, setting.Lenient, setting.Strict)
	lenient := x.rules == setting.Lenient
	x.habits = habits{replays: d.coin(), hidesIndex: d.coin(), logsReads: d.coin(), lazy: lenient && d.coin(), oneWay: d.coin()}
	x.vote, x.latency = time.Second/3, oneOf(d, 0, time.Second/50)
	receiver := oneOf[int64](d, 2, 2, 5)
	if strings.Contains(text, "; Kill(c1.follower") { // a coordinator may be left with its own side undecided
		receiver = 2
	}
	x.sets = []drawnSet{
		{commands: []string{"(2, 1, 1)"}},
		situationOf(text, fmt.Sprintf("(1, %d, %d)", receiver, droppedAmount)),
		{commands: []string{"(1, 5, 1)"}},
	}
	return x, map[int64]bool{1: true, receiver: receiver == 2 || d.coin()}
}

// asIfHeld removes the problem that no message of the model bank passes the links. A hold that catches nothing is a hold.
func asIfHeld(records []record.Set) []record.Set {
	for i := range records {
		bypassed := func(p record.Problem) bool { return p.Reason == outcome.LinksBypassed }
		records[i].Problems = slices.DeleteFunc(records[i].Problems, bypassed)
	}
	return records
}

// A fault can excuse silence or lag. It never excuses a lost commit, which costs its own set and no later one.
func TestNoFaultExcusesALostCommit(t *testing.T) {
	testenv.Long(t)
	rounds := max(*lawSeeds, testenv.Seeds[uint64](t, 2))
	for i, text := range situations {
		for round := range rounds {
			t.Run(fmt.Sprint(text, " round ", round), func(t *testing.T) {
				x, drops := inSituation(text, uint64(i)+101*round)
				right := asIfHeld(x.run(t))
				aRightBankNeverFails(t, x, right)
				aLeaderNeverGoesBack(t, x, &right[1])

				x.before = func(_ int, b *modelBank) { b.drops = drops }
				wrong := asIfHeld(x.run(t))
				if v := judge.Judge(&wrong[1], nil); (v.Verdict == result.Fail) != (acknowledger(&wrong[1]) != "") {
					t.Error("a commit is dropped in ", x.report(v))
				}
				held := strings.Contains(text, "Hold") // the run has taken that set for one that went wrong
				creditUnseen := drops[5]               // the participant may have seemed to wait for the decision
				if v := judge.Judge(&wrong[2], nil); v.Verdict == result.Fail && !held && !creditUnseen {
					t.Error("the set before has paid for ", x.report(v))
				}
			})
		}
	}
}

// acknowledger returns the node that has answered T as committed, or "".
func acknowledger(set *record.Set) string {
	for _, c := range set.Calls {
		if c.Command.Amount == droppedAmount && c.Outcome == outcome.Committed {
			return c.Node
		}
	}
	return ""
}

// A leader that was never stopped does not end with the balances from before a transfer that it has acknowledged.
func aLeaderNeverGoesBack(t *testing.T, x *trial, set *record.Set) {
	at := slices.IndexFunc(set.Nodes, func(n record.Node) bool { return n.ID == acknowledger(set) })
	stopped := func(e record.Event) bool {
		return faults.Does(e.CommandKind(), faults.Switches) && slices.Contains(e.Nodes, acknowledger(set))
	}
	if at < 0 || slices.ContainsFunc(set.Events, stopped) {
		return
	}
	n := &set.Nodes[at]
	n.AppliedIndex = 0
	for item := range n.Balances {
		n.Balances[item] = set.StartBalance(item)
	}
	if v := judge.Judge(set, nil); v.Verdict != result.Fail {
		t.Errorf("%s goes back in %s", n.ID, x.report(v))
	}
}

// With kept balances, a node without a majority keeps what it has shown after the set before.
func TestANodeNeverGoesBackToAnEarlierSet(t *testing.T) {
	alone := drawnSet{[]string{"n1", "n4", "n5", "n6"}, []string{"(4, 5, 1)"}}
	for forgotten, want := range []result.Verdict{result.Pass, result.Fail, result.Fail} {
		x := &trial{kept: true, rules: setting.Lenient, sets: append(oneSet("(1, 2, 3)", "(2, 3, 1)"), alone, alone)}
		x.before = func(set int, b *modelBank) {
			if set == 3 {
				defer b.enter()()
				b.nodes["n1"].applied -= forgotten
			}
		}
		if v := judge.Judge(&x.run(t)[2], nil); v.Verdict != want {
			t.Errorf("n1 forgets %d entries in %s", forgotten, x.report(v))
		}
	}
}
