package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
)

func TestClip(t *testing.T) {
	for line, want := range map[string]string{"": "", "µµµµ": "µµµµ", "µµµµµ": "µµµ…", "a 14 s": "a …", "140 s": "140…"} {
		if got := Clip(line, 4); got != want {
			t.Errorf("%q: %q, want %q", line, got, want)
		}
	}
}

func TestWrap(t *testing.T) {
	for _, c := range []struct {
		text           string
		first, columns int
		want           []string
	}{
		{"as it is", 8, 8, []string{"as it is"}},
		{"two lines", 8, 8, []string{"two", "lines"}},
		{"a first line that is short", 7, 20, []string{"a first", "line that is short"}},
		{"sent (1001, 3008, 4) twice", 16, 16, []string{"sent", "(1001, 3008, 4)", "twice"}},
		{"read (1001, see below)", 16, 16, []string{"read (1001, see", "below)"}},
		{"0123456789abc x", 5, 5, []string{"01234", "56789", "abc x"}},
		{"then add --bulk no", 16, 16, []string{"then add", "--bulk no"}},
		{"µµµ µµµ", 3, 3, []string{"µµµ", "µµµ"}},
	} {
		if diff := cmp.Diff(c.want, wrap(c.text, c.first, c.columns)); diff != "" {
			t.Errorf("%q -want +got:\n%s", c.text, diff)
		}
	}
}

// Whatever a table contains, no line is wider than the screen, and no character is lost.
func TestTablesFitTheScreen(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		columns := rapid.IntRange(leastColumns, 120).Draw(t, "columns")
		cell := rapid.StringMatching(`([a-z]{1,12}|[0-9]{1,9} ms|\([0-9]{1,5}, [0-9]{1,5}, 3\))?( [a-zé]{1,40}){0,4}`)
		header := rapid.SliceOfN(rapid.StringMatching(`>?[A-Z][a-z]{1,9}( [a-z]{1,9})?`), 1, 14).Draw(t, "header")
		full := newTable(header...)
		for range rapid.IntRange(0, 5).Draw(t, "rows") {
			full.add(rapid.SliceOfN(cell, len(header), len(header)).Draw(t, "row")...)
		}
		var b strings.Builder
		if err := full.render(Fit(&b, columns)); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > columns {
				t.Fatalf("a line has %d characters, more than %d:\n%s", n, columns, b.String())
			}
		}
		letters := func(s string) (n int) {
			for _, r := range s {
				if !strings.ContainsRune(" |-+\n", r) {
					n++
				}
			}
			return n
		}
		want := 0
		for _, row := range append([][]string{full.header}, full.rows...) {
			want += letters(strings.Join(row, ""))
		}
		if got := letters(b.String()); got < want {
			t.Fatalf("%d characters of %d are left:\n%s", got, want, b.String())
		}
	})
}

func TestSize(t *testing.T) {
	t.Setenv("COLUMNS", "")
	t.Setenv("LINES", "")
	f := regularFile(t)
	if columns, lines := Size(f); columns != 80 || lines != 24 {
		t.Errorf("a file has %d × %d", columns, lines)
	}
	t.Setenv("COLUMNS", "132")
	t.Setenv("LINES", "50")
	if columns, lines := Size(f); columns != 132 || lines != 50 {
		t.Errorf("COLUMNS and LINES give %d × %d", columns, lines)
	}
	t.Setenv("COLUMNS", "7")
	if columns, _ := Size(f); columns != leastColumns {
		t.Errorf("the least width is %d, want %d", columns, leastColumns)
	}
}

func regularFile(t *testing.T) *os.File {
	t.Helper()
	f, err := os.Create(filepath.Join(t.TempDir(), "f"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func TestWrapText(t *testing.T) {
	got := Wrap("short\n\n  a longer line with (1, 2, 3) in it\nend", 20)
	if want := "short\n\n  a longer line with\n    (1, 2, 3) in it\nend"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestALongPathStaysWhole(t *testing.T) {
	const line = "paxbank view results/course/20260101T120000Z"
	if got := Wrap(line, 20); got != line {
		t.Errorf("got\n%s", got)
	}
}

func TestNumbersAreNotBroken(t *testing.T) {
	table := newTable("Name", ">Balance", "Latency")
	table.add(strings.Repeat("n", 22), "-9223372036854775808", "at most 158.72 ms")
	var b strings.Builder
	if err := table.render(Fit(&b, 40)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), "-9223372036854775808") || !strings.Contains(b.String(), "158.72 ms") {
		t.Errorf("a number is broken:\n%s", &b)
	}
	if got := Wrap(strings.Repeat("x", 36)+" 10 s later", 40); !strings.Contains(got, "10 s") {
		t.Errorf("a number is parted from its unit:\n%s", got)
	}
}
