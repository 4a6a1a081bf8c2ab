package regrade

import (
	"strings"
	"testing"

	"paxbank/client/input/course"
	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/recordtest"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// The balances are kept. n3 misses set 1, set 2 cannot be typed, and set 3 goes on from the balances of set 1.
func TestASetThatWasNotTypedChangesNoBalance(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte(`1,"(1, 2, 1)","[n1, n2]"
2,"(1, 2, 2)","[n1, n2]"
3,"(1, 2, 3)","[n1, n2]"`))
	if err != nil {
		t.Fatal(err)
	}
	printed := func(sender, receiver int64) *record.Console {
		return &record.Console{Read: 6, Balances: []record.Printed{
			{Node: "n1", Item: 1, Balance: sender}, {Node: "n1", Item: 2, Balance: receiver},
			{Node: "n2", Item: 1, Balance: sender}, {Node: "n2", Item: 2, Balance: receiver},
			{Node: "n3", Item: 1, Balance: 10}, {Node: "n3", Item: 2, Balance: 10},
		}}
	}

	for name, c := range map[string]struct {
		last *record.Console
		want result.Verdict
	}{
		"right":                  {printed(6, 14), result.Pass},
		"as if set 2 were typed": {printed(4, 16), result.Fail},
	} {
		run := &record.Run{Topology: topology.Default()}
		var carry onconsole.Carry
		for i, console := range []*record.Console{printed(9, 11), {Untested: true, Doubt: "not run"}, c.last} {
			set := record.Set{Set: file.Sets[i], Topology: topology.Default(), Order: setting.Serial, Console: console}
			carry.Begin(&set)
			if !console.Untested {
				carry.End(&set)
			}
			console.Stale = nil // as in an old record, which has to be completed
			run.Sets = append(run.Sets, set)
		}

		if got := judge.Run(loaded(t, run, "").Sets, nil)[2]; got.Verdict != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, got.Verdict, c.want, got.Checks)
		}
	}
}

// The feedback of a grade explains a loaded run, and must do so by the rules that gave its verdict.
func TestALoadedRunHasTheRulesOfItsCourse(t *testing.T) {
	old := &record.Run{Topology: topology.Default(), Sets: []record.Set{{Set: testset.Set{Number: 1}, Topology: topology.Default()}}}
	someHaveRules := false
	for _, name := range course.Names() {
		text, _ := course.Shipped(name)
		parsed, err := course.Parse(name, text)
		if err != nil {
			continue // it is for another protocol
		}
		someHaveRules = someHaveRules || parsed.Rules != outcome.Rules{}
		if got := loaded(t, old, string(text)).Sets[0].Rules; got != parsed.Rules {
			t.Errorf("%s: got %+v, want %+v", name, got, parsed.Rules)
		}
	}
	if !someHaveRules {
		t.Error("no shipped course has rules")
	}
}

// loaded stores a run beside the text of its course, if it has one, and loads it.
func loaded(t *testing.T, run *record.Run, courseText string) *record.Run {
	t.Helper()
	var history strings.Builder
	if err := recordtest.Write(&history, run); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"history.jsonl": history.String()}
	if courseText != "" {
		files[plan.CourseInput] = courseText
	}
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, files)
	stored, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return stored.Run
}
