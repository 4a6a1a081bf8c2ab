package twopc

import "paxbank/server/ids"

// PrepareStage is the progress of a P entry.
type PrepareStage uint8

// The stages of P.
const (
	PrepareNone PrepareStage = iota
	PrepareProposed
	// PrepareApplied: it took effect, and the undo record is written.
	PrepareApplied
	// PrepareNoEffect: it was applied without effect, because the balance was too
	// low or the entry was void.
	PrepareNoEffect
)

// Decision is the decision about a transaction.
type Decision uint8

// The decisions.
const (
	Undecided Decision = iota
	Commit
	Abort
)

// Start is the order of the first steps of an attempt.
type Start uint8

// The possible orders.
const (
	// StartParallel: propose P and send TwoPCPrepare at the same time.
	StartParallel Start = iota
	// StartPrepareFirst: the balance looks too low. The log has to confirm that
	// before the participant is asked.
	StartPrepareFirst
	// StartPeerFirst: the participant was unreachable or refused the last attempt.
	// Nothing is proposed before it has voted.
	StartPeerFirst
)

// Attempt is the coordinator's side of one attempt: a state machine without timers.
// Events are reported by its methods and fields, and Next returns the action to
// take.
type Attempt struct {
	Txn      ids.Txn
	Transfer ids.Transfer
	Age      ids.Age
	Peer     ids.Cluster
	Start    Start

	Stage      PrepareStage
	Seq        uint64 // of P, once applied
	Asked      bool   // TwoPCPrepare was sent
	Voted      bool   // the participant is prepared, at PeerSeq
	PeerSeq    uint64
	Decision   Decision
	Reason     Reason // of an abort
	logged     bool   // C or A is proposed
	Decided    bool   // C or A is applied
	delivering bool   // ActDeliver was returned; it is returned once, even if another vote arrives
}

// Action is the next action of an attempt.
type Action uint8

// The actions.
const (
	// ActNothing: wait for the next event.
	ActNothing Action = iota
	ActSendPrepare
	ActProposePrepare
	ActProposeCommit
	ActProposeAbort
	// ActEndAborted: the attempt ended without effect. Release the lock, send an
	// abort if the participant was asked, and answer.
	ActEndAborted
	// ActDeliver: C is applied. Deliver the decision, then release the lock and
	// answer.
	ActDeliver
)

// Next returns the next action and assumes that the caller executes it. It has to
// be called until it returns ActNothing.
func (a *Attempt) Next() Action {
	if a.Stage == PrepareNoEffect {
		return ActEndAborted
	}
	switch a.Decision {
	case Undecided:
		if !a.Asked && (a.Start != StartPrepareFirst || a.Stage == PrepareApplied) {
			a.Asked = true
			return ActSendPrepare
		}
		if a.Stage == PrepareNone && (a.Start != StartPeerFirst || a.Voted) {
			a.Stage = PrepareProposed
			return ActProposePrepare
		}
		// Both sides are prepared: the own P has taken effect, and the participant
		// has voted yes.
		if a.Stage == PrepareApplied && a.Voted {
			a.Decision = Commit
			a.logged = true
			return ActProposeCommit
		}
	case Commit:
		if a.Decided && !a.delivering {
			a.delivering = true
			return ActDeliver
		}
	case Abort:
		// Once P is proposed, the abort is sent only after A is applied, or after P
		// was applied without effect. Until then P may still take effect.
		switch {
		case a.Stage == PrepareNone, a.Decided:
			return ActEndAborted
		case a.Stage == PrepareApplied && !a.logged:
			a.logged = true
			return ActProposeAbort
		}
	}
	return ActNothing
}

// Vote records the participant's answer. Only the first decision counts.
func (a *Attempt) Vote(success bool, seq uint64, reason Reason) {
	if a.Decision != Undecided || a.Voted {
		return
	}
	if success {
		a.Voted, a.PeerSeq = true, seq
		return
	}
	a.Abort(reason)
}

// Abort decides to abort, unless the attempt is decided already.
func (a *Attempt) Abort(reason Reason) {
	if a.Decision == Undecided {
		a.Decision, a.Reason = Abort, reason
	}
}

// Open reports whether an inquiry has to be answered with "pending": the attempt is
// undecided, or its decision is not applied yet.
func (a *Attempt) Open() bool { return !a.Decided && a.Stage != PrepareNoEffect }

// Participation is the participant's side of one attempt.
type Participation struct {
	Txn         ids.Txn
	Transfer    ids.Transfer
	Age         ids.Age
	Coordinator ids.Cluster

	Stage    PrepareStage
	Seq      uint64
	Decision Decision // as received from the coordinator
	logged   bool
}

// Next returns the next action. It never returns ActProposePrepare: the caller
// proposes P itself, once it holds the lock. It returns ActProposeCommit or
// ActProposeAbort when the decision is known and P is applied, and ActEndAborted if
// P had no effect.
func (p *Participation) Next() Action {
	switch {
	case p.Stage == PrepareNoEffect:
		return ActEndAborted
	case p.Stage != PrepareApplied || p.logged || p.Decision == Undecided:
		return ActNothing
	}
	p.logged = true
	if p.Decision == Commit {
		return ActProposeCommit
	}
	return ActProposeAbort
}

// SetDecision records the coordinator's decision. Only the first one counts.
func (p *Participation) SetDecision(d Decision) {
	if p.Decision == Undecided {
		p.Decision = d
	}
}
