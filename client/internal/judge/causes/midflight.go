package causes

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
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
var harms = []*finding.Kind{onnodes.KindProgress, onnodes.KindCleanEnd, onboth.KindStuck, onnodes.KindSerialisable, onnodes.KindCommittedBalance, onnodes.KindAgreement}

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

// interruptedReplies explains the first request that was refused although it was due, and the clearest wrong read.
func (s *causeSearch) interruptedReplies() {
	if refused := s.failed(onnodes.KindProgress); len(refused) > 0 {
		if i := callOnLine(s.Set, s.findings[refused[0]].Lines[0]); i >= 0 {
			s.showAt(unavailable, &s.Set.Calls[i], refused, "%s, although nothing was held any more", s.Set.Calls[i].Outcome)
		}
	}
	checks := slices.Concat(s.failed(onnodes.KindSerialisable), s.failed(onnodes.KindAuditRead))
	ofWrongBalance := len(s.failed(onnodes.KindCommittedBalance))+len(s.failed(onnodes.KindAgreement)) > 0 // that is no second mistake
	found := s.statementOf(func(x result.Statement) bool { return x.Read.Proven })
	if found == nil || ofWrongBalance {
		return
	}
	read := s.readOf(found)
	m := staleOrDirty(found.Read.Stale, found.Read.Dirty)
	if m == staleRead && s.IsolatedDuring(read.Node, read.Start, read.End) && s.ledBefore(read) {
		m = deposedRead
	}
	s.showAt(m, read, checks, "%s%s", sentence.Claimed(read.Command.Line == 0, "at the end, "), found.Title)
}

// readOf returns the wrong read of a statement. One of the audit has no mark, and no line.
func (s *causeSearch) readOf(x *result.Statement) *record.Call {
	if marked := s.markedCalls(*x); len(marked) > 0 && s.Set.Calls[marked[0]].Kind == "read" {
		return &s.Set.Calls[marked[0]]
	}
	read := testset.Command{Kind: testset.Read, Item: x.Item}
	return &record.Call{Command: read, Reply: outcome.Reply{Node: cmp.Or(x.Nodes...)}, Start: s.Set.Ended, End: s.Set.Ended}
}

func (s *causeSearch) showAt(m *mistake, c *record.Call, checks []int, format string, args ...any) {
	f := s.of(m)
	f.checks, f.line, f.items = checks, c.Command.Line, c.Command.Items()
	f.tell(format, args...)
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
