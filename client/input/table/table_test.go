package table

import (
	"reflect"
	"strings"
	"testing"
)

func wide(row []Cell) bool { return len(row) > 2 }

func texts(rows [][]Cell) (all [][]string) {
	for _, row := range rows {
		var one []string
		for _, c := range row {
			one = append(one, c.Text)
		}
		all = append(all, one)
	}
	return all
}

func TestRecordsKeepTheirText(t *testing.T) {
	rows, delimiter, err := Records("r.csv", []byte("id;name;x\r\n#7;Šarka O’Neil (Sam;\"a \"\"b\"\", c\"\r\n"), wide)
	if want := [][]string{{"id", "name", "x"}, {"#7", "Šarka O’Neil (Sam", `a "b", c`}}; err != nil || delimiter != ';' || !reflect.DeepEqual(texts(rows), want) {
		t.Errorf("%q with %q, %v", texts(rows), delimiter, err)
	}
	if _, _, err := Records("r.csv", []byte("a,b,c\n1,#N/A,3\n"), wide); err == nil || !strings.HasPrefix(err.Error(), "r.csv:2:3: #N/A") {
		t.Errorf("error %v", err)
	}
}

// FuzzRows: any bytes are read without a panic, and cells come in the order of their positions.
func FuzzRows(f *testing.F) {
	for _, seed := range []string{"a,b,c\n1,\"(1, 2)\",[n1,n2]\n", "sep=;\n\"# x, y\";\n#REF!;1\n// z", "\xff\xfea\x00\t\x00", "\"#\n“a”,\""} {
		f.Add([]byte(seed), false)
		f.Add([]byte(seed), true)
	}
	f.Fuzz(func(t *testing.T, data []byte, verbatim bool) {
		last := Place{1, 1}
		for _, row := range open(data, &errorList{}, wide, verbatim).Rows() {
			for _, c := range row {
				if c.Line < last.Line || c.Line == last.Line && c.Column < last.Column {
					t.Fatalf("%+v follows %v", c, last)
				}
				last = c.Place()
			}
		}
	})
}

// The text of a roster is written again, so no letter of it may be guessed.
func TestRecordsRefuseACodePage(t *testing.T) {
	_, _, err := Records("r.csv", []byte("id,name\r7,Dvo\xf8\xe1k\r"), func([]Cell) bool { return true })
	if want := "r.csv:2:6: byte 0xf8 is not UTF-8 (save the file as CSV UTF-8)"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
