package report

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// consoleGrade returns a run of two sets by a console. In the second, n2 shows a wrong balance on line 20.
func consoleGrade() *Grade {
	set := record.Set{Set: testset.Set{Number: 2}, Topology: topology.Default(), LiveAtEnd: []string{"n1", "n2", "n3"}, Console: &record.Console{}}
	for i, balance := range []int64{7, 10, 7} {
		node := fmt.Sprint("n", i+1)
		set.Nodes = append(set.Nodes, record.Node{ID: node, Cluster: "c1", Live: true, Reachable: true, Balances: map[int64]int64{21: balance}})
		set.Console.Balances = append(set.Console.Balances, record.Printed{Node: node, Item: 21, Balance: balance, Line: 19 + i, Text: fmt.Sprintf("%s has %d", node, balance)})
	}
	first := set
	first.Set.Number = 1
	wrong := result.Check{Source: result.SourceOracle, Check: testset.CheckBalance, Target: "21@n2", Item: 21, Expected: "7", Actual: "10", Verdict: result.Fail, Nodes: []string{"n2"},
		Message: "item 21 is 10 on n2, see `ask`; line 20 of the output"}
	return FromRun(&record.Run{TestSet: "lab.csv", Sets: []record.Set{first, set}},
		[]result.SetVerdict{{Set: 1, Verdict: result.Pass, Score: 90, MaxScore: 90}, {Set: 2, Verdict: result.Fail, MaxScore: 10, Checks: []result.Check{wrong}}})
}

func TestFailedSetComesFirst(t *testing.T) {
	page := rendered(t, HTML, consoleGrade())
	rest := page
	for _, want := range []string{`<h1>lab.csv: <b class="fail">fail</b></h1>`, "90 of 100 points; 1 of 2 sets passed, 1 failed", ">Set 2<", "<code>ask</code>", "Balances that differ",
		`>21</td><td class="r">7</td><td class="r">7</td><td class="r"><mark>10</mark></td><td class="r">7<`, ">Set 1<"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%s is missing, or comes too early:\n%s", want, page)
		}
	}
	if text := textOf(t, page[strings.Index(page, "<body>"):]); strings.Contains(page, "<script") || strings.Contains(strings.ToLower(text), "diagram") {
		t.Errorf("the page of a console has a diagram, or speaks of one:\n%s", text)
	}
}

func TestQuotedLinesInContext(t *testing.T) {
	log := strings.Repeat("early\n", 17) + "> show 21\r\nn1 has 7\n\x1b[31mn2 has 10\x1b[0m\r\nn3 has 7\n"
	alone := []outputLine{{Number: 20, Text: "n2 has 10", Quoted: true}}
	for name, c := range map[string]struct {
		prepare func(t *testing.T, dir string)
		want    []outputLine
	}{
		"log": {func(t *testing.T, dir string) {
			testenv.WriteFiles(t, dir, map[string]string{"nodes/console.log": log})
		},
			[]outputLine{{Number: 17, Text: "early"}, {Number: 18, Text: "> show 21"}, {Number: 19, Text: "n1 has 7"}, alone[0], {Number: 21, Text: "n3 has 7"}}},
		"no log": {func(*testing.T, string) {}, alone},
		"another log": {func(t *testing.T, dir string) {
			testenv.WriteFiles(t, dir, map[string]string{"nodes/console.log": "\n" + log})
		}, alone},
		"link out of the run": {func(t *testing.T, dir string) {
			other := t.TempDir()
			testenv.WriteFiles(t, other, map[string]string{"console.log": log})
			if err := os.Symlink(other, filepath.Join(dir, "nodes")); err != nil {
				t.Fatal(err)
			}
		}, alone},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			c.prepare(t, dir)
			got := consoleGrade().ReadOutputFrom(dir).Sections[1].Sets[0].excerpts()
			if len(got) != 1 || !slices.Equal(got[0].Lines, c.want) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}
