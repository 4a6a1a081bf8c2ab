package xlsx

import (
	"errors"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"

	"paxbank/client/input/workbook"
)

// sample has a sheet of tests whose set number is a merged cell, a hidden sheet and an empty one.
func sample(t *testing.T) *book {
	t.Helper()
	f := excelize.NewFile()
	_, errHidden := f.NewSheet("Notes")
	_, errEmpty := f.NewSheet("Empty")
	err := errors.Join(errHidden, errEmpty,
		f.SetSheetRow("Sheet1", "A1", &[]any{1, "(1, 2, 3)", "[n1,\nn2]"}),
		f.SetSheetRow("Sheet1", "B2", &[]any{-1002}),
		f.MergeCell("Sheet1", "A1", "A2"),
		f.SetCellValue("Notes", "A1", "draft"),
		f.SetSheetVisible("Notes", false),
	)
	data, errWrite := f.WriteToBuffer()
	if err != nil || errWrite != nil || !workbook.Is(data.Bytes()) {
		t.Fatal(err, errWrite)
	}
	opened, err := open(data.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return opened.(*book)
}

func TestSheetBecomesCSV(t *testing.T) {
	book := sample(t)
	if visible, hidden := book.Sheets(); !slices.Equal(visible, []string{"Sheet1"}) || !slices.Equal(hidden, []string{"Notes"}) {
		t.Errorf("visible %q, hidden %q", visible, hidden)
	}
	s, err := book.Sheet("Sheet1", true)
	if err != nil {
		t.Fatal(err)
	}
	const first = "1,\"(1, 2, 3)\",\"[n1, n2]\"\n"
	if got := string(s.CSV); got != first+",(1002),\n" {
		t.Errorf("got %q", got)
	}
	if got := s.Address(1, 16); got != "Sheet1!C1" {
		t.Errorf("the live nodes are in %s", got)
	}
	err = s.Spread(func(int) bool { return true }, false)
	if got := string(s.CSV); err != nil || got != first+"1,(1002),\n" {
		t.Errorf("with merged cells: %q, %v", got, err)
	}
}

func TestCellsAreNamedAsInASpreadsheet(t *testing.T) {
	for column := 1; column <= excelize.MaxColumns; column++ {
		want, _ := excelize.CoordinatesToCellName(column, 7)
		if got := new(workbook.Sheet).Cell(7, column); got != want {
			t.Fatalf("column %d is %s, want %s", column, got, want)
		}
	}
}

func TestWhatIsNoSheet(t *testing.T) {
	if _, err := sample(t).Sheet("Tests", false); err == nil {
		t.Error("a sheet that does not exist was read")
	}
	if _, err := open([]byte("PK\x03\x04 and no more")); err == nil {
		t.Error("a damaged file was opened")
	}
}

func TestADateIsNoNumber(t *testing.T) {
	f := excelize.NewFile()
	for i, style := range []excelize.Style{{NumFmt: 16}, {CustomNumFmt: new("d/m")}, {NumFmt: 2}, {CustomNumFmt: new(`[Red]0 "ms"`)}} {
		id, err := f.NewStyle(&style)
		at := string(rune('A'+i)) + "1"
		if err = errors.Join(err, f.SetCellValue("Sheet1", at, 46024), f.SetCellStyle("Sheet1", at, at, id)); err != nil {
			t.Fatal(err)
		}
	}
	data, err := f.WriteToBuffer()
	book, errOpen := open(data.Bytes())
	if err != nil || errOpen != nil {
		t.Fatal(err, errOpen)
	}
	if s, err := book.Sheet("Sheet1", false); err != nil || string(s.CSV) != "2026-01-02,2026-01-02,46024,46024\n" {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestALostTextIsDamage(t *testing.T) {
	for index, whole := range map[string]bool{"2": true, "3": false, "-1": false, "x": false} {
		sheet := `<sheetData><row><c r="A1" t="s"><v>` + index + `</v></c></row></sheetData>`
		if err := new(survey).read([]byte(sheet), sample(t)); (err == nil) != whole {
			t.Errorf("text %s of three: %v", index, err)
		}
	}
}
