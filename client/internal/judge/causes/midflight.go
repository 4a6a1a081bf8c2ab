package causes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A set with mid-flight commands has no prediction, and its requests overlap. So its answers are explained by their
// times, and not by their place in the file. All else is explained as in any set.

// interrupted reports whether the set has run with mid-flight commands.
func (s *causeSearch) interrupted() bool { return s.Set.Midflight != nil }

// harms are the kinds of finding in such a set, the worst last. Unfinished work fails most checks, but often only
// follows from the damage.
var harms = []*finding.Kind{onnodes.KindProgress, onnodes.KindCleanEnd, onboth.KindStuck, onnodes.KindSerialisable, onnodes.KindBalance, onnodes.KindAgreement}

func (s *causeSearch) harm(c *result.Cause) (worst int) {
	for _, i := range c.Checks {
		worst = max(worst, 1+slices.Index(harms, s.findings[i].Kind))
	}
	return worst
}

// failed returns the positions of the failed findings of a kind.
func (s *causeSearch) failed(k *finding.Kind) []int {
	return slices.DeleteFunc(slices.Clone(s.open), func(i int) bool { return s.findings[i].Kind != k || !finding.Fails(s.findings[i]) })
}

// interruptedReplies explains the first request that was refused although it was due, and the first read that no
// choice of transfers explains.
func (s *causeSearch) interruptedReplies() {
	refused, serial := s.failed(onnodes.KindProgress), slices.Concat(s.failed(onnodes.KindSerialisable), s.failed(onnodes.KindAuditRead))
	if len(s.failed(onnodes.KindBalance))+len(s.failed(onnodes.KindAgreement)) > 0 { // a read of a wrong balance is no second mistake
		serial = nil
	}
	for i := range s.Set.Calls {
		c := &s.Set.Calls[i]
		if len(refused) > 0 && s.findings[refused[0]].Lines[0] == c.Command.Line {
			s.showAt(unavailable, c, refused, "%s, although nothing was held any more", c.Outcome)
			refused = nil
		}
		if len(serial) == 0 || c.Outcome != outcome.Value || c.Command.Level != testset.Linearizable {
			continue
		}
		if m, want := s.misreadInTime(c); m != nil {
			s.showAt(m, c, serial, "%s answered %d, but the transfers that had committed by then give %d", c.Node, c.Value, want)
			serial = nil
		}
	}
	if len(serial) > 0 {
		s.misreadAtEnd(serial)
	}
}

// misreadAtEnd explains checks by the first read of the audit that no choice of transfers explains.
func (s *causeSearch) misreadAtEnd(checks []int) {
	for _, a := range s.Set.Audit {
		read := record.Call{Command: testset.Command{Kind: testset.Read, Item: a.Item}, Reply: a.Reply, Start: s.Set.Ended, End: s.Set.Ended}
		if a.Outcome != outcome.Value {
			continue
		}
		if m, want := s.misreadInTime(&read); m != nil {
			s.showAt(m, &read, checks, "%s returned %d for item %d at the end, want %d", a.Node, a.Value, a.Item, want)
			return
		}
	}
}

func (s *causeSearch) showAt(m *mistake, c *record.Call, checks []int, format string, args ...any) {
	f := s.of(m)
	f.checks, f.line, f.items = checks, c.Command.Line, c.Command.Items()
	f.tell(format, args...)
}

// misreadInTime says whether a read has transfers too few or too many. m is nil if the read may be right.
func (s *causeSearch) misreadInTime(read *record.Call) (m *mistake, want int64) {
	item := read.Command.Item
	excess := change{item: read.Value - s.Set.StartBalance(item)}
	var concurrent, missed, failed []change
	for _, t := range transferCalls(s.Set) {
		d, came := changeOf(t, -1, 1, excess), t.Outcome
		if len(s.facts().Unknowns) == 1 { // of several, the balances may not tell which have happened
			came = s.facts().OutcomeOf(t)
		}
		switch {
		case t.Start > read.End || len(d) == 0:
		case t.Outcome == outcome.Committed && max(t.End, t.ResolvedAt) <= read.Start:
			subtract(excess, d)
			missed = append(missed, changeOf(t, 1, -1, excess))
		case came.WithoutEffect():
			failed = append(failed, d)
		default:
			concurrent = append(concurrent, d)
		}
	}
	if mayAddUp(concurrent, excess) {
		return nil, 0
	}
	m = staleOrDirty(mayAddUp(slices.Concat(concurrent, missed), excess), mayAddUp(slices.Concat(concurrent, failed), excess))
	if m == staleRead && s.Mute(read.Node, read.Start, read.End) && s.ledBefore(read) {
		m = deposedRead
	}
	return m, read.Value - excess[item]
}

// ledBefore reports whether the node that answered a call is known to have led before that.
func (s *causeSearch) ledBefore(call *record.Call) bool {
	return slices.Contains(s.Set.Leaders, call.Node) || slices.ContainsFunc(s.Set.Calls, func(c record.Call) bool {
		return c.Outcome == outcome.Committed && c.Node == call.Node && c.End <= call.Start
	})
}

// oneSituation reports whether all faults of the set come between the same two barriers.
func (s *causeSearch) oneSituation() bool {
	if !s.interrupted() {
		return true
	}
	begun, ended := false, false
	for _, c := range s.Set.Set.Commands {
		isFault := faults.Does(c.Kind, faults.Holds|faults.EndsProcess)
		if isFault && ended {
			return false
		}
		begun = begun || isFault
		ended = ended || begun && c.EndsFaults()
	}
	return true
}
