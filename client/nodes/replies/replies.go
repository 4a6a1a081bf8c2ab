// Package replies says what a node's reply means for a request, as bank.proto defines it. Package session and the
// benchmark each have their own way to resend a request, but both take the meaning of a reply from here.
//
// A request may be sent several times, and each sending is an attempt. Some replies speak only of their own attempt.
// For example, if attempt 1 timed out and attempt 2 is aborted, attempt 1 may still commit.
package replies

import (
	"paxbank/client/input/outcome"
	pb "paxbank/proto/paxbank/v1"
)

// Call is the kind of request that a reply answers.
type Call uint8

// The calls.
const (
	Transfer Call = iota // move money between two items
	Read                 // return the balance of an item
	Resolve              // say what became of an earlier transfer
)

// Kind says how much a reply tells about its request.
type Kind uint8

const (
	// Unclear means that this attempt may have taken effect, or may still do so. Every result that bank.proto does not
	// define for the call is unclear.
	Unclear Kind = iota
	// Declined means that this attempt has no effect, and another node or a later attempt may succeed.
	Declined
	// GaveUp means that this attempt has no effect, and the request should not be sent again. That is the outcome of
	// the request, unless another attempt is unclear.
	GaveUp
	// Settled means that the outcome holds for all attempts.
	Settled
	// Forgotten means that the bank cannot say whether it has executed the request, and never will.
	Forgotten
	// Moved means that the item is now in another cluster. A client that cannot follow it there must treat the attempt
	// as unclear.
	Moved
)

// Meaning is what a reply says about its request.
type Meaning struct {
	Kind    Kind
	Outcome outcome.Outcome // of this attempt
}

// Ends reports whether there is no use in sending the request again.
func (m Meaning) Ends() bool { return m.Kind == Settled || m.Kind == GaveUp || m.Kind == Forgotten }

// Decides reports whether the reply's outcome, m.Outcome, is the outcome of the whole request. It is if the reply holds
// for all sends of the request. It also is if the node only gave up on this send, unless another send may still take
// effect (otherAttemptUnclear).
func (m Meaning) Decides(otherAttemptUnclear bool) bool {
	if m.Kind == GaveUp {
		return !otherAttemptUnclear
	}
	return m.Kind == Settled
}

// MayTakeEffect reports whether, after this reply, it is still unknown if this send of the request changes any balance.
func (m Meaning) MayTakeEffect() bool { return m.Outcome == outcome.Unknown }

// Of returns the meaning of a reply to a call. result and final are the reply's fields of those names. With final, a
// node promises that the result holds for all attempts of a transfer.
func Of(call Call, result pb.Result, final bool) Meaning {
	if isDefined := uint(result) < uint(len(meaningsByResult)); !isDefined {
		return unclear
	}

	meanings := meaningsByResult[result]
	switch {
	case call == Read:
		return meanings.read
	case call == Resolve && result == pb.Result_RESULT_UNAVAILABLE:
		return declined // the node cannot answer the question, which says nothing about the transfer
	case final:
		return meanings.finalTransfer
	default:
		return meanings.transfer
	}
}

// meanings is what one result means in the reply to a transfer, in such a reply with the field final, and in the reply
// to a read.
type meanings struct{ transfer, finalTransfer, read Meaning }

var (
	unclear   = Meaning{Unclear, outcome.Unknown}
	declined  = Meaning{Declined, outcome.Unavailable}
	moved     = Meaning{Moved, outcome.Unknown}
	committed = Meaning{Settled, outcome.Committed}
	noFunds   = Meaning{Settled, outcome.InsufficientFunds}
	invalid   = Meaning{Settled, outcome.Invalid}
)

// meaningsByResult has a row for every result. Its columns are: transfer, final transfer, read.
var meaningsByResult = [...]meanings{
	pb.Result_RESULT_UNSPECIFIED:        {unclear, unclear, unclear},
	pb.Result_RESULT_COMMITTED:          {committed, committed, Meaning{Settled, outcome.Value}},
	pb.Result_RESULT_INSUFFICIENT_FUNDS: {noFunds, noFunds, unclear},
	pb.Result_RESULT_ABORTED:            {Meaning{GaveUp, outcome.Aborted}, Meaning{Settled, outcome.Aborted}, unclear},
	pb.Result_RESULT_FAILED:             {Meaning{GaveUp, outcome.Failed}, Meaning{Settled, outcome.Failed}, declined},
	pb.Result_RESULT_UNAVAILABLE:        {declined, Meaning{Settled, outcome.Unavailable}, declined},
	pb.Result_RESULT_UNKNOWN:            {unclear, Meaning{Forgotten, outcome.Unknown}, unclear},
	pb.Result_RESULT_INVALID:            {invalid, invalid, invalid},
	pb.Result_RESULT_NOT_LEADER:         {declined, declined, declined},
	pb.Result_RESULT_WRONG_EPOCH:        {declined, declined, declined},
	pb.Result_RESULT_MOVED:              {moved, moved, moved},
}
