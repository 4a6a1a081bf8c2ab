package diagnosis

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file tests the causes of one set against the other sets of the run. A cause may claim more than one set can
// show: that the bank always makes a mistake, or that it makes the mistake only in some circumstance.
//
// Say set 1 suggests "a sender cannot spend its whole balance". If a transfer of the same kind has emptied its sender
// in set 2, that mistake is refuted, and no cause of set 1 may name it.

// Refuted has the mistakes that other sets of a run have refuted. A nil value has none.
type Refuted map[*mistake]bool

// Run has the sets of a run with their verdicts, to test the causes of one set against the others.
type Run struct {
	sets     []record.Set
	verdicts []result.SetVerdict
	// models caches the replays of sets, by their positions. An entry is nil for a set that cannot be replayed.
	models map[int]*model
}

// NewRun returns a Run, which tests the causes of one set against the other sets. It keeps the two lists without
// copying them, so it sees later changes of the verdicts' causes.
func NewRun(sets []record.Set, verdicts []result.SetVerdict) *Run {
	return &Run{sets: sets, verdicts: verdicts, models: map[int]*model{}}
}

// Refute adds to refuted the mistakes that the causes of the doubted set name and the other set disproves. Both sets
// are given by their positions in the run. It reports whether it has added any.
func (r *Run) Refute(doubted, other int, refuted Refuted) bool {
	countBefore := len(refuted)
	set := &r.sets[doubted]
	for _, cause := range r.verdicts[doubted].Causes {
		var blamed *record.Call // the call that the cause points at, if any
		if call := callOnLine(set, cause.Line); call >= 0 {
			blamed = &set.Calls[call]
		}

		// First the mistakes that blame a circumstance, such as "applied twice after it was sent again".
		for special, generalMistakes := range withoutCircumstance {
			if !mentions(&cause, special) {
				continue
			}

			// If a like transfer went right in the other set, the bank does not always make the general mistake. Sets
			// with faults during requests need that, since they are mostly too short to have such a transfer.
			general := generalMistakes[0]
			needsOtherSet := mentions(&cause, general) && set.Midflight != nil
			if needsOtherSet && blamed != nil && r.passesWithCommitLike(other, blamed) {
				refuted[general] = true
			}
			// If the other set goes wrong in the same way without any failure, the circumstance is not the reason.
			if r.showsWithoutFailure(other, generalMistakes) {
				refuted[special] = true
			}
		}

		// Then the mistakes that say what the bank always does, which a single commit can disprove.
		for m, disproves := range counterexamples {
			if mentions(&cause, m) && blamed != nil && r.hasCommit(other, blamed, disproves) {
				refuted[m] = true
			}
		}
	}
	return len(refuted) > countBefore
}

// mentions reports whether a cause names a mistake, or has it as a suspect.
func mentions(c *result.Cause, m *mistake) bool {
	return c.Name == m.name || slices.Contains(c.Suspects, m.name)
}

// withoutCircumstance has the mistakes that blame a circumstance, each with the mistakes that are seen if the bank
// does the same without that circumstance.
var withoutCircumstance = map[*mistake][]*mistake{
	twiceAfterResend:    {appliedTwice},
	twiceAfterRecovery:  {appliedTwice},
	lostByLeader:        {commitLost},
	decisionsDiffer:     {notCredited},
	staleLeader:         {staleRead},
	asksOnlyFirstNode:   {abortedWithoutReason},
	refusesWholeBalance: {refusesFunded, abortedWithoutReason},
}

// passesWithCommitLike reports whether the set at a position has passed, with a commit of the same kind as a transfer.
func (r *Run) passesWithCommitLike(position int, blamed *record.Call) bool {
	isAlike := func(c record.Call) bool { return c.Outcome == outcome.Committed && c.Kind == blamed.Kind }
	return r.verdicts[position].Verdict == result.Pass && slices.ContainsFunc(r.sets[position].Calls, isAlike)
}

// showsWithoutFailure reports whether the set at a position certainly has one of some mistakes, although no node has
// failed in it and no leader has changed.
func (r *Run) showsWithoutFailure(position int, mistakes []*mistake) bool {
	set := &r.sets[position]
	hasMistake := func(c result.Cause) bool { return c.Suspects == nil && isOneOf(&c, mistakes...) }
	isFailure := func(event record.Event) bool { return faults.Does(event.CommandKind(), faults.Switches|faults.Cuts) }
	byNewLeader := func(c record.Call) bool {
		return set.Midflight != nil && answeredAsLeader(&c) && !slices.Contains(set.Leaders, c.Node)
	}

	hadFailure := slices.ContainsFunc(set.Events, isFailure) || slices.ContainsFunc(set.Calls, byNewLeader)
	return slices.ContainsFunc(r.verdicts[position].Causes, hasMistake) && !hadFailure
}

// commit is a committed transfer of another set, which may disprove a mistake.
type commit struct {
	model     *model // the replay of its set, which knows each item's balance at each call
	call      int    // its position in that set
	setPassed bool
}

// counterexamples has the mistakes that claim what a bank always does. Each has a function that reports whether a
// commit disproves that. blamed is the transfer that the claim rests on.
var counterexamples = map[*mistake]func(c commit, blamed *record.Call) bool{
	refusesWholeBalance: spendsWholeBalanceAlike,
	asksOnlyFirstNode: func(c commit, _ *record.Call) bool {
		return committedWithoutFirstNode(c.model.evidence, c.call)
	},
}

// spendsWholeBalanceAlike reports whether a commit is of the same kind as a blamed transfer, and has emptied its
// sender.
func spendsWholeBalanceAlike(c commit, blamed *record.Call) bool {
	e := c.model.evidence
	// The replay knows what the sender had only if the order of the commands is fixed. In any order, a sender that ends
	// with 0 in a set that has passed was emptied by some transfer.
	inKnownOrder := e.set.Order != setting.Free && c.model.spendsWholeBalance(c.call)
	byFinalBalance := c.setPassed && c.model.balance(e.call(c.call).Command.From) == 0
	emptiedSender := inKnownOrder || byFinalBalance

	return e.call(c.call).Kind == blamed.Kind && emptiedSender
}

// hasCommit reports whether the set at a position has a committed transfer that disproves a claim about a blamed
// transfer.
func (r *Run) hasCommit(position int, blamed *record.Call, disproves func(commit, *record.Call) bool) bool {
	m := r.modelOf(position)
	if m == nil {
		return false
	}

	passed := r.verdicts[position].Verdict == result.Pass
	for call, c := range r.sets[position].Calls {
		if c.Outcome == outcome.Committed && c.Kind != record.MoveCall && disproves(commit{m, call, passed}, blamed) {
			return true
		}
	}
	return false
}

// modelOf returns the replay of the set at a position, or nil if the set cannot be replayed.
func (r *Run) modelOf(position int) *model {
	if _, cached := r.models[position]; !cached {
		r.models[position] = replayOtherSet(&r.sets[position])
	}
	return r.models[position]
}

// replayOtherSet replays a set with its recorded answers and without mistakes. It returns nil if that is not possible.
func replayOtherSet(set *record.Set) *model {
	if set.Console != nil || set.Skipped || set.Set.Midflight() || set.Unfinished != "" {
		return nil
	}

	e := gatherEvidence(failure{judgement: &examine.Judgement{Set: set, Nodes: onnodes.Gather(set)}})
	if !e.replayable {
		return nil
	}
	return newTheory(e).replay
}
