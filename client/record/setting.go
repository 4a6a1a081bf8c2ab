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
		Program: setting.Program(cmp.Or(r.Bank, r.NodeCmd), r.given(setting.EarlyRelease)),
		Bank:    cmp.Or(ofSets((*Set).bankText), "no set was run"),
		Course:  r.Course,
		Rules:   ofSets(func(set *Set) string { return setting.Rules(set.Semantics) }),
		Delay:   ofSets((*Set).AppliedDelay),
		Load:    fmt.Sprintf("order %s, fault %s", cmp.Or(r.Order, OrderConflict), cmp.Or(r.Fault, FaultPause)),
		Details: setting.Details(map[string]string{
			"deadline": ofSets(func(set *Set) string { return set.Deadline.String() }),
			"host":     r.Host,
			"sandbox":  r.Containment,
			"tls":      setting.Yes(r.given("--tls")),
			"overlap":  setting.Yes(slices.ContainsFunc(r.Sets, func(set Set) bool { return set.Overlapped })),
		}),
	}
	if slices.ContainsFunc(r.Sets, func(set Set) bool { return set.StartBalances != nil }) {
		s.Load += ", balances kept"
	}
	return s
}

// given reports whether the command line of the run had a flag.
func (r *Run) given(flag string) bool {
	return slices.ContainsFunc(r.Args, func(arg string) bool { return strings.HasPrefix(arg+"=", flag+"=") && arg != flag+"=false" })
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
