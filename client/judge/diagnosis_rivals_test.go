package judge_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// losingCredits returns a set of random transfers on a bank that pays no eleventh receiver, and the lines of these.
func losingCredits(t *testing.T, seed uint64, commands int, items int64) (*record.Set, map[int]bool) {
	top, err := topology.Uniform(1, 1, items, 10)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(seed, 0))
	set := &record.Set{
		Topology: top, Order: setting.Conflict,
		Live: []string{"n1"}, LiveAtEnd: []string{"n1"}, QuorumAtEnd: []string{"c1"},
	}
	balances, lost := map[int64]int64{}, map[int]bool{}
	for i := range commands {
		from := random.Int64N(items)
		to := (from + 1 + random.Int64N(items-1)) % items
		c := testset.Command{Line: i + 1, Kind: testset.Transfer, From: from + 1, To: to + 1, Amount: 1 + random.Int64N(5)}
		call := record.Call{Command: c, Kind: "intra", Batch: 1, Start: time.Duration(2 * i), End: time.Duration(2*i + 1)}
		call.Outcome = outcome.InsufficientFunds
		if set.BalanceIn(balances, c.From) >= c.Amount {
			call.Outcome, lost[c.Line] = outcome.Committed, i%11 == 0
			balances[c.From] = set.BalanceIn(balances, c.From) - c.Amount
			if !lost[c.Line] {
				balances[c.To] = set.BalanceIn(balances, c.To) + c.Amount
			}
		}
		set.Calls, set.Set.Commands = append(set.Calls, call), append(set.Set.Commands, c)
	}
	set.Nodes = []record.Node{{ID: "n1", Cluster: "c1", Live: true, Reachable: true, Balances: balances}}
	return set, lost
}

func TestLostCreditsOfBusyItemsGetNoOtherName(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(4) {
		set, lost := losingCredits(t, seed, 400, 10)
		v := judge.Judge(set, nil)
		for _, cause := range v.Causes {
			if cause.Name != "wrong-balance" && cause.Name != "not-credited" {
				t.Errorf("seed %d: %s: %s", seed, cause.Name, cause.Evidence)
			}
		}
		for _, mark := range v.Statements[0].Marks {
			if !lost[mark.Line] {
				t.Errorf("seed %d: line %d is marked, and was right", seed, mark.Line)
			}
		}
	}
}

func TestLostCreditsOfQuietItemsAreNamed(t *testing.T) {
	set, _ := losingCredits(t, 1, 400, 2000)
	if causes := judge.Judge(set, nil).Causes; len(causes) != 1 || causes[0].Name != "not-credited" {
		t.Errorf("%+v", causes)
	}
}
