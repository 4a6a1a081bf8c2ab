package report

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// runOfBugs joins the stored sets of some planted bugs.
func runOfBugs(t *testing.T, bugs ...string) (*record.Run, judge.RunVerdict) {
	t.Helper()
	all := &record.Run{TestSet: "bugs.csv"}
	for _, bug := range bugs {
		f, err := os.Open("../internal/judge/testdata/planted/" + bug + ".jsonl.gz")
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

func lastLines(t *testing.T, run *record.Run, rv *judge.RunVerdict) string {
	return printed(t, func(w io.Writer) error {
		s := NewScreen(Fit(w, 80), &plan.Plan{}, Options{})
		s.Shrink = func(v *judge.SetVerdict) string { return fmt.Sprint("shrink --sets ", v.Set) }
		return s.End(run, rv, func(v *judge.SetVerdict) string { return fmt.Sprint("run --sets ", v.Set) }, "report.html")
	})
}

func TestTheLastLinesAreAboutOneSet(t *testing.T) {
	run, rv := runOfBugs(t, "node-bank.refuses-last-unit", "server.vote-before-applied")
	clearest := &run.Sets[1].Set
	tables, advice, _ := strings.Cut(lastLines(t, run, &rv), "Begin with")
	golden(t, "last-lines.txt", "Begin with"+advice)
	if want := fmt.Sprintf("=== Set %d ", clearest.Number); !strings.Contains(tables, want) {
		t.Errorf("want %q in:\n%s", want, tables)
	}
	clearest.Commands = slices.Repeat(clearest.Commands, longSet)
	if got := lastLines(t, run, &rv); !strings.Contains(got, fmt.Sprint("Shrink it with: shrink --sets ", clearest.Number)) {
		t.Errorf("a long set is not shrunk:\n%s", got)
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
