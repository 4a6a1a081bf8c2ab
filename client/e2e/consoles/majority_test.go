package consoles_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// voting is testdata/votes.sh in virtual time.
func voting(p *process) {
	for p.args[1] == "node" {
		if p.sleep(300 * time.Millisecond); p.load("ask") != "" {
			p.store("vote"+p.args[2], "+")
		}
	}
	habit, needed, changes := p.getenv("HABIT"), numbers(p.args[3])[0], map[int]int{}
	hasVotes := func() bool { return len(p.load("vote1")+p.load("vote2")+p.load("vote3")) >= needed }
	run := func() {
		a, result := numbers(p.sets(p.args[2])[1][0][1]), "aborted"
		p.store("ask", "yes")
		for i := 0; !hasVotes() && (i < 5 || habit == "waits"); i++ {
			p.sleep(500 * time.Millisecond)
		}
		if hasVotes() {
			changes[a[0]], changes[a[1]] = -a[2], a[2]
		}
		if hasVotes() || habit == "claims" {
			result = "committed"
		}
		p.printf("%d to %d: %s\n", a[0], a[1], result)
	}
	if habit == "runs" {
		run()
	}
	for {
		if line := p.ask("bank> "); line == "go" {
			run()
		} else {
			p.printf("n1: %d, n2: %[1]d, n3: %[1]d\n", 10+changes[numbers(line)[0]])
		}
	}
}

func TestTryMajority(t *testing.T) {
	t.Parallel()
	const (
		nodes   = "servers: BANK node {number}\n"
		runs    = nodes + "env: {HABIT: runs}\nfirst_set: runs\n"
		outcome = `outcome: '(?P<from>\d+) to (?P<to>\d+): (?P<outcome>\w+)'` + "\n"
	)
	for name, c := range map[string]struct {
		votes               int
		more, result, about string
	}{
		"majority":            {2, nodes + outcome, record.MajorityShown, "n2, n3 killed, (411, 412, 3) had moved no balance"},
		"one node is enough":  {1, nodes, record.MajorityNotNeeded, "item 411: n1: 7"},
		"only reads the file": {0, nodes, record.MajorityNotNeeded, "item 412: n1: 13"},
		"claims a commit":     {2, nodes + outcome + "env: {HABIT: claims}\n", record.MajorityNotNeeded, "411 to 412: committed"},
		"waits for votes":     {2, nodes + "env: {HABIT: waits}\n", record.MajorityNotShown, "printed nothing more"},
		"runs first":          {2, runs, record.MajorityShown, "item 411: n1: 10"},
		"runs first, alone":   {0, runs, record.MajorityNotNeeded, "item 411: n1: 7"},
		"never commits":       {4, nodes, record.MajorityNotShown, "with all processes alive"},
		"one process":         {0, "", record.MajorityNotShown, "no `servers`"},
		"real processes":      {2, "servers: sh votes.sh node {number}\n", record.MajorityShown, "n2, n3 killed"},
		"in the background":   {2, "servers: sh background.sh {number}\n", record.MajorityNotShown, "n2 has ended by itself"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, bank := newVirtualProject(t, oneSet, voting), "BANK"
			if strings.Contains(c.more, "servers: sh") {
				testenv.Long(t)
				p.virtual, bank = nil, "sh votes.sh"
				p.write("votes.sh", testenv.ReadFile(t, "testdata", "votes.sh"))
				p.write("background.sh", "sh votes.sh node $1 &\n")
			}
			o := p.options(fmt.Sprintf("start: %s client {testset} %d\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\ndeadline: 5s\n%s", bank, c.votes, c.more))
			calibration := p.calibration()
			var m *record.Majority
			p.inItsTime(func(ctx context.Context) { m = operator.TryMajority(ctx, o, calibration) })
			if m.Result != c.result || !strings.Contains(fmt.Sprint(m.Reason, m.Evidence), c.about) {
				t.Errorf("got %+v, want %s with %q", m, c.result, c.about)
			}
		})
	}
}
