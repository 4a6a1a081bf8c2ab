package report

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// runOfBugs joins the stored sets of some planted bugs.
func runOfBugs(t *testing.T, bugs ...string) (*record.Run, result.RunVerdict) {
	t.Helper()
	all := &record.Run{TestSet: "bugs.csv"}
	for _, bug := range bugs {
		f, err := os.Open("../judge/testdata/planted/" + bug + ".jsonl.gz")
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		z, err := gzip.NewReader(f)
		if err != nil {
			t.Fatal(err)
		}
		run, err := record.Read(z)
		if err != nil {
			t.Fatal(err)
		}
		all.Sets = append(all.Sets, run.Sets[0])
	}
	return all, judge.Combine(judge.Run(all.Sets, nil))
}

func lastLines(t *testing.T, run *record.Run, rv *result.RunVerdict) string {
	return printed(t, func(w io.Writer) error {
		s := NewScreen(Fit(w, 80), &plan.Plan{}, Options{})
		s.Shrink = func(v *result.SetVerdict) string { return fmt.Sprint("shrink --sets ", v.Set) }
		return s.End(run, rv, func(v *result.SetVerdict) string { return fmt.Sprint("run --sets ", v.Set) }, "report.html")
	})
}

func TestTheLastLinesAreAboutOneSet(t *testing.T) {
	run, rv := runOfBugs(t, "node-bank.refuses-last-unit", "server.vote-before-applied")
	clearest := &run.Sets[1].Set
	tables, advice, _ := strings.Cut(lastLines(t, run, &rv), "2 sets did not pass")
	golden(t, "last-lines.txt", "2 sets did not pass"+advice)
	if want := fmt.Sprintf("=== Set %d ", clearest.Number); !strings.Contains(tables, want) {
		t.Errorf("want %q in:\n%s", want, tables)
	}
	clearest.Commands = slices.Repeat(clearest.Commands, longSet)
	if got := lastLines(t, run, &rv); !strings.Contains(got, fmt.Sprint("Find a smaller set that fails: shrink --sets ", clearest.Number)) {
		t.Errorf("a long set is not shrunk:\n%s", got)
	}
}

func TestAStatementStandsBelowItsOwnCause(t *testing.T) {
	run, rv := runOfBugs(t, "server.vote-before-applied")
	v := &rv.Sets[0]
	const introduction = "Another mistake in this set: "
	if got := lastLines(t, run, &rv); strings.Contains(got, introduction) {
		t.Errorf("the only cause is called another one:\n%s", got)
	}

	want := introduction + v.Causes[0].Title
	v.Causes = slices.Insert(v.Causes, 0, result.Cause{Title: "a request gets two different final outcomes"})
	if got := lastLines(t, run, &rv); !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

// Whatever the bug and however long the commands, the last screen has the verdict, the mistake and what to type.
func TestTheLast24LinesAreEnough(t *testing.T) {
	testenv.Long(t)
	files, _ := filepath.Glob("../judge/testdata/planted/*.jsonl.gz")
	if len(files) < 10 {
		t.Fatalf("only %d stored runs", len(files))
	}
	flags := " --node-cmd '" + strings.Repeat("x", 150) + "'"

	for _, file := range files {
		run, rv := runOfBugs(t, strings.TrimSuffix(filepath.Base(file), ".jsonl.gz"))
		if rv.Verdict != result.Fail {
			continue
		}
		got := printed(t, func(w io.Writer) error {
			s := NewScreen(Fit(w, 80), &plan.Plan{}, Options{})
			s.LinesAreIn("results/traffic/20270103T100701Z/testset.csv")
			s.Shrink = func(*result.SetVerdict) string { return "shrink" + flags }
			return s.End(run, &rv, func(*result.SetVerdict) string { return "run" + flags }, "report.html")
		})

		end := got[strings.LastIndex(got, "bugs.csv: fail"):]
		if n := linesOnScreen(end, 80); n > 23 {
			t.Errorf("%s: the end takes %d lines:\n%s", file, n, end)
		}
		for _, want := range []string{result.Findings(&rv.Sets[0])[0].Title, "Run this set again: run", "Report: report.html"} {
			if !strings.Contains(strings.Join(strings.Fields(end), " "), want) {
				t.Errorf("%s: %q is missing in:\n%s", file, want, end)
			}
		}
	}
}

// However long the commands are, the screen has the history once, and the logs of both clusters.
func TestTheHistoryIsNeverLeftOut(t *testing.T) {
	run, rv := runOfBugs(t, "server.vote-before-applied")
	for length := 0; length < 1500; length += 80 {
		got := printed(t, func(w io.Writer) error {
			repeat := func(*result.SetVerdict) string { return "run " + strings.Repeat("x", length) }
			return NewScreen(Fit(w, 80), &plan.Plan{}, Options{}).End(run, &rv, repeat, "report.html")
		})
		for _, want := range []string{"Its history:", "in the log of n1: P at index 2", "in the log of n5: no entry"} {
			if n := strings.Count(strings.Join(strings.Fields(got), " "), want); n != 1 {
				t.Fatalf("%q is shown %d times:\n%s", want, n, got)
			}
		}
	}
}

// However little room the statement leaves, the last screen keeps what a node has printed.
func TestTheLastLinesQuoteAnException(t *testing.T) {
	const exception = `n2 printed "AttributeError: rol"`
	run, rv := runOfBugs(t, "server.vote-before-applied")
	run.Sets[0].Problems = append(run.Sets[0].Problems, record.Problem{Logged: exception})
	rv.Sets[0].Causes[0].Evidence, rv.Sets[0].Causes[0].QuotesBank = exception, true

	got := printed(t, func(w io.Writer) error {
		repeat := func(*result.SetVerdict) string { return "run --node-cmd " + strings.Repeat("x", 600) }
		return NewScreen(Fit(w, 80), &plan.Plan{}, Options{}).Advise(run, &rv, repeat, "report.html")
	})
	if !strings.Contains(strings.Join(strings.Fields(got), " "), exception) || linesOnScreen(got, 80) > adviceLines {
		t.Errorf("want %q within %d lines:\n%s", exception, adviceLines, got)
	}

	regraded := printed(t, func(w io.Writer) error {
		return NewScreen(Fit(w, 80), &plan.Plan{}, Options{}).Statement(rv.Sets)
	})
	if !strings.Contains(strings.Join(strings.Fields(regraded), " "), exception) {
		t.Errorf("want %q above the statement alone:\n%s", exception, regraded)
	}
}

// An exception is told before the evidence, whichever check has failed, and its set is the one to begin with.
func TestAnExceptionOfANodeComesFirst(t *testing.T) {
	const exception = `n5 printed "KeyError: 3"`
	run, _ := runOfBugs(t, "node-bank.forgets-receiver", "server.vote-before-applied")
	run.Sets[1].Exception = exception
	rv := judge.Combine(judge.Run(run.Sets, nil))

	got := printed(t, func(w io.Writer) error {
		repeat := func(*result.SetVerdict) string { return "run --node-cmd " + strings.Repeat("x", 600) }
		return NewScreen(Fit(w, 80), &plan.Plan{}, Options{}).Advise(run, &rv, repeat, "report.html")
	})
	if lines := strings.Split(got, "\n"); lines[2] != "  "+exception {
		t.Errorf("want %q below the title:\n%s", exception, got)
	}
	if evidence := result.Findings(&rv.Sets[1])[0].Evidence; !strings.Contains(evidence, exception) {
		t.Errorf("the reports say %q", evidence)
	}
}

// A mistake is told once, but not if a node has printed something else about it.
func TestAnotherExceptionIsToldToo(t *testing.T) {
	failed := func(set int, logged, evidence string) result.SetVerdict {
		cause := result.Cause{Name: "no-answer", Title: "no answer", Evidence: evidence, Logged: logged}
		return result.SetVerdict{Set: set, Verdict: result.Fail, Causes: []result.Cause{cause}}
	}
	sets := []result.SetVerdict{
		failed(1, "", "no answer from n1"),
		failed(2, "KeyError", `n2 printed "KeyError"; no answer from n2`),
		failed(3, "KeyError", `n3 printed "KeyError"; no answer from n3`),
	}

	got := mistakesOf(sets, 0)
	if len(got) != 2 || got[1].set != 1 || strings.Join(got[1].alsoIn, " ") != "3" {
		t.Errorf("%d mistakes are told, want those of sets 1 and 2", len(got))
	}
}

func TestFilesHaveAllStatementsAsText(t *testing.T) {
	run, rv := runOfBugs(t, "node-bank.forgets-receiver")
	v := &rv.Sets[0]
	v.Statements[0].Rows[0].Text += "\x1b[2J\n```"
	v.Statements[0].Notes[0] += "\x1b[2J\n```"
	for name, write := range map[string]func(io.Writer) error{
		"summary.txt": func(w io.Writer) error { return PrintSet(w, &run.Sets[0], v, Options{}) },
		"report.md": func(w io.Writer) error {
			return Markdown(w, &Grade{Sections: []Section{{Sets: []GradedSet{{SetVerdict: *v}}}}})
		},
	} {
		got := printed(t, write)
		if n := strings.Count(got, "the set begins"); n != 7 || strings.Contains(got, "\x1b") || strings.Contains(got, "2J\n") {
			t.Errorf("%s has %d statements, want 7 without control characters:\n%s", name, n, got)
		}
	}
}

func TestEveryBlamedCommandKeepsItsRow(t *testing.T) {
	s := result.Statement{Title: "item 1 is 4, expected 7"}
	for line := 1; line <= 60; line++ {
		s.Rows = append(s.Rows, result.Row{
			Kind: "transfer", Line: line, Text: fmt.Sprintf("<%d>", line), Marked: line%10 == 5, Suspected: line == 40,
		})
	}

	var screen strings.Builder
	(&printer{w: &screen}).clearestStatement(&result.SetVerdict{Statements: []result.Statement{s}}, statementSize{rows: 4})
	for _, row := range s.Rows[1:59] {
		if shown := strings.Contains(screen.String(), row.Text); shown != (row.Marked || row.Suspected) {
			t.Errorf("line %d is shown: %t\n%s", row.Line, shown, &screen)
		}
	}
}
