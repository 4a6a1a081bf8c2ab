package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/topology"
)

// A program may have its own names for the items of the test set. With `accounts: {a: S1, b: S2}`, the line "a: 80" is
// about S1, and paxbank types a for S1. Part.Item, records and reports keep the names of the test set.

// accountNames has the test set's name of an item by the program's.
type accountNames map[string]string

var accountName = regexp.MustCompile(`^[\pL\pN_]+$`)

func (r *consoleReader) accounts(c *Console) {
	const shape = "a mapping of the program's names to the test set's, such as {a: S1, b: S2}"
	names, taken := accountNames{}, map[string]string{}
	r.file.Pairs(r.f["accounts"], "accounts", shape, func(key, value *yaml.Node) {
		printed, own := key.Value, value.Value
		if !accountName.MatchString(printed) || !accountName.MatchString(own) {
			r.file.Bad(key.Line, "accounts must be %s; each name is one word or number", shape)
		} else if other, twice := taken[own]; twice {
			r.file.Bad(key.Line, "accounts: both %s and %s stand for %s", other, printed, own)
		}
		names[printed], taken[own] = own, printed
		c.accounts = names
	})
}

// inTestSet returns the test set's name for a word of the program. Any other word stays.
func (a accountNames) inTestSet(word string) string { return cmp.Or(a[word], word) }

// accountPlaceholders are those that are typed with the program's name of an item.
var accountPlaceholders = []string{"item", "from", "to"}

// accountKey is the key under which Placeholders have the program's name of an item. No text can name it.
func accountKey(item string) string { return "account " + item }

// senderProcess is what Target makes of "@{from}" if there are `accounts`. A process has the name of its node, so it is
// filled in with the test set's name of the sender.
const senderProcess = "sender_process"

// value returns what is typed for a placeholder.
func (p Placeholders) value(name string) (value string, known bool) {
	if name == senderProcess {
		value, known = p["from"]
		return value, known
	}
	value, known = p[name]
	if slices.Contains(accountPlaceholders, name) {
		value = cmp.Or(p[accountKey(value)], value)
	}
	return value, known
}

// accountsAdvice says which items a bank has, and what to do if the program calls them otherwise.
func accountsAdvice(t *topology.Topology, programsName string) string {
	ranges := t.Items.Ranges
	first, last := t.ItemName(ranges[0].First), t.ItemName(ranges[len(ranges)-1].Last)
	const format = "The test set has the accounts %s to %s. If the program has other names for them, list these: " +
		"`@ accounts: {%s: %s, …}`"
	return fmt.Sprintf(format, first, last, programsName, first)
}

// printedNames returns the program's names by item.
func printedNames(a accountNames, t *topology.Topology) map[int64]string {
	if a == nil {
		return nil
	}
	printed, byName := map[int64]string{}, t.ItemsByName()
	for _, name := range slices.Sorted(maps.Keys(a)) {
		if item, known := itemIn(t, byName, a[name]); known {
			printed[item] = name
		}
	}
	return printed
}
