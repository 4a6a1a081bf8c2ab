package grade_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"paxbank/client/grade/gradebook/overview"
	"paxbank/internal/testenv"
	"paxbank/internal/viewer/browser"
)

var awkwardNames = []string{"=1+1", "007", "3-4", "Müller 王", `<img src=x onerror="alert(1)">`, strings.Repeat("long", 50)}

// overviewClass has n submissions. Of every ten, the first has no score, and the next three fail set 2.
func overviewClass(n int) *overview.Class {
	c := &overview.Class{Name: "Lab 3", Max: 10, Sections: []overview.Section{{Name: "Basics", Max: 10, Sets: []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}}}}
	for i := range n {
		s := overview.Submission{Name: fmt.Sprint("student-", i), Status: "graded", Score: new(10.0), Report: "report.html"}
		if i < len(awkwardNames) {
			s.Name = awkwardNames[i]
		}
		var sets []overview.Set
		for _, number := range c.Sections[0].Sets {
			sets = append(sets, overview.Set{Number: number, Verdict: "pass"})
		}
		switch i % 10 {
		case 0:
			s.Score, s.Status, s.Attention, s.Next = nil, "not graded", "a dependency is missing", "Grade again with --fetch."
			clear(sets)
		case 1, 2, 3:
			s.Score, s.Notices, sets[1] = new(9.17), []string{"made executable: run.sh"}, overview.Set{Number: 2, Verdict: "fail", Cause: "money was lost", Note: s.Name}
		}
		s.Sections = []overview.Result{{Score: s.Score, Sets: sets}}
		c.Submissions = append(c.Submissions, s)
	}
	return c
}

func TestWorkbook(t *testing.T) {
	var file bytes.Buffer
	if err := overviewClass(10).WriteWorkbook(&file); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	if sheets := book.GetSheetList(); !slices.Equal(sheets, []string{"Grades", "Sets", "Needs a look"}) {
		t.Errorf("sheets %q", sheets)
	}
	expect := func(sheet, cell, want string, text bool) {
		t.Helper()
		got, _ := book.GetCellValue(sheet, cell)
		if kind, _ := book.GetCellType(sheet, cell); got != want || (kind == excelize.CellTypeSharedString) != text {
			t.Errorf("%s %s is %q of type %d, want %q", sheet, cell, got, kind, want)
		}
	}
	for i, name := range awkwardNames {
		expect("Grades", fmt.Sprint("A", i+2), name, true)
	}
	expect("Grades", "D2", "", false)
	expect("Grades", "D3", "9.17", false)
	expect("Sets", "C3", "fail", true)
	expect("Needs a look", "C2", "Grade again with --fetch.", true)
}

func TestClassPageInABrowser(t *testing.T) {
	root, dir := testenv.ModuleRoot(t), t.TempDir()
	browser.Find(t, root)
	pages := map[string]string{"report.html": `<title>the report</title><a href="100.html">the class</a>`}
	for _, n := range []int{10, 100, 600} {
		var page strings.Builder
		if err := overviewClass(n).WritePage(&page); err != nil {
			t.Fatal(err)
		}
		pages[fmt.Sprint(n, ".html")] = page.String()
	}
	testenv.WriteFiles(t, dir, pages)
	browser.Run(t, root, "client/grade/gradebook/overview/test", "VIEWER_PAGES="+dir)
}
