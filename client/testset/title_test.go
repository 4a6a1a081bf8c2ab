package testset

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func titlesIn(t *testing.T, text string) (file *File, titles []string) {
	t.Helper()
	file, err := Parse("t.csv", []byte(text))
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	for _, set := range file.Sets {
		titles = append(titles, set.Title)
	}
	return file, titles
}

func TestAColumnGivesTitles(t *testing.T) {
	const head = "Set Number,Transactions,Live Nodes,"
	for text, want := range map[string][]string{
		head + "Title\n1,(1),,a read\n,(2),,\n2,(1),,\n":     {"a read", ""},
		head + "name\n1,(1),,\"a; b), c # d\"\n":             {"a; b), c # d"},
		head + "Description\n1,(1),,\"two\n  lines\"\n":      {"two lines"},
		head + "Title\n1,(1),,a\x1b[2Jb\n":                   {"a [2Jb"},
		head + "Description,Title\n1,(1),,,short\n":          {"short"},
		head + "Title\n1,(1),,first\n1,(2),,second\n":        {"first"},
		head + "Title\n1,Title(command),,column\n,(1),,\n":   {"command"},
		head + "Title\n1,(1),," + strings.Repeat("é", 150):   {strings.Repeat("é", 98) + "…"},
		"Set,Test name,Transactions\n1,a read,(1)\n":         {"a read"},
		"Name,Set,Sender,Receiver,Amount\npayment,1,1,2,3\n": {"payment"},
		"Set Name,Transactions,Live Nodes\n1,(1),\n":         {""},
	} {
		file, got := titlesIn(t, text)
		if !slices.Equal(got, want) || file.Warnings != nil {
			t.Errorf("%q: titles %q, want %q; warnings %q", text, got, want, file.Warnings)
		}

		for _, written := range []*File{file, {Sets: file.Sets}} {
			var again strings.Builder
			if err := written.Format(&again); err != nil {
				t.Fatal(err)
			}
			if _, got := titlesIn(t, again.String()); !slices.Equal(got, want) {
				t.Errorf("%q has the titles %q, want %q", again.String(), got, want)
			}
		}
	}
}

func TestEveryShippedSetHasATitle(t *testing.T) {
	for _, dir := range []string{"testsets", "testsets/steps", "examples/class/tests"} {
		paths, _ := filepath.Glob(filepath.Join("..", "..", dir, "*.csv"))
		if len(paths) == 0 {
			t.Errorf("%s has no test sets", dir)
		}
		for _, path := range paths {
			isGenerated := strings.HasPrefix(filepath.Base(path), "traffic")
			if isGenerated || strings.HasSuffix(path, ".expected.csv") {
				continue
			}
			if _, titles := titlesIn(t, testenv.ReadFile(t, path)); slices.Contains(titles, "") {
				t.Errorf("%s has the titles %q", path, titles)
			}
		}
	}
}
