package judge

import (
	"maps"
	"slices"
	"testing"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// endingWith gives the nodes of c1 other final balances.
func endingWith(set *record.Set, balances map[int64]int64) *record.Set {
	for _, id := range []string{"n1", "n2", "n3"} {
		maps.Copy(node(set, id).Balances, balances)
	}
	return set
}

func TestACauseSaysOnlyWhatWasSeen(t *testing.T) {
	for name, tc := range map[string]struct {
		set             func() *record.Set
		title, evidence string
	}{
		"a transfer that was read, and is lost later": {
			func() *record.Set {
				set := interrupted(t, "n7", outcome.Committed, 10, 10)
				set.Calls[1].Outcome, set.Calls[1].Value = outcome.Value, 11
				return set
			},
			"a committed transfer is missing from the balances", "committed, but item 1 is 10 on n1 n2 n3, want 9",
		},
		"a lost transfer that another lost one has funded": {
			func() *record.Set {
				set := scene(t, `1,"(1, 2, 5); (1, 2, 2); (2, 3, 16)"`, "committed", "committed", "committed")
				return endingWith(set, map[int64]int64{1: 10, 2: 10, 3: 10})
			},
			lost.title, "committed, but item 1 is 10 on n1 n2 n3, want 3, because of several transfers",
		},
		"a commit without the money": {
			func() *record.Set {
				return endingWith(scene(t, `1,"(1, 2, 11)"`, "committed"), map[int64]int64{1: 10, 2: 10})
			},
			"a transfer that the sender cannot pay is answered as committed", "committed, but item 1 had only 10",
		},
		"a credit to another item": {
			func() *record.Set {
				return endingWith(scene(t, `1,"(1, 2, 3)"`, "committed"), map[int64]int64{2: 10, 3: 13})
			},
			wrongItem.title, "item 3 is 13 on n1 n2 n3, want 10",
		},
		"a debit without an abort": {
			func() *record.Set {
				return endingWith(scene(t, `1,"(1, 2, 11)"`, "insufficient_funds"), map[int64]int64{1: -1})
			},
			"the sender pays for a transfer that did not commit", "insufficient funds, but item 1 is -1 on n1 n2 n3, want 10",
		},
		"a lock that is released late": {
			func() *record.Set {
				set := scene(t, `1,"(1, 11, 1); (2, 12, 1); (1, 2, 1); (1, 2, 2)"`, "committed", "committed", "aborted", "committed")
				set.Calls[2].Message = "locked"
				return set
			},
			"a command fails at a lock that should be free",
			"aborted, but item 1 had 9, all nodes were live and no other transfer used these items meanwhile",
		},
		"a commit while all nodes are live, but apart": {
			func() *record.Set {
				set := scene(t, `1,"(1, 2, 3)"`, "committed")
				file, err := testset.Parse("t.csv", []byte(`1,"P(n1 | n2 | n3); (1, 2, 3)"`))
				if err != nil || len(file.Check(&file.Sets[0], set.Topology)) > 0 {
					t.Fatal("the set is invalid: ", err)
				}
				set.Set, set.QuorumAtEnd = file.Sets[0], []string{"c2", "c3"}
				return set
			},
			noMajority.title, "committed, but a partition leaves c1 without a majority",
		},
	} {
		v := Judge(tc.set(), nil)
		if len(v.Causes) == 0 || v.Causes[0].Title != tc.title || v.Causes[0].Evidence != tc.evidence {
			t.Errorf("%s: %+v", name, v.Causes)
		}
	}
}

func TestATitleCountsOnlyTheSetsThatHaveIt(t *testing.T) {
	var verdicts []SetVerdict
	for i, title := range []string{"after an abort", "after a commit", "after a commit"} {
		verdicts = append(verdicts, SetVerdict{Set: i + 1, Causes: []Cause{{Name: locked.name, Title: title}}})
	}
	if got := OfRun(verdicts); len(got) != 2 || got[0].Title != "after a commit" || !slices.Equal(got[0].Sets, []int{2, 3}) {
		t.Errorf("%+v", got)
	}
}
