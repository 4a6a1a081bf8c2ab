package causes

import (
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// special is a form of a mistake that says how it came about. That needs a claim which the record supports.
type special struct {
	general, form *mistake
	claim         claim
	strength      strength
}

// claim returns its sentence about a call, or "" if the record does not show it.
type claim func(s *causeSearch, call int) string

// strength is how much a claim shows, if no other form fits.
type strength int

const (
	// conclusive: the claim shows the form.
	conclusive strength = iota
	// circumstantial: it does only beside a control, since the bank may make the mistake in all circumstances.
	circumstantial
	// suggestive: the form is never more than a suspect.
	suggestive
)

var specials = []special{
	{notCredited, foreignItem, (*causeSearch).listedBySender, conclusive},
	{doneAnyway, noMajority, (*causeSearch).withoutMajority, conclusive},
	{twice, twiceResent, (*causeSearch).sentAgain, circumstantial},
	{twice, twiceReplayed, (*causeSearch).failureFollowed, circumstantial},
	{lost, earlyAnswer, (*causeSearch).answeredApart, suggestive},
	{lost, earlyAnswer, inFlight((*causeSearch).answeredEarly), conclusive},
	{lost, memoryLost, inFlight((*causeSearch).onlyOnDisks), circumstantial},
	{lost, lostByLeader, inFlight((*causeSearch).missedByFollower), circumstantial},
	{notCredited, halfDone, inFlight((*causeSearch).committedByCoordinator), circumstantial},
	// No vote is in the record, so these two cannot be told apart.
	{halfDone, earlyVote, inFlight((*causeSearch).prepareWithoutMajority), suggestive},
	{halfDone, missingVote, inFlight((*causeSearch).prepareWithoutMajority), suggestive},
	{creditedAnyway, earlyCommit, inFlight((*causeSearch).abortedByCoordinator), conclusive},
	{creditedAnyway, notUndone, inFlight((*causeSearch).noCommitLogged), suggestive},
	{debitedTwice, notPaidBack, (*causeSearch).mayHaveAbortedFirst, suggestive},
	{creditedTwice, notUndone, (*causeSearch).mayHaveAbortedFirst, suggestive},
	{notDebited, undoneTwice, (*causeSearch).mayHaveAbortedFirst, suggestive},
}

// refined returns the most special form of a mistake that the claims about some calls single out. If several forms
// remain, they are the suspects. why has the claims.
func (s *causeSearch) refined(m *mistake, calls []int) (form *mistake, suspects []*mistake, why []claim) {
	generalFits := true
	for _, x := range specials {
		spared := func(i int) bool { return x.claim(s, i) == "" }
		if x.general != m || len(calls) == 0 || s.refuted[x.form] || slices.ContainsFunc(calls, spared) {
			continue
		}
		suspects, why = append(suspects, x.form), append(why, x.claim)
		// Failures follow most transfers, so one such transfer may be a coincidence.
		coincidence := x.form == twiceReplayed && len(calls) == 1
		controlled := x.strength == circumstantial && !coincidence && (s.refuted[m] || s.hasControl(calls, spared))
		generalFits = generalFits && x.strength != conclusive && !controlled
	}
	if suspects != nil && generalFits {
		suspects = append(suspects, m)
	}
	if len(suspects) != 1 {
		return m, suspects, why
	}
	form, suspects, more := s.refined(suspects[0], calls)
	return form, suspects, append(why, more...)
}

// hasControl reports whether a transfer has committed that is of the kind of the first wrong one, and was spared its
// circumstances.
func (s *causeSearch) hasControl(wrong []int, spared func(call int) bool) bool {
	for i := range s.Set.Calls {
		if c := &s.Set.Calls[i]; c.Outcome == outcome.Committed && c.Kind == s.Set.Calls[wrong[0]].Kind && spared(i) {
			return true
		}
	}
	return false
}

// generalise replaces the diagnosis of a form by that of its general mistake, if that was seen too, or if the form has
// no control. In the second case the form remains a suspect.
func (s *causeSearch) generalise(general, form *mistake, controlled func(calls []int) bool) {
	s.merge(general, form)
	switch f := s.known(form); {
	case f == nil:
	case s.refuted[form]:
		f.mistake = general
	case !controlled(f.calls):
		f.mistake, f.suspects = general, []*mistake{form, general}
	}
}

// commitsLess is the control for refused transfers of a whole balance.
func (w *world) commitsLess(refused []int) bool {
	return w.hasControl(refused, func(i int) bool { return !w.spendsAll(i) })
}

// readsChanges is the control for stale reads: one of the same level has returned a changed balance, and rightly.
func (w *world) readsChanges(stale []int) bool {
	level := testset.Linearizable // that of the audit
	if len(stale) > 0 {
		level = w.Set.Calls[stale[0]].Command.Level
	}
	shows := func(reply *outcome.Reply, item int64, after int) bool {
		return reply.Outcome == outcome.Value && reply.Value == w.balanceAfter(item, after) && reply.Value != w.Set.StartBalance(item)
	}
	for i := range w.Set.Calls {
		if c := &w.Set.Calls[i]; c.Command.Level == level && shows(&c.Reply, c.Command.Item, i) {
			return true
		}
	}
	atEnd := func(a record.AuditRead) bool { return shows(&a.Reply, a.Item, len(w.Set.Calls)) }
	return level == testset.Linearizable && slices.ContainsFunc(w.Set.Audit, atEnd)
}
