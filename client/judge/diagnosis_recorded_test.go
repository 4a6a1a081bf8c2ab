package judge_test

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// The files of testdata are histories of examples/node-bank with a bug. The name of each
// begins with the cause that has to be found first in every set that failed.
func TestRecordedRuns(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.jsonl")
	if err != nil || len(paths) == 0 {
		t.Fatalf("%d histories: %v", len(paths), err)
	}
	for _, path := range paths {
		want, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(path), ".jsonl"), ".")
		t.Run(want, func(t *testing.T) {
			run := judgetest.Recorded(t, path)
			failed := 0
			for i := range run.Sets {
				set := &run.Sets[i]
				set.Semantics = "course"
				v := judge.Judge(set, nil)
				if v.Verdict == result.Pass {
					continue
				}
				failed++
				proved(t, set, &v)
				if len(v.Causes) == 0 || v.Causes[0].Name != want && !slices.Contains(v.Causes[0].Suspects, want) || len(v.Causes) > diagnosis.MaxCauses {
					t.Errorf("set %d:%s", set.Set.Number, judgetest.Shown(&v))
				}
			}
			if failed == 0 {
				t.Error("no set failed")
			}
		})
	}
}

// Whatever is missing or wrong in a record, the causes are few and refer to checks that did
// not pass, each to its own.
func TestDamagedRecords(t *testing.T) {
	testenv.Long(t)
	paths, err := filepath.Glob("testdata/*.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	for _, path := range paths {
		for range 25 {
			run := judgetest.Recorded(t, path)
			for i := range run.Sets {
				set := &run.Sets[i]
				for range 1 + r.IntN(4) {
					damage(r, set)
				}
				v := judge.Judge(set, nil)
				seen := map[int]bool{}
				for _, c := range v.Causes {
					if c.Name == "" || c.Title == "" || len(c.Checks) == 0 {
						t.Errorf("%s: a cause without name, title or checks: %+v", path, c)
					}
					for _, k := range c.Checks {
						if seen[k] || v.Checks[k].Verdict == result.Pass {
							t.Errorf("%s: %s refers to check %d, which passed or belongs to another cause", path, c.Name, k)
						}
						seen[k] = true
					}
				}
				if len(v.Causes) > diagnosis.MaxCauses || (len(v.Causes) > 0) != (v.Verdict != result.Pass) {
					t.Errorf("%s: %s with %d causes", path, v.Verdict, len(v.Causes))
				}
			}
		}
	}
}

// damage changes one thing in a record.
func damage(r *rand.Rand, set *record.Set) {
	node, call := &set.Nodes[r.IntN(len(set.Nodes))], &set.Calls[r.IntN(len(set.Calls))]
	switch r.IntN(13) {
	case 0:
		call.Outcome = outcome.All[r.IntN(len(outcome.All))]
	case 1:
		call.Value += int64(r.IntN(9)) - 4
	case 2:
		node.Reachable, node.Balances = false, nil
	case 3:
		node.Err = "Database: not implemented by this node"
	case 4:
		for item := range node.Balances {
			node.Balances[item] += int64(r.IntN(5)) - 2
		}
	case 5:
		set.Nodes = slices.Delete(set.Nodes, 0, 1+r.IntN(3))
	case 6:
		set.Events = nil
	case 7:
		set.Live = nil
	case 8:
		set.Order = setting.Free
	case 9:
		set.StartBalances = map[int64]int64{1001: 7}
	case 10:
		set.Audit = nil
	case 11:
		set.Crashed = map[string]string{node.ID: "signal: killed"}
	case 12:
		set.Fault, call.Node, call.Resolved = setting.Kill, "n99", true
	}
}

// A coordinator in c3 is stuck, so the runner gives up before the commands for c1 and c2, which work.
func TestCommandsThatWereNotSentHaveNoCause(t *testing.T) {
	set := &judgetest.Recorded(t, "testdata/lock-not-released.unsent.jsonl").Sets[0]
	v := judge.Judge(set, nil)
	if len(v.Causes) != 1 || !slices.Equal(v.Causes[0].Nodes, []string{"n7", "n8", "n9"}) {
		t.Errorf("causes:%s", judgetest.Shown(&v))
	}
}

func TestTheWordsOfAStuckBankComeFirst(t *testing.T) {
	const words = `n5 printed "KeyError: 'ballot'"`
	set := &judgetest.Recorded(t, "testdata/no-leader-in-time.participant.jsonl").Sets[0]
	set.Problems[0].Watched, set.Problems[0].Logged = record.Duration(30*time.Second), words
	v := judge.Judge(set, nil)
	if len(v.Causes) != 1 || v.Causes[0].Name != "no-new-leader" || !strings.HasPrefix(v.Causes[0].Evidence, words) {
		t.Errorf("causes:%s", judgetest.Shown(&v))
	}
}

func TestABusyMachineExcusesALateLeaderUnlessItWasWatched(t *testing.T) {
	for watched, want := range map[record.Duration]bool{0: true, record.Duration(30 * time.Second): false} {
		set := &judgetest.Recorded(t, "testdata/no-leader-in-time.participant.jsonl").Sets[0]
		set.Problems[0].Watched = watched
		if v := judge.Judge(set, nil); judge.ShouldRepeatAttempt(set, &v, judge.BusyMachine) != want {
			t.Errorf("watched for %v: void is not %t:%s", watched, want, judgetest.Shown(&v))
		}
	}
}
