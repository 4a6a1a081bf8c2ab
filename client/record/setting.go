package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/reading/setting"
)

// Setting returns what the run has measured. Where its sets differ, a part names each value once.
func (r *Run) Setting() setting.Setting {
	ofSets := func(part func(*Set) string) string {
		var values []string
		for i := range r.Sets {
			if set := &r.Sets[i]; !set.Skipped {
				values = append(values, part(set))
			}
		}
		slices.Sort(values)
		return strings.TrimPrefix(strings.Join(slices.Compact(values), " or "), " or ")
	}
	s := setting.Setting{
		Program: cmp.Or(r.Bank, r.NodeCmd),
		Bank:    cmp.Or(ofSets((*Set).bankText), "no set was run"),
		Course:  r.Course,
		Rules:   ofSets(func(set *Set) string { return setting.Rules(set.Semantics) }),
		Delay:   ofSets((*Set).AppliedDelay),
		Load:    fmt.Sprintf("order %s, fault %s", cmp.Or(r.Order, OrderConflict), cmp.Or(r.Fault, FaultPause)),
	}
	if slices.ContainsFunc(r.Sets, func(set Set) bool { return set.StartBalances != nil }) {
		s.Load += ", balances kept"
	}
	return s
}

func (s *Set) bankText() string {
	t := s.Topology
	if t == nil {
		return ""
	}
	return setting.Bank(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance)
}

// AppliedDelay returns the delay that the messages between the nodes had, or "".
func (s *Set) AppliedDelay() string {
	if s.Undelayed != "" {
		return ""
	}
	return s.Delay
}
