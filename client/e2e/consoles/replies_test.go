package consoles_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/judge/result"
)

func TestTypedAnswersAreShownForSetsThatDoNotPass(t *testing.T) {
	t.Parallel()
	asksAndLoses := func(t *teller, from, to, amount int) {
		t.ask("Sure? ")
		if from != 21 {
			t.move(from, to, amount)
		}
	}

	// Set 1 has more transfers than the bank has nodes, and asks for each.
	sets := header + "1,\"(31, 32, 1)\",\n" + strings.Repeat(",\"(41, 42, 1)\",\n", 9) + "2,\"(21, 22, 1)\",\n"
	p := newVirtualProject(t, sets, newTeller(usualForm, asksAndLoses))

	res := p.expect(tellerConsole+"answers: {'Sure\\?': y}\ndeadline: 10s", "pass fail")
	if told := fmt.Sprint(result.Findings(&res.Verdicts[1])); !strings.Contains(told, `paxbank typed "y" at "Sure?"`) {
		t.Errorf("set 2: %s", told)
	}
	if told := res.Verdicts[0].Replies; told != "" {
		t.Errorf("set 1: %s", told)
	}
}
