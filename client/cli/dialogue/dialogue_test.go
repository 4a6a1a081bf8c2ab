package dialogue

import (
	"bytes"
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// A long text is printed in pages. What the user types between them decides how it goes on.
func TestPages(t *testing.T) {
	text := strings.Repeat("line\n", 10)
	for _, c := range []struct {
		input string
		lines int
		typed string
	}{
		{"\n\n\n", 10, ""},
		{"\nstop\n", 6, ""},
		{"all\n", 10, ""},
		{"F(n3)\n", 3, "F(n3)"}, // runs next
		{"quit\n", 3, "quit"},
		{"", 3, ""}, // the end of the input
	} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		if _, err := w.WriteString(c.input); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		i := &inspection{Dialogue: New(r, nil, nil, nil), out: &out}
		if err := i.pages(context.Background(), text, 3); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(out.String(), "line\n"); got != c.lines || i.typed != c.typed {
			t.Errorf("after %q: %d lines, typed %q; want %d and %q", c.input, got, i.typed, c.lines, c.typed)
		}
	}
}

func TestParseStep(t *testing.T) {
	for line, want := range map[string]string{
		"balance 1001":             "balance|1001",
		"PrintBalance(4005)":       "balance|4005",
		"PrintBalance( 4005 )":     "balance|4005",
		"PrintDB":                  "db|",
		"PrintDB()":                "db|",
		"PrintLog(n1)":             "log|n1",
		"printstatus 3":            "status|3",
		"timeline (1, 2, 3)":       "timeline|(1, 2, 3)",
		"PrintTimeline((1, 2, 3))": "timeline|(1, 2, 3)",
		"PrintTimeline(1, 2, 3)":   "timeline|(1, 2, 3)",
		"Performance":              "performance|",
	} {
		name, arg := parseStep(line)
		if got := name + "|" + arg; got != want {
			t.Errorf("parseStep(%q) = %s, want %s", line, got, want)
		}
	}
	if name, _ := parseStep("123"); name != "" {
		t.Error("a number passed for a command")
	}
}

func TestSplitSteps(t *testing.T) {
	for line, want := range map[string]string{
		"PrintDB; PrintView":                   "PrintDB|PrintView",
		"PrintBalance( 4005 );":                "PrintBalance( 4005 )",
		"F(n3); R(n3)":                         "F(n3); R(n3)",
		"db;(1, 2, 3);(2); balance 2;; F(n1);": "db|(1, 2, 3); (2)|balance 2|F(n1)",
		"(1; 2; 3); db":                        "(1; 2; 3)|db",
		";":                                    "",
	} {
		if got := strings.Join(splitSteps(line), "|"); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

// typeIn returns what a line prints after the only set of a plan, and its error.
func typeIn(t *testing.T, line string) (string, error) {
	set := judgetest.RightRun(t, "(1, 2, 3)")
	var out bytes.Buffer
	i := &inspection{
		Dialogue: &Dialogue{stdin: os.Stdin}, out: &out, recorded: set, now: set,
		plan: &plan.Plan{Sets: []plan.Set{{Set: set.Set}}},
	}
	err := i.run(t.Context(), line)
	return out.String(), err
}

func TestSeveralTablesOnALine(t *testing.T) {
	for line, want := range map[string][]string{
		"PrintAll":           {"PrintBalance", "PrintDB", "PrintView", "Performance"},
		"PrintView; PrintDB": {"PrintView", "PrintDB"},
		"db; nonsense; view": {"PrintDB"},
	} {
		out, err := typeIn(t, line)
		titles := slices.Compact(regexp.MustCompile(`(?m)^(Print\w+|Performance)`).FindAllString(out, -1))
		if !slices.Equal(titles, want) || (err != nil) != strings.Contains(line, "nonsense") {
			t.Errorf("%q prints %q, with the error %v", line, titles, err)
		}
	}
}

func TestAWrongCommandGetsAHint(t *testing.T) {
	for line, want := range map[string]string{
		"PrintBD":             "did you mean PrintDB?",
		"PirntView":           "did you mean PrintView?",
		"balanse 1":           "did you mean PrintBalance?",
		"qiut":                "did you mean quit?",
		"dance":               "help lists them",
		"123":                 "help lists them",
		"db; quit":            "quit must stand alone",
		"PrintBalance 1 3001": "PrintBalance takes one item",
		"PrintBalance(1, 2)":  "PrintBalance takes one item",
		"show":                "no further set",
	} {
		if _, err := typeIn(t, line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", line, err, want)
		}
	}
}

func TestFindCall(t *testing.T) {
	call := func(line int, text string, kind record.CallKind) record.Call {
		return record.Call{Command: testset.Command{Line: line, Text: text}, Kind: kind}
	}
	set := &record.Set{Calls: []record.Call{
		call(5, "(1, 2, 3)", "intra"), call(6, "(7)", "read"), call(9, "(1, 3001, 3)", "cross"),
	}}
	for arg, line := range map[string]int{"5": 5, "3": 9, "1": 5, "9": 9, "(1,3001,3)": 9, "6": 0, "2": 0, "7": 0, "": 0, "(9, 9, 9)": 0} {
		c, err := findCall(set, arg)
		switch {
		case line == 0 && err == nil:
			t.Errorf("timeline %q found line %d", arg, c.Command.Line)
		case line != 0 && (err != nil || c.Command.Line != line):
			t.Errorf("timeline %q: %v, %v; want line %d", arg, c, err, line)
		}
	}
}

// The examples of help name only what the bank has, and fit 80 columns.
func TestHelpFitsTheBank(t *testing.T) {
	for _, size := range [][3]int{{1, 1, 1}, {1, 2, 100}, {2, 1, 4}, {3, 3, 9000}} {
		top, err := topology.Uniform(size[0], size[1], int64(size[2]), 10)
		if err != nil {
			t.Fatal(err)
		}
		text := help(&record.Set{Topology: top, Nodes: []record.Node{{Reachable: true}}}, false)
		_, acts, _ := strings.Cut(text, "files:\n")
		acts, _, _ = strings.Cut(acts, "Go on:")
		if strings.Count(acts, "\n") < 3 {
			t.Fatalf("%v: too few commands:\n%s", size, text)
		}
		for line := range strings.Lines(acts) {
			if _, err := new(testset.Set).ParseTyped(strings.TrimSpace(line[:22]), top, nil); err != nil {
				t.Errorf("%v: %s: %v", size, line, err)
			}
		}
		for line := range strings.Lines(text) {
			if len(line) > 81 {
				t.Errorf("%v: too long: %s", size, line)
			}
		}
	}
}
