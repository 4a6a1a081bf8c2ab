package onconsole

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

func TestASearchThatRanOutIsUnknown(t *testing.T) {
	v := &Evidence{Set: &record.Set{}, Index: &indexed.Index{}}
	if open := searchGaveUp(v, &Solution{OutOfSteps: []*witness.Problem{{}}}); open.Verdict != result.Unknown {
		t.Errorf("a search that ran out gives %+v", open)
	}
}

// setWithImpossibleRead has right final balances, a right read, and a read of a balance which item 1 never had.
func setWithImpossibleRead(t *testing.T) *record.Set {
	t.Helper()
	const csv = `1,"(1, 2, 1)",
,"(1, 3, 2)",
,"(1)",
,"(1)",`
	set := consoleSet(t, csv, map[int64]int64{1: 7, 2: 11, 3: 12})
	set.Console.Answers = []record.Answer{
		{Command: 2, Outcome: outcome.Value, Value: 8},
		{Command: 3, Outcome: outcome.Value, Value: 4},
	}
	return set
}

// consoleSet returns the record of a set after which all nodes of the first cluster have printed the same balances.
func consoleSet(t *testing.T, csv string, balances map[int64]int64) *record.Set {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(csv))
	if err != nil {
		t.Fatal(err)
	}

	set := &record.Set{
		Set: file.Sets[0], Topology: topology.Default(), Order: setting.Free, Semantics: setting.Lenient,
		Console: &record.Console{},
	}
	for _, item := range slices.Sorted(maps.Keys(balances)) {
		for _, node := range []string{"n1", "n2", "n3"} {
			printed := record.Printed{Node: node, Item: item, Balance: balances[item]}
			set.Console.Balances = append(set.Console.Balances, printed)
		}
	}
	return set
}

func TestARightReadIsNotBlamedWhenTheSearchForAReasonRunsOut(t *testing.T) {
	ev, err := gatherAndSolve(setWithImpossibleRead(t), withSteps(probeSteps))
	if err != nil || len(ev.Best.Refuted) != 1 {
		t.Fatalf("%v, %+v", err, ev)
	}

	for budget, want := range map[int]string{
		RefutationSteps: "(1) returned 4, which no execution with these balances gives",
		0:               "no execution gives all that was printed for item 1, 2, 3",
	} {
		reason := ev.RefutationOf(ev.Best.Refuted[0], &budget).findReason()
		if reason.Verdict != result.Fail || reason.Message.String() != want {
			t.Errorf("%s with %q, want a failure with %q", reason.Verdict, reason.Message, want)
		}
	}
}

func TestASearchThatRunsOutMakesNoTransferCertain(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	compared := 0

	for range 200 {
		// The bank leaves out some of eight transfers between three items.
		var rows []string
		balances := map[int64]int64{1: 10, 2: 10, 3: 10}
		for range 8 {
			from, amount := 1+random.Int64N(3), 1+random.Int64N(4)
			to := 1 + (from+random.Int64N(2))%3
			rows = append(rows, fmt.Sprintf(`,"(%d, %d, %d)",`, from, to, amount))
			if random.IntN(2) == 0 && balances[from] >= amount {
				balances[from] -= amount
				balances[to] += amount
			}
		}
		set := consoleSet(t, "1"+strings.Join(rows, "\n"), balances)
		set.Rules.NoLockAborts = true

		ev, err := gatherAndSolve(set, withSteps(probeSteps))
		if err != nil {
			t.Fatal(err)
		}
		for _, group := range ev.Best.Refuted {
			hasty := ev.RefutationOf(group, new(0)).blameOmissions(group)
			thorough := ev.RefutationOf(group, new(RefutationSteps)).blameOmissions(group)
			if hasty == nil {
				continue
			}

			compared++
			if len(lists.Intersection(hasty.Transfers, thorough.Transfers)) < len(hasty.Transfers) {
				t.Errorf("%s: %v are called certain, but only %v are", rows, hasty.Transfers, thorough.Transfers)
			}
		}
	}
	if compared < 20 {
		t.Errorf("only %d sets were compared", compared)
	}
}

func TestAnOmissionIsNotCalledTheOnlyOneBeforeAllAreTried(t *testing.T) {
	const csv = `1,"(1, 2, 1)",
,"(1, 2, 1)",`
	set := consoleSet(t, csv, map[int64]int64{1: 9, 2: 11})
	set.Rules.NoLockAborts = true

	ev, err := gatherAndSolve(set, withSteps(probeSteps))
	if err != nil || len(ev.Best.Refuted) != 1 {
		t.Fatalf("%v, %+v", err, ev)
	}

	group := ev.Best.Refuted[0]
	enoughForOneTransfer := RefutationSteps/2 + 1
	if f := ev.RefutationOf(group, &enoughForOneTransfer).blameOneOmission(group); f != nil {
		t.Errorf("either transfer may be the missing one, but the finding is %q", f.Message)
	}
}

func TestATransferFromAnUnknownBalanceIsNotCalledLocked(t *testing.T) {
	set := consoleSet(t, `1,"(1, 2, 1)",`, map[int64]int64{2: 10})
	set.Console.Open = []int64{1}

	ev, err := gatherAndSolve(set, withSteps(probeSteps))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := describeWitness(ev).Message.String(), labelNoStart+": line 1"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAViewShowsAnLFOfItsOwnCluster(t *testing.T) {
	const csv = "1,\"(1, 2, 1)\",\n,LF(c1),\n,LF(c2),\n,\"(3001, 3002, 1)\",\n"
	first, second := record.View{Cluster: "c1", Ballot: "2", Leader: "n2"}, record.View{Cluster: "c2", Ballot: "2", Leader: "n5"}
	again := record.View{Cluster: "c1", Ballot: "3", Leader: "n3"}
	for name, c := range map[string]struct {
		views    []record.View
		receiver int64
		notShown int
	}{
		"one in each":               {[]record.View{first, second}, 11, 0},
		"a leader follows itself":   {[]record.View{{Cluster: "c1", Ballot: "1", Leader: "n1"}, {Cluster: "c1", Ballot: "2", Leader: "n1"}, second}, 11, 1},
		"two in one":                {[]record.View{first, again}, 11, 1},
		"they name no cluster":      {[]record.View{{Ballot: "1"}, {Ballot: "2"}, {Ballot: "3"}}, 11, 0},
		"none":                      {nil, 11, 2},
		"none, and a wrong balance": {nil, 12, 2},
	} {
		set := consoleSet(t, csv, map[int64]int64{1: 9, 2: c.receiver, 3001: 9, 3002: 11})
		set.Views, set.Semantics = c.views, setting.Lenient
		ev, _ := Check(set)
		if got := countStopsWithoutTrace(ev, leaderStopsThatMatter(ev)); got != c.notShown {
			t.Errorf("%s: %d are not shown, want %d", name, got, c.notShown)
		}
	}
}

func TestElectionsThatNoFaultExplains(t *testing.T) {
	views := []record.View{{Cluster: "c1", Ballot: "1", Leader: "n2"}, {Cluster: "c1", Ballot: "2", Leader: "n1"}}
	for commands, want := range map[string]*result.Elections{
		"":           {Spare: 2, WithoutFaults: true},
		",LF(c1),\n": {Spare: 1},
		",F(n3),\n":  nil,
	} {
		set := consoleSet(t, "1,\"(1, 2, 1)\",\n"+commands, map[int64]int64{1: 9, 2: 11})
		set.Views, set.Semantics = views, setting.Lenient
		ev, _ := Check(set)
		if got := ev.Elections(); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, want %+v", commands, got, want)
		}
	}
}
