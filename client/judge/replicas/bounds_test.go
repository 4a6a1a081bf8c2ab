package replicas

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// played returns the record of commands on two clusters of three nodes, with the items 1 to 3 and 4 to 6. A request
// commits unless "=" and another outcome follow it. LF stops n2.
func played(t *testing.T, script string, down ...string) *record.Set {
	t.Helper()
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	var commands, outcomes []string
	for word := range strings.FieldsSeq(script) {
		parts := append(strings.Split(word, "="), string(outcome.Committed))
		commands, outcomes = append(commands, strconv.Quote(parts[0])), append(outcomes, parts[1])
	}
	file, err := testset.Parse("t.csv", []byte("1,"+strings.Join(commands, "\n,")))
	if err != nil {
		t.Fatal(err)
	}
	if errs := file.Check(&file.Sets[0], top); len(errs) > 0 {
		t.Fatal(errs)
	}
	set := &record.Set{Set: file.Sets[0], Topology: top}
	set.Live = slices.DeleteFunc(topology.IDs(top.Nodes()), func(id string) bool { return slices.Contains(down, id) })
	set.Set.Live = set.Live
	for i, c := range set.Set.Commands {
		if c.Marker() {
			nodes := strings.Fields(c.Node + map[testset.Kind]string{testset.LeaderFail: "n2"}[c.Kind])
			if c.Step != nil {
				nodes, set.Midflight = c.Step.Nodes, &record.Midflight{}
			}
			set.Events = append(set.Events, record.Event{Kind: record.Noted}, record.Event{Kind: record.EventOf(c.Kind), Nodes: nodes})
			continue
		}
		call := record.Call{Command: c, Kind: "intra", Timestamp: uint64(i + 1), Start: time.Duration(2 * i), End: time.Duration(2*i + 1)}
		if call.Outcome = outcome.Outcome(outcomes[i]); c.Kind == testset.Move {
			call.Kind = "move"
		} else if (c.From > 3) != (c.To > 3) {
			call.Kind = "cross"
		}
		set.Calls = append(set.Calls, call)
	}
	return set
}

// summary has the bounds of n1 to n3, with ~ where a node may show an earlier set; and then when each transfer was
// settled, with ! if it has committed without a majority.
func summary(p *Progression) string {
	var words []string
	for _, id := range []string{"n1", "n2", "n3"} {
		b := p.bounds[id]
		words = append(words, fmt.Sprintf("%s%d-%d", map[bool]string{true: "~"}[b.mayShowEarlierSet], b.mustHave, b.canHave))
	}
	words = append(words, "|")
	for i, t := range p.Transfers {
		settled := strings.Replace(strconv.Itoa(t.Settled), strconv.Itoa(states.Never), "never", 1)
		words = append(words, settled+map[bool]string{true: "!"}[slices.Contains(p.CommittedWithoutMajority, p.Call(i))])
	}
	return strings.Join(words, " ")
}

var circumstances = map[string]func(*record.Set){
	"kill":     func(s *record.Set) { s.Fault = setting.Kill },
	"kept":     func(s *record.Set) { s.StartBalances, s.Former = map[int64]int64{}, map[string]map[int64]int64{} },
	"outdated": func(s *record.Set) { s.Outdated = map[string]map[int64]int64{"n3": nil} },
	"carried":  func(s *record.Set) { s.Carried = slices.Clone(s.Calls[:1]) },
	"n1-down":  func(s *record.Set) { s.Live, s.Set.Live = s.Live[1:], s.Live[1:] },
	"timeout":  func(s *record.Set) { s.Problems = []record.Problem{{Kind: record.NotIdle}} },
	"resolved": func(s *record.Set) { s.Calls[0].Resolved = true },
	"due":      func(s *record.Set) { s.Midflight.Due = []int{1} },
}

func TestHowFarEachNodeHasCome(t *testing.T) {
	for _, c := range []struct{ why, with, script, want string }{
		{"no fault", "", "(1,2,1) (1,4,1)", "2-2 2-2 2-2 | 2 2"},
		{"a failed node stands still", "", "(1,2,1) F(n1) (1,2,1)", "1-1 2-2 2-2 | 1 2"},
		{"LF fails the node of its event", "", "(1,2,1) R(n5) LF (1,2,1)", "2-2 1-1 2-2 | 1 2"},
		{"a node that is not listed", "n1-down", "(1,2,1)", "0-0 1-1 1-1 | 1"},
		{"a killed node may replay its log", "kill", "(1,2,1) F(n1) (1,2,1)", "0-1 2-2 2-2 | 1 2"},
		{"so may one that recovers", "", "(1,2,1) F(n1) (1,2,1) R(n1)", "0-2 2-2 2-2 | 1 2"},
		{"until its cluster commits", "", "F(n1) R(n1) (1,4,1)", "1-1 1-1 1-1 | 1"},
		{"also as a participant", "", "F(n1) R(n1) (4,1,1)", "1-1 1-1 1-1 | 1"},
		{"but nothing else counts", "", "F(n1) R(n1) (4,5,1) (1,2,1)=aborted M(1,c2)", "0-3 3-3 3-3 | 3 3 3"},
		{"no majority", "", "(1,2,1) F(n1) F(n2) (1,2,1) (4,1,1) (1,4,1) (4,5,1)", "1-1 1-1 1-1 | 1 5! never! never! 5"},
		{"nodes without a majority learn from each other", "", "F(n3) (1,2,1) F(n1) P(n2|n3) R(n3)", "1-1 1-1 0-1 | 1"},
		{"but not from failed ones", "", "F(n3) (1,2,1) F(n1) F(n2) R(n3)", "1-1 1-1 0-0 | 1"},
		{"a node that is cut off", "", "(1,2,1) P(n1|n2,n3) (1,4,1)", "1-1 2-2 2-2 | 1 never"},
		{"a partial cut demands nothing", "", "(1,2,1) P(n1|n2) (1,2,1)", "1-2 1-2 1-2 | 1 2"},
		{"a cut", "", "F(n3) P(n2|n1) (1,2,1)", "0-0 0-0 0-0 | 1!"},
		{"one through which answers arrive", "", "F(n3) P(n2>n1) (1,2,1)", "0-1 0-1 0-0 | 1"},
		{"no outcome", "resolved", "(1,2,1) (1,2,1)=unknown (1,2,1)", "3-3 3-3 3-3 | never never 3"},
		{"a timeout", "timeout", "(1,4,1) (1,2,1)", "2-2 2-2 2-2 | never 2"},
		{"a mid-flight fault waits for nothing", "", "(1,4,1) Kill(n1) (1,2,1)", "0-1 0-2 0-2 | never 2"},
		{"a hindered transfer after it", "", "(1,2,1) Restart(n1) Wait(idle) (1,2,1)", "0-2 0-2 0-2 | 1 2"},
		{"one that is due", "due", "(1,2,1) Restart(n1) Wait(idle) (1,2,1)", "2-2 2-2 2-2 | 1 2"},
		{"nodes that lag behind earlier sets", "kept outdated n1-down", "(4,5,1)", "~0-0 1-1 ~0-1 | 1"},
		{"and catch up", "kept outdated", "(1,2,1)", "1-1 1-1 1-1 | 1"},
		{"or forget them", "kept kill", "(1,2,1) F(n1)", "~0-1 1-1 1-1 | 1"},
		{"a carried transfer comes first", "kept carried n1-down", "(1,2,1)", "~0-1 2-2 2-2 | never 2"},
		{"and shifts nothing else", "kept carried due", "(4,5,1) Kill(n1) Wait(idle) (1,2,1) (4,5,1)", "1-2 4-4 4-4 | never 2 4 4"},
	} {
		set := played(t, c.script)
		for name := range strings.FieldsSeq(c.with) {
			circumstances[name](set)
		}
		if got := summary(Follow(indexed.New(set))); got != c.want {
			t.Errorf("%s: %s, want %s", c.why, got, c.want)
		}
	}
}

func TestATransferEndsWhenItsOutcomeIsKnown(t *testing.T) {
	set := played(t, "(1,2,1) (1,2,1)")
	set.Calls[1].ResolvedAt = 9
	circumstances["kept"](set)
	set.Carried = set.Calls[1:]
	got := Follow(indexed.New(set)).Transfers
	if got[0].Start != 0 || got[0].End < time.Hour || got[1].End != 1 || got[2].End != 9 {
		t.Errorf("%+v", got)
	}
}
