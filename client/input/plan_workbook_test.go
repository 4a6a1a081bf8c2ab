package input_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

// rawSheet is a sheet as programs other than spreadsheets may write it. Cells are XML, with | between them.
type rawSheet struct {
	name, state string
	rows        []string
	after       string
}

func rawBook(t *testing.T, calculation string, sheets ...rawSheet) []byte {
	const main, relations = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`, "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	relation := func(id, kind, target string) string {
		return fmt.Sprintf(`<Relationship Id=%q Type="%s/%s" Target=%q/>`, id, relations, kind, target)
	}
	const begin, end = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">`, "</Relationships>"
	files, list, parts := map[string]string{"_rels/.rels": begin + relation("r", "officeDocument", "xl/workbook.xml") + end}, "", ""
	for n, sheet := range sheets {
		rows := ""
		for i, row := range sheet.rows {
			rows += fmt.Sprintf(`<row r="%d">`, i+1)
			for j, text := range strings.Split(row, "|") {
				if !strings.Contains(text, "<f") {
					text = ` t="inlineStr"><is><t>` + text + "</t></is>"
				}
				rows += fmt.Sprintf(`<c r="%c%d"%s</c>`, 'A'+j, i+1, text)
			}
			rows += "</row>"
		}
		part := fmt.Sprintf("worksheets/sheet%d.xml", n+1)
		files["xl/"+part] = fmt.Sprintf("<worksheet %s><sheetData>%s</sheetData>%s</worksheet>", main, rows, sheet.after)
		list += fmt.Sprintf(`<sheet name=%q state=%q sheetId="%d" r:id="r%[3]d"/>`, sheet.name, sheet.state, n+1)
		parts += relation(fmt.Sprint("r", n+1), "worksheet", part)
	}
	files["xl/workbook.xml"] = fmt.Sprintf(`<workbook %s xmlns:r=%q><sheets>%s</sheets>%s</workbook>`, main, relations, list, calculation)
	files["xl/_rels/workbook.xml.rels"] = begin + parts + end
	return []byte(testenv.Zip(t, files))
}

func TestNothingVanishesFromAWorkbook(t *testing.T) {
	tests := func(after string, rows ...string) rawSheet {
		return rawSheet{"Tests", "visible", append([]string{"Set|Transactions|Live Nodes|Notes"}, rows...), after}
	}
	merged := func(area string) string { return `<mergeCells><mergeCell ref="` + area + `"/></mergeCells>` }
	plain := tests("", "1|(1)")
	checks := func(name, state string) rawSheet {
		return rawSheet{name, state, []string{"Set|Check|Target|Expected|Points", "1|balance|1|10|9"}, ""}
	}
	twoChecks := func(area string) rawSheet {
		return rawSheet{"Expected", "visible", []string{"Set|Check|Target|Expected|Points", "1|balance|1|10|9", "|balance|2||"}, merged(area)}
	}
	for name, c := range map[string]struct {
		sheets        []rawSheet
		calculation   string
		want, warning string
	}{
		"live nodes of two sets":    {sheets: []rawSheet{tests(merged("C2:C4"), "1|(1)|[n1, n2]", "|(2)", "2|(3)")}, want: "1,(1),\"[n1, n2]\"\n,(2),\n2,(3),\"[n1, n2]\"\n"},
		"a tall command":            {sheets: []rawSheet{tests(merged("B2:B3"), "1|(1)", "|||note", "|(2)")}, want: "1,(1),\n,(2),\n", warning: "further column"},
		"a value under a merge":     {sheets: []rawSheet{tests(merged("B2:B3"), "1|(1)", "|(2)")}, want: ",(2),", warning: "Tests!B2:B3 hide other values"},
		"a merge across columns":    {sheets: []rawSheet{tests(merged("C2:D2"), "1|(1)|[n1]")}, want: "[n1]", warning: "Tests!C2:D2 are read as the first"},
		"an empty merge":            {sheets: []rawSheet{tests("<mergeCells><mergeCell/></mergeCells>", "1|(1)", `| t="str"><f>""</f><v/>`)}, want: "1,(1),"},
		"the whole sheet merged":    {sheets: []rawSheet{tests(merged("E5:XFD1048576"), "1|(1)")}, want: "1,(1),"},
		"merged expected values":    {sheets: []rawSheet{plain, twoChecks("D2:D3")}, want: "1 balance 2 10", warning: `Expected!D2:D3 are read as "10"`},
		"a comment line":            {sheets: []rawSheet{tests("", "1|(1)", "|# was (9)\n(2)\n// or (8)\n(3) # a, b\n(4)")}, want: "1,(1),\n,(2),\n,(3),\n,(4),\n"},
		"a comment above a set":     {sheets: []rawSheet{tests("", "# Week 1\nall nodes", "# first\n1|(1)")}, want: "1,(1),"},
		"a formula with no result":  {sheets: []rawSheet{tests("", "1|(1)", `|><f>IF(A2="","","(2)")</f><v/>`)}, want: "B3 has no saved result"},
		"a shared one":              {sheets: []rawSheet{tests("", "1|(1)", `|><f t="shared" si="0"/>`)}, want: "B3 has no saved result"},
		"zeros in place of results": {sheets: []rawSheet{tests("", "1|(1)||><f>1+1</f><v>0</v>")}, calculation: `<calcPr fullCalcOnLoad="1"/>`, want: "D2 has no saved result"},
		"a result that is zero":     {sheets: []rawSheet{tests("", "1|(1)||><f>1-1</f><v>0</v>")}, want: "1,(1),", warning: `"0" in a further column`},
		"broken XML":                {sheets: []rawSheet{tests("", "1|(1)||a & b", "2|(2)")}, want: "sheet Tests: it is damaged at row 2"},
		"broken expectations":       {sheets: []rawSheet{plain, {"Expected", "visible", nil, "<"}}, want: "sheet Expected: it is damaged"},
		"hidden expectations":       {sheets: []rawSheet{plain, checks("Expected", "veryHidden")}, want: "1 balance 1 10 9", warning: "hidden sheet"},
		"those of no sheet":         {sheets: []rawSheet{plain, checks("Test expected", "visible")}, want: "1,(1),", warning: `"Test expected" seems to have expected results`},
		"hidden answers":            {sheets: []rawSheet{plain, checks("Answers", "hidden")}, want: "1,(1),", warning: `"Answers" seems to have`},
		"those of a hidden sheet":   {sheets: []rawSheet{plain, {"Old", "hidden", plain.rows, ""}, checks("Old expected", "hidden")}, want: "1,(1),"},
	} {
		got, warnings := understood(t, plan.Options{}, "t.xlsx", rawBook(t, c.calculation, c.sheets...))
		if !strings.Contains(got, c.want) || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
			t.Errorf("%s:\n%s\n%s\nwant %q, %q", name, got, warnings, c.want, c.warning)
		}
	}
}

func TestTheBankThatAWorkbookRecords(t *testing.T) {
	t.Chdir(t.TempDir())
	tests := rawSheet{name: "Tests", state: "visible", rows: []string{"Set|Transactions|Live Nodes", "1|F(c4.leader)"}}
	expected := rawSheet{name: "Expected", state: "visible", rows: []string{
		"Set Number|Check|Target|Expected|Points", "1|balance|2000|100|1",
		"# For the bank: --clusters 4 --nodes-per-cluster 3 --items 2000 --initial-balance 100 --no-keep-state",
	}}
	testenv.WriteFiles(t, ".", map[string]string{
		"both.xlsx": string(rawBook(t, "", tests, expected)), "t.csv": "1,F(c4.leader),\n", "t.expected.xlsx": string(rawBook(t, "", expected)),
	})

	for path, from := range map[string]string{"both.xlsx": "both.xlsx", "t.csv": "t.expected.xlsx"} {
		p, err := new(plan.Options).Read(path)
		if err != nil {
			t.Fatal(err)
		}
		if want := "Bank (" + from + "): 4 clusters of 3 nodes, items 1–2000 with a balance of 100, reset before each set"; p.Bank != want {
			t.Errorf("got %s\nwant %s", p.Bank, want)
		}
	}
}

func TestATitleInAWorkbookIsFreeText(t *testing.T) {
	t.Chdir(t.TempDir())
	for typed, c := range map[string]struct{ title, hashed string }{
		"-5":                       {"-5", "(5)"},
		"two\nlines":               {"two lines", `"two; lines"`},
		"step 1 # first\n# second": {"step 1 # first # second", "step 1 # first"},
	} {
		tests := rawSheet{name: "Tests", state: "visible", rows: []string{"Set|Transactions|Title", "1|-7\n|" + typed}}
		testenv.WriteFiles(t, ".", map[string]string{"t.xlsx": string(rawBook(t, "", tests))})
		p, err := new(plan.Options).Read("t.xlsx")
		if err != nil {
			t.Fatal(err)
		}

		if set := p.Sets[0]; set.Title != c.title || set.Commands[0].Item != 7 {
			t.Errorf("%q: the title is %q, and the commands are %+v", typed, set.Title, set.Commands)
		}
		if got, want := string(p.Inputs[0].Data), "Set,Transactions,Title\n1,(7),"+c.hashed+"\n"; got != want {
			t.Errorf("%q: fingerprints get %q, and have got %q", typed, got, want)
		}
	}
}
