package runner

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// A node that comes back with the next set and catches up only with the next transfer is not waited for
// until the waits time out, and is right as long as its cluster commits nothing.
func TestComesBackWithTheNextSet(t *testing.T) {
	b, r := bank(t, Options{Lenient: true, KeepState: true})
	b.Keep, b.Lazy = true, true
	without := []string{"n1", "n2", "n4", "n5", "n6"}
	sets := []testset.Set{
		{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1)}},
		{Number: 2, Live: without, Commands: []testset.Command{transfer(2, 1, 2, 3)}},
		{Number: 3, Commands: []testset.Command{transfer(3, 1, 2, 99), transfer(4, 51, 52, 1)}},
		{Number: 4, Commands: []testset.Command{transfer(5, 1, 2, 99)}},
		{Number: 5, Commands: []testset.Command{transfer(6, 1, 2, 2)}},
	}
	behind := map[string]map[int64]int64{"n3": {1: 9, 2: 11}}
	none := map[string]map[int64]int64{}
	for i, want := range []map[string]map[int64]int64{nil, none, behind, behind, behind} {
		res := run(t, r, sets[i])
		res.Semantics = setting.Lenient
		if d := cmp.Diff(want, res.Outdated); d != "" {
			t.Errorf("set %d: outdated (-want +got):\n%s", i+1, d)
		}
		if v := judge.Set(&res, nil); v.Verdict != result.Pass || len(res.Problems) > 0 {
			t.Errorf("set %d: %s, problems %v", i+1, v.Verdict, res.Problems)
		}
		if held := res.Nodes[2].Balances[1]; held != []int64{9, 9, 9, 9, 4}[i] {
			t.Errorf("set %d: item 1 is %d on n3", i+1, held)
		}
	}
}

// Clients send the first command of a cluster to its contact node, whatever was read before.
func TestContacts(t *testing.T) {
	b, r := bank(t, Options{Lenient: true, KeepState: true})
	run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	before := b.Requests("n3")
	res := run(t, r, testset.Set{Number: 2, Contacts: []string{"n3", "n5"}, Commands: []testset.Command{transfer(2, 1, 2, 1), transfer(3, 1, 2, 1)}})
	if asked := b.Requests("n3") - before; asked != 1 {
		t.Errorf("n3 got %d requests, want 1: it names the leader", asked)
	}
	if c := &res.Calls[0]; c.Outcome != outcome.Committed || c.Attempts != 2 || c.Node != "n1" {
		t.Errorf("%+v", c.Reply)
	}
	if !slices.ContainsFunc(res.Events, func(e record.Event) bool { return strings.Contains(e.Text, "contact nodes n3 n5 first") }) {
		t.Errorf("events %+v", res.Events)
	}
}

// With kept balances, too, a node that is down for a whole set must not have its transfers.
func TestDownWithKeptState(t *testing.T) {
	b, r := bank(t, Options{KeepState: true})
	b.Keep = true
	run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	res := run(t, r, testset.Set{Number: 2, Live: []string{"n1", "n2", "n4", "n5", "n6"}, Commands: []testset.Command{transfer(2, 1, 3, 3)}})
	if d := cmp.Diff(map[int64]int64{1: 9, 3: 10}, res.Down["n3"]); d != "" {
		t.Errorf("n3 (-want +got):\n%s", d)
	}
	if v := judge.Set(&res, nil); v.Verdict != result.Pass {
		t.Errorf("as it ran: %s", v.Verdict)
	}
	res.Nodes[2].Balances = res.Nodes[0].Balances
	if v := judge.Set(&res, nil); v.Verdict != result.Fail {
		t.Errorf("with the balances of n1 on n3: %s", v.Verdict)
	}
}

// A replica that went wrong in an earlier set costs only the sets that name the item again.
func TestDisputedItemCountsOnce(t *testing.T) {
	b, r := bank(t, Options{Lenient: true, KeepState: true})
	b.Keep = true
	first := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1), transfer(2, 3, 4, 1)}})
	first.Nodes[2].Balances[1], first.Nodes[2].Balances[3] = 77, 77
	r.keptBalances.endSet(&first)
	res := run(t, r, testset.Set{Number: 2, Commands: []testset.Command{transfer(3, 3, 4, 1)}})
	res.Semantics = setting.Lenient
	right := res.Nodes[2].Balances
	for item, want := range map[int64]result.Verdict{1: result.Pass, 2: result.Fail, 3: result.Fail} {
		res.Nodes[2].Balances = maps.Clone(right)
		res.Nodes[2].Balances[item] = 77
		if v := judge.Set(&res, nil); v.Verdict != want {
			t.Errorf("item %d is wrong on n3, and %v were before: %s, want %s", item, res.Disputed, v.Verdict, want)
		}
	}
}
