package report

import (
	"fmt"
	"strings"

	"paxbank/client/judge/result"
)

// invariantWords say what the checks with some name demand. %s is the target of a check, such as a node.
var invariantWords = []struct{ name, words string }{
	{"money total", "the money of the bank adds up"},
	{"money ", "the money of %s adds up"},
	{"serialisable history", "one order of the commands explains all answers"},
	{result.CheckCleanEnd + " ", "%s has no lock or open transfer at the end"},
	{"agreement ", "the live nodes of %s agree"},
	{"reachable ", "%s reports its state"},
	{"overdraft every item", "no balance is negative"},
	{"balance every item", "all balances follow from the answers"},
	{"claims nodes", "reads return the balances that the nodes report"},
	{result.CheckProcess + " ", "the process of %s keeps running"},
	{result.CheckSituation, "the set reaches the situation that it tests"},
}

// InvariantInWords returns what an invariant demands, given its name and its target, as in "money c1". It returns these
// unchanged if it has no better words.
func InvariantInWords(check string) string {
	for _, known := range invariantWords {
		if check == known.name {
			return known.words
		}
		if target, found := strings.CutPrefix(check, known.name); found && strings.HasSuffix(known.name, " ") {
			_, node, isOnNode := strings.Cut(target, "@") // as in "locks@n4"
			if isOnNode {
				target = node
			}
			return fmt.Sprintf(known.words, target)
		}
	}
	return check
}

// checkName returns the name of a check as a test.
func checkName(c *result.Check) string {
	name := strings.TrimSpace(c.Check + " " + c.Target)
	if words := InvariantInWords(name); words != name && c.Source == result.SourceInvariant {
		return words
	}
	return c.Source + " " + name
}
