package rows_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/internal/judge/rows"
	"paxbank/client/oracle"
	"paxbank/client/plan"
)

func update(t *testing.T, sets, selection, old string) (*rows.Update, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(path, []byte(sets), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{Sets: selection}).Read(path)
	if err != nil {
		t.Fatal(err)
	}

	u := &rows.Updater{Plan: p}
	add := func(i int, e *oracle.Expectation) error { u.Add(&p.Sets[i], e); return nil }
	if err := rows.Predict(p, "", "", add); err != nil {
		t.Fatal(err)
	}
	return u.Apply("t.expected.csv", []byte(old))
}

func TestUpdate(t *testing.T) {
	const (
		pay   = "1,\"(1, 2, 4)\"\n"
		reads = "1,(1)\n,\"(1, 2, 4)\"\n,(1)\n"
		full  = rows.Header + "1,outcome,\"(1, 2, 4)\",committed,1\n1,balance,1,6,1\n1,balance,2,14,1\n"
	)
	for name, c := range map[string]struct{ sets, selection, old, want string }{
		"a new file": {sets: pay, want: full},
		"points, comments, limits and the choice of rows stay": {sets: pay + "2,(3)\n",
			old:  "# mine\n1, balance, 1, 7, 2.5 # why\n\n1,p99,,<=5s,3\n1,balance,2,>=11,1",
			want: "# mine\n1, balance, 1, 6, 2.5 # why\n\n1,p99,,<=5s,3\n1,balance,2,>=11,1"},
		"a complete file gets the rows of a new set": {sets: pay + "2,(3)\n",
			old: full, want: full + "2,value,(3),10,1\n2,balance,3,10,1\n"},
		"a file of limits stays one": {sets: pay, old: "*,p99,,<=5s\n", want: "*,p99,,<=5s\n"},
		"a row follows a new amount": {sets: "1,\"(3, 4, 1)\"\n,\"(1, 2, 40)\"\n",
			old: "1,outcome,\"(1, 2, 4)\",committed,5\n", want: "1,outcome,\"(1, 2, 40)\",insufficient_funds,5\n"},
		"a row follows a new receiver": {sets: "1,\"(3, 4, 1)\"\n,\"(1, 5, 4)\"\n",
			old: "1,outcome,\"(1, 2, 4)\",committed,5\n", want: "1,outcome,\"(1, 5, 4)\",committed,5\n"},
		"points do not go to an unrelated command": {sets: "1,\"(3, 4, 1)\"\n",
			old: "1,outcome,\"(1, 2, 4)\",committed,5\n1,balance,3,9\n", want: "1,balance,3,9\n"},
		"a line was added within the set": {sets: "1,(1)\n# new\n,\"(1, 2, 4)\"\n,(1)\n",
			old: "1,value,line:1,10,2\n1,value,line:3,6,3\n", want: "1,value,line:1,10,2\n1,value,(1)#2,6,3\n"},
		"a result with a line break": {sets: pay, old: "1,balance,1,\"7\n8\",2\n", want: "1,balance,1,\"6\",2\n"},
		"a removed row hands on its set number": {sets: pay,
			old: "1,value,(9),10\n,balance,1,6\n7,p99,,<=1s\n", want: "1,balance,1,6\n"},
		"lines that have slipped": {sets: "# new\n# newer\n" + reads,
			old: "1,value,line:1,10,2\n1,value,line:3,6,3\n", want: "1,value,(1)#1,10,2\n1,value,(1)#2,6,3\n"},
		"a read that has got a twin":  {sets: reads, old: "1,value,(1),6\n", want: "1,value,(1)#2,6\n"},
		"a read that has lost a twin": {sets: "1,(1)\n", old: "1,value,(1)#1,10\n1,value,(1)#2,6\n", want: "1,value,(1)#1,10\n"},
		"two reads in one line":       {sets: "1,\"(1); (1, 2, 4); (1)\"\n", old: "1,value,(1)#2,10\n", want: "1,value,(1)#2,6\n"},
		"a read without a majority":   {sets: "1,(1),[n1]\n", old: "1,value,(1),10,2\n1,balance,1,10\n", want: "1,balance,1,10\n"},
		"every transfer": {sets: pay + ",\"(1, 2, 9)\"\n",
			old: "1,outcome,*,committed\n", want: "1,outcome,*,committed|insufficient_funds\n"},
		"every set":        {sets: pay + "2,(1)\n", old: "*,balance,1,7\n", want: "*,balance,1,10|6\n"},
		"a missing result": {sets: pay, old: "1,balance,1,,2\r\n1,balance,5,\r\n", want: "1,balance,1,6,2\r\n1,balance,5,10\r\n"},
		"a spreadsheet's file": {sets: pay,
			old:  "\ufeffNotes;Expected;Set;Check;Target\r\n\"ü\r\nx\";\"7\";1;balance;1\r\n\"a\r\nb\";1;9;balance;1\r\n",
			want: "\ufeffNotes;Expected;Set;Check;Target\r\n\"ü\r\nx\";\"6\";1;balance;1\r\n"},
		"other sets than the selected stay": {sets: pay + "2,(1)\n", selection: "1",
			old: "1,balance,1,0\n2,value,(7),0\n", want: "1,balance,1,6\n2,value,(7),0\n"},
		"rows follow their sets, and limits follow their neighbours": {sets: "1,(9)\n2,\"(1, 2, 4)\"\n3,(5)\n4,(7)\n",
			old:  "Set 1,balance,1,6,2\n,p99,,<=1s\n2,max,,<=2s\n3,value,(7),10\n",
			want: "Set 2,balance,1,6,2\n,p99,,<=1s\n3,max,,<=2s\n4,value,(7),10\n"},
		"the rows of a deleted set do not go to the next": {sets: "1,(7)\n",
			old: "1,balance,1,6,2\n1,p99,,<=1s\n2,value,(7),10\n", want: "1,value,(7),10\n"},
		"equal sets keep their order": {sets: "1,(9)\n2,(1)\n3,(1)\n",
			old: "1,value,(1),10,2\n2,value,(1),10,3\n", want: "2,value,(1),10,2\n3,value,(1),10,3\n"},
		"a typing mistake is no sign of another set": {sets: pay + "2,\"(1, 2, 2)\"\n",
			old: "1,balance,1,8\n", want: "1,balance,1,6\n"},
		"a set that is not predicted stays": {sets: pay + "2,Wait(1s)\n",
			old: "1,balance,1,0\n2,balance,1,0\n", want: "1,balance,1,6\n2,balance,1,0\n"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := update(t, c.sets, c.selection, c.old)
			if err != nil {
				t.Fatal(err)
			}
			if string(got.Text) != c.want {
				t.Fatalf("got\n%q, want\n%q", got.Text, c.want)
			}
			if again, err := update(t, c.sets, c.selection, c.want); err != nil || len(again.Changes) > 0 {
				t.Errorf("a second update gives %+v, %v", again, err)
			}
		})
	}
}

func TestRenumberedSetsAreNotUpdatedInPart(t *testing.T) {
	if _, err := update(t, "1,(9)\n2,(1)\n", "1", "1,value,(1),10\n"); err == nil || !strings.Contains(err.Error(), "leave --sets out") {
		t.Errorf("got %v", err)
	}
}

func TestPointsAreSpread(t *testing.T) {
	p := planOf(t, t.TempDir(), draft{{"(1)"}, {"(1)"}}, nil)
	for old, want := range map[string]string{
		"1,p99,,<=1s,1\n1,max,,<=1s,3\n1,views,,3,0\n":            "1,p99,,<=1s,5\n1,max,,<=1s,15\n1,views,,3,0\n",
		"1,p99,,<=1s\n1,max,,\"<=1s\"\r\n1,balance,1,10 # note\n": "1,p99,,<=1s,6.67\n1,max,,\"<=1s\",6.67\r\n1,balance,1,10,6.66 # note\n",
		"*;p99;;<=1s;0,5\n1;max;;<=1s;3\n":                        "*;p99;;<=1s;\"2,5\"\n1;max;;<=1s;15\n",
	} {
		if got := string(updated(t, p, []byte(old), 20).Text); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUpdateRefusesARowThatItCannotRead(t *testing.T) {
	if _, err := update(t, "1,(1)\n", "", "1,balance,1,10\n1,p99,,soon\n"); err == nil || !strings.Contains(err.Error(), "t.expected.csv:2:") {
		t.Errorf("got %v, want an error in line 2", err)
	}
}
