package input_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"paxbank/client/input/plan"
	_ "paxbank/client/input/workbook/xlsx"

	"paxbank/client/input/course"
	"paxbank/internal/testenv"
)

// understood returns the canonical form of a test set with its expectations and warnings, or the error.
func understood(t *testing.T, o plan.Options, name string, data []byte, expected ...string) (text, warnings string) {
	t.Helper()
	dir := t.TempDir()
	err := os.WriteFile(filepath.Join(dir, name), data, 0o644)
	for _, rows := range expected {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "t.expected.csv"), []byte(rows), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	p, err := o.Read(filepath.Join(dir, name))
	if err != nil {
		return err.Error(), ""
	}
	var out strings.Builder
	if err := p.File.Format(&out); err != nil {
		t.Fatal(err)
	}
	for _, e := range p.Expected {
		fmt.Fprintln(&out, e.Set, e.Check, e.Target, e.Conditions[0].Number, e.Points)
	}
	return out.String(), strings.Join(p.Warnings, "\n")
}

func xlsx(t *testing.T, sheets map[string][][]string) []byte {
	t.Helper()
	f := excelize.NewFile()
	for _, name := range slices.Sorted(maps.Keys(sheets)) {
		_, err := f.NewSheet(name)
		for i, row := range sheets[name] {
			at := strconv.Itoa(i + 1)
			if len(row) > 1 && strings.HasPrefix(row[1], "=") {
				err = errors.Join(err, f.SetCellFormula(name, "B"+at, row[1]))
			} else {
				err = errors.Join(err, f.SetSheetRow(name, "A"+at, &row))
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	out, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// A random test set is written with random columns, titles, comments, delimiter and format, and read back.
func TestFormsMeanTheSame(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(120) {
		r := rand.New(rand.NewPCG(seed, 0))
		columns := slices.Concat([]string{"Set"}, [][]string{{"Transactions"}, {"From", "receiver_id", "Amount"}}[r.IntN(2)],
			[][]string{{"LiveNodes"}, {"Failed Nodes"}, {"LiveNodes", "Failed Nodes"}}[r.IntN(3)], []string{"id", "Notes"}[:r.IntN(3)])
		r.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
		rows, want := append([][]string{{"Lab 3"}, {"Exported", "2025"}}[:r.IntN(3)], columns), "Set Number,Transactions,Live Nodes\n"
		for i := range 2 + r.IntN(6) {
			cells := map[string]string{"id": strconv.Itoa(i), "Notes": "fine, really", "From": strconv.Itoa(1 + r.IntN(3000)), "receiver_id": strconv.Itoa(3001 + r.IntN(3000))}
			cells["Amount"], cells["Transactions"] = []string{"2", "2,0", "2.00"}[r.IntN(3)], fmt.Sprintf("(%s, %s, 2)", cells["From"], cells["receiver_id"])
			live := ""
			if nodes, down := strings.Fields("n1 n2 n3 n4 n5 n6 n7 n8 n9"), r.IntN(9); i%3 == 0 {
				cells["Set"], cells["Failed Nodes"] = strconv.Itoa(i+1), "["+nodes[down]+"]"
				cells["LiveNodes"] = "[" + strings.Join(slices.Delete(nodes, down, down+1), ", ") + "]"
				live = strconv.Quote(cells["LiveNodes"])
			}
			want += fmt.Sprintf("%s,%q,%s\n", cells["Set"], cells["Transactions"], live)
			var row []string
			for _, c := range columns {
				row = append(row, cells[c])
			}
			rows = append(append(rows, row), [][]string{{"// one, two"}, {"# three"}}[:r.IntN(3)]...)
		}
		var text bytes.Buffer
		w := csv.NewWriter(&text)
		w.Comma, w.UseCRLF = rune(",;\t"[r.IntN(3)]), r.IntN(2) == 0
		if err := w.WriteAll(rows); err != nil {
			t.Fatal(err)
		}
		name, data := "t.csv", text.Bytes()
		if seed%8 == 0 {
			name, data = "t.xlsx", xlsx(t, map[string][][]string{"Tests": rows})
		}
		if got, _ := understood(t, plan.Options{}, name, data); got != want {
			t.Fatalf("seed %d:\n%s\nis read as\n%s", seed, &text, got)
		}
	}
}

func TestWhatFilesSay(t *testing.T) {
	const one, seven = "1,(1,2,3)\n", "[S1,S2,S3,S4,S5,S6,S7]"
	for _, c := range [][]string{ // the result has, the test set, the expected file
		{"1,\"(1, 3001, 8)\",\n,\"(1, 3002, 8)\"", "id,sender,receiver,amount\n1,1,3001,8\n2,1,3002,8\n"},
		{"1,\"(1, 3001, 8)\",\n,\"(1, 3002, 8)\"", "#,to,from,amount\n1,3001,1,8\n2,3002,1,8\n"},
		{"1,\"(1, 3001, 5)\"", "\"1\",\"3001\",\"5\"\n"},
		{",PrintBalance(7),\n,(1),\n,Performance,", one + ",printbalance 7\n,(1) // a read\n,Performance\n"},
		{"2:2: PrintBalance(9001): unknown item", one + ",PrintBalance(9001)\n"},
		{"2:1: #REF! is an error value", one + "#REF!,(2,3,4)\n"},
		{"separator of thousands", "1,(1,3.000,3)\n"},
		{`both "Live" and "Active"`, "Set,Transactions,Live,Active\n" + one},
		{`"Up/Down" may mean the live or the failed`, "Set,Transactions,Up/Down\n" + one},
		{`the header "Chosen" does not say which`, "Set,Transactions,Chosen\n1,(1),[n1]\n"},
		{"n1 is listed as live and as failed", "Set,Transactions,Live,Inactive\n1,(1),[n1],[n1]\n"},
		{"another protocol", "1,(A,B,1)," + seven + ",[]\n2,(B,C,1)," + seven + ",[S2,S5]\n"},
		{"another protocol", "1,(A,B,1),[S1,S2,S3,S4],[S4]\n"},
		{"Choose:\n  1 cluster of 4 nodes", "1,(A,B,1),[S1,S2,S3,S4],[S1]\n"},
		{"Choose:\n  5 clusters of 5 nodes", "1,(40,2000,2),[n1,n2,n3,n6,n7,n8,n11,n12,n13,n16,n17,n18,n21,n22,n23]\n"},
		{"--items 3000", "50,60,1\n1700,1800,2\n"},
		{"1 balance 1 7 0.5", one, "Lab\nNotes;Points;Set;Check;Target;Expected\nx;0,5;1;balance;1;7\n"},
		{"contradicts the header", one, "Set,Target,Check,Expected\n1,balance,1,7\n"},
		{"has no rows", one, ""},
	} {
		if got, warnings := understood(t, plan.Options{}, "t.csv", []byte(c[1]), c[2:]...); !strings.Contains(got+warnings, c[0]) {
			t.Errorf("%q: want %q in\n%s%s", c[1:], c[0], got, warnings)
		}
	}
}

// Each file is read as the first of its group, or refused with the text in front of it.
func TestHeadersMeanWhatTheySay(t *testing.T) {
	const down, up = "1,(1,2,3),[n3,n6,n9]\n", "1,(1,2,3),[n1,n2,n4,n5,n7,n8]\n"
	const checks = "Set,Check,Target,Expected,Points\n"
	for _, group := range [][]string{
		{up, "Set,Transactions,Never live\n" + down, "Set,Transactions,Nodes that aren't up\n" + down, "Set,Transactions,Fault-free nodes\n" + up,
			"Set,Transactions,Nodes without failure\n" + up, "Set,Transfers and failures,Live nodes for the transactions\n" + up, "Set,Test,Live Node No.\n" + up,
			"# Set,Transactions,Failed Nodes\n" + down, "# test set, transfers, leader fails\n" + up, "Set,Transaction description,Live\n" + up,
			"Set,Von,An,Betrag,Live\n1,1,2,3,[n1,n2,n4,n5,n7,n8]\n", "Notes,Set,Transactions,Down\noh :(," + down, "Notes,Set,Transactions,Down\n(draft," + down,
			"1,(1,2,3),[n1,n2,n4,n5,n7,n8] # one\n", "1,(1,2,3),\"[n1,n2,n4,n5,n7,n8]\" // one\n",
			"\xff\xfe" + strings.Join(strings.Split(up, ""), "\x00") + "\x00"},
		{"1,2,3\n4,5,6\n", "# to,from,amount\n2,1,3\n5,4,6\n", "tid,sender,receiver,amount\n1,1,2,3\n2,4,5,6\n", "date,from,to,qty\n2025-01-02,1,2,3\n2025-01-02,4,5,6\n",
			"Beneficiary No.,Sending Account,Amount\n2,1,3\n5,4,6\n", "# from sender to receiver\n1,2,3\n4,5,6\n"},
		{"1,(1)\n,(2)\n2,(3)\n", "S.No,Transactions\n1,(1)\n,(2)\n2,(3)\n", "round,Transactions,Hint\n1,(1),(optional)\n,(2),-2\n2,(3)\n", "1,(1)\n#1,(9)\n,(2)\n# 5,(9)\n#,(8)\n2,(3)\n"},
	} {
		want, _ := understood(t, plan.Options{}, "t.csv", []byte(group[0]))
		for _, file := range group[1:] {
			if got, _ := understood(t, plan.Options{}, "t.csv", []byte(file)); got != want || !strings.HasPrefix(got, "Set Number") {
				t.Errorf("%q is read as\n%s", file, got)
			}
		}
	}
	for _, c := range [][]string{ // the error or a warning has, the test set, the expected file
		{"may mean the live or the failed", "Set,Transactions,Live nodes except\n" + down},
		{`"Failed" is in another row than "Nodes"`, ",,Failed\nSet,Transactions,Nodes\n" + down},
		{"another order than", "Set,\"Transfer (to, from, amount)\"\n1,(1,2,3)\n"},
		{"another order than", "receiver sender amount\n1 2 3\n"},
		{`command "F(n1)" is in the column "Events"`, "Set,Transactions,Events\n1,(1),first\n,(2),F(n1)\n"},
		{"2:7: 5 stands after the last column", "From,To,Amount\n1,2,3,5\n"},
		{"line 3 would join the set above", "1,(1)\n# 2,(2)\n,(3)\n"},
		{"2:1: #Н/Д is an error value", "1,(1)\n#Н/Д,(2)\n"},
		{"is #FOO an error value", "1,(1)\n#FOO,(2)\n"},
		{`its "Notes" begins with #`, "Notes,Set,Transactions\n,1,(1)\n#2 of two,,(2)\n"},
		{"is a single cell", "1|(1,2,3)|[n1]\n"},
		{"carriage return alone", "# a\r1,(1)\n2,(2)\n"},
		{"1 balance 1 7 2", up, "# Set,Check,Target,Points,Expected\n1,balance,1,2,7\n"},
		{"1 balance 1 7 2", up, "Set,Check,Item,Expected Points,Expected Balance\n1.0,balance,1.0,2,7\n"},
		{"1 balance 1 7 1", up, "Set,Check,Target,Expected,ID\n1,balance,1,7,99\n"},
		{"1 p99  2e+06 1", up, "Set,Check,Target,Expected (s)\n1,p99,,<=2\n"},
		{`"Actual" may name the points`, up, "Set,Check,Target,Expected,Actual\n1,balance,1,7,7\n"},
		{`"Punkte" is not known, so its column is read as Expected`, up, "Set,Check,Target,Punkte,Soll\n1,balance,1,2,7\n"},
		{`the column "Node" is not read`, up, "Set,Check,Item,Node,Expected\n1,balance,1,n1,7\n"},
		{`unknown check "balanse"`, up, "one,balanse,1,7\n1,balance,2,13\n"},
		{"is a single cell", up, "1|balance|1|7\n"},
		{"not a whole number", up, checks + "1,balance,1,7.5\n"},
		{`its "Notes" begins with #`, up, "Notes," + checks + "#2 of two,1,balance,1,7\n"},
	} {
		if got, warnings := understood(t, plan.Options{}, "t.csv", []byte(c[1]), c[2:]...); !strings.Contains(got+warnings, c[0]) {
			t.Errorf("%q: want %q in\n%s%s", c[1:], c[0], got, warnings)
		}
	}
}

func TestSheetsOfAWorkbook(t *testing.T) {
	tests, checks := [][]string{{"Notes", "Set", "From", "To", "Amount"}, {"(1 of two", "1", "1", "2", "3.0000000000000004"}}, [][]string{{"1", "balance", "1", "7"}}
	for want, sheets := range map[string]map[string][][]string{
		"1,\"(1, 2, 3)\",\n1 balance 1 7 1": {"Read me": {{"Write (s, r, amt)"}}, "Students": {{"1", "Ann"}}, "Week 1": tests, "Week 1 expected": checks, "Expected": {{"1", "balance", "1", "8"}}},
		"Answers, Tests: choose one":        {"Tests": tests, "Answers": checks},
	} {
		if got, _ := understood(t, plan.Options{}, "t.xlsx", xlsx(t, sheets)); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestWorkbooks(t *testing.T) {
	data := xlsx(t, map[string][][]string{
		"Good":     {{"1", "(1, 2, 3)\n(2)"}, {"", "-1002"}},
		"Bad":      {{"1", "(1, 2, 3)"}, {}, {"2", "(1)", "[n1, x!]"}},
		"Formula":  {{"1", "(1)"}, {"", "=B1"}},
		"expected": {{"1", "balance", "1", "7", "2"}},
	})
	for sheet, want := range map[string]string{
		"Good": ",(2),\n,(1002),\n1 balance 1 7 2", "Bad": "t.xlsx:Bad!C3: ", "Formula": "B2 has no saved result", "": "Bad, Formula, Good: choose one", "None": "there is no sheet",
	} {
		if got, _ := understood(t, plan.Options{Sheet: sheet}, "t.xlsx", data); !strings.Contains(got, want) {
			t.Errorf("sheet %q: want %q in\n%s", sheet, want, got)
		}
	}
	var large bytes.Buffer
	w := zip.NewWriter(&large)
	if _, err := w.CreateRaw(&zip.FileHeader{Name: "xl/a.xml", UncompressedSize64: 1 << 30}); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if got, _ := understood(t, plan.Options{}, "t.xlsx", large.Bytes()); !strings.Contains(got, "limit") {
		t.Error(got)
	}
}

func TestInvisibleCharactersInACourse(t *testing.T) {
	for text, want := range map[string]string{"bank:\n\titems: 3\n": "c:2: not YAML: the line has a tab", "bank:\n\u00a0\u00a0items: 3\n": "c:2: not YAML: the line has a no-break space"} {
		if _, err := course.Parse("c", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func BenchmarkSkim(b *testing.B) {
	for _, n := range []int{30_000, 300_000} {
		path := filepath.Join(b.TempDir(), "t.csv")
		if err := os.WriteFile(path, []byte("1"+strings.Repeat(",\"(1204, 7301, 2)\",\n,\"(7301, 1204, 2)\",\n", n/2)), 0o644); err != nil {
			b.Fatal(err)
		}
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			for b.Loop() {
				if _, err := (&plan.Options{}).Skim(path); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkSkimWithExpected(b *testing.B) {
	const n = 300_000
	var commands, checks strings.Builder
	for i := range n {
		fmt.Fprintf(&commands, "1,\"(%d, %d, 1)\"\n", 1+i%9000, 1+(i+3001)%9000)
		fmt.Fprintf(&checks, "1,outcome,line:%d,committed,1\n", i+1)
	}
	dir := b.TempDir()
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "t.csv"), []byte(commands.String()), 0o644), os.WriteFile(filepath.Join(dir, "t.expected.csv"), []byte(checks.String()), 0o644)); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := (&plan.Options{}).Skim(filepath.Join(dir, "t.csv")); err != nil {
			b.Fatal(err)
		}
	}
}
