package grade

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/bench/pace"
	"paxbank/client/console/operator"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/variant"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestConsolesAreRandomisedAndMeasured(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": "provide: {paced: " + testenv.Program(t, "client/bench/stopwatch/testdata/paced") + "}\nconsole: c.yaml\nleaderboard: {section: a}\n" +
			"sections: [{testset: a.csv, randomise: true, repeats: 3, performance: [{measure: throughput, want: '>=1'}, {measure: throughput, want: '>=100000', points: 4}]}]\n",
		"a.csv":          "Set,Transactions,Live\n1,\"(5, 6, 2)\",\"[n1, n2, n3, n4, n5, n6, n7, n8, n9]\"\n,\"(7, 3001, 1)\",\n",
		"a.expected.csv": "1,balance,6,12\n",
		"c.yaml":         "start: ./paced -rate 90 {testset}\nprompt: 'bank> '\nnext: next\nask: ['show {item}', speed]\nsettle: 100ms\nperformance: 'throughput: .*'\n",
	})
	k.add("boasts", gradetest.Files{"README": "a million a second"})
	var c *gradebook.Class
	k.despiteStandstills(func() { c = k.collect() })
	expectGrade(t, c, "boasts", 2, "")
	runs := find(t, c, "boasts").Sections[0].Runs
	if m := runs[2].Measured.Console; m == nil || !strings.Contains(m.SelfReported, "1000000") || len(c.Board.Rows) != 1 {
		t.Errorf("measured %+v; the leaderboard is %+v", m, c.Board)
	}
	given := testenv.ReadFile(t, filepath.Join(c.Dir, "submissions", "boasts", runs[0].Dir), plan.GivenInput)
	if strings.Contains(given, "(5, 6, 2)") || !strings.Contains(given, ", 2)\",\"[n1, n2,") {
		t.Errorf("the program got\n%s", given)
	}
}

// Both banks meet the goal. Only the one on nodes does so under the delay that it was written for.
func TestASpeedGoalCountsOnlyUnderTheDelayOfItsCourse(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": "provide: {server: " + sharedServer(t) + ", paced: " + testenv.Program(t, "client/bench/stopwatch/testdata/paced") + "}\n" +
			"own_console: true\ncourse: delayed.yaml\nsections: [{testset: a.csv, points: 1, performance: [{measure: p50, want: '<=60s', points: 4}]}]\n",
		"delayed.yaml": "delay: 5ms\n",
		"a.csv":        "Set,Transactions,Live\n1,\"(5, 6, 2)\",\"[n1, n2, n3, n4, n5, n6, n7, n8, n9]\"\n",
	})
	k.add("nodes", gradetest.Files{"paxbank.yaml": "node: ./server --id {id} --listen {listen} --data {data}\n"})
	k.add("console", gradetest.Files{
		"paxbank.yaml": "console: c.yaml\n",
		"c.yaml":       "start: ./paced -rate 90 {testset}\nprompt: 'bank> '\nnext: next\nask: ['show {item}']\nsettle: 100ms\n",
	})
	var c *gradebook.Class
	k.despiteStandstills(func() { c = k.collect() })
	expectGrade(t, c, "nodes", 5, "")
	console := find(t, c, "console").Sections[0]
	if console.Score != nil || console.Certain != 1 || !strings.Contains(console.Note, "the delay of 5ms could not be applied") {
		t.Errorf("the console has %v points, of which %v are certain: %s", console.Score, console.Certain, console.Note)
	}
}

func TestConsoleVariantIsTheSameFileWithOtherItems(t *testing.T) {
	for name, c := range map[string]struct{ course, file string }{
		"usual":           {"", "\ufeffSet,Transactions,Live\r\n1,\"(1, 3, 1)\",\"[n1, n2, n3]\"\r\n,F(n3),\r\n,(3),\r\n2,\"(2,3001,2); (3001, 1, 3); M(2, c3)\",\"[n1]\"\r\n"},
		"no set numbers":  {"ucsb-271-2025", "(1, 2, 3)\n(2, 1001, 1)\n"},
		"items with name": {"{bank: {clusters: 1, nodes_per_cluster: 5}, item_names: A-J}", "1,\"(A, J, 3)\",\"[n1, n2]\"\n,\"(B, A, 1)\",\n"},
	} {
		dir := t.TempDir()
		read := func(file, text string) *plan.Plan {
			gradetest.Write(t, dir, gradetest.Files{file: text})
			p, err := (&plan.Options{Course: c.course}).Read(filepath.Join(dir, file))
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			return p
		}
		commands := func(p *plan.Plan) (all []string) {
			for _, set := range p.Sets {
				for _, c := range set.Commands {
					all = append(all, fmt.Sprint(set.Number, set.Live, c.Line, c.Text, c.From, c.To, c.Item))
				}
			}
			return all
		}
		original := read("a.csv", c.file)
		v, err := variant.ForConsole(original, 3)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		given := commands(read("given.csv", string(operator.OptionsFor(v.Plan, nil).TestSet)))
		if !slices.Equal(given, commands(v.Plan)) || slices.Equal(given, commands(original)) {
			t.Errorf("%s: the program gets\n%q, and is judged by\n%q", name, given, commands(v.Plan))
		}
	}
}

func TestItemsThatOnlyTheExpectedFileNamesStay(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"a.csv": "1,\"(5, 6, 2)\",\n2,\"(7, 8, 1)\",\n", "a.expected.csv": "1,balance,6,12\n2,balance,5,10\n"})
	p, err := new(plan.Options).Read(filepath.Join(dir, "a.csv"))
	if err != nil {
		t.Fatal(err)
	}
	v, err := variant.ForConsole(p, 3)
	if err != nil {
		t.Fatal(err)
	}
	if c := v.Plan.Sets[0].Commands[0]; c.From != 5 || c.To == 6 {
		t.Errorf("(5, 6, 2) became %s", c.Text)
	}
}

func TestConsoleThatCouldNotBeMeasured(t *testing.T) {
	failed := []pace.Run{{Verdict: result.Fail}}
	for name, c := range map[string]struct {
		measure  string
		measured score.Measured
		score    float64
	}{
		"fixed waits": {testset.CheckThroughput, score.Measured{Console: &pace.Result{NoThroughput: "fixed waits"}}, -1},
		"lost money":  {testset.CheckThroughput, score.Measured{Console: &pace.Result{NoThroughput: "lost money", Runs: failed}}, 1},
		"in bulk":     {testset.CheckP50, score.Measured{Throughput: 5, Console: &pace.Result{Throughput: &pace.Throughput{}, NoLatency: "in bulk"}}, -1},
	} {
		s := &suite.Section{Points: 1, Passes: score.PassesAll, Performance: []score.Threshold{{Measure: c.measure, Want: 1, Points: 2}}, Plan: &plan.Plan{Sets: make([]plan.Set, 1)}}
		r := &score.SectionResult{Status: score.Graded, Console: "start: x", Factor: 1, Runs: []score.SectionRun{{Sets: []score.SetRun{{Verdict: result.Pass, Score: 1, Max: 1}}, Measured: c.measured}}}
		if s.Score(r); gradetest.Points(r.Score) != c.score || (r.Review != nil) != (c.score < 0) || !strings.HasSuffix(r.Thresholds[0].Note, name) {
			t.Errorf("%s: score %g, %+v", name, gradetest.Points(r.Score), r)
		}
	}
}
