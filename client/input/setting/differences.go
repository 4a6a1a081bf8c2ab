package setting

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/input/course"
)

// Measured is what has to be equal for two runs or two benchmarks to be comparable.
type Measured struct {
	// Settings has one setting, or one for each set.
	Settings []Setting
	// Others has the bank in words, and all that is no part of a setting, such as the program and the host.
	Others Description
}

// Numbers returns the numbers of a bank. If its clusters cannot be of one size, there are none.
func Numbers(clusters, nodes int, items, balance int64) course.Bank {
	if clusters == 0 || nodes%clusters != 0 {
		return course.Bank{}
	}
	return course.Bank{Clusters: &clusters, NodesPerCluster: new(nodes / clusters), Items: &items, InitialBalance: &balance}
}

// Differences lists what differs from a to b: the Parts that change a result, and then all else.
func Differences(a, b Measured) (all []string) {
	lacksNumbers := func(s Setting) bool { return s.Bank.Empty() }
	compared := func(s Setting) Setting { return s }
	if slices.ContainsFunc(slices.Concat(a.Settings, b.Settings), lacksNumbers) {
		compared = func(s Setting) Setting { s.Bank = course.Bank{}; return s }
	} else {
		a.Others.Bank, b.Others.Bank = "", "" // the numbers say it
	}

	for _, part := range Parts {
		values := func(m Measured) string {
			distinct := map[string]bool{}
			for _, s := range m.Settings {
				distinct[cmp.Or(compared(s).Record()[part.Record], "none")] = true
			}
			return strings.Join(slices.Sorted(maps.Keys(distinct)), " or ")
		}
		if was, is := values(a), values(b); was != is {
			all = append(all, fmt.Sprintf("%s: %s → %s", part.Record, was, is))
		}
	}
	return append(all, a.Others.Differences(b.Others)...)
}
