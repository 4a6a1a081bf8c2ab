package worker

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/grade/score"
	"paxbank/client/input/plan"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// workerWithOddLines has three sets of two rows each.
func workerWithOddLines(t *testing.T, odd ...int) *worker {
	var rows []string
	for set := 1; set <= 3; set++ {
		rows = append(rows, fmt.Sprint(set, `,(1),"[n1, n2]"`), ",(1),")
	}
	for _, line := range odd {
		rows[line-1] = strings.Replace(rows[line-1], "(1)", "(1); (2)", 1)
	}
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": strings.Join(rows, "\n")})
	p, err := (&plan.Options{Default: "{bank: {clusters: 1, items: 9}}"}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	return &worker{Job: &Job{Built: dir}, plan: p, console: &transcript.Console{Start: "bank {testset}"}}
}

func TestWhichEndsMayBeRefusalsOfTheFile(t *testing.T) {
	consoles := map[string]record.Console{
		"shows": {Read: 3}, "ends": {Exit: "exit status 1"}, "quits": {Quit: true},
		"server": {Exit: "exit status 1", Crashed: "n1"}, "memory": {Exit: "killed: used more"},
	}
	var final score.Reason
	for _, c := range []struct {
		sets string
		odd  []int
		want score.Reason
	}{
		{"ends ends", nil, score.EndedOnTestSet},
		{"quits ends", nil, score.EndedOnTestSet},
		{"ends shows", nil, final},
		{"server ends", nil, final},
		{"memory ends", nil, final},
		{"", nil, final},
		{"", []int{6}, score.OddTestSet},
		{"ends shows", []int{6}, score.OddTestSet},
		{"shows ends shows", []int{4}, score.OddTestSet},
		{"shows ends shows", []int{5}, score.OddTestSet},
		{"shows server shows", []int{4}, score.OddTestSet},
		{"shows shows quits", []int{2, 6}, score.OddTestSet},
		{"shows ends shows", []int{2, 6}, final},
		{"shows memory shows", []int{4}, final},
	} {
		w := workerWithOddLines(t, c.odd...)
		var sets []record.Set
		for i, name := range strings.Fields(c.sets) {
			console := consoles[name]
			console.Worked = true
			sets = append(sets, record.Set{Set: w.plan.Sets[i].Set, Console: &console})
		}
		disruptions := w.disruptionsOfConsole(sets, &operator.EndedError{})
		if _, got := score.Decide(score.Outcome{Ran: true, Disruptions: disruptions}); got.Reason != c.want {
			t.Errorf("%q with the odd lines %v: got %q", c.sets, c.odd, got)
		}
	}
}
