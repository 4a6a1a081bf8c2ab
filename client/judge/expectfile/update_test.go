package expectfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/oracle"
)

func update(t *testing.T, sets, selection, old string) (*expectfile.Update, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(path, []byte(sets), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{Sets: selection}).Read(path)
	if err != nil {
		t.Fatal(err)
	}

	u := &expectfile.Updater{Plan: p}
	add := func(i int, e *oracle.Expectation) error { u.Add(&p.Sets[i], e); return nil }
	if err := expectfile.Predict(p, "", "", add); err != nil {
		t.Fatal(err)
	}
	return u.Apply("t.expected.csv", []byte(old))
}

func TestUpdate(t *testing.T) {
	const (
		pay   = "1,\"(1, 2, 4)\"\n"
		reads = "1,(1)\n,\"(1, 2, 4)\"\n,(1)\n"
		full  = expectfile.Header + "1,outcome,\"(1, 2, 4)\",committed,1\n1,balance,1,6,1\n1,balance,2,14,1\n"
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
		"the first of three similar sets is deleted": {sets: "1,\"(1, 2, 4)\"\n2,\"(1, 2, 5)\"\n",
			old: "1,balance,2,13,1\n2,balance,2,14,10\n3,balance,2,15,100\n", want: "1,balance,2,14,10\n2,balance,2,15,100\n"},
		"a set in front shares the item": {sets: "1,\"(2, 9, 1)\"\n2,\"(1, 2, 3)\"\n3,\"(2, 3, 1)\"\n4,(7)\n",
			old: "1,balance,2,13,5\n2,balance,2,9,7\n3,max,,<=7s\n", want: "2,balance,2,13,5\n3,balance,2,9,7\n4,max,,<=7s\n"},
		"a limit gets the set that is left": {sets: "1,(7)\n2,\"(2, 3, 1)\"\n3,\"(1, 2, 3)\"\n",
			old: "1,balance,2,13,5\n2,balance,2,9,7\n3,max,,<=7s\n", want: "3,balance,2,13,5\n2,balance,2,9,7\n1,max,,<=7s\n"},
		"a repeated read is inserted": {sets: "1,\"(1); (1); (1, 2, 3); (1); (1, 2, 3); (1)\"\n",
			old: "1,value,(1)#2,7,5\n1,value,(1)#3,<=4,9\n", want: "1,value,(1)#3,7,5\n1,value,(1)#4,<=4,9\n"},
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

func TestRowsStayIfItIsUnclearWhichSetWasDeleted(t *testing.T) {
	for _, old := range []string{"1,p99,,<=1s,2\n2,max,,<=2s,3\n", "1,balance,1,10,2\n2,value,(1),10,3\n2,balance,1,10\n1,value,(1),10\n"} {
		if _, err := update(t, "1,(1)\n", "", old); err == nil || !strings.Contains(err.Error(), "sets 1 and 2 both fit") {
			t.Errorf("%q: got %v", old, err)
		}
	}
}

func TestRememberedSets(t *testing.T) {
	one, two, three := []string{"(1)"}, []string{"(2)"}, []string{"(3)"}
	const limits, values = "1,p99,,<=1s\n2,max,,<=2s\n", "1,value,(1),10\n2,value,(2),10\n"
	for name, c := range map[string]struct {
		sets              draft
		old, byHand, want string
	}{
		"swapped":          {draft{two, one}, limits, limits, "2,p99,,<=1s\n1,max,,<=2s\n"},
		"deleted":          {draft{two}, limits, limits, "1,max,,<=2s\n"},
		"edited":           {draft{three, two}, limits, limits, limits},
		"deleted by hand":  {draft{two}, limits, "1,max,,<=2s\n", "1,max,,<=2s\n"},
		"inserted by hand": {draft{three, one, two}, limits, "2,p99,,<=1s\n3,max,,<=2s\n", "2,p99,,<=1s\n3,max,,<=2s\n"},
		"swapped by hand":  {draft{two, one}, values, "2,value,(1),10\n1,value,(2),10\n", "2,value,(1),10\n1,value,(2),10\n"},
	} {
		comment := updated(t, planOf(t, t.TempDir(), draft{one, two}, nil), []byte(c.old), 0).Text[len(c.old):]
		got := updated(t, planOf(t, t.TempDir(), c.sets, nil), append([]byte(c.byHand), comment...), 0).Text
		if !strings.HasPrefix(string(got), c.want+"#") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestASingleRepeatedRowIsNotCorrectedInSilence(t *testing.T) {
	got, err := update(t, "1,\"(1); (1); (1, 2, 3); (1)\"\n", "", "1,value,(1)#2,7\n")
	if err != nil || !strings.Contains(got.Changes[0].About, "(1)#3 has the old result") {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestPointsOfOtherSetsStay(t *testing.T) {
	dir := t.TempDir()
	planOf(t, dir, draft{{"(1)"}, {"(2)"}}, nil)
	p, err := (&plan.Options{Sets: "1", SkipExpected: true}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	const others = "2,p99,,<=1s,2\n*,max,,<=1s,3\n"
	if got := string(updated(t, p, []byte("1,p99,,<=1s,1\n"+others), 20).Text); !strings.HasPrefix(got, "1,p99,,<=1s,20\n"+others) {
		t.Errorf("got %q", got)
	}
}

func TestUpdateRefusesOtherText(t *testing.T) {
	for _, old := range []string{"my notes\n", "my notes\nmore of them\n", "Dear all, hello\n"} {
		if got, err := update(t, "1,(1)\n", "", old); err == nil {
			t.Errorf("%q became %q", old, got.Text)
		}
	}
	for _, old := range []string{"# to do\n", "Lab 3\n" + expectfile.Header} {
		if _, err := update(t, "1,(1)\n", "", old); err != nil {
			t.Errorf("%q: %v", old, err)
		}
	}
}

func TestPointsAreSpread(t *testing.T) {
	p := planOf(t, t.TempDir(), draft{{"(1)"}, {"(1)"}}, nil)
	for old, want := range map[string]string{
		"1,p99,,<=1s,1\n1,max,,<=1s,3\n1,views,,3,0\n":            "1,p99,,<=1s,5\n1,max,,<=1s,15\n1,views,,3,0\n",
		"1,p99,,<=1s\n1,max,,\"<=1s\"\r\n1,balance,1,10 # note\n": "1,p99,,<=1s,6.67\n1,max,,\"<=1s\",6.67\r\n1,balance,1,10,6.66 # note\n",
		"Set,Check,Target,Expected\r\n1,p99,,<=1s\r\n":            "Set,Check,Target,Expected,Points\r\n1,p99,,<=1s,20\r\n",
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
