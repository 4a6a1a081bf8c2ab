package transcript

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// outcomeLines returns what a program prints of the transfers of a set, if it runs them in turn and gets them right.
func outcomeLines(form string, set *testset.Set, top *topology.Topology) []Part {
	var text strings.Builder
	for _, c := range set.Commands {
		word := "SUCCESS"
		if c.Amount > top.Balance(c.From) {
			word = "FAILED"
		}
		fill := strings.NewReplacer("{from}", fmt.Sprint(c.From), "{to}", fmt.Sprint(c.To), "{amount}", fmt.Sprint(c.Amount), "{word}", word)
		text.WriteString(fill.Replace(form) + "\n")
	}
	return []Part{{Text: text.String()}}
}

// In whatever order and however often a line names the two items, a learned `outcome` never takes one for the other.
func TestLearnedOutcomesTellSenderFromReceiver(t *testing.T) {
	top := topology.Default()
	c, err := NewCalibration(&testset.File{}, nil, top, false)
	if err != nil {
		t.Fatal(err)
	}
	probe := c.Probe(&Console{})
	// Each refusal has a transfer in the other direction that commits.
	later := &parseSets(t, "1,\"(21, 22, 2)\",\n,\"(22, 21, 50)\",\n,\"(31, 32, 60)\",\n,\"(32, 31, 4)\",\n").Sets[0]
	senderFirst := []string{"({from}->{to},{amount})", "from {from} to {to}"}
	receiverFirst := []string{"{to} gets {amount} of {from}", "to {to} from {from}"}
	for _, before := range append(senderFirst, receiverFirst...) {
		for _, after := range append(append(senderFirst, receiverFirst...), "") {
			form := "transfer " + before + " {word} - " + after
			fields := (&Proposal{Console: &Console{}}).outcomeField(probe, outcomeLines(form, &probe.Sets[0], top))
			if fields == nil {
				if strings.Index(form, "{from}") < strings.Index(form, "{to}") {
					t.Errorf("%s: nothing is learned", form)
				}
				continue
			}
			learned, err := ParseConsole("console.yaml", []byte("start: bank {testset}\nprompt: '> '\nnext: go\nask: [db]\n"+fields[0].Text))
			if err != nil {
				t.Fatal(err)
			}
			answers, _ := learned.answers(outcomeLines(form, later, top), later, top)
			if len(answers) != len(later.Commands) {
				t.Errorf("%s: %s reads %d of %d outcomes", form, fields[0].Text, len(answers), len(later.Commands))
			}
			for _, a := range answers {
				transfer := later.Commands[a.Command]
				if refused := transfer.Amount > top.Balance(transfer.From); refused != a.Outcome.WithoutEffect() {
					t.Errorf("%s: %s reads %v for %s", form, fields[0].Text, a.Outcome, transfer.Text)
				}
			}
		}
	}
}

func TestNoOtherNumberIsTakenForTheAnswerToARead(t *testing.T) {
	bank, _ := topology.Uniform(1, 1, 30, 10)
	set := testset.Set{Commands: []testset.Command{testset.NewTransfer(bank, 21, 22, 3), {Kind: testset.Read, Item: 21}}}
	probe := &Calibration{Topology: bank, Sets: []testset.Set{set}}
	for printed, want := range map[string]string{
		"2027/01/10 04:19:50 Balance of 21: 10": "9",
		"2027/10/03 04:10:10 Balance of 21: 7":  "9",
		"timeout 10, Balance of 21: 7":          "9",
		"timeout 10, Balance of 21: 10":         "",
	} {
		p := (&Proposal{}).with()
		p = p.with(p.readField(probe, []Part{{Text: printed + "\n"}})...)
		before, _, _ := strings.Cut(printed, "21: ")
		later := passages([]Part{{Text: before + "21: 9\n"}})[0]
		if got := later.groups(p.Console.reads)["balance"]; got != want {
			t.Errorf("after %q, it reads %q by %v", printed, got, p.Console.reads)
		}
	}
}
