package judge_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// In every failed set, the headline, the statement and the tables on the screen name the same item, nodes, line and
// balance.
func TestAFailureHasOneExplanation(t *testing.T) {
	testenv.Long(t)
	compared, contradictory := 0, 0
	visitFailedSets(t, func(set *record.Set, v *result.SetVerdict) {
		if len(v.Statements) == 0 {
			return
		}
		compared++

		screen := screenOf(t, set, v)
		if found := contradictions(v, screen); found != nil {
			contradictory++
			if contradictory <= 5 {
				t.Errorf("%s\n%s", strings.Join(found, "\n"), screen)
			}
		}
	})
	t.Logf("%d of %d screens contradict themselves", contradictory, compared)
}

// screenOf returns what a run with only one set prints, on a screen that is wide enough for any line.
func screenOf(t *testing.T, set *record.Set, v *result.SetVerdict) string {
	var text strings.Builder
	p := &plan.Plan{Path: "t.csv", Sets: []plan.Set{{Set: set.Set, Topology: set.Topology}}}
	screen := report.NewScreen(report.Fit(&text, 1000), p, report.Options{})
	if err := screen.Set(set, v); err != nil {
		t.Fatal(err)
	}

	run := &record.Run{TestSet: "t.csv", Sets: []record.Set{*set}}
	verdict := judge.Combine([]result.SetVerdict{*v})
	if err := screen.End(run, &verdict, func(*result.SetVerdict) string { return "again" }, "report.html"); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

var (
	// wrongBalance finds "item 1 is 4 on n1 n2, expected 7", also in the words of a check.
	wrongBalance = regexp.MustCompile(`(?i)item (\d+) is (-?\d+) on ((?:n\d+ ?)+), ` +
		`(?:expected|want|but by the test set it must be) (\d+(?:(?:,| or) \d+)*)`)
	// tableRow finds the wanted balances in "PrintBalance(1)  n1: 4, n2: 4, n3: 7 (expected n1 n2: 7)".
	tableRow = regexp.MustCompile(`PrintBalance\((\d+)\) .*\(expected ([^;)]*)`)
	// seenInRow finds the balance in the row of a read, or of the end of the set.
	seenInRow = regexp.MustCompile(`: (-?\d+)`)
)

// contradictions returns the ways in which the parts of a failed set's explanation disagree. screen shows them.
func contradictions(v *result.SetVerdict, screen string) (found []string) {
	headline, shown := &v.Causes[0], &v.Statements[0]
	complain := func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) }

	inTable := map[string]string{}
	for _, row := range tableRow.FindAllStringSubmatch(screen, -1) {
		inTable[row[1]] = row[2]
	}
	firstSentence := map[string][]string{}
	for _, sentence := range wrongBalance.FindAllStringSubmatch(headline.Evidence+"\n"+screen, -1) {
		item, nodes, wanted := sentence[1], sentence[3], sentence[4]
		if first := firstSentence[item]; first != nil && !slices.Equal(first[2:], sentence[2:]) {
			complain("%q, but also %q", first[0], sentence[0])
		}
		firstSentence[item] = sentence

		if table, listed := inTable[item]; listed && wantedOn(table, strings.Fields(nodes)[0]) != wanted {
			complain("%q, but the table expects %s", sentence[0], table)
		}
	}

	if sentence := wrongBalance.FindStringSubmatch(headline.Evidence); sentence != nil && shown.IsOfBalance() {
		if sentence[1] != strconv.FormatInt(shown.Item, 10) {
			complain("the headline is about item %s, and the statement about item %d", sentence[1], shown.Item)
		}
		isWrong := func(node string) bool { return slices.Contains(shown.Nodes, node) }
		if len(headline.Nodes) > 0 && !slices.ContainsFunc(headline.Nodes, isWrong) {
			complain("the headline blames %v, and the statement %v", headline.Nodes, shown.Nodes)
		}
		isMarked := slices.ContainsFunc(shown.Marks, func(m result.Mark) bool { return m.Line == headline.Line })
		if headline.Line > 0 && !isMarked {
			complain("the headline blames line %d, and the statement marks %+v", headline.Line, shown.Marks)
		}
	}

	for _, row := range shown.Rows {
		if row.Wrong && seenInRow.FindStringSubmatch(row.Text)[1] == strconv.FormatInt(*row.Balance, 10) {
			complain("the row %q is marked as wrong, and has the expected balance", row.Text)
		}
	}
	return found
}

// wantedOn returns what a table expects on a node, given its text for an item such as "8, n5 n6: 9".
func wantedOn(table, node string) string {
	parts := regexp.MustCompile(`(?:^|, )((?:n\d+ ?)+): `)
	places := parts.FindAllStringSubmatchIndex(table, -1)
	texts := parts.Split(table, -1)
	for i, at := range places {
		if slices.Contains(strings.Fields(table[at[2]:at[3]]), node) {
			return texts[i+1]
		}
	}
	return texts[0]
}
