package judge_test

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// A transfer is aborted without reason, as by a right bank whose timeouts expire, and something else
// happens. What no timeout explains is never put down to a busy machine.
func TestSlowness(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 2, 4)\"\n,\"(3, 3001, 2)\"\n,\"(5, 6, 1)\"\n,(2)\n,(5)\n"))
	if err != nil {
		t.Fatal(err)
	}
	top := topology.Default()
	if errs := file.Check(&file.Sets[0], top); len(errs) > 0 {
		t.Fatal(errs)
	}
	// add changes the balance of an item on some nodes.
	add := func(r *record.Set, nodes string, item, by int64) {
		for i := range r.Nodes {
			if strings.Contains(nodes, r.Nodes[i].ID) {
				r.Nodes[i].Balances[item] += by
			}
		}
	}
	for _, c := range []struct {
		name   string
		change func(r *record.Set)
		want   bool
	}{
		{"nothing else", func(*record.Set) {}, true},
		{"another transfer is refused", func(r *record.Set) {
			r.Calls[2].Outcome, r.Calls[4].Value = outcome.Unavailable, 10
			r.Audit = nil
			add(r, "n1 n2 n3", 5, 1)
			add(r, "n1 n2 n3", 6, -1)
		}, true},
		{"a read has no answer", func(r *record.Set) {
			r.Calls[4].Outcome, r.Calls[4].Value, r.Calls[4].End = outcome.Unknown, 0, r.Calls[4].Start+r.Deadline
		}, true},
		{"money is created", func(r *record.Set) { add(r, "n1 n2 n3", 5, 7) }, false},
		{"money is lost", func(r *record.Set) { add(r, "n4 n5 n6", 3001, -2) }, false},
		{"a replica differs", func(r *record.Set) { add(r, "n2", 6, 1) }, false},
		{"a transfer is applied twice", func(r *record.Set) { add(r, "n1 n2 n3", 5, -1); add(r, "n1 n2 n3", 6, 1) }, false},
		{"the aborted transfer is applied", func(r *record.Set) { add(r, "n1 n2 n3", 1, -4); add(r, "n1 n2 n3", 2, 4) }, false},
		{"a read shows the aborted transfer", func(r *record.Set) { r.Calls[3].Value = 14 }, false},
		{"a read misses a transfer", func(r *record.Set) { r.Calls[4].Value = 10 }, false},
		{"a lock is left", func(r *record.Set) { r.Nodes[0].Locks = 1 }, false},
		{"a process ends", func(r *record.Set) { r.Crashed = map[string]string{"n9": "signal: killed"} }, false},
		{"nodes lack a call", func(r *record.Set) {
			for i := range r.Calls {
				r.Calls[i].Outcome, r.Calls[i].End = outcome.Unknown, r.Calls[i].Start+r.Deadline
			}
			r.Problems = []record.Problem{{Kind: record.Unimplemented, Text: "Submit: not implemented by this node"}}
		}, false},
	} {
		b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{"aborted-without-reason"}, Fault: "pause"}
		r := b.Run(&file.Sets[0], nil)
		c.change(r)
		for _, semantics := range []string{"strict", "course"} {
			r.Semantics = semantics
			v := judge.Judge(r, nil)
			if v.Verdict == Pass || v.DelayExplains != c.want {
				t.Errorf("%s, %s: %s, a busy machine explains it: %v, want %v:%s", c.name, semantics, v.Verdict, !c.want, c.want, judgetest.Shown(&v))
			}
		}
	}
}

// The same for a commit without a majority, and for recorded runs.
func TestSlownessOfMistakes(t *testing.T) {
	file, top := judgetest.Course(t)
	b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{"aborted-without-reason", "commit-without-majority"}, Fault: "pause"}
	r := b.Run(&file.Sets[3], nil)
	v := judge.Judge(r, nil)
	if len(v.Causes) != 2 || v.DelayExplains {
		t.Errorf("a commit without a majority is put down to a busy machine:%s", judgetest.Shown(&v))
	}
	paths, err := filepath.Glob("testdata/*.jsonl")
	if err != nil || len(paths) == 0 {
		t.Fatalf("%d histories: %v", len(paths), err)
	}
	for _, path := range paths {
		run := judgetest.Recorded(t, path)
		for i := range run.Sets {
			set := &run.Sets[i]
			v := judge.Judge(set, nil)
			name, _, _ := strings.Cut(filepath.Base(path), ".")
			// These banks only refuse commands. What the diagnosis takes for the reason does not matter.
			want := name == "aborted-without-reason" || name == "no-leader-in-time" || name == "first-node-asked"
			if v.Verdict == Fail && v.DelayExplains != want {
				t.Errorf("%s, set %d: a busy machine explains it: %v:%s", path, set.Set.Number, !want, judgetest.Shown(&v))
			}
		}
	}
}

func TestCounts(t *testing.T) {
	aborted, unanswered := delayed(Fail), delayed(Unknown)
	failed, unknown := record.Attempt{Verdict: "fail"}, record.Attempt{Verdict: "unknown"}
	for _, c := range []struct {
		name    string
		v       *SetVerdict
		earlier []record.Attempt
		want    bool
	}{
		{"a pass", &SetVerdict{Verdict: Pass}, nil, true},
		{"a pass after failures", &SetVerdict{Verdict: Pass}, []record.Attempt{failed, unknown}, true},
		{"aborted", aborted, nil, false},
		{"aborted again", aborted, []record.Attempt{failed}, true},
		{"aborted after an unknown result", aborted, []record.Attempt{unknown}, false},
		{"no answer", unanswered, nil, false},
		{"no answer after a failure", unanswered, []record.Attempt{failed}, false},
		{"the last try", unanswered, []record.Attempt{unknown, unknown}, true},
		{"what no busy machine explains", &SetVerdict{Verdict: Fail}, nil, true},
	} {
		if got := isFinalAttempt(c.v, c.earlier); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAnOverlappedAttemptUsesUpNone(t *testing.T) {
	for _, overlapped := range []bool{false, true} {
		if isFinalAttempt(delayed(Fail), []record.Attempt{{Verdict: string(Fail), Overlapped: overlapped}}) == overlapped {
			t.Errorf("after a failure with overlapped %t, the next one counts: %[1]t", overlapped)
		}
	}
}

func TestWhichReadingsADelayExplains(t *testing.T) {
	for name, c := range map[string]struct {
		set         string
		void, stays bool // with stays, no later attempt can pass
	}{
		"a pending transfer":             {"(1,2,3) (4,5,1) || 1=7 2=13 4=10 5=10", true, false},
		"a pending credit":               {"(1,2,3) || 1=7 2=10", true, true},
		"a pending debit across":         {"(1,3001,3) || 1=10 3001=13", true, true},
		"a replica catches up":           {"(1,2,3) || 1=7/7/10 2=13/13/10", true, true},
		"a missing balance":              {"(1,2,3) || 1=7", true, false},
		"a refused read":                 {"(1,2,1) (1) || 1=9 2=11 #1=failed", true, false},
		"a pass":                         {"(1,2,3) || 1=7 2=13", false, false},
		"applied twice":                  {"(1,2,3) || 1=4 2=16", false, false},
		"twice on one replica":           {"(1,2,3) || 1=7/7/4 2=13/13/16", false, false},
		"twice, and each item plausible": {"(1,2,1) (3,1,1) (2,4,1) || 1=9 2=11 3=9 4=11", true, true},
		"a credit from nowhere":          {"(1,2,3) || 1=10 2=13", true, true},
		"one too many":                   {"(1,2,3) || 1=7 2=14", false, false},
		"without a majority":             {"(1,2,3) | n1 | 1=7/10/10 2=13/10/10", false, false},
		"a wrong read":                   {"(1,2,1) (1) || 1=9 2=11 #1=5", false, false},
		"an invalid transfer commits":    {"(1,1,1) (2,3,1) || 1=10 2=9 3=11 #0=committed", true, true},
	} {
		set := judgetest.ShownSet(t, outcome.Rules{}, c.set)
		v := judge.Judge(set, nil)
		for _, by := range []judge.Hindrance{judge.BusyMachine, judge.OwnLoad} {
			if judge.ShouldRepeatAttempt(set, &v, by) != c.void || judge.Read(set, nil).LoadCouldExplain != (c.void && !c.stays) {
				t.Errorf("%s: %s, want void to be %t", name, v.Verdict, c.void)
			}
		}
		if c.void && judge.StayedWrong(&v) != c.stays {
			t.Errorf("%s: a later try can pass: %t", name, c.stays)
		}
		if judge.ShouldRepeatAttempt(set, &v, judge.Unhindered) {
			t.Errorf("%s: void although nothing held it up", name)
		}
		set.Console.Exit = "exit status 2"
		if v = judge.Judge(set, nil); judge.ShouldRepeatAttempt(set, &v, judge.OwnLoad) {
			t.Errorf("%s: void although the program crashed", name)
		}
	}
}

func TestAfterReruns(t *testing.T) {
	late := &SetVerdict{Verdict: Fail, Checks: []Check{{Source: SourceInvariant, Check: CheckProgress, Verdict: Fail}}, DelayExplains: true}
	wrong := &SetVerdict{Verdict: Fail, Checks: []Check{{Source: SourceInvariant, Check: "money", Verdict: Fail}}}
	for _, c := range []struct {
		first  *SetVerdict
		reruns []Verdict
		want   Verdict
	}{
		{late, []Verdict{Pass, Pass, Pass}, Pass},
		{late, []Verdict{Pass, Fail}, Fail},
		{late, []Verdict{Unknown, Fail, Unknown}, Fail},
		{late, []Verdict{Pass, Unknown, Pass}, Unknown},
		{late, nil, Unknown},
		{wrong, []Verdict{Pass, Pass, Pass}, Fail},
		{wrong, nil, Fail},
	} {
		if got := judge.AfterReruns(&record.Set{}, c.first, c.reruns); got != c.want {
			t.Errorf("%s, then %v: %s, want %s", c.first.Checks[0].Check, c.reruns, got, c.want)
		}
	}
}

// delayed returns a verdict with one check, which a delay explains.
func delayed(verdict Verdict) *SetVerdict {
	return &SetVerdict{Verdict: verdict, Checks: []Check{{Verdict: verdict}}, DelayExplains: true}
}

// isFinalAttempt reports whether an attempt on nodes counts, however busy the machine was. earlier are the discarded attempts.
func isFinalAttempt(verdict *SetVerdict, earlier []record.Attempt) bool {
	return !judge.ShouldRepeatAttempt(&record.Set{Earlier: earlier}, verdict, judge.BusyMachine)
}

func TestAPassAfterASlowStallIsVoidOnlyUnderLoad(t *testing.T) {
	passed := &result.SetVerdict{Verdict: result.Pass}
	twoAttempts := []record.Attempt{{Verdict: "pass"}, {Verdict: "pass"}}
	for _, c := range []struct {
		set       record.Set
		hindrance judge.Hindrance
		want      bool
	}{
		{record.Set{SlowStall: true}, judge.OwnLoad, true},
		{record.Set{SlowStall: true}, judge.BusyMachine, true},
		{record.Set{SlowStall: true, Earlier: twoAttempts}, judge.BusyMachine, false},
		{record.Set{SlowStall: true}, judge.Unhindered, false},
		{record.Set{}, judge.OwnLoad, false},
	} {
		if got := judge.ShouldRepeatAttempt(&c.set, passed, c.hindrance); got != c.want {
			t.Errorf("slow stall %v, hindrance %d, %d earlier: %v", c.set.SlowStall, c.hindrance, len(c.set.Earlier), got)
		}
	}
}
