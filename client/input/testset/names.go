package testset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// resolver finds the numbers of named items and checks that items exist.
type resolver struct {
	t        *topology.Topology
	byName   map[string]int64
	reported bool // the missing item names of the topology
}

func newResolver(t *topology.Topology) *resolver {
	return &resolver{t: t, byName: t.ItemsByName()}
}

// resolve checks an item. If it has a name, it sets its number. why is an error message. A
// topology without item names is reported once for each set.
func (r *resolver) resolve(name string, number *int64) (known bool, why string) {
	if name == "" {
		if _, ok := r.t.Items.Cluster(*number); !ok {
			return false, fmt.Sprintf("unknown item %d (items are %s)", *number, itemList(r.t))
		}
		return true, ""
	}
	if item, ok := r.byName[name]; ok {
		*number = item
		return true, ""
	}
	switch {
	case len(r.byName) > 0:
		return false, fmt.Sprintf("unknown item %s (named items are %s)", name, nameList(r.t))
	case r.reported:
		return false, ""
	}
	r.reported = true
	return false, fmt.Sprintf("unknown item %s: the items of this bank have no names (they are %s)", name, itemList(r.t))
}

// nameList formats the names of the items in the order of the items.
func nameList(t *topology.Topology) string {
	byName := t.ItemsByName()
	return shortList(slices.SortedFunc(maps.Keys(byName), func(a, b string) int { return cmp.Compare(byName[a], byName[b]) }))
}

// shortList formats names, of many only the first and the last.
func shortList(names []string) string {
	const most = 12
	if len(names) > most {
		return fmt.Sprintf("%s to %s", names[0], names[len(names)-1])
	}
	return strings.Join(names, ", ")
}

// joinTexts joins the texts of the elements of a list.
func joinTexts[T any](list []T, separator string, text func(T) string) string {
	texts := make([]string, len(list))
	for i, element := range list {
		texts[i] = text(element)
	}
	return strings.Join(texts, separator)
}
