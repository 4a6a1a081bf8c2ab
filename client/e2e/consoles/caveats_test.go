package consoles_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
)

// Without a prompt, an answer seems complete at its first line, and only a later one shows the stale replica.
func TestEveryUnnamedReplicaIsAwaited(t *testing.T) {
	t.Parallel()
	bank := func(p *process) {
		changes := map[int]int{}
		for {
			a := numbers(p.ask(""))
			if len(a) == 3 {
				changes[a[0]] -= a[2]
				changes[a[1]] += a[2]
				continue
			}
			last := 10 + changes[a[0]]
			if a[0] > 40 {
				last = 10
			}
			for i, balance := range []int{10 + changes[a[0]], 10 + changes[a[0]], last} {
				p.after(time.Duration(i)*100*time.Millisecond, func() { p.printf("%d has balance: %d\n", a[0], balance) })
			}
		}
	}
	p := newVirtualProject(t, header+"1,\"(21, 22, 1)\",\n2,\"(41, 42, 1)\",\n", bank)

	const description = "start: BANK\ntype: {transfer: 'pay {from} {to} {amount}'}\nask: ['{item}']\nreplicas: one\n"
	res := p.expect(description+"deadline: 10s", "pass fail")
	if told := fmt.Sprint(result.Findings(&res.Verdicts[1])); !strings.Contains(told, "the console names no nodes") {
		t.Errorf("set 2: %s", told)
	}
}

func TestAWaitThatHasRunOutIsReported(t *testing.T) {
	t.Parallel()
	loses := func(t *teller, from, to, amount int) {
		if from == 41 { // no wait can put this right
			amount *= 2
		}
		if from != 21 {
			t.move(from, to, amount)
		}
	}
	p := newVirtualProject(t, header+"1,\"(41, 42, 1)\",\n2,\"(21, 22, 1)\",\n", newTeller(usualForm, loses))

	res := p.expect(tellerConsole+"deadline: 10s", "fail fail")
	for i, want := range []bool{false, true} {
		told := fmt.Sprint(result.Findings(&res.Verdicts[i]))
		if strings.Contains(told, "the wait for pending transfers ran out after 10s (`deadline`") != want {
			t.Errorf("set %d: %s", i+1, told)
		}
	}
}
