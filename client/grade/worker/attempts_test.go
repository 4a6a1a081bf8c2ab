package worker

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/variant"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// The grader hears of the attempts that do not count, and the harness gets what restores their items.
func TestAttemptsOfARandomisedSet(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, map[string]string{"t.csv": "1,\"(11, 12, 3)\",\n"})
	p, err := (&plan.Options{}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	var events strings.Builder
	w := &worker{Job: &Job{TestSet: "t.csv", Dir: dir}, out: json.NewEncoder(&events), plan: p, variant: variant.New(p, true, 1)}
	o, sent := w.options(), gradetest.Pretend(&w.variant.Plan.Sets[0])
	set := o.Restore(sent)
	if got := set.Calls[0].Command.Text; got != "(11, 12, 3)" || got == sent.Set.Commands[0].Text {
		t.Errorf("%s is recorded as %s", sent.Set.Commands[0].Text, got)
	}
	set.Earlier = []record.Attempt{{Contention: 4, Verdict: "unknown"}}
	if _, err := o.After(t.Context(), nil, &set, &result.SetVerdict{}); err != nil {
		t.Fatal(err)
	}
	var e Event
	if err := json.Unmarshal([]byte(events.String()), &e); err != nil {
		t.Fatal(err)
	}
	if e.Set == nil || len(e.Set.Earlier) != 1 || e.Set.Earlier[0].Verdict != "unknown" || e.Set.Earlier[0].Contention != 4 {
		t.Errorf("the grader is told %s", events.String())
	}
}
