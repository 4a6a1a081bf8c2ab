package expectfile

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

func TestImpossibleRows(t *testing.T) {
	const sets = `1,"(11, 12, 3)"
,"(21, 22, 40)"
,(12)
2,"(1, 2, 1)"
,LF(c1)
,"(1, 2, 1)"
3,F(n1)
,F(n2)
,"(1, 3001, 1)"
4,F(n3)
,"(1, 2, 1)"
5,LF(c1)
,"(1, 2, 1)"
,R(n1)
,LF(c1)
,"(1, 2, 1)"
6,F(n3)
,"(1, 2, 1)"
,F(n2)
`
	for row, want := range map[string]string{
		"1,balance,12,13":                 "",
		"1,balance,11,8":                  "item 11 ends with 7",
		"1,balance,11,8|<=7":              "",
		"1,balance,500,>10":               "item 500 ends with 10",
		"5,balance,1,8":                   "",
		"5,balance,1@n2,8":                "depends on who is elected",
		"6,balance,1,9":                   "",
		"6,balance,1,10":                  "item 1 ends with 9",
		"4,balance,1,10":                  "item 1 ends with 9",
		"4,balance,1@n3,10":               "",
		"4,balance,1@n3,9":                "item 1 on n3 ends with 10",
		`1,outcome,"(21, 22, 40)",failed`: "",
		"1,outcome,line:2,committed":      "is refused for lack of money",
		"1,outcome,*,committed":           "(21, 22, 40) in line 2 is refused",
		"1,outcome,line:1,!=committed":    "in line 1 commits",
		"3,outcome,*,committed":           "is unavailable, because c1 has no majority",
		"3,outcome,*,unavailable":         "",
		"1,value,(12),13":                 "",
		"1,value,*,14":                    "reads 13",
		"1,outcome,line:2,!=failed":       "is refused for lack of money",
		"1,outcome,line:2,unavailable":    "is refused for lack of money",
		"*,value,(12),13":                 "in set 2, this row is wrong: the set has no such command",
		"1,views,,3":                      "",
		"1,views,,5":                      "in set 1, a correct bank may give another result: the number of views is 3",
		"2,views,c1,2":                    "",
		"2,views,c2,>=2":                  "views is 1",
		"3,views,c1,>=2":                  "",
		"3,views,c1,2":                    "2 or more",
		"4,views,c1,1":                    "",
		"1,p99,intra,<=5s":                "",
		"1,p99,cross,<=5s":                "no transfers across clusters",
		"*,max,read,<=5s":                 "in set 2, this row is wrong: the set has no reads",
		"1,p50,,5ms":                      "write <= or >=",
		"1,throughput,,>=1":               "",
		"3,throughput,,>=1":               "the throughput is 0",
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"t.csv": sets, "t.expected.csv": "Set Number,Check,Target,Expected,Points\n" + row + ",1\n"})
		p, err := new(plan.Options).Read(filepath.Join(dir, "t.csv"))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(Warnings(p, ""), "\n")
		if (got == "") != (want == "") || !strings.Contains(got, want) || got != "" && !strings.HasPrefix(got, "t.expected.csv:2: ") {
			t.Errorf("%s: warnings %q, want %q", row, got, want)
		}
	}
}
