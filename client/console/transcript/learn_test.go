package transcript

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// A description is learned from what was typed, also for output in an unusual form.
func TestLearn(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 700, 2)\",\n2,\"(22, 23, 3)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	run := &Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
	show := func(item, balance string) string {
		text := ""
		for _, node := range []string{"M1", "M2", "M3"} {
			text += "machine " + node + "\nacct " + item + " ~ " + balance + " units\n"
		}
		return text + "\ncmd 5> "
	}
	r := &Recording{
		Typed: []Typed{
			{"Path: ", "lab/t.csv"}, {"hello\ncmd 1> ", "go"}, {"set 1 ...\ncmd 2> ", "show 21"}, {show("21", "8"), "show 700"},
			{show("700", "12"), "go"}, {"set 2 ...\ncmd 6> ", "show 22"}, {show("22", "7"), "show 23"}, {show("23", "13"), "bye"},
		},
	}
	p := Learn(r, run)
	if balances, _, sets := p.agreed(); sets != 2 || balances != 12 {
		t.Errorf("%d sets and %d balances were read by\n%s", sets, balances, p.YAML(""))
	}
	text := p.YAML("./client")
	for _, want := range []string{"start: ./client\n", `prompt: 'cmd \d+> ' `, "next: go ", "ask: ['show {item}'] ", "{'Path: ': '{testset}'}", `node: 'M(?P<node>\d+)' `, `~ (?P<balance>`} {
		if !strings.Contains(text, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
	again, err := ParseConsole("learned", []byte(text))
	if err != nil || again.Missing() != "" {
		t.Errorf("%v, it lacks %s", err, again.Missing())
	}
}

// Commands of several steps, and what stands for a set, a cluster or an item.
func TestLearnDialogues(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 3001, 2)\",\n2,\"(22, 23, 3)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	run := &Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
	short := strings.NewReplacer("A!", "S1: 8\nS2: 8\nS3: 8\n", "B!", "S4: 12\nS5: 12\nS6: 12\n", "C!", "S1: 7\nS2: 7\nS3: 7\n",
		"MENU", "1. Next set\n2. Balances\nSelect: ", "LONG", "Enter one of Next, PrintBalance(id), PrintDatastore, Performance:\n")
	for session, want := range map[string]string{ // what is printed and typed, in turn
		"MENU|1|MENU|2|Item (1-9000): |21|A!MENU|1|MENU|2|Item (1-9000): |22|C!MENU|":                                  "next: 1; ask: [[2, '{item}']]",
		"MENU|1|MENU|2|Query: |a|Item: |21|A!MENU|1|MENU|2|Query: |a|Item: |22|C!MENU|":                                "next: 1; ask: [[2, a, '{item}']]",
		"MENU|1|MENU|2|Item: |21|A!Item: |3001|B!Item: |back|MENU|1|MENU|2|Item: |22|C!Item: |back|MENU|":              "next: 1; ask: [[2, '{item}', back]]",
		"LONG|Next|LONG|PrintBalance(21)|A!LONG|Next|LONG|PrintBalance(22)|C!LONG|":                                    "next: Next; ask: ['PrintBalance({item})']",
		"Enter or item: ||Enter or item: |21|A!Enter or item: ||Enter or item: |22|C!Enter or item: |":                 "next: Enter; ask: ['{item}']",
		"Set number or b: |1|Set number or b: |b 21|A!Set number or b: |2|Set number or b: |b 22|C!Set number or b: |": "next: '{set}'; ask: ['b {item}']",
		"> |go|> |b 1 21|A!> |b 2 3001|B!> |go|> |b 1 22|C!> |":                                                        "next: go; ask: ['b {cluster} {item}']",
		"> |go|> |b C1 21|A!> |go|> |b C1 22|C!> |":                                                                    "next: go; ask: ['b C{cluster} {item}']",
	} {
		turns := strings.Split(short.Replace(session), "|")
		r := &Recording{After: turns[len(turns)-2]}
		for pair := range slices.Chunk(turns[:len(turns)-2], 2) {
			r.Typed = append(r.Typed, Typed{pair[0], pair[1]})
		}
		var fields []string
		for _, f := range Learn(r, run).Fields {
			fields = append(fields, f.Text)
		}
		if _, got, _ := strings.Cut(strings.Join(fields, "; "), "; "); got != want { // after the prompt
			t.Errorf("%s: got %q, want %s", session, fields, want)
		}
	}
}

// Usual consoles are learned exactly, from what was typed and from the screen alone. Their output can be
// read without any description, which must not decide what is proposed.
func TestLearnUsualConsoles(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 1, 2)\",\n2,\"(22, 2, 3)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	run := &Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
	short := strings.NewReplacer("UP", "[S1] listening on 127.0.0.1:8101\n", "ONE", "Running set 1\n", "TWO", "Running set 2\n",
		"A!", "Balance of 21\nS1: 8\nS2: 8\nS3: 8\n", "B!", "Balance of 22\nS1: 7\nS2: 7\nS3: 7\n")
	for session, want := range map[string]string{ // what is printed and typed, in turn
		"UPChoice: |1|ONEChoice: |2|Item: |21|A!Choice: |1|TWOChoice: |2|Item: |22|B!Choice: |5":                       "prompt: 'Choice: '; next: 1; ask: [[2, '{item}']]",
		"Enter runs set 1 > ||ONEEnter runs set 2 > |b 21|A!Enter runs set 2 > ||TWONo more > |b 22|B!No more > |quit": "prompt: ' > '; next: Enter; ask: ['b {item}']",
		"UPONEbank> |PrintBalance(21)|A!bank> |next|TWObank> |PrintBalance(22)|B!bank> |quit":                          "prompt: 'bank> '; next: next; first_set: runs; ask: ['PrintBalance({item})']",
		"bank> |next|ONEbank> |b 21|Balance: 8\nbank> |next|TWObank> |b 22|Balance: 7\nbank> |quit":                    "prompt: 'bank> '; next: next; ask: ['b {item}']; replicas: one",
	} {
		r := &Recording{}
		for pair := range slices.Chunk(strings.Split(short.Replace(session), "|"), 2) {
			r.Typed = append(r.Typed, Typed{pair[0], pair[1]})
		}
		for from, p := range map[string]*Proposal{"typed": Learn(r, run), "saved": learnText(r.Text(), run)} {
			var fields []string
			for _, f := range p.Fields {
				fields = append(fields, f.Text)
			}
			if _, wrong, _ := p.agreed(); strings.Join(fields, "; ") != want || wrong > 0 {
				t.Errorf("%s: %d balances are wrong; want %s, got\n%s", from, wrong, want, p.YAML(""))
			}
		}
	}
}

// learnText learns from a saved output, such as one of script(1). What was typed is found by lines
// that begin alike.
func learnText(text string, run *Run) *Proposal { return Learn(SavedSession(text, run), run) }
