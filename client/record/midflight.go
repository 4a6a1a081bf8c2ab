package record

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/internal/trace"
)

// Midflight is what only a set with mid-flight commands has. Each of these commands also has an
// Event or a Call.
type Midflight struct {
	// Missed says which condition did not come about, in MissedLine. The remaining faults were
	// left out, so the set did not cover its situation.
	Missed     string `json:"missed,omitzero"`
	MissedLine int    `json:"missed_line,omitzero"`
	// Skipped is the first fault, or wait for its moment, that a set with limits of its own went on without.
	Skipped     string `json:"skipped,omitzero"`
	SkippedLine int    `json:"skipped_line,omitzero"`
	// Window is how many requests a cluster got at a time, if traffic had to wait because the bank is slow.
	Window int `json:"window,omitzero"`
	// Holds are in the order in which they began.
	Holds []Hold `json:"holds,omitzero"`
	// Due are the positions of the calls that nothing hindered, and that the bank had to execute.
	Due []int `json:"due,omitzero"`
	// Resent are the positions of the calls that Resend repeated.
	Resent []int `json:"resent,omitzero"`
	// Lagging are the nodes that missed messages, and whose cluster has committed nothing since.
	Lagging []string `json:"lagging,omitzero"`
}

// Hold is a time in which what one node sent to another was kept back. Without To, the node
// From was frozen.
type Hold struct {
	From  string   `json:"from"`
	To    string   `json:"to,omitzero"`
	Start Duration `json:"start_us"`
	End   Duration `json:"end_us"`
}

// Reached reports whether a set with mid-flight commands came to its situation.
func (s *Set) Reached() bool {
	return s.Midflight != nil && s.Midflight.Missed == "" && s.Unfinished == "" &&
		!slices.ContainsFunc(s.Problems, func(p Problem) bool { return p.Kind == NotExecuted })
}

// MissedFault returns the first command of a set that did not have its effect, with the reason. why is "" if all
// faults have happened.
func (s *Set) MissedFault() (line int, why string) {
	if why := s.RefusedTraffic(); why != "" {
		return s.Set.Line, why
	}
	m := cmp.Or(s.Midflight, &Midflight{})
	if why := cmp.Or(m.Missed, m.Skipped); why != "" {
		return cmp.Or(m.MissedLine, m.SkippedLine), why
	}
	for _, e := range s.Events {
		switchesNodes := faults.Does(e.CommandKind(), faults.Switches) && !e.CommandKind().Midflight()
		if switchesNodes && len(e.Nodes) == 0 && s.Console == nil {
			return e.Line, e.Text
		}
	}
	return 0, ""
}

// RefusedTraffic says how the bank has refused nearly all generated transfers of a kind, so that the faults had none to
// meet. It returns "" if it has not.
func (s *Set) RefusedTraffic() string {
	if !s.Set.Traffic {
		return ""
	}
	sent, executed := map[CallKind]int64{}, map[CallKind]int64{}
	for i := range s.Calls {
		c := &s.Calls[i]
		if c.Command.Step == nil {
			continue
		}
		sent[c.Kind]++
		if c.Outcome == outcome.Committed || c.Outcome == outcome.InsufficientFunds {
			executed[c.Kind]++
		}
	}
	for _, kind := range []CallKind{IntraCall, CrossCall} {
		if condition.MostlyRefused(executed[kind], sent[kind]) {
			return fmt.Sprintf("the bank refused the traffic, and executed %d of its %d %s-shard transfers", executed[kind], sent[kind], kind)
		}
	}
	return ""
}

// OwnCalls returns the calls of the set's own rows, without the warm-up. The caller must not change them.
func (s *Set) OwnCalls() []Call {
	if s.Midflight == nil { // such a set may have millions
		return s.Calls
	}
	return slices.DeleteFunc(slices.Clone(s.Calls), func(c Call) bool { return c.Command.WarmUp })
}

// addHolds adds the beginning and the end of each hold to a trace.
func addHolds(t *trace.Trace, set *Set) {
	if set.Midflight == nil {
		return
	}
	for _, h := range set.Midflight.Holds {
		for i, at := range []Duration{h.Start, h.End} {
			t.Events = append(t.Events, trace.Event{Time: (time.Duration(at) - set.Started).Microseconds(), Kind: trace.Hold, Node: h.From, To: h.To, On: i == 0})
		}
	}
	slices.SortStableFunc(t.Events, func(a, b trace.Event) int { return cmp.Compare(a.Time, b.Time) })
}
