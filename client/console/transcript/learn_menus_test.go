package transcript

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestMenusAreToldApartByWhatTheyLeadTo(t *testing.T) {
	testenv.Long(t)
	starts := []string{"", "Name of the test file: |t.csv|", "Your name: |ann|Name of the test file: |t.csv|"}
	for _, c := range []struct{ main, submenu, keys string }{
		{"r) Run the next set\np) Print\nmain> ", "b) Balance\nx) Back\nprint> ", "r p b x"},
		{"1) Run the next set\n2) Print\nmain> ", "1) Balance\n0) Back\nprint> ", "1 2 1 0"},
		{"1. Next set\n2. Tables\nChoice: ", "3. Balance\n4. Back\nTable: ", "1 2 3 4"},
		{"1) Run the next set\n2) Print\nmain> ", "print> ", "1 2 1 0"},
	} {
		k := strings.Fields(c.keys)
		set := func(item, answer string) string {
			return strings.Join([]string{c.main, k[0], c.main, k[1], c.submenu, k[2], "Account: ", item, answer + c.submenu, k[3], ""}, "|")
		}
		for questions, start := range starts {
			p := Learn(session(start+set("21", "A!")+set("31", "B!")+c.main), twoSetRun(t))
			got, want := fmt.Sprint(p.Console.NextLines(), p.Console.Ask), fmt.Sprintf("[%s] [[%s %s {item} %s]]", k[0], k[1], k[2], k[3])
			if got != want || len(p.Console.Answers) != questions {
				t.Errorf("%q, %q: want %s, got\n%s", start, c.submenu, want, p.YAML(""))
			}
		}
	}
}

// The ledger lists the transfers, and is typed more often than the key for the next set.
func TestALedgerIsNotTakenForTheNextSet(t *testing.T) {
	for _, c := range []struct{ menu, heading string }{
		{"b for balances\nd for the ledger\nn for the next set\n", ""},
		{"Press 'b' to see balances, 'd' to see the ledger, 'n' to continue\n", ""},
		{"b = balances | d = ledger | n = next\n", ""},
		{"b -> balances\nd -> ledger\nn -> proceed\n", ""},
		{"(b)alances, (d)atastore, (n)ext\n", ""},
		{"[B]alances [D]atastore [N]ext\n", ""},
		{"d) Ledger b) Balances n) Next\n", ""},
		{"b, d or n\n", "Set 2:\n"},
	} {
		text := "Set 1:\nM|b 21|A!M|d|(21, 22, 2)\nM|n|" + c.heading + "M|b 31|B!M|d|(21, 22, 2), (31, 32, 3)\nM"
		r := session(strings.ReplaceAll(text, "M", "MENU"))
		for i := range r.Typed {
			r.Typed[i].Before = strings.ReplaceAll(r.Typed[i].Before, "MENU", c.menu+"Key: ")
		}
		r.After = strings.ReplaceAll(r.After, "MENU", c.menu+"Key: ")

		p := Learn(r, twoSetRun(t))
		if !strings.Contains(p.YAML(""), "\nnext: n ") || !p.Console.RunsFirst {
			t.Errorf("%q:\n%s", c.menu, p.YAML(""))
		}
	}
}

func TestOtherKeysAreTriedOnlyInDoubt(t *testing.T) {
	for menu, want := range map[string]string{
		"1) Next set\n2) Balance\n3) Reset\n4) Quit\n":                     "",
		"1) Process transfers\n2) Balance\n3) Reset\n4) Next set\n":        "4 3",
		"1) Alpha\n2) Balance\n3) Gamma\n4) Quit\n5) Print the speed\n":    "3",
		"1 for alpha\n2 for a balance\n3 for gamma\n4 for the next set\n":  "4 3",
		"Type a number that you remember from the manual, and no other.\n": "",
	} {
		r := session(strings.ReplaceAll("?|1|?|2|Item: |21|A!?|1|?|2|Item: |31|B!?", "?", menu+"Choice: "))
		all := Proposals(r, twoSetRun(t), "")
		var keys []string
		for _, p := range all[0].OtherKeys(all) {
			keys = append(keys, p.Console.Next)
		}
		if got := strings.Join(keys, " "); got != want || all[0].Console.Next != "1" {
			t.Errorf("%q: got %q after %q, want %q", menu, got, all[0].Console.Next, want)
		}
		if given := Proposals(r, twoSetRun(t), "next: 1\n"); given[0].OtherKeys(given) != nil {
			t.Errorf("%q: a key that the user gave is doubted", menu)
		}
	}
}

func TestBothWaysToWriteWhatIsTypedBetweenSets(t *testing.T) {
	for _, text := range []string{
		"next: [leave, '{first_set}', run]", "{between_sets: leave, next: run}", "{between_sets: other, next: [leave, '{first_set}', run]}",
	} {
		if got := fmt.Sprint(parse(t, text).NextLines()); got != "[leave {first_set} run]" {
			t.Errorf("%s: got %s", text, got)
		}
	}
	if _, err := ParseConsole("c", []byte("{between_sets: leave, next: None}")); err == nil {
		t.Error("between_sets is accepted for a program that never pauses")
	}
}
