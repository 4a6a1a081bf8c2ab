package plan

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

	"paxbank/client/course"
)

// understood returns the canonical form of a test set with its expectations and warnings, or the error.
func understood(t *testing.T, o Options, name string, data []byte, expected ...string) (text, warnings string) {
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
		if got, _ := understood(t, Options{}, name, data); got != want {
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
		{`"Up/Down" may name the live or the failed`, "Set,Transactions,Up/Down\n" + one},
		{`the header "Chosen" does not say which`, "Set,Transactions,Chosen\n1,(1),[n1]\n"},
		{"n1 is listed as live and as failed", "Set,Transactions,Live,Inactive\n1,(1),[n1],[n1]\n"},
		{"another protocol", "1,(A,B,1)," + seven + ",[]\n2,(B,C,1)," + seven + ",[S2,S5]\n"},
		{"Choose:\n  5 × 5 nodes", "1,(40,2000,2),[n1,n2,n3,n6,n7,n8,n11,n12,n13,n16,n17,n18,n21,n22,n23]\n"},
		{"--items 3000", "50,60,1\n1700,1800,2\n"},
		{"1 balance 1 7 0.5", one, "Lab\nNotes;Points;Set;Check;Target;Expected\nx;0,5;1;balance;1;7\n"},
		{"contradicts the header", one, "Set,Target,Check,Expected\n1,balance,1,7\n"},
		{"has no rows", one, ""},
	} {
		if got, warnings := understood(t, Options{}, "t.csv", []byte(c[1]), c[2:]...); !strings.Contains(got+warnings, c[0]) {
			t.Errorf("%q: want %q in\n%s%s", c[1:], c[0], got, warnings)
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
		if got, _ := understood(t, Options{Sheet: sheet}, "t.xlsx", data); !strings.Contains(got, want) {
			t.Errorf("sheet %q: want %q in\n%s", sheet, want, got)
		}
	}
	var large bytes.Buffer
	w := zip.NewWriter(&large)
	if _, err := w.CreateRaw(&zip.FileHeader{Name: "xl/a.xml", UncompressedSize64: 1 << 30}); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if got, _ := understood(t, Options{}, "t.xlsx", large.Bytes()); !strings.Contains(got, "limit") {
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
				if _, err := (&Options{}).Skim(path); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
