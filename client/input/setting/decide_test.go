package setting

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/course"
)

func TestDecideRules(t *testing.T) {
	lab := Files{Course: Rules{Order: "serial", Semantics: Strict, Fault: "kill", Delay: "2ms"}.by("lab")}
	for want, q := range map[string]Question{
		"conflict (the default), pause (the default), strict (the default), 5s (the default)":                      {},
		"serial (lab), kill (lab), strict (lab), 2ms (lab), 5s (the default for your own bank)":                    {Files: lab, Program: Nodes},
		"serial (lab), pause (the default for a console), strict (lab), 2ms (lab), 5s (the default for a console)": {Files: lab, Program: Console},
		"free (--order), pause (the section), course (the suite), 0 (--delay), 9s (the section)": {
			Flags: Rules{Order: Free, Delay: "0"}, Section: Rules{Order: Conflict, Fault: Pause, Deadline: 9 * time.Second},
			Suite: Rules{Semantics: Lenient}, Files: lab,
		},
		"free (the default for a console), kill (--fault), course (the default for a console), 5s (the default for a console)": {
			Flags: Rules{Fault: "kill"}, Program: Console,
		},
	} {
		a := Decide(q)
		var parts []string
		for _, part := range a.Said() {
			parts = append(parts, fmt.Sprintf("%v (%s)", part.Value(a.Setting), a.From[part.Flag]))
		}
		if got := strings.Join(parts, ", "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func flags(line string) Setting { return ParseArgs(strings.Fields(line)) }

func TestDecideBank(t *testing.T) {
	lab := OfCourse("lab", &course.Course{Bank: course.Bank{Clusters: new(1), Items: new(int64(10))}, Sets: course.Kept})
	recorded := Source{"t.expected.csv", flags("--clusters 4 --nodes-per-cluster 3 --items 2000 --initial-balance 10 --no-keep-state")}
	for want, files := range map[string]Files{
		"[] []": {},
		"[--clusters 2 --items 10 --keep-state] [--clusters lab]":         {BankFlags: flags("--clusters 2"), Course: lab},
		"[--keep-state] [--keep-state b.yaml]":                            {BankFlags: flags("--keep-state"), Topology: "b.yaml"},
		"[--clusters 1 --items 10 --no-keep-state] [--no-keep-state lab]": {BankFlags: flags("--no-keep-state"), Course: lab},
		"[--clusters 4 --items 2000] [t.expected.csv]":                    {Recorded: recorded},
		"[--clusters 3 --items 2000] [--clusters t.expected.csv]":         {BankFlags: flags("--clusters 3"), Recorded: recorded},
		"[--clusters 4 --items 2000 --keep-state] [kept t.expected.csv]":  {Course: OfCourse("kept", &course.Course{Sets: course.Kept}), Recorded: recorded},
	} {
		a := Decide(Question{Files: files})
		if got := fmt.Sprint(a.OfBank().Args(), a.BankFrom); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestParseArgs(t *testing.T) {
	for line, want := range map[string]string{
		"run t.csv --quiet --items=90 --deadline 1m --keep-going t.csv": "--items 90 --keep-going --deadline 1m0s",
		"--keep-state --delay 1ms,40ms":                                 "--keep-state --delay 1ms,40ms",
		"--keep-state=false --delay 0":                                  "--no-keep-state --delay 0",
		"--clusters many --items 99999999999999999999 --order":          "",
	} {
		if got := strings.Join(flags(line).Args(), " "); got != want {
			t.Errorf("%s is read as %q, want %q", line, got, want)
		}
	}
}
