// Package outcome defines the outcomes of a command and the violations of the protocol
// that a node can commit when it answers. All packages that send, predict or check
// commands share these types, so outcomes are never converted. The package imports no
// other package of the client.
package outcome

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
)

// Outcome of a command. Users see these words in reports and write them in expected
// files.
type Outcome string

// The outcomes. docs/reference/protocol.md defines them.
const (
	Committed         Outcome = "committed"
	InsufficientFunds Outcome = "insufficient_funds"
	Aborted           Outcome = "aborted"
	Unavailable       Outcome = "unavailable"
	Failed            Outcome = "failed" // did not happen, without a reason
	Unknown           Outcome = "unknown"
	Invalid           Outcome = "invalid"
	Value             Outcome = "value" // a read that returned its balance
)

// All lists every outcome in the order of tables.
var All = [...]Outcome{Committed, Value, InsufficientFunds, Aborted, Unavailable, Failed, Invalid, Unknown}

// Definite reports whether the outcome is known.
func (o Outcome) Definite() bool { return o != Unknown && o != "" }

// WithoutEffect reports whether a transfer with this outcome certainly changed nothing,
// although it was valid: the outcomes that Failed stands for, and Failed itself.
func (o Outcome) WithoutEffect() bool {
	return o == InsufficientFunds || o.Refused()
}

// Refused reports whether a command had no effect, for a reason that another send need not meet.
func (o Outcome) Refused() bool { return o == Unavailable || o.GivenUp() }

// GivenUp reports whether the bank has ended a transfer without effect, and has named neither money nor a majority as the reason.
func (o Outcome) GivenUp() bool { return o == Aborted || o == Failed }

// Succeeded reports whether a transfer has committed, or a read has got its balance.
func (o Outcome) Succeeded() bool { return o == Committed || o == Value }

// Reply is the final answer of the bank to one command, after all retries.
type Reply struct {
	Outcome  Outcome
	Value    int64  // the balance that a read returned, with outcome Value
	Attempts int    // how often the command was sent
	Node     string // the node that answered last; empty if none did
	Message  string // the reason, for messages
	Reason   Reason // the reason, for programs
	// Unanswered names the nodes whose answer was outstanding at the deadline: "n4 for 2.0 s".
	Unanswered string
}

// NotOffered reports whether a node has said that it lacks the call, and no other attempt has committed.
func (r *Reply) NotOffered() bool { return r.Reason == NotImplemented && r.Outcome != Committed }

// Reason says why a command or a wait did not succeed, so that no program has to read messages. It is
// empty for reasons that nothing depends on.
type Reason string

// The reasons.
const (
	NotImplemented   Reason = "not_implemented"   // a node lacks the call
	NoStatus         Reason = "no_status"         // a node did not even answer Status in time
	OpenTransactions Reason = "open_transactions" // two-phase commit did not finish
	NoDecision       Reason = "no_decision"       // a coordinator did not abort a transfer that cannot commit
	LinksBypassed    Reason = "links_bypassed"    // no node uses the addresses that it was given
	Withheld         Reason = "withheld"          // paxbank has not sent the command, since that was pointless
)

// Violation is an answer or behaviour of a node that docs/reference/protocol.md forbids in every
// state of the bank. Late answers and errors are allowed.
type Violation struct {
	Node  string `json:"node"`
	Call  string `json:"call"`
	Field string `json:"field"`
	Got   string `json:"got"`   // the first time it occurred
	Rule  string `json:"rule"`  // what the protocol requires of Field
	Count int    `json:"count"` // how often
	// Client and Timestamp identify the request that first caused it. They are zero for
	// reads, and if the answer does not refer to a request that was sent.
	Client    ClientID `json:"client,omitzero"`
	Timestamp uint64   `json:"timestamp,omitzero"`
}

// RuleDisconnected is the Rule of a Violation by a failed node that still serves clients.
const RuleDisconnected = "a disconnected node refuses all calls of Bank"

// RuleReset is the Rule of a Violation by a node that a reset does not return to the initial balances.
const RuleReset = "Reset gives every item its initial balance, on every node"

// IsOfReset reports whether the violation was found at the reset after its set.
func (v Violation) IsOfReset() bool { return v.Rule == RuleReset }

// ClientID identifies a client of the bank, and together with a timestamp a request. It is
// written as 16 hexadecimal digits, since most programs read JSON numbers as floating
// point and would lose digits.
type ClientID uint64

// MarshalText writes 16 digits.
func (c ClientID) MarshalText() ([]byte, error) {
	return hex.AppendEncode(nil, binary.BigEndian.AppendUint64(nil, uint64(c))), nil
}

// UnmarshalText reads what MarshalText writes.
func (c *ClientID) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 16, 64)
	if err != nil {
		return fmt.Errorf("%q is not a hexadecimal number", text)
	}
	*c = ClientID(n)
	return nil
}
