package regrade

import (
	"compress/gzip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// testdata/corpus has the histories of runs by 0.9.0: of the reference server, and of examples/node-bank with the bug or
// variation in the file's name. The sets end under every kind of fault. Those of "cross" have a cross-shard transfer under
// cuts. A change of the rules that changes a letter here needs a reason.
var corpus = map[string]string{
	"right":          "ppppppppppppppp",
	"forwards":       "ppppppppppppppp",
	"server-kept":    "ppppppppppppppp",
	"says-committed": "fffffffffffffff",
	// In two sets the node fails while a cut still lets it lag.
	"last-nodes-apply-nothing": "ffffppf",
	"cross-server":             "pppppp",
	// In the first two sets this bank aborts the transfer.
	"cross-forgets-receiver": "ppffff",
	"cross-forgets-sender":   "ppffff",
}

func readCorpus(t *testing.T, name string) []record.Set {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", "corpus", name+".jsonl.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	history, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	run, err := record.Read(history)
	if err != nil {
		t.Fatal(err)
	}
	return run.Sets
}

func TestStoredRunsKeepTheirVerdicts(t *testing.T) {
	for name, want := range corpus {
		got := ""
		for _, set := range readCorpus(t, name) {
			got += string(judge.Judge(&set, nil).Verdict[:1])
		}
		if got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// The changes are to a right run that ends under P(c1.follower1 > *), in which item 1 goes from 10 to 9.
func TestWhatACutInOneDirectionExcuses(t *testing.T) {
	follower := func(set *record.Set) *record.Node {
		return &set.Nodes[slices.IndexFunc(set.Nodes, func(n record.Node) bool { return !n.Ready })]
	}
	lags := func(set *record.Set) {
		n := follower(set)
		n.Balances, n.AppliedIndex = nil, 1
	}
	servesAndLags := func(value int64) func(*record.Set) {
		return func(set *record.Set) {
			read := testset.Command{Line: 99, Kind: testset.Read, Item: 1, Level: testset.Eventual}
			reply := outcome.Reply{Outcome: outcome.Value, Value: value, Node: follower(set).ID}
			set.Set.Commands = append(set.Set.Commands, read)
			set.Calls = append(set.Calls, record.Call{Command: read, Reply: reply, Kind: "read", Batch: 2, Start: set.Ended, End: set.Ended})
			lags(set)
		}
	}
	forwardsAndLags := func(set *record.Set) {
		for i := range set.Calls {
			set.Calls[i].Node = follower(set).ID
		}
		lags(set)
	}
	for name, c := range map[string]struct {
		change  func(*record.Set)
		failure string
	}{
		"a follower lags":                        {lags, ""},
		"it has forwarded the transfers":         {forwardsAndLags, ""},
		"it has served the old balance":          {servesAndLags(10), ""},
		"it has served the new balance":          {servesAndLags(9), "has itself served"},
		"it says that it has applied everything": {func(set *record.Set) { follower(set).Balances = nil }, "applied index"},
		"a read at the end is stale":             {func(set *record.Set) { set.Audit[0].Value = 10 }, "returned 10"},
	} {
		set := &readCorpus(t, "right")[4]
		c.change(set)
		failures := ""
		for _, check := range judge.Judge(set, nil).Checks {
			if check.Verdict != result.Pass {
				failures += check.Message
			}
		}
		if (failures == "") != (c.failure == "") || !strings.Contains(failures, c.failure) {
			t.Errorf("%s: %q, want %q", name, failures, c.failure)
		}
	}
}

// The set ends under a cut, so no single node must have the credit.
func TestAStoredLossIsPrintedWithItsStatement(t *testing.T) {
	sets := readCorpus(t, "cross-forgets-receiver")[2:3]
	var out strings.Builder
	err := Print(&out, []*Regrade{{Run: &record.Run{Sets: sets}, Verdicts: judge.Run(sets, nil)}})
	if err != nil || !strings.Contains(out.String(), "\nItem 4501 is 10 on n4 n5 n6, expected 12. Its history:\n") {
		t.Errorf("%v:\n%s", err, &out)
	}
}
