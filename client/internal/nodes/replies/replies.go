// Package replies says what the reply of a node means for its request, as bank.proto defines it. The session
// and the benchmark retry in their own ways, but both take the meaning from here.
package replies

import (
	"paxbank/client/outcome"
	pb "paxbank/proto/paxbank/v1"
)

// Call is what was asked, as a call or on a stream.
type Call uint8

// The calls.
const (
	Transfer Call = iota
	Read
	Resolve
)

// Kind is how much a reply says.
type Kind uint8

const (
	// Unclear: this attempt may take effect, or may have. So it is with every result that is not defined for the call.
	Unclear Kind = iota
	// Declined: this attempt has no effect, and another node or a later attempt may succeed.
	Declined
	// GaveUp: this attempt has no effect. That is the outcome of the request, unless another attempt is unclear.
	GaveUp
	// Settled: the outcome holds for all attempts.
	Settled
	// Forgotten: the bank cannot say whether it has executed the request, and never will.
	Forgotten
	// Moved: the item is in another cluster. A client that cannot follow it must take the attempt for unclear.
	Moved
)

// Meaning is what a reply says about its request.
type Meaning struct {
	Kind    Kind
	Outcome outcome.Outcome // of this attempt
}

// Ends reports whether there is no use in sending the request again.
func (m Meaning) Ends() bool { return m.Kind == Settled || m.Kind == GaveUp || m.Kind == Forgotten }

// Decides reports whether Outcome is that of the request. unclear says that another attempt may take effect.
func (m Meaning) Decides(unclear bool) bool { return m.Kind == Settled || m.Kind == GaveUp && !unclear }

// MayTakeEffect reports whether a reply that has not decided its request leaves this attempt open.
func (m Meaning) MayTakeEffect() bool { return m.Outcome == outcome.Unknown }

// row is what a result means for a transfer, without and with the field final, and for a read.
type row struct{ transfer, final, read Meaning }

var (
	unclear   = Meaning{Unclear, outcome.Unknown}
	declined  = Meaning{Declined, outcome.Unavailable}
	moved     = Meaning{Moved, outcome.Unknown}
	committed = Meaning{Settled, outcome.Committed}
	noFunds   = Meaning{Settled, outcome.InsufficientFunds}
	invalid   = Meaning{Settled, outcome.Invalid}
)

var rows = [...]row{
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

// Of returns the meaning of a reply with these values of the fields result and final.
func Of(call Call, result pb.Result, final bool) Meaning {
	switch {
	case uint(result) >= uint(len(rows)):
		return unclear
	case call == Read:
		return rows[result].read
	case call == Resolve && result == pb.Result_RESULT_UNAVAILABLE:
		return declined // it is about this call, and says nothing of the transfer
	case final:
		return rows[result].final
	}
	return rows[result].transfer
}
