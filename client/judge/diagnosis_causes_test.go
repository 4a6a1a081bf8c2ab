package judge_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// named reports whether a name is right. In some sets the record leaves open how it came
// that a transfer was applied twice; and without a check of the sender's balance, a transfer
// that must fail for want of money may fail for another reason. A replica that applies nothing
// and recovers once does not catch up either.
func named(name, mistake string) bool {
	return name == mistake || strings.HasPrefix(mistake, "applied-twice") && strings.HasPrefix(name, "applied-twice") ||
		mistake == "overdraft" && name == "wrong-outcome" || mistake == "replica-left-out" && name == "no-catch-up"
}

// Whatever the set, the first cause is the mistake of the bank.
func TestPlantedMistakes(t *testing.T) {
	testenv.Long(t)
	file, top := judgetest.Course(t)
	for k, mistake := range []string{
		"", "not-paid-back", "credited-although-failed", "executed-although-failed", "applied-twice", "applied-twice-after-recovery",
		"acknowledged-and-lost", "swapped", "not-credited", "not-debited", "replica-left-out", "no-catch-up", "state-lost", "commit-without-majority",
		"stale-read-after-leader-change", "read-of-uncommitted", "not-reset", "wrong-initial-balance", "first-node-asked", "lock-not-released",
		"overdraft", "refuses-whole-balance", "no-new-leader",
	} {
		t.Run(mistake, func(t *testing.T) {
			found := 0
			earlier := map[int64]int64{}
			for i := range file.Sets {
				set := &file.Sets[i]
				b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{mistake}, Fault: "pause"}
				r := b.Run(set, earlier)
				if mistake == "not-reset" {
					for _, n := range r.Nodes {
						maps.Copy(earlier, n.Balances)
					}
				}
				r.Semantics = []string{"strict", "course"}[(i+k)%2]
				v := judge.Judge(r, nil)
				if v.Verdict == result.Pass {
					continue
				}
				found++
				proved(t, r, &v)
				if len(v.Causes) == 0 || !named(v.Causes[0].Name, mistake) && !slices.Contains(v.Causes[0].Suspects, mistake) || len(v.Causes) > diagnosis.MaxCauses {
					t.Errorf("set %d, %s:%s", set.Number, r.Semantics, judgetest.Shown(&v))
				}
			}
			if (found > 0) != (mistake != "") {
				t.Errorf("%d sets failed", found)
			}
		})
	}
}

// A bank that says only "failed" has the same causes as one that gives reasons.
func TestFailedWithoutReason(t *testing.T) {
	file, top := judgetest.Course(t)
	for _, mistake := range []string{"first-node-asked", "no-new-leader", "commit-without-majority", "refuses-whole-balance"} {
		found := 0
		for i := range file.Sets {
			b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{mistake}, Fault: "pause"}
			r := b.Run(&file.Sets[i], nil)
			r.Semantics = "course"
			for k := range r.Calls {
				if c := &r.Calls[k]; c.Kind != "read" && c.Outcome.WithoutEffect() {
					c.Outcome = outcome.Failed
				}
			}
			v := judge.Judge(r, nil)
			if v.Verdict == result.Pass {
				continue
			}
			found++
			proved(t, r, &v)
			// If the only transfer that fails moves a whole balance, that is one of two suspects.
			if len(v.Causes) == 0 || v.Causes[0].Name != mistake && !slices.Contains(v.Causes[0].Suspects, mistake) {
				t.Errorf("%s, set %d:%s", mistake, file.Sets[i].Number, judgetest.Shown(&v))
			}
		}
		if found == 0 {
			t.Errorf("%s: no set failed", mistake)
		}
	}
}

// A live node that does not even answer Status is named, and not what it left undone.
func TestHangingNode(t *testing.T) {
	file, top := judgetest.Course(t)
	b := &judgetest.Bank{T: t, Top: top, Fault: "pause"}
	r := b.Run(&file.Sets[2], nil)
	r.Semantics = "course"
	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.ID == "n4" {
			*n = record.Node{ID: n.ID, Cluster: n.Cluster, Live: true, Err: "Status: no answer in time"}
		}
	}
	r.Problems = []record.Problem{{Kind: record.NoState, Reason: outcome.NoStatus, Nodes: []string{"n4"}, Text: "node n4: Status: no answer in time"}}
	v := judge.Judge(r, nil)
	if v.Verdict == result.Pass || len(v.Causes) != 1 || v.Causes[0].Name != "node-hangs" {
		t.Errorf("%s:%s", v.Verdict, judgetest.Shown(&v))
	}
}

// Without a majority "unknown" is an honest answer. It explains no other check, and an item
// that cannot be read at the end is named with the reason that the nodes gave.
func TestUnknownWithoutMajority(t *testing.T) {
	file, top := judgetest.Course(t)
	for message, want := range map[string]string{
		"n1 n2 n3 could not serve the request (item is locked)": "lock-not-released",
		"no answer from n1 for 2.0 s":                           "reads-unanswered",
	} {
		b := &judgetest.Bank{T: t, Top: top, Fault: "pause"}
		r := b.Run(&file.Sets[3], nil)
		r.Semantics = "course"
		for i := range r.Calls {
			if r.Calls[i].Outcome == outcome.Aborted {
				r.Calls[i].Outcome = outcome.Unknown
			}
		}
		if v := judge.Judge(r, nil); v.Verdict != result.Pass {
			t.Fatalf("%s: %+v", v.Verdict, v.Checks)
		}
		r.Audit = []record.AuditRead{{Item: 1001, Outcome: outcome.Unavailable, Message: message}}
		v := judge.Judge(r, nil)
		if len(v.Causes) != 1 || v.Causes[0].Name != want || v.Causes[0].Evidence != "item 1001 cannot be read at the end: "+message {
			t.Errorf("want %s:%s", want, judgetest.Shown(&v))
		}
	}
}

// In a large set a mistake is named by what explains most, without a search for every
// transfer.
func TestLargeSet(t *testing.T) {
	testenv.Long(t)
	top := topology.Default()
	set := testset.Set{Number: 1}
	for i := range int64(diagnosis.ManyCalls + 1000) {
		c := testset.Command{Line: int(i) + 1, Kind: testset.Transfer, From: 1 + i*7%2900, To: 1 + (i*11+3)%2900, Amount: 1 + i%3}
		if i%5 == 0 {
			c.To += 3000
		}
		if c.From == c.To {
			c.To++
		}
		c.Text = fmt.Sprintf("(%d, %d, %d)", c.From, c.To, c.Amount)
		set.Commands = append(set.Commands, c)
	}
	for _, mistake := range []string{"applied-twice", "swapped", "acknowledged-and-lost", "not-credited", "replica-left-out", "wrong-initial-balance"} {
		t.Run(mistake, func(t *testing.T) {
			b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{mistake}, Fault: "pause"}
			r := b.Run(&set, nil)
			v := judge.Judge(r, nil)
			proved(t, r, &v)
			if len(v.Causes) == 0 || v.Causes[0].Name != mistake || len(v.Causes) > diagnosis.MaxCauses {
				t.Error(judgetest.Shown(&v))
			}
		})
	}
}
