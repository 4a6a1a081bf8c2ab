package console_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"paxbank/client/console"
	"paxbank/internal/testenv"
)

func TestTryMajority(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	const (
		nodes   = "servers: sh votes.sh node {number}\n"
		runs    = nodes + "env: {HABIT: runs}\nfirst_set: runs\n"
		outcome = `outcome: '(?P<from>\d+) to (?P<to>\d+): (?P<outcome>\w+)'` + "\n"
	)
	var all sync.WaitGroup // they mostly wait
	for name, c := range map[string]struct {
		votes               int
		more, result, about string
	}{
		"majority":            {2, nodes + outcome, console.MajorityShown, "n2, n3 killed, (411, 412, 3) had moved no balance"},
		"one node is enough":  {1, nodes, console.MajorityNotNeeded, "item 411: n1: 7"},
		"only reads the file": {0, nodes, console.MajorityNotNeeded, "item 412: n1: 13"},
		"claims a commit":     {2, nodes + outcome + "env: {HABIT: claims}\n", console.MajorityNotNeeded, "411 to 412: committed"},
		"waits for votes":     {2, nodes + "env: {HABIT: waits}\n", console.MajorityNotShown, "printed nothing more"},
		"runs first":          {2, runs, console.MajorityShown, "item 411: n1: 10"},
		"runs first, alone":   {0, runs, console.MajorityNotNeeded, "item 411: n1: 7"},
		"never commits":       {4, nodes, console.MajorityNotShown, "with all processes alive"},
		"one process":         {0, "", console.MajorityNotShown, "no `servers`"},
		"in the background":   {2, "servers: sh background.sh {number}\n", console.MajorityNotShown, "n2 has ended by itself"},
	} {
		p := newProject(t, oneSet)
		p.write("votes.sh", testenv.ReadFile(t, "testdata", "votes.sh"))
		p.write("background.sh", "sh votes.sh node $1 &\n")
		o := p.options(fmt.Sprintf("start: sh votes.sh client {testset} %d\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\ndeadline: 5s\n%s", c.votes, c.more))
		calibration := p.calibration()
		all.Go(func() {
			m := console.TryMajority(t.Context(), o, calibration)
			if m.Result != c.result || !strings.Contains(fmt.Sprint(m.Reason, m.Evidence), c.about) {
				t.Errorf("%s: got %+v, want %s with %q", name, m, c.result, c.about)
			}
		})
	}
	all.Wait()
}
