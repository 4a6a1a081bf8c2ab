package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// What the values of --order and --fault mean.
var (
	orderMeanings = map[string]string{
		setting.Conflict: "sent at the same time, except that a command waits for earlier ones that share an item",
		setting.Free:     "all commands between two faults are sent at the same time",
		setting.Serial:   "sent one after the other",
	}
	faultMeanings = map[string]string{
		setting.Pause:     "is disconnected, and keeps its memory",
		setting.Kill:      "is killed, and later restarts from its disk",
		setting.Partition: "is cut off from the other nodes, while clients still reach it",
	}
)

// settingFacts says in words how some sets were run. Where the sets differ, it lists each value once.
func settingFacts(sets []*record.Set) [][2]string {
	ofSets := func(describe func(*record.Set) string) string {
		var values []string
		for _, set := range sets {
			ran := set != nil && !set.Skipped && set.Topology != nil
			if ran && !slices.Contains(values, describe(set)) {
				values = append(values, describe(set))
			}
		}
		return strings.Join(values, "; in other sets: ")
	}

	return [][2]string{
		{"Size of the bank", ofSets(sizeInWords)},
		{"Balances", ofSets(balancesInWords)},
		{"Rules", ofSets(rulesInWords)},
		{"Order of commands", ofSets(func(set *record.Set) string {
			order := cmp.Or(set.Order, setting.Conflict)
			return fmt.Sprintf("%s (--order %s)", orderMeanings[order], order)
		})},
		{"A failed node", ofSets(func(set *record.Set) string {
			if set.Console != nil {
				return "is failed by the program's own console"
			}
			fault := cmp.Or(set.Fault, setting.Pause)
			return fmt.Sprintf("%s (--fault %s)", faultMeanings[fault], fault)
		})},
	}
}

func sizeInWords(set *record.Set) string {
	t := set.Topology
	return fmt.Sprintf("%s in %s, and %d items with an initial balance of %d",
		textfmt.Count(len(t.Nodes()), "node"), textfmt.Count(len(t.Clusters), "cluster"), t.ItemCount(), t.InitialBalance)
}

func balancesInWords(set *record.Set) string {
	if set.StartBalances != nil {
		return "kept from the set before"
	}
	return "the initial ones at the start of the set"
}

func rulesInWords(set *record.Set) string {
	if set.Semantics == setting.Lenient {
		return "lenient: the bank may also do what course projects commonly do, such as abort a transfer whose item is locked"
	}
	return "strict: only the outcomes that the protocol gives are accepted"
}
