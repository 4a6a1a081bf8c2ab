package transcript

import (
	"fmt"
	"strings"
	"testing"
)

func TestMenusAreToldApartByWhatTheyLeadTo(t *testing.T) {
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
