package onconsole

import (
	"maps"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Weakness is a wrong bank that passes a set if only its final balances are seen, as those of a console are.
type Weakness string

// The weaknesses, as the end of a sentence.
const (
	passesIdle  Weakness = "does nothing"
	passesTwice Weakness = "executes every transfer twice"
)

// Weaknesses tests a set. blank is its record without results: the commands, the bank, the rules and any kept
// balances. after are the balances that a right bank has then, as the next set's StartBalances.
func Weaknesses(blank *record.Set, verdict func(*record.Set) result.Verdict) (list []Weakness, after map[int64]int64) {
	set := *blank
	set.Console = &record.Console{OneReplica: true}
	p, err := printedBy(&set)
	if err != nil {
		return nil, blank.StartBalances
	}
	execute := func(times int) map[int64]int64 {
		balances := map[int64]int64{}
		for _, item := range p.Oracle.Items() {
			balances[item] = set.StartBalance(item)
		}
		for i := range set.Set.Commands {
			for c, n := &set.Set.Commands[i], 0; n < times && p.valid(c) && !p.Oracle.LacksQuorum(i) && balances[c.From] >= c.Amount; n++ {
				balances[c.From], balances[c.To] = balances[c.From]-c.Amount, balances[c.To]+c.Amount
			}
		}
		return balances
	}
	passes := func(balances map[int64]int64) bool {
		set.Console = &record.Console{OneReplica: true, Read: len(balances)}
		for _, item := range p.Oracle.Items() {
			set.Console.Balances = append(set.Console.Balances, record.Printed{Item: item, Balance: balances[item]})
		}
		// Mostly there is no witness. To say why, or to try every way in which LF can fail nodes, takes seconds.
		found, err := searchPrinted(&set, func(v *Evidence) *Solution { return v.solve(probeSteps) })
		if !set.Rules.LocalExecution && (err != nil || found.Best.distance > 0) {
			return false
		}
		return verdict(&set) == result.Pass
	}
	transfers := lists.Count(set.Set.Commands, func(c testset.Command) bool { return c.Kind == testset.Transfer })
	after = map[int64]int64{}
	maps.Copy(after, blank.StartBalances)
	maps.Copy(after, execute(1))
	if idle := execute(0); transfers > 0 && passes(idle) {
		list = append(list, passesIdle)
	} else if transfers > 0 && passes(execute(2)) {
		list = append(list, passesTwice)
	}
	return list, after
}
