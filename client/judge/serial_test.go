package judge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// overlapping returns a right record of commands that took effect in the order of the file, with hundreds in
// flight at a time. The answers have their indexes, and the nodes their logs.
func overlapping(t *testing.T) *record.Set {
	rng := rand.New(rand.NewPCG(1, 1))
	var csv strings.Builder
	var outcomes []string
	change := map[int]int{}
	for range 1500 {
		from, amount := 1+rng.IntN(30), 1+rng.IntN(6)
		to := 1 + (from+rng.IntN(29))%30
		command, o := fmt.Sprintf("(%d, %d, %d)", from, to, amount), outcome.InsufficientFunds
		if rng.IntN(4) == 0 {
			command, o = fmt.Sprintf("(%d%s)", from, []string{"", ", session"}[rng.IntN(2)]), outcome.Value
		} else if 10+change[from] >= amount {
			change[from], change[to], o = change[from]-amount, change[to]+amount, outcome.Committed
		}
		fmt.Fprintf(&csv, "1,%q\n", command)
		outcomes = append(outcomes, string(o))
	}
	set := judgetest.Scene(t, csv.String(), outcomes...)
	set.Order, set.Ended = setting.Free, time.Minute
	logs := make([][]record.LogRow, 3)
	logged := func(c *record.Call, item int64) uint64 {
		cluster, _ := set.Topology.Items.Cluster(item)
		index := uint64(len(logs[cluster]) + 1)
		logs[cluster] = append(logs[cluster], judgetest.Row(index, index, "", "", "applied", c.Timestamp, c.Command.From, c.Command.To, c.Command.Amount))
		logs[cluster][index-1].ClientID = c.ClientID
		return index
	}
	for i := range set.Calls {
		c := &set.Calls[i]
		c.Start = max(c.Start-time.Duration(rng.IntN(2000))*time.Millisecond, 0)
		c.End += time.Duration(rng.IntN(2000)) * time.Millisecond
		if c.Command.Kind == testset.Transfer && c.Outcome == outcome.Committed {
			c.Index = logged(c, c.Command.From)
			if c.Kind == "cross" {
				c.PeerIndex = logged(c, c.Command.To)
			}
		}
	}
	for i := range set.Nodes {
		set.Nodes[i].Log = logs[i/3]
	}
	return set
}

func TestOrderOfTheBank(t *testing.T) {
	withoutLogs := func(set *record.Set) {
		for i := range set.Nodes {
			set.Nodes[i].Log = nil
		}
	}
	answering := func(index func(uint64) uint64) func(*record.Set) {
		return func(set *record.Set) {
			for i := range set.Calls {
				c := &set.Calls[i]
				c.Index, c.PeerIndex = index(c.Index), index(c.PeerIndex)
			}
		}
	}
	withoutIndexes := answering(func(uint64) uint64 { return 0 })
	backwards := answering(func(index uint64) uint64 { return 10_000 - index })
	later := func(set *record.Set, o outcome.Outcome) *record.Call {
		return &set.Calls[700+slices.IndexFunc(set.Calls[700:], func(c record.Call) bool { return c.Outcome == o })]
	}
	lostAnswer := func(set *record.Set) {
		c := later(set, outcome.Committed)
		c.Outcome, c.Index, c.PeerIndex = outcome.Unknown, 0, 0
	}
	impossibleRead := func(set *record.Set) { later(set, outcome.Value).Value = 301 }
	for name, tc := range map[string]struct {
		changes []func(*record.Set)
		passes  bool
	}{
		"from the answers":           {[]func(*record.Set){withoutLogs}, true},
		"from the logs":              {[]func(*record.Set){withoutIndexes}, true},
		"the logs are more exact":    {[]func(*record.Set){backwards}, true},
		"an answer is lost":          {[]func(*record.Set){lostAnswer}, true},
		"none, so the search ends":   {[]func(*record.Set){withoutLogs, withoutIndexes}, false},
		"a false one gains nothing":  {[]func(*record.Set){withoutLogs, backwards}, false},
		"a read of more than exists": {[]func(*record.Set){impossibleRead}, false},
	} {
		set := overlapping(t)
		for _, change := range tc.changes {
			change(set)
		}
		v := examine.Set(set, nil, 1000).Report()
		if passes := v.Verdict == Pass; passes != tc.passes {
			t.Errorf("%s: %s: %q", name, v.Verdict, judgetest.Bad(v))
		}
	}
}
