package transcript

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// taughtSession has one set with a commit, a refusal and a read, and then an answer to `db`.
func taughtSession(set, answer string) (*Recording, *Run) {
	bank, _ := topology.Uniform(1, 2, 30, 10)
	commands := []testset.Command{testset.NewTransfer(bank, 21, 22, 3), testset.NewTransfer(bank, 23, 24, 50), {Kind: testset.Read, Item: 25}}
	run := &Run{Sets: []*testset.Set{{Number: 1, Commands: commands}}, On: []*topology.Topology{bank}, Order: setting.Free, Semantics: setting.Lenient}
	return &Recording{Typed: []Typed{{"> ", "go"}, {set + "> ", "db"}}, After: answer + "> "}, run
}

func glanced(r *Recording, run *Run, fields []Field) string {
	var all []string
	for _, b := range Proposals(r, run, WithFields("", fields...))[0].Glance().Balances {
		all = append(all, fmt.Sprintf("%s/%d=%d(%s)", b.Node, b.Item, b.Balance, b.Want))
	}
	return strings.Join(all, " ")
}

// The bank has lost the receiver's money, so that only the example can say where the balances are.
func TestOneExampleTeachesALinePattern(t *testing.T) {
	const want = "n1/21=7(7) n1/22=10(13) n2/21=7(7) n2/22=10(13)"
	for name, form := range map[string]struct{ heading, entry string }{
		"in a line":            {"", "09:07:21 <R%[1]d> %[2]d ~ %[3]d\n"},
		"below a heading":      {"Machine %d\n", "  #%[2]d carries %[3]d\n"},
		"an object by its key": {"state of n%d\n", "  \"%[2]d\" : {\n    \"round\" : 4,\n    \"cash\" : %[3]d.0\n  },\n"},
		"the names after it":   {"", "{\n  \"cash\": %[3]d,\n  \"open\": true,\n  \"owner\": %[2]d,\n  \"replica\": \"n%[1]d\"\n}\n"},
	} {
		answer := ""
		for node := 1; node <= 2; node++ {
			answer += strings.ReplaceAll(form.heading, "%d", fmt.Sprint(node))
			answer += fmt.Sprintf(form.entry, node, 21, 7) + fmt.Sprintf(form.entry, node, 22, 10)
		}
		r, run := taughtSession("", answer)
		teacher := NewTeacher(r, run, "")
		fields, err := teacher.Balance("21", 7, "S2")
		if got := glanced(r, run, fields); err != nil || got != want {
			t.Errorf("%s: read %q with %v (%v)", name, got, fields, err)
		}
		offer := teacher.Offer()
		var label int
		_, labelled, _ := strings.Cut(strings.ReplaceAll(strings.Join(offer.Lines, "\n"), ".0‹", "‹"), " 7‹")
		fmt.Sscan(strings.Replace(labelled, "›", " ", 1), &label)
		fields, err = teacher.Pick(offer, label)
		if got := glanced(r, run, fields); err != nil || got != want {
			t.Errorf("%s: read %q after picking %d of %q: %v (%v)", name, got, label, offer.Lines, fields, err)
		}
		if _, err := teacher.Balance("21", 99, "n1"); err == nil {
			t.Errorf("%s: an example that was not printed is taken", name)
		}
	}
}

func TestExamplesTeachOutcomesReadsAndViews(t *testing.T) {
	r, run := taughtSession("req 21/22/3 went through\nreq 23/24/50 bounced\npeek 25 gave 10\nregime 4 under n2\n", "n1: {21: 7, 22: 13}\n")
	teacher := NewTeacher(r, run, "")
	committed, errCommitted := teacher.Outcome("went through", true)
	refused, errRefused := teacher.Outcome("bounced", false)
	read, errRead := teacher.Read("25", 10)
	view, errView := teacher.View("regime")
	base := WithFields("", PatternsField("outcome", []string{committed, refused}), PatternsField("read", []string{read}), view)
	if errCommitted != nil || errRefused != nil || errRead != nil || errView != nil {
		t.Fatal(errCommitted, errRefused, errRead, errView)
	}
	if got := NewTeacher(r, run, base).Reports(); !strings.Contains(got, "1 committed, 1 refused, 1 answers to reads, 1 views") {
		t.Errorf("%s\n%s", got, base)
	}
	if _, err := teacher.Outcome("vanished", true); err == nil {
		t.Error("words that were not printed are taken")
	}
}

func TestFieldsAreReplacedInPlace(t *testing.T) {
	const before = "# mine\nservers:\n  start: ./node\n  ready: 5s\nstart: ./client # here\nport: 5001\n"
	got := WithFields(before, TextField("servers", "./it's"), TextField("port", ""), TextField("setup", "mkdir data"))
	if want := "# mine\nservers: './it''s'\nstart: ./client # here\nsetup: 'mkdir data'\n"; got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestPromptThatIsAWholeLine(t *testing.T) {
	const menu = "go | db\n==========\n"
	r, run := taughtSession("", "")
	r.Typed, r.After = []Typed{{menu, "go"}, {menu, "db"}}, "n1: {21: 7, 22: 13}\nn2: {21: 7, 22: 13}\n"+menu
	prompt := Learn(r, run).Console.Prompt
	if prompt == nil || !prompt.MatchString(strings.ReplaceAll(menu, "\n", "\r\n")) || prompt.MatchString("Table\n==========\n") {
		t.Errorf("got %v", prompt)
	}
}

func TestTypedTransfersAreReadBackInTheirSets(t *testing.T) {
	r, run := taughtSession("", "")
	bank := run.On[0]
	run.Sets = []*testset.Set{{Number: 1, Commands: []testset.Command{testset.NewTransfer(bank, 21, 22, 3)}}, {Number: 2, Commands: []testset.Command{testset.NewTransfer(bank, 21, 22, 4)}}}
	run.On, run.Keep = append(run.On, bank), true
	tables := func(a, b int) string {
		return fmt.Sprintf("n1: {21: %d, 22: %d}\nn2: {21: %[1]d, 22: %[2]d}\n> ", a, b)
	}
	r.Typed, r.After = []Typed{{"> ", "pay 21 22 3"}, {"> ", "db"}, {tables(7, 13), "pay 21 22 4"}, {"> ", "db"}}, tables(3, 17)
	if p := Learn(r, run); fmt.Sprint(p.Right, p.Wrong) != "[4 4] [0 0]" {
		t.Errorf("right %v, wrong %v", p.Right, p.Wrong)
	}
}

func TestCommandThatWasFirstTypedAheadOfThePrompt(t *testing.T) {
	r, run := taughtSession("", "n1: {21: 7, 22: 13}\nn2: {21: 7, 22: 13}\n")
	r.Typed = []Typed{{"starting\n", "pay 21 22 3"}, {"> > ", "pay 23 24 50"}, {"> ", "db"}}
	if p := Learn(r, run); p.Console.Type == nil {
		t.Errorf("transfers are not typed:\n%s", p.YAML(""))
	}
}

func TestLogsOfNodesDoNotHideAnUnusualAnswer(t *testing.T) {
	r, run := taughtSession("", "R1 {21~7; 22~13}\nR2 {21~7; 22~13}\n")
	var logs []Part
	for _, id := range []string{"n1", "n2"} {
		logs = append(logs, Part{Text: "account 21: 3\n", File: id + ".log", Process: id, Line: 1})
	}
	r.Others = [][]Part{nil, logs, logs}
	p := Proposals(r, run, "servers: ./node\n")[0]
	if c := p.Console; c.Next != "go" || c.ReadFrom != "" || p.Right[0] < 2 || p.Wrong[0] > 0 {
		t.Errorf("right %v, wrong %v:\n%s", p.Right, p.Wrong, p.YAML(""))
	}
}

func TestAViewIsReadWhateverItsLogHas(t *testing.T) {
	top := topology.Default()
	field := viewField((&Console{}).names(top), "NEW-VIEW at server 2: ballot (2, 2), log [(A, B, 3)]")
	console, err := ParseConsole("c.yaml", []byte(field.Text))
	if err != nil {
		t.Fatal(err)
	}
	const printed = "NEW-VIEW at server 3: ballot (3, 3), log []\nNEW-VIEW at server 3: ballot (4, 1), log [(C, D, 1), (A, B, 3)]\nNEW-VIEW at server 1: none\n"
	if views := console.Read([]Part{{Text: printed}}, top).Views; len(views) != 2 {
		t.Errorf("%s reads %v", field.Text, views)
	}
}
