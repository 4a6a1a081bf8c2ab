package testset

import (
	"encoding/csv"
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
		wantTitlesAfterFormat(t, file, want)
	}
}

func TestATitleIsFreeText(t *testing.T) {
	titles := []string{
		"“Happy path” inside one cluster", "“Happy path”", "领导者失败，然后恢复、再次失败", "Performance", "F(n1)", "(1, 2, 3)", "[n1, n2]",
		`A "stale" read`, `""`, "＂wide＂", "n1’s log – part 1 # of 2", "(1 of 2", "case 1) // a", "#N/A", "12", "equivocation", "a; b",
	}
	for _, title := range titles {
		for _, rows := range [][][]string{
			{{"Set Number", "Title", "Transactions"}, {"1", title, "(1, 2, 3)"}, {"", "", "(2)"}},
			{{"Set Number", "Transactions", "Live Nodes", "Name"}, {"1", "(1, 2, 3)", "[n1]", title}, {"", "(2)", "", ""}},
		} {
			for _, delimiter := range ",;\t" {
				var text strings.Builder
				w := csv.NewWriter(&text)
				w.Comma = delimiter
				if err := w.WriteAll(rows); err != nil {
					t.Fatal(err)
				}

				file, got := titlesIn(t, text.String())
				if !slices.Equal(got, []string{title}) || len(file.Sets[0].Commands) != 2 || file.Warnings != nil {
					t.Errorf("%q: titles %q, commands %v, warnings %q", text.String(), got, file.Sets[0].Commands, file.Warnings)
				}
				wantTitlesAfterFormat(t, file, got)
			}
		}
	}
}

func TestTitlesInFilesThatWereTyped(t *testing.T) {
	const head = "Set Number,Title,Transactions\n"
	for text, want := range map[string]string{
		head + "1,undo of (1, 2, 3),(1)\n":          "undo of (1, 2, 3)",
		head + "1,“fail, recover”,(1)\n":            "“fail, recover”",
		head + "1,a \"stale\" read,(1)\n":           `a "stale" read`,
		"Set Number，Title，Transactions\n1，读，(1)\n":  "读",
		"1,\"Title(a \"\"stale\"\" read)\"\n,(1)\n": `a "stale" read`,
	} {
		if file, got := titlesIn(t, text); !slices.Equal(got, []string{want}) || len(file.Sets[0].Commands) != 1 {
			t.Errorf("%q: titles %q, commands %v", text, got, file.Sets[0].Commands)
		}
	}

	// Only the first row of a set has a title.
	if _, err := Parse("t.csv", []byte(head+"1,a read,(1)\n,(2)\n")); err == nil || !strings.Contains(err.Error(), "is not run") {
		t.Errorf("a command in the column of the titles: %v", err)
	}
}

func wantTitlesAfterFormat(t *testing.T, file *File, want []string) {
	t.Helper()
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

func TestEveryShippedSetHasATitle(t *testing.T) {
	for _, dir := range []string{"testsets", "testsets/steps", "examples/class/tests"} {
		paths, _ := filepath.Glob(filepath.Join("..", "..", "..", dir, "*.csv"))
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

func TestATitleInTheFirstColumnMayBeginLikeAComment(t *testing.T) {
	file, got := titlesIn(t, `Title,Set Number,Transactions,Live Nodes
# see the sets 1, 2
# see the sets 1, 2, and 3, too
#1 overdraft,1,"(1, 2, 30)",[n1]
#,,(7),
,,(1),
"# reads, only",2,(1),[n1]
#3 begins below,3,,[n1]
,,(2),
//left out,4,(2),[n1]
`)
	if want := []string{"#1 overdraft", "# reads, only", "#3 begins below"}; !slices.Equal(got, want) {
		t.Fatalf("titles %q, want %q", got, want)
	}
	if commands := file.Sets[0].Commands; len(commands) != 2 {
		t.Errorf("set 1 has the commands %v", commands)
	}
	wantTitlesAfterFormat(t, file, got)
}
