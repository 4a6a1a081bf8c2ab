package transcript

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// unnamedVerdicts judges sets whose items 21 and 22 are printed by a format, once for each number. "10 6 6/10 14 14" is
// what one set prints.
func unnamedVerdicts(t *testing.T, keep bool, format, sets string, printed ...string) string {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(sets))
	if err != nil {
		t.Fatal(err)
	}

	var verdicts []string
	bank, top := &Bank{Keep: keep, Semantics: setting.Lenient}, topology.Default()
	for i, ofSet := range printed {
		var parts []Part
		for k, numbers := range strings.Split(ofSet, "/") {
			part := Part{Line: 1 + 10*k, Item: fmt.Sprint(21 + k), Asked: true}
			for number := range strings.FieldsSeq(numbers) {
				part.Text += strings.NewReplacer("ITEM", part.Item, "BALANCE", number).Replace(format) + "\n"
			}
			parts = append(parts, part)
		}
		set := bank.Record(&Console{OneReplica: true}, &file.Sets[i], top, parts)
		verdicts = append(verdicts, string(judge.Set(&set, nil).Verdict))
		bank.Ended(&set)
	}
	return strings.Join(verdicts, " ")
}

const (
	allLive    = `,"(21, 22, 4)",` + "\n"
	firstDown  = `,"(21, 22, 4)","[n2, n3]"` + "\n"
	onlyThird  = `,"(21, 22, 4)","[n3]"` + "\n"
	thirdLags  = `,"(21, 22, 4)","[n1, n2]"` + "\n,R(n3),\n,F(n2),\n"
	leaderDown = `,"LF(c1)",` + "\n" + allLive
)

func TestUnnamedReplicasDifferOnlyAsFarAsNodesAreDown(t *testing.T) {
	for name, c := range map[string]struct{ set, printed, want string }{
		"all agree":                        {allLive, "6 6 6/14 14 14", "pass"},
		"one line":                         {allLive, "6/14", "pass"},
		"the first is down":                {firstDown, "10 6 6/10 14 14", "pass"},
		"in the order of arrival":          {firstDown, "6 6 10/14 10 14", "pass"},
		"the node that is down is mute":    {firstDown, "6 6/14 14", "pass"},
		"it shows an error value":          {firstDown, "6 -1 6/14 14 -1", "pass"},
		"printed twice":                    {firstDown, "10 10 10 10 6 6/10 14 14", "pass"},
		"no majority":                      {onlyThird, "10 10 10/10 10 10", "pass"},
		"the leader is down":               {leaderDown, "10 6 6/14 10 14", "pass"},
		"one is mute, one lags":            {thirdLags, "6 down 10/14 down 10", "pass"},
		"one lags, and answers first":      {thirdLags, "10 6/10 14", "pass"},
		"one is mute, the first is stale":  {firstDown, "down 10 6/down 10 14", "fail"},
		"one is mute, the last is stale":   {firstDown, "6 10/14 10", "fail"},
		"a live one is mute":               {allLive, "6 6/14 14", "pass"},
		"too few lines, the first differs": {allLive, "10 6/10 14", "unknown"},
		"too few lines, the last differs":  {allLive, "6 10/14 10", "unknown"},
		"the first differs, none down":     {allLive, "10 6 6/10 14 14", "fail"},
		"the last differs, none down":      {allLive, "6 6 10/14 14 10", "fail"},
		"a live one is stale":              {firstDown, "10 10 6/10 10 14", "fail"},
		"a live one is stale, last":        {firstDown, "6 10 10/14 10 10", "fail"},
		"a balance that no node had":       {firstDown, "7 6 6/10 14 14", "fail"},
		"the node that is down executes":   {firstDown, "6 6 6/14 14 14", "fail"},
		"a commit without a majority":      {onlyThird, "10 10 6/10 10 14", "fail"},
		"two are stale after LF":           {leaderDown, "10 6 10/10 14 10", "fail"},
	} {
		for _, format := range []string{"ITEM has balance: BALANCE", "Balance: BALANCE", "BALANCE"} {
			if got := unnamedVerdicts(t, false, format, "1"+c.set, c.printed); got != c.want {
				t.Errorf("%s, as %q: %s, want %s", name, format, got, c.want)
			}
		}
	}
}

func TestUnnamedReplicasWithKeptBalances(t *testing.T) {
	const sets = "1" + firstDown + "2" + firstDown + "3" + allLive // the last transfer lacks the money
	for want, printed := range map[string][]string{
		"pass pass pass": {"6 10 6/14 14 10", "2 2 10/10 18 18", "2 2 2/18 18 18"},
		"pass fail pass": {"10 6 6/10 14 14", "10 6 2/10 14 18", "2 2 2/18 18 18"},
		"pass pass fail": {"10 6 6/10 14 14", "10 2 2/10 18 18", "10 6 2/10 14 18"},
	} {
		if got := unnamedVerdicts(t, true, "ITEM has balance: BALANCE", sets, printed...); got != want {
			t.Errorf("%q: %s, want %s", printed, got, want)
		}
	}
}

// Nothing says which node LF has stopped in set 1, so any node that is down in set 2 may have its balances.
func TestNodeThatWasChosenForALineDecidesNoLaterSet(t *testing.T) {
	for _, live := range []string{"n1, n2", "n1, n3", "n2, n3"} {
		sets := "1" + leaderDown + `2,"(21, 22, 4)","[` + live + `]"`
		if got := unnamedVerdicts(t, true, "BALANCE", sets, "10 6 6/10 14 14", "10 2 2/10 18 18"); got != "pass pass" {
			t.Errorf("with %s live: %s", live, got)
		}
	}
}

func TestALogOfAnItemIsNotItsReplicas(t *testing.T) {
	const text = "Account 21\nbalance: 9\nAccount 21\nbalance: 8\nAccount 21\nbalance: 7\n"
	if got := balances(&Console{OneReplica: true}, text, 1, 1); got != "/21=7" {
		t.Errorf("got %s", got)
	}
}

func TestAServersOwnNumberIsNoItem(t *testing.T) {
	for _, c := range []struct{ asked, text, want string }{
		{"110", "Balance at server S1 (ID: 1): 2\nBalance at server S2 (ID: 2): 3", "n1/110=2 n2/110=3"},
		{"2", "Balance at server S1 (ID: 1): 2\nBalance at server S2 (ID: 2): 3", "n1/2=2 n2/2=3"},
		{"3010", "Server 4 id=4 balance=2\nServer 5 id=5 balance=3", "n4/3010=2 n5/3010=3"},
		{"110", "Server 1 (ID: 1): 2\nServer 2 (ID: 1): 3", "n1/1=2 n2/1=3"},
		{"110", "Server 1 account 1: 2\nServer 2 account 2: 3", "n1/1=2 n2/2=3"},
	} {
		var got []string
		for _, b := range (&Console{}).Read([]Part{{Text: c.text, Item: c.asked, Asked: true}}, topology.Default()).Balances {
			got = append(got, fmt.Sprintf("%s/%d=%d", b.Node, b.Item, b.Balance))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%q: got %s, want %s", c.text, got, c.want)
		}
	}
}

// n1 misses set 1, and nothing commits in set 2, so it may lag until set 3.
func TestOrderOfLiveReplicasDecidesNoLaterSet(t *testing.T) {
	const firstIsBack = `,"(21, 22, 99)","[n1, n2]"` + "\n"
	const sets = "1" + firstDown + "2" + firstIsBack + "3" + firstIsBack
	orders := []string{"10 6/10 14", "6 10/14 10", "6 10/10 14"}
	for _, second := range orders {
		for _, third := range orders {
			if got := unnamedVerdicts(t, true, "ITEM has balance: BALANCE", sets, "6 6/14 14", second, third); got != "pass pass pass" {
				t.Errorf("%q, then %q: %s", second, third, got)
			}
		}
	}
}

// n3 fails before the second transfer, and n4 before the third.
func TestUnnamedLinesMustFitAllItemsTogether(t *testing.T) {
	const sets = `1,"(2, 4, 1)",` + "\n,F(n3),\n" + `,"(4, 2, 1)",` + "\n,F(n4),\n" + `,"(2, 3, 1)",` + "\n"
	const inTurn = `1,"(1, 2, 1)",` + "\n" + `,"(3, 4, 1)",` + "\n" + `,"(1, 4, 1)",` + "\n,F(n3),\n,F(n4),\n" + `,"(1, 2, 2)",` + "\n" + `,"(3, 4, 2)",` + "\n"
	top, _ := topology.Uniform(1, 5, 4, 10)
	for name, c := range map[string]struct {
		sets, printed string
		want          result.Verdict
	}{
		"from n5 down":            {sets, "10 10 10 10 10/9 10 9 9 9/11 10 10 11 11/10 10 11 10 10", result.Pass},
		"one shows error values":  {sets, "0 10 10 10 10/9 0 9 9 9/11 10 0 11 11/10 11 10 0 10", result.Pass},
		"two earlier states":      {inTurn, "6 6 6 9 8/13 11 11 13 13/9 7 7 10 7/14 12 14 10 14", result.Pass},
		"states that no node had": {inTurn, "6 6 6 9 8/13 11 11 13 13/9 7 7 10 7/14 12 14 11 14", result.Fail},
	} {
		file, _ := testset.Parse("t.csv", []byte(c.sets))
		var parts []Part
		for i, numbers := range strings.Split(c.printed, "/") {
			text := "Balance: " + strings.ReplaceAll(numbers, " ", "\nBalance: ") + "\n"
			parts = append(parts, Part{Line: 1 + 10*i, Item: fmt.Sprint(i + 1), Asked: true, Text: text})
		}
		set := (&Bank{Order: setting.Serial, Semantics: setting.Lenient}).Record(&Console{OneReplica: true}, &file.Sets[0], top, parts)
		if got := judge.Set(&set, nil); got.Verdict != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, got.Verdict, c.want, got.Checks)
		}
	}
}

func TestSearchForAnOrderSaysWhenItGivesUp(t *testing.T) {
	lines := []record.Printed{{Node: "n1", Item: 1, Balance: 1}, {Node: "n2", Item: 1, Balance: 2}}
	refutesAnyLine := func(lines []record.Printed) witness.Verdict {
		return map[bool]witness.Verdict{true: witness.Found, false: witness.Refuted}[lines == nil]
	}
	for probes, want := range map[int]witness.Verdict{2: witness.OutOfSteps, 3: witness.Refuted} {
		search := &orderSearch{probe: refutesAnyLine, probesLeft: probes, likeliest: map[int64][]record.Printed{1: lines}}
		if _, got := search.extend(nil, []int64{1}); got != want {
			t.Errorf("with %d probes: %v, want %v", probes, got, want)
		}
	}
}

// modelBank is a right bank of five replicas. A node that is down keeps the state that it had.
type modelBank struct {
	*rand.Rand
	replicas [5]map[int64]int64 // how each item has changed
	latest   map[int64]int64
	down     [5]bool
}

const modelItems = 5

// runSet draws a set, runs it, and returns its rows. At most two nodes are down.
func (m *modelBank) runSet(number int) string {
	m.down = [5]bool{}
	for range m.IntN(3) {
		m.down[m.IntN(5)] = true
	}
	var live []string
	for i, isDown := range m.down {
		if !isDown {
			live = append(live, fmt.Sprint("n", i+1))
		}
	}

	rows := fmt.Sprintf("%d,%q,\"[%s]\"\n", number, m.transfer(), strings.Join(live, ", "))
	var leaders []int // that LF has stopped
	for range 2 + m.IntN(4) {
		node := m.IntN(5)
		mayFail := !m.down[node] && lists.Count(m.down[:], func(isDown bool) bool { return isDown }) < 2
		switch {
		case leaders != nil && mayFail, mayFail && m.IntN(6) == 0: // after LF, a name may be that of the stopped leader
			rows, m.down[node], leaders = rows+",LF,\n", true, append(leaders, node)
		case mayFail:
			rows, m.down[node] = rows+fmt.Sprintf(",F(n%d),\n", node+1), true
		case m.down[node] && leaders == nil:
			rows, m.down[node] = rows+fmt.Sprintf(",R(n%d),\n", node+1), false
		}
		rows += fmt.Sprintf(",%q,\n", m.transfer())
	}
	return rows
}

// transfer draws and executes one that has the money.
func (m *modelBank) transfer() string {
	from, to, amount := 1+m.Int64N(modelItems), 1+m.Int64N(modelItems), 1+m.Int64N(2)
	if from == to || 10+m.latest[from] <= amount {
		return m.transfer()
	}
	m.latest = maps.Clone(m.latest)
	m.latest[from] -= amount
	m.latest[to] += amount
	for i, isDown := range m.down {
		if !isDown {
			m.replicas[i] = m.latest
		}
	}
	return fmt.Sprintf("(%d, %d, %d)", from, to, amount)
}

// answers prints each item without names, in an order of its own.
func (m *modelBank) answers(replicas [5]map[int64]int64) (parts []Part) {
	for item := range int64(modelItems) {
		part := Part{Line: 1 + 10*int(item), Item: fmt.Sprint(item + 1), Asked: true}
		for _, node := range m.Perm(5) {
			part.Text += fmt.Sprintf("Balance of %d: %d\n", item+1, 10+replicas[node][item+1])
		}
		parts = append(parts, part)
	}
	return parts
}

// withMistake returns the replicas with one balance of a live node off by an amount. It is that of an item whose latest
// balance no node that is down has, if there is one. No order of the lines can hide that.
func (m *modelBank) withMistake(amount int64) [5]map[int64]int64 {
	wrong, node, item := m.replicas, slices.Index(m.down[:], false), int64(1)
	hasStandIn := func() bool {
		live := lists.Count(m.down[:], func(isDown bool) bool { return !isDown })
		return lists.Count(m.replicas[:], func(r map[int64]int64) bool { return r[item] == m.latest[item] }) > live
	}
	for hasStandIn() && item < modelItems {
		item++
	}
	if hasStandIn() {
		amount = 100
	}
	wrong[node] = maps.Clone(m.latest)
	wrong[node][item] += amount
	return wrong
}

func TestNoOrderOfUnnamedLinesDecidesARandomSet(t *testing.T) {
	top, _ := topology.Uniform(1, 5, modelItems, 10)
	console := &Console{OneReplica: true}
	for seed := range testenv.Seeds(t, uint64(80)) {
		keep, order := seed%2 == 1, []string{setting.Serial, setting.Free, ""}[seed%3]
		bank := &Bank{Keep: keep, Order: order, Semantics: setting.Lenient, Rules: outcome.Rules{NoLockAborts: seed%4 < 2}}
		model, rows := &modelBank{Rand: rand.New(rand.NewPCG(seed, 0))}, ""
		for i := range 3 {
			if i == 0 || !keep {
				model.latest, model.replicas = map[int64]int64{}, [5]map[int64]int64{}
			}
			rows += model.runSet(i + 1)
			file, err := testset.Parse("t.csv", []byte(rows))
			if err != nil {
				t.Fatal(err)
			}

			var set record.Set
			expect := func(want result.Verdict, replicas [5]map[int64]int64) {
				parts := model.answers(replicas)
				set = bank.Record(console, &file.Sets[i], top, parts)
				if got := judge.Set(&set, nil); got.Verdict != want {
					t.Fatalf("seed %d, kept %t, order %q: %s, want %s\n%s%v\n%+v", seed, keep, order, got.Verdict, want, rows, parts, got.Checks)
				}
			}
			if i == int(seed/6%3) {
				expect(result.Fail, model.withMistake(-1))
			}
			expect(result.Pass, model.replicas)
			bank.Ended(&set)
		}
	}
}
