package onconsole

import (
	"fmt"

	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file words the lists in the messages of findings. A long list is cut short, as in "1, 2, 3 and 5 more".

// listItems returns the names of the first few items, for a sentence.
func listItems(ev *Evidence, items []int64) string {
	return textfmt.List(lists.Map(items, ev.Set.Topology.ItemName), textfmt.MaxNamed)
}

// listBalances returns the first few balances for a sentence: "item 1 at 7, item 2 at 13".
func listBalances(ev *Evidence, balances []witness.Balance) string {
	return textfmt.List(lists.Map(balances, func(balance witness.Balance) string {
		return fmt.Sprintf("item %s at %d", ev.Set.Topology.ItemName(balance.Item), balance.Value)
	}), textfmt.MaxNamed)

}

// listTexts returns the first few texts, for a sentence.
func listTexts(texts []string) string {
	return textfmt.List(texts, textfmt.MaxNamed)
}
