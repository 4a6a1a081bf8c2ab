package record

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// keptRun returns sets on one bank whose replicas now and then differ, lose items or do not answer.
func keptRun(t *testing.T, random *rand.Rand) *Run {
	top, err := topology.Uniform(2, 3, 600, 10)
	if err != nil {
		t.Fatal(err)
	}
	run, balances := &Run{Topology: top}, map[int64]int64{}
	for number := range 25 {
		set := Set{Set: testset.Set{Number: number}, Topology: top, StartBalances: maps.Clone(balances)}
		for range 15 {
			c := testset.Command{Kind: testset.Transfer, From: 1 + random.Int64N(600), To: 1 + random.Int64N(600), Amount: 1}
			balances[c.From] = set.BalanceIn(balances, c.From) - 1
			balances[c.To] = set.BalanceIn(balances, c.To) + 1
			set.Set.Commands = append(set.Set.Commands, c)
		}
		for c, cluster := range top.Clusters {
			for _, n := range cluster.Nodes {
				own := maps.Clone(balances)
				maps.DeleteFunc(own, func(item, _ int64) bool { home, _ := top.Items.Cluster(item); return home != c })
				switch item := 1 + random.Int64N(600); random.IntN(8) {
				case 0:
					own[item] = 77
				case 1:
					delete(own, item)
				case 2:
					own = nil
				}
				set.Nodes = append(set.Nodes, Node{ID: n.ID, Cluster: cluster.ID, Balances: own})
			}
		}
		run.Sets = append(run.Sets, set)
	}
	return run
}

func TestAbridgedSetsAreSmallAndComeBackWhole(t *testing.T) {
	for seed := range uint64(10) {
		whole := keptRun(t, rand.New(rand.NewPCG(seed, 0)))
		short, known := &Run{Topology: whole.Topology}, ledger{}
		for i := range whole.Sets {
			short.Sets = append(short.Sets, whole.Sets[i].Abridged(known, nil))
			short.Sets[i].Enter(known)
		}
		if n := len(short.Sets[24].StartBalances); n > 60 {
			t.Errorf("seed %d: the last set lists %d of %d inherited balances", seed, n, len(whole.Sets[24].StartBalances))
		}
		read, err := Read(strings.NewReader(written(t, short)))
		if err != nil {
			t.Fatal(err)
		}
		for i := range whole.Sets {
			want, got := &whole.Sets[i], &read.Sets[i]
			for item := int64(1); item <= 600; item++ {
				same := func(a, b Node) bool { return want.BalanceIn(a.Balances, item) == got.BalanceIn(b.Balances, item) }
				if want.StartBalance(item) != got.StartBalance(item) || !slices.EqualFunc(want.Nodes, got.Nodes, same) {
					t.Fatalf("seed %d: item %d of set %d has changed", seed, item, i)
				}
			}
		}
	}
}

// A row of another expected file may name an item that the record has left out.
func TestItemsArePutBackForNewRows(t *testing.T) {
	whole := keptRun(t, rand.New(rand.NewPCG(1, 0)))
	var rows []testset.Expectation
	for item := int64(1); item <= 600; item += 7 {
		rows = append(rows, testset.Expectation{AllSets: true, Item: item})
	}
	abridge := func(rows []testset.Expectation) *Run {
		short, known := &Run{}, ledger{}
		for i := range whole.Sets {
			short.Sets = append(short.Sets, whole.Sets[i].Abridged(known, rows))
			short.Sets[i].Enter(known)
		}
		return short
	}

	want, got := abridge(rows), abridge(nil)
	got.PutBackFor(rows)
	for i := range want.Sets {
		want, got := &want.Sets[i], &got.Sets[i]
		for _, row := range rows {
			same := func(a, b Node) bool {
				return want.BalanceIn(a.Balances, row.Item) == got.BalanceIn(b.Balances, row.Item)
			}
			if want.StartBalance(row.Item) != got.StartBalance(row.Item) || !slices.EqualFunc(want.Nodes, got.Nodes, same) {
				t.Fatalf("item %d of set %d differs", row.Item, i)
			}
		}
		if want.OmittedGain[0] != got.OmittedGain[0] || want.OmittedGain[1] != got.OmittedGain[1] {
			t.Fatalf("set %d omits %v, want %v", i, got.OmittedGain, want.OmittedGain)
		}
	}
}

func TestOpenTransactionsStayInTheLog(t *testing.T) {
	set := Set{Nodes: []Node{
		{ID: "long", EarlierIndex: 200, AppliedIndex: 300, Log: []LogRow{{Index: 301}}},
		{ID: "short", AppliedIndex: 9, Log: []LogRow{{Index: 9}}},
	}}
	if got := set.SettledLogs(); got["long"] != 300 || got["short"] != 0 {
		t.Errorf("at rest: %v", got)
	}
	set.Nodes[1].Prepared = 1
	if got := set.SettledLogs(); got["long"] != 200 {
		t.Errorf("with a prepared transfer: %v", got)
	}
}
