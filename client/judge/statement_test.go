package judge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestStatementsOfAModelBankMarkItsBug(t *testing.T) {
	failed, marked := 0, 0
	records := testenv.Cases(t, *judgetest.ModelRecords)
	for seed := uint64(0); failed < records; seed++ {
		m := judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))])
		j := examine.Set(m.Set, nil, examine.HistorySteps)
		if j.Verdict != result.Fail {
			continue
		}
		failed++
		v := &result.SetVerdict{Statements: diagnosis.Of(j, nil).Statements}
		if line := judgetest.FalselyCertain(v, m.Lines); line != 0 {
			t.Errorf("seed %d: line %d is certain, but %s hit %v on %v%s", seed, line, m.Bug.Names[0], m.Lines, m.Culprit, m)
		}
		for _, f := range j.Findings {
			isOfItem := func(s result.Statement) bool { return s.Item == f.Item }
			if f.Verdict == result.Fail && f.Item != 0 && !slices.ContainsFunc(v.Statements, isOfItem) {
				t.Errorf("seed %d: item %d fails the check %q, and there is no statement%s", seed, f.Item, f.Kind.Name, m)
			}
		}
		if judgetest.PointsAt(v, m.Lines) {
			marked++
		}
		if diff := cmp.Diff(v.Statements, diagnosis.Of(j, nil).Statements); diff != "" {
			t.Fatalf("seed %d has other statements the second time:\n%s", seed, diff)
		}
	}
	t.Logf("%d of %d are marked", marked, failed)
	if marked < failed*9/10 {
		t.Error("want nine in ten")
	}
}

// In these records a node rightly lags, and fails a check only because of a wrong refusal.
func TestALaggingNodeBlamesNoTransfer(t *testing.T) {
	for _, seed := range []uint64{2133, 34569} {
		m := judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))])
		if line := judgetest.FalselyCertain(new(judge.Judge(m.Set, nil)), m.Lines); line != 0 {
			t.Errorf("seed %d: line %d is certain%s", seed, line, m)
		}
	}
}

// played returns a scene with one command on each line. A transfer commits unless its outcome follows it.
func played(t *testing.T, commands string) *record.Set {
	var rows, outcomes []string
	for command := range strings.SplitSeq(commands, "; ") {
		text, ended, _ := strings.Cut(command, ")")
		if ended == "" {
			ended = map[bool]string{true: "committed", false: "value"}[strings.Contains(text, ",")]
		}
		rows, outcomes = append(rows, text+")"), append(outcomes, strings.TrimSpace(ended))
	}
	return judgetest.Scene(t, `1,"`+strings.Join(rows, "\"\n,\"")+`"`, outcomes...)
}

// marksOf lists the marks of an item's statement, with "?" after those that are not certain.
func marksOf(t *testing.T, v result.SetVerdict, item int64) string {
	at := slices.IndexFunc(v.Statements, func(s result.Statement) bool { return s.Item == item })
	if at < 0 {
		t.Fatalf("no statement of item %d: %q", item, judgetest.Bad(v))
	}
	var marks []string
	for _, m := range v.Statements[at].Marks {
		marks = append(marks, fmt.Sprintf("%d %s%s", m.Line, m.Effect, map[bool]string{false: "?"}[m.Certain]))
	}
	return strings.Join(marks, ", ")
}

func TestWhatAStatementMarks(t *testing.T) {
	reading := func(call int, value int64) func(*record.Set) {
		return func(s *record.Set) { s.Calls[call].Value = value }
	}
	for _, tc := range []struct {
		name, commands string
		ends           judgetest.Change
		spoil          func(*record.Set)
		want           string // for item 1
	}{
		{"doubled", "(2, 1, 2); (3, 1, 3)", judgetest.Change{1: 17, 2: 6}, nil, "1 doubled"},
		{"lost", "(2, 1, 2); (3, 1, 3)", judgetest.Change{1: 12, 3: 10}, nil, "2 lost"},
		{"half", "(11, 1, 2)", judgetest.Change{1: 10}, nil, "1 half-applied"},
		{"two are hurt", "(2, 1, 3); (3, 1, 5)", judgetest.Change{1: 10, 2: 10, 3: 10}, nil, "1 lost, 2 lost"},
		{"the other item decides", "(2, 1, 2); (3, 1, 2)", judgetest.Change{1: 12, 2: 10}, nil, "1 lost?"},
		{"the other items outweigh one amount", "(2, 1, 1); (3, 1, 2); (4, 1, 3)", judgetest.Change{1: 13, 2: 10, 3: 10}, nil, "1 lost?, 2 lost?"},
		{"nothing decides", "(11, 1, 2); (12, 1, 2)", judgetest.Change{1: 12}, nil, "2 half-applied?, 1 half-applied?"},
		{"a right read decides", "(11, 1, 2); (1); (12, 1, 2)", judgetest.Change{1: 12}, nil, "3 half-applied?"},
		{"a wrong read decides", "(11, 1, 2); (1); (12, 1, 2)", judgetest.Change{1: 12}, reading(1, 10), "1 half-applied?"},
		{"the log decides", "(2, 1, 2); (2, 1, 2)", judgetest.Change{1: 12, 2: 8}, func(s *record.Set) {
			judgetest.Node(s, "n1").Log = []record.LogRow{judgetest.Row(1, 1, "", "", "applied", 2, 2, 1, 2)}
		}, "1 lost"},
		{"no answer, and only one side", "(11, 1, 2) unknown", judgetest.Change{1: 12}, nil, "1 half-applied?"},
		{"an unnamed item is wrong too", "(2, 1, 2)", judgetest.Change{1: 14, 7: 3}, nil, ""},
		{"a stale read", "(2, 1, 2); (1)", nil, reading(1, 10), "2 wrong-read, 1 unseen?"},
		{"a read that two earlier balances fit", "(2, 1, 2); (1, 2, 2); (3, 1, 3); (1)", nil, reading(3, 10), "4 wrong-read, 3 unseen?"},
		{"tripled", "(2, 1, 1); (3, 1, 5)", judgetest.Change{1: 18, 2: 7}, nil, "1 doubled"},
		{"a dirty read", "(1, 11, 2) aborted; (1)", nil, reading(1, 8), "2 wrong-read, 1 seen?"},
		{"one replica", "(2, 1, 2); (3, 1, 3)", nil, func(s *record.Set) { judgetest.Node(s, "n3").Balances[1] = 12 }, "2 lost"},
		{"a wrong refusal", "(2, 1, 2); (3, 1, 3) aborted", nil, nil, "2 contradicts?"},
		{"kept balances", "(2, 1, 2)", judgetest.Change{1: 20}, func(s *record.Set) { s.StartBalances = judgetest.Change{1: 20} }, "1 half-applied"},
		{"a lock that is only counted", "(11, 1, 2); (12, 2, 2)", nil, func(s *record.Set) {
			judgetest.Node(s, "n1").Locks = 1
			s.Audit = []record.AuditRead{{Item: 1, Reply: outcome.Reply{Outcome: outcome.Unavailable}}}
		}, "1 holds-lock"},
		{"a lock with two candidates", "(11, 1, 2); (12, 1, 2) unknown", nil, func(s *record.Set) {
			judgetest.Node(s, "n1").Locks, judgetest.Node(s, "n1").LockTable = 1, []record.Lock{{Item: 1}}
		}, ""},
		{"a lock that a read may hold", "(11, 1, 2); (1)", nil, func(s *record.Set) {
			s.Calls[1].Value = 12
			judgetest.Node(s, "n1").Locks, judgetest.Node(s, "n1").LockTable = 1, []record.Lock{{Item: 1}}
		}, ""},
		{"an abort may have undone it", "(1, 11, 2); (1, 12, 3) aborted", judgetest.Change{1: 10}, nil, "1 half-applied?"},
		{"a transfer that is repeated without end", "(2, 1, 1)", judgetest.Change{1: 17, 2: 4}, nil, "1 doubled?"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := judgetest.EndingWith(played(t, tc.commands), tc.ends)
			if tc.spoil != nil {
				tc.spoil(set)
			}
			if got := marksOf(t, judge.Judge(set, nil), 1); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// The answers fit the negative balance, and another item is wrong too.
func TestAnOverdraftGetsItsHistory(t *testing.T) {
	set := judgetest.EndingWith(played(t, "(1, 2, 7); (1, 3, 4); (5, 6, 1)"), judgetest.Change{1: -1, 2: 17, 3: 14, 5: 7})
	v := judge.Judge(set, nil)

	at := slices.IndexFunc(v.Statements, func(s result.Statement) bool { return s.Item == 1 })
	if at < 0 {
		t.Fatalf("item 1 has no history: %q", judgetest.Bad(v))
	}
	s := v.Statements[at]
	if s.Title != "item 1 is -1 on n1 n2 n3, expected 0 or more" || !strings.HasSuffix(s.Notes[0], "item 1 had only 3") {
		t.Errorf("%s: %q", s.Title, s.Notes)
	}
	if got := marksOf(t, v, 1); got != "2 overdrawn?" {
		t.Errorf("the marks are %q, want the second debit", got)
	}
}

func TestAShortHistoryKeepsTheTransfersIfNoneIsMarked(t *testing.T) {
	for _, readIsMarked := range []bool{false, true} {
		rows := []result.Row{{Kind: "start"}}
		for range 3 {
			rows = append(rows, result.Row{Kind: "transfer", Change: -4})
			rows = append(rows, slices.Repeat([]result.Row{{Kind: "fault"}}, 5)...)
		}
		rows = append(rows, result.Row{Kind: "read", Marked: readIsMarked})

		var kinds []string
		for _, r := range statement.Excerpt(statement.Fold(rows), 5) {
			kinds = append(kinds, r.Kind)
		}
		if got := strings.Join(kinds, " "); got != "start transfer gap transfer gap transfer gap read" {
			t.Errorf("the read is marked: %t; got %s", readIsMarked, got)
		}
	}
}

func TestAFollowerThatHasOnlyPreparedHasNoLock(t *testing.T) {
	set := played(t, "(11, 1, 2); (12, 1, 2) unknown")
	judgetest.Node(set, "n1").Locks, judgetest.Node(set, "n1").LockTable = 1, []record.Lock{{Item: 1, TxnID: "t7"}}
	judgetest.Node(set, "n2").Prepared = 1
	set.Audit = []record.AuditRead{{Item: 1, Reply: outcome.Reply{Outcome: outcome.Unavailable}}}

	s := judge.Judge(set, nil).Statements[0]
	if s.Title != "item 1 is still locked on n1 at the end" || !strings.HasSuffix(s.Notes[0], `line 1 (11, 1, 2), line 2 (12, 1, 2); the bank calls the holder "t7"`) {
		t.Errorf("%s: %q", s.Title, s.Notes)
	}
}

func TestATransferWithoutAMajorityIsMarked(t *testing.T) {
	for answer, want := range map[outcome.Outcome]string{outcome.Unknown: "wrongly-applied", outcome.Committed: "contradicts"} {
		set := judgetest.RightRun(t, "(1, 2, 3); F(n2); F(n3); (1, 2, 4)")
		set.Calls[1].Outcome = answer
		judgetest.Node(set, "n1").Balances = judgetest.Change{1: 3, 2: 17}
		if marks := judge.Judge(set, nil).Statements[0].Marks; len(marks) != 1 || marks[0].Text != "(1, 2, 4)" || marks[0].Effect != want {
			t.Errorf("%s: got %+v, want the second transfer as %s", answer, marks, want)
		}
	}
}

func TestAConsolesStatementAfterALeaderHasFailed(t *testing.T) {
	for shown, want := range map[string]string{
		"LF (1,2,3) || 1=10 2=10":     "lost",
		"LF (1,2,3) || 1=10/7/7 2=10": "half-applied",
	} {
		s := judgetest.JudgeKept(t, outcome.Rules{}, shown)[0].Statements[0]
		if len(s.Marks) != 1 || s.Marks[0].Effect != want || s.Marks[0].Certain || !s.Rows[len(s.Rows)-1].Wrong {
			t.Errorf("%s: want %s, got %+v", shown, want, s)
		}
	}
}

func TestATransferIsToldAsItsBalancesShowIt(t *testing.T) {
	for shown, want := range map[string]string{
		"(1,2,50) || 1=-40 2=60":                             "(not counted here, but by the balances it was applied)",
		"(1,2,7) (1,3,7) (5,6,1) || 1=-4 2=17 3=17 5=9 6=11": "(not counted here)",
		"(1,2,7) (1,3,7) || 1=-4 2=17 3=17":                  "(by the balances it was applied)",
	} {
		var rows []string
		for _, s := range judgetest.JudgeKept(t, outcome.Rules{}, shown)[0].Statements {
			for _, r := range s.Rows {
				rows = append(rows, r.Text)
			}
			rows = append(rows, s.Notes...)
		}
		got := strings.Join(rows, "\n")
		if !strings.Contains(got, want) || strings.Contains(got, "it was not applied") {
			t.Errorf("%s: want %q, got\n%s", shown, want, got)
		}
	}
}

// No pattern fits all items, since the second transfer has gone wrong in another way.
func TestMarksNameAMistakeThatBothItemsShow(t *testing.T) {
	for receiver, want := range map[int64]string{14: "applied-twice", 10: "wrong-balance"} {
		set := judgetest.EndingWith(played(t, "(1, 2, 2); (3, 4, 3)"), judgetest.Change{1: 6, 2: receiver, 4: 19})
		if c := judge.Judge(set, nil).Causes[0]; c.Name != want {
			t.Errorf("want %s: %+v", want, c)
		}
	}
}

func TestAStatementBeginsWhereItsItemWasLastRight(t *testing.T) {
	set := judgetest.EndingWith(judgetest.RightRun(t, "(2, 1, 5); (1); F(n7); F(n1); (3, 1, 2); R(n1)"), judgetest.Change{1: 15})
	set.Audit = nil
	var got []string
	for _, r := range judge.Judge(set, nil).Statements[0].Rows {
		got = append(got, r.Kind)
	}
	if diff := cmp.Diff([]string{"read", "fault", "leader", "transfer", "fault", "end"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestTheClearestSetIsTheOneToBeginWith(t *testing.T) {
	passed := judge.Judge(played(t, "(11, 1, 2)"), nil)
	undecided := judge.Judge(judgetest.EndingWith(played(t, "(11, 1, 2); (12, 1, 2)"), judgetest.Change{1: 12}), nil)
	certain := judge.Judge(judgetest.EndingWith(played(t, "(11, 1, 2)"), judgetest.Change{1: 10}), nil)
	sets := []result.SetVerdict{passed, {Verdict: result.Unknown, Skipped: true}, {Verdict: result.Unknown}, {Verdict: result.Fail}, undecided, certain, certain}
	for last, want := range []int{-1, -1, 2, 3, 4, 5, 5} {
		if got := judge.Clearest(sets[:last+1]); got != want {
			t.Errorf("of the first %d sets: %d, want %d", last+1, got, want)
		}
	}
}

func TestASetThatOnlyInheritsAWrongBalanceIsNotTheOneToBeginWith(t *testing.T) {
	first := played(t, "(2, 1, 2)")
	judgetest.Node(first, "n3").Balances[1] = 17

	second := judgetest.EndingWith(played(t, "(3, 4, 1)"), judgetest.Change{1: 12, 2: 8})
	second.StartBalances = judgetest.Change{1: 12, 2: 8}
	second.Disputed = []int64{1}
	second.Deviate("n3", 1, 17)
	judgetest.Node(second, "n3").Balances[1] = 17

	verdicts := judge.Run([]record.Set{*first, *second}, nil)
	if marks := marksOf(t, verdicts[1], 1); marks != "0 wrong-before?" || judge.Clearest(verdicts) != 0 {
		t.Errorf("the second set marks %q, and the clearest is at %d", marks, judge.Clearest(verdicts))
	}
}

// largeSet returns a set of one cluster in which one row in every so many is a transfer that is applied twice. No other
// has their amount.
func largeSet(tb testing.TB, rows, every int, items int64) *record.Set {
	const plenty = 1 << 40
	top, err := topology.Uniform(1, 1, items, plenty)
	if err != nil {
		tb.Fatal(err)
	}
	random, balances := rand.New(rand.NewPCG(1, 1)), judgetest.Change{}
	set := &record.Set{Topology: top, Order: setting.Conflict, Live: []string{"n1"}, LiveAtEnd: []string{"n1"}, QuorumAtEnd: []string{"c1"}}
	for i := range rows {
		from := 1 + random.Int64N(items)
		c := record.Call{Kind: "intra", Batch: 1, Start: time.Duration(2 * i), End: time.Duration(2*i + 1)}
		c.Command = testset.Command{Line: i + 1, Kind: testset.Transfer, From: from, To: 1 + from%items, Amount: 1 + random.Int64N(9)}
		c.Outcome = outcome.Committed
		moved := c.Command.Amount
		if i%every == every/2 {
			c.Command.Amount, moved = 1000, 2000
		} else if i%4 == 0 {
			c.Kind, c.Command = "read", testset.Command{Line: i + 1, Kind: testset.Read, Item: from}
			c.Outcome, c.Value, moved = outcome.Value, set.BalanceIn(balances, from), 0
		}
		balances[from] = set.BalanceIn(balances, from) - moved
		balances[1+from%items] = set.BalanceIn(balances, 1+from%items) + moved
		set.Calls, set.Set.Commands = append(set.Calls, c), append(set.Set.Commands, c.Command)
	}
	set.Nodes = []record.Node{{ID: "n1", Cluster: "c1", Live: true, Reachable: true, Balances: balances}}
	return set
}

func TestALongStatementKeepsItsMarkAndItsSum(t *testing.T) {
	s := judge.Judge(largeSet(t, 2000, 2000, 3), nil).Statements[0]
	for _, rows := range [][]result.Row{s.Rows, statement.Excerpt(s.Rows, 8)} {
		balance := *rows[0].Balance
		for _, r := range rows {
			balance += r.Change
		}
		marked := slices.ContainsFunc(rows, func(r result.Row) bool { return r.Marked && r.Line == 1001 })
		if want := *rows[len(rows)-1].Balance; !marked || balance != want || len(rows) > 200 {
			t.Errorf("%d rows add up to %d, want %d; marked: %t", len(rows), balance, want, marked)
		}
	}
}

// The time for a row should not grow with the size of the set.
func BenchmarkStatements(b *testing.B) {
	for _, shape := range [][2]int{{3, 1}, {9000, 1}, {9000, 5000}} {
		for _, rows := range testenv.Sizes(10_000, 100_000, 1_000_000) {
			items, hurt := shape[0], shape[1]
			b.Run(fmt.Sprintf("items=%d,hurt=%d/rows=%d", items, hurt, rows), func(b *testing.B) {
				set := largeSet(b, rows, rows/hurt, int64(items))
				for b.Loop() {
					if first := judge.Judge(set, nil).Statements[0].Marks[0]; set.Set.Commands[first.Command].Amount != 1000 {
						b.Fatalf("line %d is marked, and was not doubled", first.Line)
					}
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*rows), "ns/row")
			})
		}
	}
}
