package statement

import (
	"math"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file has the requests of a set, and says when a balance must include a transfer. Say a debit commits at 5 ms.
// A read that is sent later must include it. A read that is under way at 5 ms may include it or not.

const (
	// atEnd is the time of whatever was seen after the last command.
	atEnd = time.Duration(math.MaxInt64 - 1)
	// beforeEnd is later than every command, and earlier than the final balances. afterEnd is later than these too.
	beforeEnd = atEnd - 1
	afterEnd  = atEnd + 1
	// notInSet is the position of a request that is no command of the set, such as a transfer of an earlier set or a
	// read after the last command.
	notInSet = -1
)

// How often a correct bank applies a transfer. These are numbers, because they are multiplied by amounts.
const (
	never = 0
	once  = 1
)

// cannotCommit is the reason why a transfer without a majority or without money counts as not applied.
const cannotCommit = "a right bank does not commit it"

// request is a transfer, a read or a move, with its answer.
type request struct {
	onConsole bool // its answer was read from what a console has printed

	command *testset.Command
	call    *record.Call
	// position is the index in the set's commands, or notInSet.
	position   int
	start, end time.Duration
	resent     bool // it was sent again after its answer

	// timesToApply is how often a transfer should have been applied: never or once. If it is undecided, either is
	// right.
	timesToApply int64
	undecided    bool
	// inferred says why timesToApply has its value, if the answer is not the reason: "item 3 shows that it was
	// applied".
	inferred string
}

// inSet reports whether the request is one of the commands of the set.
func (r *request) inSet() bool { return r.position >= 0 }

// decide settles how often a transfer should have been applied, for a reason other than its answer.
func (r *request) decide(rightTimes int64, reason string) {
	r.timesToApply = rightTimes
	r.undecided = false
	r.inferred = reason
}

// transferSide is one side of a transfer: the debit of its sender, or the credit of its receiver.
type transferSide struct {
	transfer *request
	change   int64 // negative for a debit
	// mayWait means that this side may rightly be prepared and not decided at the end of the set.
	mayWait bool
}

// rightChange returns by how much a correct bank changes the balance: 0 if the transfer has failed.
func (side transferSide) rightChange() int64 { return side.transfer.timesToApply * side.change }

// optional reports whether a balance is right both with and without this side, even at the end of the set.
func (side transferSide) optional() bool { return side.transfer.undecided || side.mayWait }

// mayCount reports whether a right balance can ever include this side.
func (side transferSide) mayCount() bool {
	return side.transfer.timesToApply == once || side.optional()
}

// dueAt returns the time after which a balance must include this side of a committed transfer.
func (side transferSide) dueAt() time.Duration {
	switch {
	case side.optional(): // no balance has to include it
		return afterEnd
	case side.transfer.call.Outcome == outcome.Unknown: // its outcome was inferred, so only final balances must have it
		return beforeEnd
	}
	return side.transfer.end
}
