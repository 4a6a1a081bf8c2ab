package topology

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"
)

// nodeNamePattern matches the names of nodes and clusters. They are used as names of
// files and directories (logs, data, sockets), as arguments of programs, and in lists
// such as [n1, n2].
var nodeNamePattern = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}$`)

// nameRule ends the error for a name that nodeNamePattern does not match.
const nameRule = "names have up to 64 of the characters A-Z, a-z, 0-9, _, - and ., and do not begin with - or ."

// ValidName reports whether s can be the name of a node or a cluster. Code that builds
// a path from a name relies on it.
func ValidName(s string) bool { return nodeNamePattern.MatchString(s) }

// names contains the names of one kind, to find duplicates.
type names map[string]string // lower case → as it was written

// add adds a name or returns why it is invalid. Names that differ only in upper and
// lower case would use the same file on many file systems.
func (n names) add(kind, name string) error {
	if !ValidName(name) {
		return fmt.Errorf("%.100q cannot be the name of a %s: %s", name, kind, nameRule)
	}
	key := strings.ToLower(name)
	switch other, twice := n[key]; {
	case twice && other == name:
		return fmt.Errorf("%s %s is listed twice", kind, name)
	case twice:
		return fmt.Errorf("%s %s and %s %s differ only in upper and lower case (rename one of them)", kind, other, kind, name)
	}
	n[key] = name
	return nil
}

// itemNamePattern: a letter, then letters, digits and underscores. A name is never a number,
// so that (A, 7, 3) in a test set is unambiguous. Its length is not part of the pattern,
// which would take every program a tenth of its start to compile.
var itemNamePattern = regexp.MustCompile(`^\p{L}[\p{L}\p{N}_]*$`)

const maxItemName = 64 // characters

// itemNameRule ends the error for a name that itemNamePattern does not match.
const itemNameRule = "names begin with a letter, followed by letters, digits and _"

// ValidItemName reports whether s can be the name of an item.
func ValidItemName(s string) bool {
	return utf8.RuneCountInString(s) <= maxItemName && itemNamePattern.MatchString(s)
}

// ItemName returns the name of item, or its number in decimal.
func (t *Topology) ItemName(item int64) string {
	if name, ok := t.ItemNames[item]; ok {
		return name
	}
	return strconv.FormatInt(item, 10)
}

// ItemsByName returns the named items by name. It creates the map on every call.
func (t *Topology) ItemsByName() map[string]int64 {
	byName := make(map[string]int64, len(t.ItemNames))
	for item, name := range t.ItemNames {
		byName[name] = item
	}
	return byName
}

// validateNames returns the first error of the items' names, or nil.
func (t *Topology) validateNames() error {
	taken := make(map[string]int64, len(t.ItemNames))
	for _, item := range sortedItems(t.ItemNames) {
		name := t.ItemNames[item]
		if !ValidItemName(name) {
			return fmt.Errorf("%q cannot be the name of item %d: %s", name, item, itemNameRule)
		}
		if _, ok := t.Items.Cluster(item); !ok {
			return fmt.Errorf("name %s of item %d: no cluster owns that item", name, item)
		}
		if other, twice := taken[name]; twice {
			return fmt.Errorf("items %d and %d are both named %s", other, item, name)
		}
		taken[name] = item
	}
	return nil
}
