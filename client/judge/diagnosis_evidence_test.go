package judge_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

var (
	aNumber   = regexp.MustCompile(`\d+`)
	anItem    = regexp.MustCompile(`item (\d+)(?: to (\d+))?`)
	aLine     = regexp.MustCompile(`line (\d+) (\([^)]*\))`)
	anAnswer  = regexp.MustCompile(`^(committed|aborted|unavailable|insufficient funds|invalid|failed)(?: \(.*\))?, `)
	onNodes   = regexp.MustCompile(`item (\d+) is (-?\d+) on ([\w ]+), (?:want|expected) (-?\d+)`)
	overdrawn = regexp.MustCompile(`and it has paid (\d+) more than it had`)
	had       = regexp.MustCompile(`item (\d+) had (only )?(-?\d+)`)
	returned  = regexp.MustCompile(`^(\w+) returned (-?\d+), (?:want|but line .* left) (-?\d+)$`)
	atTheEnd  = regexp.MustCompile(`(\w+) returned (-?\d+) for item (\d+) at the end, want (-?\d+)$`)
	twoValues = regexp.MustCompile(`Balance returned (-?\d+), Database returned (-?\d+)`)
	foreign   = regexp.MustCompile(`^(\w+) has item (\d+) with (-?\d+), but it belongs to (\w+)`)
	someLocks = regexp.MustCompile(`^\d+ locks? left on`)
	lockedOn  = regexp.MustCompile(`item (\d+) is still locked on ([\w ]+) at the end`)
	nodesDown = regexp.MustCompile(`([\w ]+) of \w+ are (down|live)`)
)

// disproved compares the evidence of a cause with the record. It returns the number of
// statements that it compared, and those that are wrong.
func disproved(set *record.Set, v *result.SetVerdict, c *result.Cause) (compared int, wrong []string) {
	is := func(ok bool, format string, args ...any) {
		if compared++; !ok {
			wrong = append(wrong, fmt.Sprintf(format, args...))
		}
	}
	number := func(text string) int64 {
		n, _ := strconv.ParseInt(text, 10, 64)
		return n
	}
	balance := func(id string, item int64) int64 {
		for i := range set.Nodes {
			if n := &set.Nodes[i]; n.ID == id {
				if b, ok := n.Balances[item]; ok {
					return b
				}
			}
		}
		return set.Topology.Balance(item)
	}
	// The balance of an item by the answers that the nodes gave.
	answered := func(item int64) int64 {
		sum := set.Topology.Balance(item)
		for i := range set.Calls {
			switch o := &set.Calls[i]; {
			case o.Kind == "read" || o.Outcome != outcome.Committed:
			case o.Command.From == item:
				sum -= o.Command.Amount
			case o.Command.To == item:
				sum += o.Command.Amount
			}
		}
		return sum
	}
	text := overdrawn.ReplaceAllString(c.Evidence, "want -$1")
	for _, m := range aLine.FindAllStringSubmatch(text, -1) {
		is(slices.ContainsFunc(set.Set.Commands, func(c testset.Command) bool { return fmt.Sprint(c.Line) == m[1] && c.Text == m[2] }), "line %s is not %s", m[1], m[2])
	}
	text = aLine.ReplaceAllString(text, "line X")
	var call *record.Call
	if i := slices.IndexFunc(set.Calls, func(o record.Call) bool { return o.Command.Line == c.Line }); c.Line > 0 && i >= 0 {
		call = &set.Calls[i]
		for _, m := range anItem.FindAllStringSubmatch(text, -1) {
			for _, item := range m[1:] {
				is(item == "" || slices.Contains(aNumber.FindAllString(c.Command, -1), item), "%s does not name item %s", c.Command, item)
			}
		}
		if m := anAnswer.FindStringSubmatch(text); m != nil {
			is(strings.ReplaceAll(string(call.Outcome), "_", " ") == m[1], "the answer was %s", call.Outcome)
		}
	}
	if m := onNodes.FindStringSubmatch(text); m != nil {
		off := number(m[2]) - number(m[4])
		is(off != 0, "%s is as it should be", m[2])
		if c.Name == "swapped" { // the item has got what it should have paid
			off /= 2
		}
		is(call == nil || max(off, -off) == call.Command.Amount || strings.Contains(text, "several transfers"), "the amount is not the difference")
		for id := range strings.FieldsSeq(m[3]) {
			is(balance(id, number(m[1])) == number(m[2]), "%s has %d", id, balance(id, number(m[1])))
			for k := range v.Checks {
				if o := &v.Checks[k]; o.Source == result.SourceOracle && strings.HasPrefix(o.Target, m[1]+"@") && slices.Contains(o.Nodes, id) {
					is(slices.Contains(strings.Split(o.Expected, ", "), m[4]) || answered(number(m[1])) == number(m[4]), "%s: the check wants %s", id, o.Expected)
				}
			}
		}
	}
	if m := had.FindStringSubmatch(text); m != nil && call != nil {
		is((m[2] != "") == (number(m[3]) < call.Command.Amount), "the amount is %d", call.Command.Amount)
	}
	if m := returned.FindStringSubmatch(text); m != nil && call != nil {
		is(m[2] != m[3] && call.Node == m[1] && call.Value == number(m[2]), "%s returned %d", call.Node, call.Value)
	}
	if m := atTheEnd.FindStringSubmatch(text); m != nil {
		is(m[2] != m[4] && slices.ContainsFunc(set.Audit, func(a record.AuditRead) bool {
			return a.Node == m[1] && a.Value == number(m[2]) && a.Item == number(m[3])
		}), "no such read")
	}
	if m := twoValues.FindStringSubmatch(text); m != nil {
		is(m[1] != m[2], "both are %s", m[1])
	}
	if m := foreign.FindStringSubmatch(text); m != nil {
		at, _ := set.Topology.Items.Cluster(number(m[2]))
		is(balance(m[1], number(m[2])) == number(m[3]) && set.Topology.Clusters[at].ID == m[4], "%s has %d", m[1], balance(m[1], number(m[2])))
	}
	if m := lockedOn.FindStringSubmatch(text); m != nil {
		unreadable := slices.ContainsFunc(set.Audit, func(a record.AuditRead) bool { return a.Item == number(m[1]) && a.Outcome != outcome.Value })
		for id := range strings.FieldsSeq(m[2]) {
			listed := slices.ContainsFunc(judgetest.Node(set, id).LockTable, func(l record.Lock) bool { return l.Item == number(m[1]) })
			is(listed || unreadable && judgetest.Node(set, id).Locks > 0, "%s has no such lock", id)
		}
	}
	if m := nodesDown.FindStringSubmatch(text); m != nil {
		is(strings.TrimSpace(strings.TrimPrefix(m[1], "but")) != "", "no node is named")
	}
	return compared, wrong
}

// proved reports causes whose evidence the record contradicts, or has no number or node in it.
func proved(t *testing.T, set *record.Set, v *result.SetVerdict) {
	t.Helper()
	for i := range v.Causes {
		c := &v.Causes[i]
		compared, wrong := disproved(set, v, c)
		exempt := c.Name == "other" || c.Name == "broken-answer" || c.Name == "no-answer" || c.Name == "node-exits" || c.Name == "failure-ignored" ||
			c.Line == 0 && someLocks.MatchString(c.Evidence)
		if len(wrong) > 0 || compared == 0 && !exempt {
			t.Errorf("set %d, %s: line %d %s %q: %d statements, wrong: %s", set.Set.Number, c.Name, c.Line, c.Command, c.Evidence, compared, strings.Join(wrong, "; "))
		}
	}
}

func TestUndeliveredDecisionsAreNamed(t *testing.T) {
	file, top := judgetest.Course(t)
	r := (&judgetest.Bank{T: t, Top: top, Fault: "pause"}).Run(&file.Sets[2], nil)
	r.Nodes[0].Decided = 2
	v := judge.Judge(r, nil)
	if len(v.Causes) != 1 || v.Causes[0].Evidence != "2 decisions still to be delivered on n1" {
		t.Errorf("causes:%s", judgetest.Shown(&v))
	}
}

// A transfer commits, and a later one fails. One lock is left in their cluster.
func TestWhoseLockIsLeft(t *testing.T) {
	const first, second, neither = 1, 2, 0
	for _, c := range []struct {
		name, later string
		answer      outcome.Outcome
		table       []record.Lock
		want        int
	}{
		{"no answer, other items", "(2, 3002, 1)", outcome.Unknown, nil, neither},
		{"no answer, the same item", "(1, 3002, 1)", outcome.Unknown, nil, neither},
		{"no answer, the same item is listed", "(1, 3002, 1)", outcome.Unknown, []record.Lock{{Item: 1}}, neither},
		{"no answer, its own item is listed", "(2, 3002, 1)", outcome.Unknown, []record.Lock{{Item: 2}}, second},
		{"aborted, other items", "(2, 3002, 1)", outcome.Aborted, nil, neither},
		{"aborted, the same item", "(1, 3002, 1)", outcome.Aborted, nil, first},
		{"aborted, the same item is listed", "(1, 3002, 1)", outcome.Aborted, []record.Lock{{Item: 1}}, first},
	} {
		file, err := testset.Parse("f", []byte("1,\"(1, 3001, 1)\"\n,\""+c.later+"\"\n"))
		if err != nil {
			t.Fatal(err)
		}
		commands := file.Sets[0].Commands
		set := &record.Set{Set: file.Sets[0], Topology: topology.Default(), Deadline: time.Second, Ended: 9, QuorumAtEnd: []string{"c1", "c2", "c3"},
			Calls: []record.Call{
				{Command: commands[0], Batch: 1, Kind: "cross", Start: 2, End: 3, Reply: outcome.Reply{Outcome: outcome.Committed, Node: "n1"}},
				{Command: commands[1], Batch: 2, Kind: "cross", Start: 6, End: 7, Reply: outcome.Reply{Outcome: c.answer, Node: "n1"}}}}
		for i, cluster := range set.Topology.Clusters {
			for k, n := range cluster.Nodes {
				set.Live = append(set.Live, n.ID)
				node := record.Node{ID: n.ID, Cluster: cluster.ID, Live: true, Reachable: true, Ready: k == 0,
					Balances: []map[int64]int64{{1: 9}, {3001: 11}, {}}[i]}
				if i == 0 {
					node.Locks, node.LockTable = 1, c.table
				}
				set.Nodes = append(set.Nodes, node)
			}
		}
		set.LiveAtEnd = set.Live
		causes := judge.Judge(set, nil).Causes
		at := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == "lock-not-released" })
		if at < 0 || causes[at].Line != c.want {
			t.Errorf("%s: want line %d: %+v", c.name, c.want, causes)
		}
	}
}
