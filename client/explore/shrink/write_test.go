package shrink

import (
	"slices"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

func TestWrite(t *testing.T) {
	set := parsedSet(t, busy)
	set.Commands = slices.DeleteFunc(set.Commands, func(c testset.Command) bool { return c.Line != 1 && c.Line != 5 && c.Line != 4 })
	set.Live = []string{"n1", "n4", "n6"}
	expected, err := testset.ParseExpected("in.expected.csv", []byte(`Set Number,Check,Target,Expected,Points
4,outcome,line:5,committed,2
4,outcome,line:9,committed,1
4,outcome,"(500, 3500, 7)",committed,1
4,outcome,"(21, 22, 3)",aborted|committed,0.5
4,value,line:4,13,1
5,balance,1,10,1
*,views,c2,>=2,1
`))
	if err != nil {
		t.Fatal(err)
	}
	files, err := Write("small.csv", []string{"what fails", "how\nto repeat it"}, set, expected, topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	want := `# what fails
# how to repeat it
Set Number,Transactions,Live Nodes
4,"(21, 22, 3)","[n1, n4, n6]"
,(22),
,"(700, 4000, 9)",
`
	if string(files.TestSet) != want {
		t.Errorf("got\n%s\nwant\n%s", files.TestSet, want)
	}
	want = `Set Number,Check,Target,Expected,Points
4,outcome,line:6,committed,2
4,outcome,"(21, 22, 3)",aborted|committed,0.5
4,value,line:5,13,1
4,views,c2,>=2,1
`
	if string(files.Expected) != want {
		t.Errorf("got\n%s\nwant\n%s", files.Expected, want)
	}
	if want := []string{"outcome line:9, committed", "outcome (500, 3500, 7), committed"}; !slices.Equal(files.Dropped, want) {
		t.Errorf("dropped %q, want %q", files.Dropped, want)
	}
	if files, err = Write("small.csv", nil, set, nil, topology.Default()); err != nil || files.Expected != nil {
		t.Errorf("without expectations: %q, %v", files.Expected, err)
	}
}

func TestFailure(t *testing.T) {
	verdict := func(checks ...result.Check) *result.SetVerdict { return &result.SetVerdict{Checks: checks} }
	failed := func(source, name, target, actual, message string) result.Check {
		return result.Check{Source: source, Check: name, Target: target, Actual: actual, Message: message, Verdict: result.Fail}
	}
	money := failed(result.SourceInvariant, "money", "c2", "100", "2 are missing")
	unknown := money
	unknown.Verdict = result.Unknown
	row := failed(result.SourceExpected, "balance", "1", "7", "")
	line := failed(result.SourceExpected, "outcome", "line:9", "aborted", "")
	late := failed(result.SourceExpected, "p99", "", "31ms", "")
	for _, c := range []struct {
		name      string
		of        result.Check
		text      string
		candidate result.Check
		same      bool
	}{
		{"another target of the same check", money, "", failed(result.SourceInvariant, "money", "total", "99", ""), true},
		{"another check", money, "", failed(result.SourceInvariant, "agreement", "c2", "100", ""), false},
		{"another source", money, "", failed(result.SourceOracle, "money", "c2", "100", ""), false},
		{"unknown is no failure", money, "", unknown, false},
		{"the words that were asked for", money, "are missing", failed(result.SourceInvariant, "balance", "2", "1", "9 are missing"), true},
		{"other words", money, "are missing", failed(result.SourceInvariant, "money", "c2", "100", "2 too many"), false},
		{"words in capitals, and wrapped", money, "The money of c2\n  should add up", money, true},
		{"words with a line that moved", line, "outcome of line 9", failed(result.SourceExpected, "outcome", "line:3", "aborted", ""), true},
		{"a line in another kind of check", line, "line 9", failed(result.SourceOracle, "value", "line:9", "3", ""), false},
		{"the row that failed", row, "", row, true},
		{"its value has changed", row, "", failed(result.SourceExpected, "balance", "1", "10", ""), false},
		{"another row", row, "", failed(result.SourceExpected, "balance", "2", "7", ""), false},
		{"the command moved", line, "", failed(result.SourceExpected, "outcome", "line:3", "aborted", ""), true},
		{"the words in a limit", money, "should", late, false},
		{"a line of summary.txt", money, "fail     the money of c2 should add up", money, true},
	} {
		f, seen, ok := FailureOf(verdict(result.Check{Verdict: result.Pass}, unknown, c.of), c.text)
		if !ok || seen.Check != c.of.Check || seen.Target != c.of.Target {
			t.Errorf("%s: the failure is %+v, %v", c.name, f, ok)
			continue
		}
		if _, same := f.In(verdict(result.Check{Verdict: result.Pass}, c.candidate)); same != c.same {
			t.Errorf("%s: counts as the same: %v", c.name, same)
		}
	}
	if _, _, ok := FailureOf(verdict(unknown, result.Check{Verdict: result.Pass}), ""); ok {
		t.Error("a failure of nothing")
	}
	if _, _, ok := FailureOf(verdict(late, failed(result.SourceExpected, "views", "c1", "1", "")), ""); ok {
		t.Error("a limit is reduced, which a right bank may then miss")
	}
	if _, _, ok := FailureOf(verdict(money), "no such text"); ok {
		t.Error("a failure that does not have the text")
	}
}

// The screen shows causes and no checks, so their words must choose a failure too.
func TestTheWordsOfACauseChooseItsCheck(t *testing.T) {
	v := &result.SetVerdict{
		Checks:     []result.Check{{Check: "agreement", Verdict: result.Fail}, {Check: "money", Verdict: result.Fail, Items: []int64{6}}},
		Statements: []result.Statement{{Item: 6, Title: "item 6 is wrong", Notes: []string{"it was not paid"}}},
		Causes:     []result.Cause{{Title: "a credit is lost", Line: 4, Command: "(5, 6, 1)", Evidence: "item 6 is 10", Rule: "both sides change", Checks: []int{1}}},
	}
	for _, text := range []string{
		"A credit is lost", "item 6 is 10", "t.csv:4: (5, 6, 1): item 6 is 10", "Set 1: a credit is lost", "both sides",
		"Item 6 is wrong. Its history:", "It was not paid.",
	} {
		f, seen, ok := FailureOf(v, text)
		if _, again := f.In(v); !ok || !again || seen.Check != "money" {
			t.Errorf("%q chooses %q, and finds it again: %v", text, seen.Check, again)
		}
		if _, same := f.In(&result.SetVerdict{Checks: v.Checks}); same {
			t.Errorf("%q is found in a verdict without that cause", text)
		}
	}
}
