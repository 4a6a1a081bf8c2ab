package transcript

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// calibrationOfDefaultBank returns a calibration, and a run of two sets on the same bank.
func calibrationOfDefaultBank(t *testing.T) (*Calibration, *Run) {
	t.Helper()
	data := []byte("1,\"(21, 22, 2)\",\n,\"(3021, 3022, 4)\",\n2,\"(31, 32, 3)\",\n")
	file, err := testset.Parse("t.csv", data)
	if err != nil {
		t.Fatal(err)
	}

	bank := topology.Default()
	c, err := NewCalibration(file, data, bank, false)
	if err != nil {
		t.Fatal(err)
	}
	return c, &Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{bank, bank}}
}

// answersOf returns what a right bank prints in each set, if it has these numbers for n1 to n9.
func answersOf(c *Calibration, numbers string) (sets [][]Part) {
	for i := range c.Sets {
		var parts []Part
		for item, balance := range serialBalances(&c.Sets[i], c.Topology) {
			owner, _ := c.Topology.Items.Cluster(item)
			part := Part{Asked: true, Item: fmt.Sprint(item), Line: 1}
			for _, number := range numbers[3*owner : 3*owner+3] {
				part.Text += fmt.Sprintf("server %c, balance %d\n", number, balance)
			}
			parts = append(parts, part)
		}
		sets = append(sets, parts)
	}
	return sets
}

// sessionOf takes what was printed and typed in turn, separated by bars.
func sessionOf(text string) *Recording {
	turns := strings.Split(text, "|")
	r := &Recording{After: turns[len(turns)-1]}
	for pair := range slices.Chunk(turns[:len(turns)-1], 2) {
		r.Typed = append(r.Typed, Typed{pair[0], pair[1]})
	}
	return r
}

func hasField(p *Proposal, text string) bool {
	return p != nil && slices.ContainsFunc(p.Fields, func(f Field) bool { return f.Text == text })
}

func TestATrialRunLearnsTheNumbering(t *testing.T) {
	c, _ := calibrationOfDefaultBank(t)
	for numbers, want := range map[string]numbering{
		"123456789": fromOne, "012345678": fromZero, "123123123": perClusterFromOne, "012012012": perClusterFromZero,
	} {
		parts := answersOf(c, numbers)
		confirmed := (&Proposal{base: "ask: ['show {item}']\n"}).with().Confirmed(c, parts)
		if !hasField(confirmed, "numbering: "+string(want)) || confirmed.Console.OneReplica {
			t.Fatalf("%s: want all replicas by %s, got %+v", numbers, want, confirmed)
		}

		read := confirmed.Console.Read(parts[0], c.Topology).Balances
		if nodes := nodesShowing(read, 3411); !slices.Equal(nodes, []string{"n4", "n5", "n6"}) {
			t.Errorf("%s: item 3411 is read on %v, want n4 to n6", numbers, nodes)
		}

		// A description without the field gets it from a calibration.
		stored := &Console{OneReplica: true}
		if misnames := stored.MayMisnameNodes(parts[0], c.Topology); misnames != (want != fromOne) {
			t.Errorf("%s: MayMisnameNodes is %t", numbers, misnames)
		}
		if derived := c.Derived(stored, parts); want != fromOne && derived.Console.numbering != want {
			t.Errorf("%s: the calibration derives %s, want %s", numbers, derived.Text, want)
		}
	}
}

func TestNamesThatContradictTheClustersAreADefect(t *testing.T) {
	c, _ := calibrationOfDefaultBank(t)
	parts := answersOf(c, "124356789")
	if defect := c.Compare(&Console{}, 0, parts[0]).Defect; defect == nil || defect.Field != "numbering" {
		t.Errorf("got the defect %v, want one in numbering", defect)
	}
}

func TestTypedServersAreNumberedLikePrintedOnes(t *testing.T) {
	_, run := calibrationOfDefaultBank(t)
	p := Learn(sessionOf("> |kill server 1|> |pay 21 22 2|> |show 22|S0: 12\nS1: 10\nS2: 12\n> "), run)

	want := "type: {transfer: 'pay {from} {to} {amount}', fail: 'kill server {number-1}'}"
	if _, wrong, _ := p.agreed(); !hasField(p, want) || !hasField(p, "numbering: from_0") || wrong > 0 {
		t.Errorf("%d balances are wrong; want none, and %s in\n%s", wrong, want, p.YAML(""))
	}
}

func TestTypedTransfersAreJudgedByThemselves(t *testing.T) {
	_, run := calibrationOfDefaultBank(t)
	session := "> |pay 50 51 4|> |show 51|S1: 14\nS2: 14\nS3: 14\n> |pay 52 51 1|> |show 51|S1: B\nS2: B\nS3: B\n> "
	for balance, wantRight := range map[string]bool{"15": true, "17": false} {
		glance := Learn(sessionOf(strings.ReplaceAll(session, "B", balance)), run).Glance()
		if len(glance.Balances) != 3 {
			t.Fatalf("got %+v, want three balances", glance)
		}
		if b := glance.Balances[0]; b.Right != wantRight || b.Untouched {
			t.Errorf("balance %s: got %+v", balance, b)
		}
	}
}

func TestAMenuMayAskForTheSetInAnyWords(t *testing.T) {
	_, run := calibrationOfDefaultBank(t)
	session := "MENU|1|ASK|1|MENU|2|Item: |22|S1: 12\nS2: 12\nS3: 12\nMENU|1|ASK|2|MENU|2|Item: |32|S1: 13\nS2: 13\nS3: 13\nMENU"
	for _, question := range []string{"Name the set of transactions to run : \n", "Welche Nummer\n", "Batch to execute? "} {
		text := strings.NewReplacer("MENU", "1: Run\n2: Balance\nYour choice: ", "ASK", question).Replace(session)
		if p := Learn(sessionOf(text), run); !hasField(p, "next: [1, '{set}']") || p.Console.RunsFirst {
			t.Errorf("%q: got\n%s", question, p.YAML(""))
		}
	}
}

// With local execution, no receiver of the calibration is credited yet.
func TestATrialRunKeepsThePatternOfTheSession(t *testing.T) {
	c, _ := calibrationOfDefaultBank(t)
	c.Sets = c.Sets[:1]
	part := Part{Asked: true, Line: 1}
	for item, balance := range serialBalances(&c.Sets[0], c.Topology) {
		part.Text += fmt.Sprintf("<%d> ~~ %d coins\n", item, min(balance, 10))
	}

	pattern := guess("balance", quoted(`<(?P<item>\w+)> ~~ (?P<balance>\d+)`), "")
	learned := (&Proposal{base: "ask: [None]\n"}).with(pattern)
	if !hasField(learned.Confirmed(c, [][]Part{{part}}), pattern.Text) {
		t.Error("the pattern is not confirmed")
	}
}
