package report

import (
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// undecided returns a console's set of one transfer between two of three items, each of which has a server of its own.
func undecided(t *testing.T, number int, from, to, amount int64) record.Set {
	t.Helper()
	bank := topology.Default()
	bank.Clusters, bank.Items.Ranges = bank.Clusters[:1], bank.Items.Ranges[:1]
	transfer := testset.Command{Kind: testset.Transfer, From: from, To: to, Amount: amount}
	return record.Set{
		Set: testset.Set{Number: number, Commands: []testset.Command{transfer}}, Topology: bank,
		LiveAtEnd: []string{"n1", "n2", "n3"}, Console: &record.Console{},
	}
}

func TestASetThatAPersonDecidesShowsTheBalancesThatCanBeRight(t *testing.T) {
	for _, c := range []struct {
		name        string
		local, kept bool
		printed     record.Printed
		want        string
	}{
		{"a sender on its own server", true, false, record.Printed{Node: "n2", Item: 2, Balance: 6}, "2 | n2 | 6 | 6 | yes"},
		{"a sender that has not paid", true, false, record.Printed{Item: 2, Balance: 10}, "2 | - | 10 | 6 | NO"},
		{"a sender on another server", true, false, record.Printed{Node: "n1", Item: 2, Balance: 10}, "2 | n1 | 10 | 6 or 10 | yes"},
		{"a receiver", true, false, record.Printed{Node: "n3", Item: 3, Balance: 10}, "3 | n3 | 10 | 10 or 14 | yes"},
		{"a credit of an earlier set", true, true, record.Printed{Node: "n2", Item: 2, Balance: 9}, "2 | n2 | 9 | 6 or 9 | yes"},
		{"a credit of an earlier bank", true, false, record.Printed{Node: "n2", Item: 2, Balance: 9}, "2 | n2 | 9 | 6 | NO"},
		{"a replicated bank", false, false, record.Printed{Item: 3, Balance: 14}, "3 | - | 14 | 14 | yes"},
		{"a replicated bank that has lost a credit", false, false, record.Printed{Node: "n1", Item: 3, Balance: 10}, "3 | n1 | 10 | 14 | NO"},
	} {
		first, second := undecided(t, 1, 1, 2, 3), undecided(t, 2, 2, 3, 4)
		second.Rules, second.Console.Balances = outcome.Rules{LocalExecution: c.local}, []record.Printed{c.printed}
		if c.kept {
			second.StartBalances = map[int64]int64{1: 7}
		}
		run := &record.Run{Sets: []record.Set{first, second}}

		page := rendered(t, Markdown, FromRun(run, []result.SetVerdict{{Set: 1, Verdict: result.Pass}, {Set: 2, Verdict: result.Unknown}}))

		if !strings.Contains(strings.Join(strings.Fields(page), " "), "| "+c.want+" |") {
			t.Errorf("%s: no row %q in\n%s", c.name, c.want, page)
		}
	}
}

func TestABalanceThatCouldNotBeReadComesFirst(t *testing.T) {
	set := undecided(t, 1, 1, 2, 3)
	set.Console.Balances, set.Console.Unread = []record.Printed{{Item: 1, Balance: 7}}, []record.Printed{{Item: 2, Text: "12.5"}}

	rows := possibleRows(&GradedSet{Result: &set})

	if len(rows) != 2 || rows[0].item != "2" || rows[0].possible != "13" || rows[0].fits != "NO" {
		t.Errorf("rows %+v", rows)
	}
}
