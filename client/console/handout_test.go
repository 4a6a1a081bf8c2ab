package console_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"paxbank/client/console/handout"
	"paxbank/client/input/testset"
)

const plain = `Set Number,Transactions,Live Nodes
1,"(11, 12, 3)","[n1, n2]"
,"(13, 14, 2)",
,F(n2),
2,"(21, 22, 4)","[n1, n3]"
,(22),
`

func parsed(t *testing.T, text string) *testset.File {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(text))
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return file
}

func replacing(pairs ...string) func(string) string { return strings.NewReplacer(pairs...).Replace }

func inUTF16(text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		data = append(data, byte(unit), byte(unit>>8))
	}
	return string(data)
}

// Whichever accidents meet in a file, a console gets the plain one, and the sets stay on their lines until the end.
func TestAccidentsAreMended(t *testing.T) {
	accidents := []func(string) string{
		replacing("(22),", "(22)"),
		replacing("F(n2),", "F(n2),,,"),
		replacing(",F", "\n  \n,,\n,F"),
		replacing("\n2,", "\n# the second set\n2,"),
		replacing("\n1,", "\n1.0 , "),
		replacing(`"(21, 22, 4)"`, "“(21,\u00a022, ４)”"),
		replacing("13, 14", "13 ,  14"),
		replacing("12, 3)", "12,3 )"),
		replacing("[n1, n3]", "[ n1,n3]"),
		replacing("Set Number", "Lab 3,,\nSet Number"),
		replacing("Nodes\n", "Nodes \n"),
		replacing("\n", "\r"),
	}
	encodings := []func(string) string{strings.Clone, inUTF16, func(text string) string { return "\ufeff" + text }}
	random := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		text := plain
		for _, accident := range accidents {
			if random.IntN(2) == 0 {
				text = accident(text)
			}
		}
		text = encodings[random.IntN(len(encodings))](text)
		file := parsed(t, text)
		mended := handout.Mend(file, []byte(text))
		if got := string(handout.Compact(mended)); got != plain || handout.Oddities(file, mended) != nil {
			t.Fatalf("%q became %q, with the oddities %q", text, got, handout.Oddities(file, mended))
		}
		if line := parsed(t, string(mended)).Sets[1].Line; line != file.Sets[1].Line {
			t.Fatalf("%q: set 2 has moved to line %d", text, line)
		}
	}
}

func TestConventionsStayAndOddOnesAreNamed(t *testing.T) {
	for text, named := range map[string]string{
		replacing("\n", "\r\n")(plain):            "",
		"# " + plain:                              "",
		"1,\"(1,2,3)\",\"[S1,S2]\",[S1]\n,LF,,\n": "",
		"1, 2, 3\n4, 5, 6\n":                      "",
		"(1, 2, 3)\n(4)\n":                        "",
		replacing(",\n", "\n")(plain):             "line 3: a CSV reader refuses",
		replacing(`"`, "")(plain):                 "line 2: a CSV reader refuses",
		replacing("(", "( ")(plain):               "line 2: the second cell",
		"1;(1, 2, 3);[n1]\n":                      "line 1: the row does not begin",
		replacing("\n2,", "\nSet 2,")(plain):      "line 5: the row does not begin",
		replacing("(22)", "-22")(plain):           "line 6: the second cell",
		replacing("F(n2)", "F(n2); R(n2)")(plain): "line 4: the second cell",
		replacing(`"[n1, n3]"`, "n1-n3")(plain):   "line 5: the third cell",
		replacing("\n", ",Notes\n")(plain):        "line 2: the row has further cells",
	} {
		file := parsed(t, text)
		mended := handout.Mend(file, []byte(text))
		got := strings.Join(handout.Oddities(file, mended), "; ")
		if string(mended) != text || !strings.HasPrefix(got, named) || (got == "") != (named == "") {
			t.Errorf("%q became %q, with the oddities %q", text, mended, got)
		}
	}
}

func TestAConsoleGetsNoTitles(t *testing.T) {
	last := replacing("Nodes\n", "Nodes,Title\n", "n2]\"\n", "n2]\",\"a \"\"long\"\" one, é\"\n", "n3]\"\n", "n3]\",short\n", ",\n", ",,\n")(plain)
	inColumn := []string{
		last,
		inUTF16(last),
		replacing("Number,", "Number,Title,", "\n1,", "\n1,“a” 失败，恢复,", "\n2,", "\n2,(1 \"b\",", "\n,", "\n,,")(plain),
		replacing(",,\n", ",\n")(last),
		replacing("Number,", "Number,Name,", "\n1,", "\n1,é,", "\n2,", "\n2,\"b, c\",", "\n,", "\n,,")(plain),
		replacing("Set Number", "Description,Set Number", "\n1,", "\na,1,", "\n2,", "\nb,2,", "\n,", "\n,,")(plain),
	}
	for _, text := range inColumn {
		file := parsed(t, text)
		once := testset.WithoutTitleColumn(file, []byte(text))
		if got := string(testset.WithoutTitleColumn(file, once)); got != plain || string(once) != plain {
			t.Errorf("%q became %q", text, got)
		}
	}

	for _, text := range append(inColumn,
		replacing("short", "\"two\nlines\"")(last),
		replacing(",F(n2),", ",Title(a follower),\n,F(n2),")(plain),
		replacing(`2,"(21, 22, 4)","[n1, n3]"`, "2,Title(a read),\"[n1, n3]\"\n,\"(21, 22, 4)\",")(plain),
	) {
		if got := string(handout.Compact(handout.Mend(parsed(t, text), []byte(text)))); got != plain {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestDifferencesInForm(t *testing.T) {
	_, headless, _ := strings.Cut(plain, "\n")
	for own, want := range map[string][]string{
		replacing("11", "77")(plain):      nil,
		headless:                          {"only the test set has a header"},
		replacing(", ", ",")(plain):       {"only the test set has blanks in transfers"},
		replacing(`]"`, `]",[n1]`)(plain): {"only its own has two lists of nodes in a row"},
	} {
		if got := handout.Differences([]byte(own), []byte(plain)); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", own, got, want)
		}
	}
}

// Mending changes nothing that paxbank reads in a file.
func FuzzMend(f *testing.F) {
	f.Add(plain)
	f.Add("Lab\n1,\"(1, 2, 3)\n(2)\n\",[n1] # first\n,LF\n,(3),\n")
	f.Fuzz(func(t *testing.T, text string) {
		file, err := testset.Parse("t.csv", []byte(text))
		if err != nil {
			return
		}
		mended := handout.Mend(file, []byte(text))
		handout.Oddities(file, mended)
		var before, after strings.Builder
		file.TitleColumn = 0
		for i := range file.Sets {
			file.Sets[i].Title = ""
		}
		_ = file.Format(&before)
		_ = parsed(t, string(handout.Compact(mended))).Format(&after)
		if before.String() != after.String() {
			t.Errorf("%q became %q", text, mended)
		}
	})
}

func TestHeaderOfTheProjectStays(t *testing.T) {
	_, headless, _ := strings.Cut(plain, "\n")
	for _, c := range []struct{ own, given, want string }{
		{plain, headless, plain},
		{replacing("\n", "\r\n")(plain), headless, plain},
		{"A,B,C\n" + headless, plain, plain},
		{"Other,Columns\n" + headless, headless, headless},
		{headless, headless, headless},
		{"", headless, headless},
	} {
		if got := handout.WithHeaderOf([]byte(c.own), []byte(c.given)); string(got) != c.want {
			t.Errorf("%q in place of %q became %q", c.given, c.own, got)
		}
	}
}

func TestSetNumberInEveryRow(t *testing.T) {
	for given, want := range map[string]string{
		"Set,Tx,Live\r\n1,\"(1, 2, 3)\",[n1]\r\n,F(n1),\r\n,,\r\n10,(4),[n1]\r\n,(5),": "Set,Tx,Live\r\n1,\"(1, 2, 3)\",[n1]\r\n1,F(n1),\r\n,,\r\n10,(4),[n1]\r\n10,(5),",
		"\"1\";(4);\"[n1\n, n2]\"\n\"\";(5);\n":                                        "\"1\";(4);\"[n1\n, n2]\"\n\"1\";(5);\n",
	} {
		got := handout.WithSetInEveryRow([]byte(given))
		if string(got) != want || handout.HasSetInEveryRow([]byte(given)) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if !handout.HasSetInEveryRow([]byte("1,(4),[n1]\n1,(5),\n2,(6),[n1]\n")) {
		t.Error("a number in every row is not seen")
	}
}
