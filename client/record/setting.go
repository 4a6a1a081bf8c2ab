package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/setting"
)

// Setting returns what the run has measured, in words. Where its sets differ, a part names each value once.
func (r *Run) Setting() setting.Description {
	ofSets := func(part func(*Set) string) string {
		var values []string
		for i := range r.Sets {
			if set := &r.Sets[i]; !set.Skipped {
				values = append(values, part(set))
			}
		}
		values = slices.DeleteFunc(values, func(value string) bool { return value == "" })
		slices.Sort(values)
		return strings.Join(slices.Compact(values), " or ")
	}
	s := setting.Description{
		Program: r.Bank,
		Bank:    cmp.Or(ofSets((*Set).bankText), "no set was run"),
		Course:  r.Course,
		Rules:   ofSets(func(set *Set) string { return setting.DescribeRules(set.Semantics) }),
		Delay:   ofSets((*Set).AppliedDelay),
		Load:    fmt.Sprintf("order %s, fault %s", cmp.Or(r.Order, setting.Conflict), cmp.Or(r.Fault, setting.Pause)),
		Details: setting.Details(map[string]string{
			"deadline": ofSets(func(set *Set) string { return set.Deadline.String() }),
			"host":     r.Host,
			"sandbox":  r.Containment,
			"tls":      setting.Yes(r.TLS),
			"overlap":  setting.Yes(slices.ContainsFunc(r.Sets, func(set Set) bool { return set.Overlapped })),
		}),
	}
	if r.KeptBalances() {
		s.Load += ", balances kept"
	}
	return s
}

// KeptBalances reports whether a set has begun with the balances of an earlier one.
func (r *Run) KeptBalances() bool {
	return slices.ContainsFunc(r.Sets, func(set Set) bool { return set.StartBalances != nil })
}

func (s *Set) bankText() string {
	t := s.Topology
	if t == nil {
		return ""
	}
	return setting.DescribeBank(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance)
}

// AppliedDelay returns the delay that the messages between the nodes had, or "".
func (s *Set) AppliedDelay() string {
	if s.Undelayed != "" {
		return ""
	}
	return s.Delay
}
