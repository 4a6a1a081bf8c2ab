package judge

import (
	"strings"
	"testing"

	"paxbank/client/record"
	"paxbank/client/testset"
)

func TestAMissedRowSaysWhoseMistakeItIs(t *testing.T) {
	kept := func(s *record.Set) { s.StartBalances = map[int64]int64{1: 10} }
	for name, c := range map[string]struct {
		row        string
		change     func(*record.Set)
		impossible bool
		wrong      string // "" if the row is not to blame
	}{
		"a wrong balance":          {row: "1,balance,1,4", wrong: "item 1 ends with 3, because (1, 21, 9) in line 4 is refused for lack of money"},
		"a wrong value":            {row: "1,value,(1),9", wrong: "(1) in line 3 reads 3"},
		"a wrong bank":             {row: "1,balance,1,3", change: func(s *record.Set) { node(s, "n2").Balances[1] = 8 }},
		"a limit of speed":         {row: "1,p99,,<=1us"},
		"after an unknown set":     {row: "1,balance,1,4", change: kept},
		"wrong from the first set": {row: "1,balance,1,4", change: kept, impossible: true, wrong: "item 1 ends with 3"},
	} {
		t.Run(name, func(t *testing.T) {
			rows, err := testset.ParseExpected("t.expected.csv", []byte(c.row+"\n"))
			if err != nil {
				t.Fatal(err)
			}
			set := good(t)
			if c.change != nil {
				c.change(set)
			}
			rows[0].Impossible = c.impossible

			v := Judge(set, rows)
			var missed *MissedRow
			for _, check := range v.Checks {
				if check.Source == SourceExpected {
					missed = check.Missed
				}
			}
			if missed == nil || !strings.HasPrefix(missed.Wrong, c.wrong) || (missed.Wrong == "") != (c.wrong == "") {
				t.Fatalf("got %+v, want the row blamed with %q", missed, c.wrong)
			}
			if cleared := strings.HasPrefix(v.Causes[0].Title, "the bank is right"); cleared != (c.wrong != "") {
				t.Errorf("the cause is %q", v.Causes[0].Title)
			}
		})
	}
}
