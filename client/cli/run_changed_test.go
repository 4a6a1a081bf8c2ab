package cli

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/internal/testenv"
)

func TestWhichEditsChangeASet(t *testing.T) {
	const sets, rows = "1,\"(1, 2, 3)\",\n2,(1),\n,(2),\n3,(3),\n", "1,balance,1,7,1\n2,value,line:3,10,1\n"
	describe := func(sets, rows, args string, kept bool) map[int]string {
		inputs := []plan.Input{{Name: plan.TestSetInput, Data: []byte(sets)}, {Name: plan.ExpectedInput, Data: []byte(rows)}}
		return describeSets(inputs, setting.ParseArgs(strings.Fields(args)).Record(), kept)
	}

	for name, c := range map[string]struct {
		from, to, args string
		kept           bool
		changed        []int
	}{
		"a comment":              {from: "3,(3)", to: "# a note\n3,(3)"},
		"points":                 {from: "7,1", to: "7,5"},
		"another flag":           {args: "--quiet --items=90"},
		"an amount":              {from: "2, 3)", to: "2, 4)", changed: []int{1}},
		"an amount, kept":        {from: "2, 3)", to: "2, 4)", kept: true, changed: []int{1, 2, 3}},
		"a row, kept":            {from: "1,7", to: "1,8", kept: true, changed: []int{1}},
		"live nodes":             {from: "3,(3),", to: "3,(3),[n1]", changed: []int{3}},
		"the command of a line:": {from: "2,(1)", to: "# a note\n2,(1)", changed: []int{2}},
		"the deadline":           {args: "--items 90 --deadline 20s", changed: []int{1, 2, 3}},
		"the bank":               {args: "--items 91", changed: []int{1, 2, 3}},
	} {
		args := "--items 90"
		before := describe(sets, rows, args, c.kept)
		if c.args != "" {
			args = c.args
		}
		after := describe(strings.Replace(sets, c.from, c.to, 1), strings.Replace(rows, c.from, c.to, 1), args, c.kept)

		changed := slices.DeleteFunc([]int{1, 2, 3}, func(set int) bool { return before[set] == after[set] })
		if !slices.Equal(changed, c.changed) {
			t.Errorf("%s changes the sets %v, want %v", name, changed, c.changed)
		}
	}
}

// A run of release 0.12.0 has only its command line. It did not take the bank from the expected file.
func TestThePassOfAnEarlierReleaseHoldsForItsFlags(t *testing.T) {
	inFolderWithTestSet(t)
	for _, c := range []struct {
		then, now, recorded string
		holds               bool
	}{
		{then: "--order=serial --items 90 --keep-state --quiet", now: "--keep-state --items 90 --order serial", holds: true},
		{then: "--deadline 20s"},
		{recorded: "--clusters 3 --nodes-per-cluster 3 --items 9000 --initial-balance 10 --no-keep-state", holds: true},
		{recorded: "--clusters 4"},
	} {
		testenv.WriteFiles(t, ".", map[string]string{"t.expected.csv": "1,balance,1,10,1\n# For the bank: " + c.recorded})
		flags, p := parseRun(t, strings.Fields("run t.csv "+c.now))
		then, now := formerParts(p, strings.Fields("run t.csv "+c.then), setting.Reference), p.Decide(*flags.question()).Record()
		if maps.Equal(then, now) != c.holds {
			t.Errorf("%+v: the run had %v, and now has %v", c, then, now)
		}
	}
}
