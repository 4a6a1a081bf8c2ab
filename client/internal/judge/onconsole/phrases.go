package onconsole

import (
	"fmt"

	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
)

// This file words the lists in the messages of findings. A long list is cut short, as in "1, 2, 3 and 5 more".

// listItems returns the names of the first few items, for a sentence.
func listItems(ev *Evidence, items []int64) string {
	return sentence.FirstFew(items, sentence.MaxNamed, ev.Set.Topology.ItemName)
}

// listBalances returns the first few balances for a sentence: "item 1 at 7, item 2 at 13".
func listBalances(ev *Evidence, balances []witness.Balance) string {
	return sentence.FirstFew(balances, sentence.MaxNamed, func(balance witness.Balance) string {
		return fmt.Sprintf("item %s at %d", ev.Set.Topology.ItemName(balance.Item), balance.Value)
	})
}

// listTexts returns the first few texts, for a sentence.
func listTexts(texts []string) string {
	return sentence.FirstFew(texts, sentence.MaxNamed, func(text string) string { return text })
}
