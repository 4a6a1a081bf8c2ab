package causes

import "paxbank/client/internal/judge/result"

// This file tells the rule for tries which causes a delay can explain.

// FromTimeouts reports whether a right bank can seem to have a cause, when it gets so little of the processors that its
// timeouts expire.
func FromTimeouts(c *result.Cause) bool {
	return isOneOf(c, abortedWithoutReason, leftOutWithoutReason, unavailableWithMajority, readRefused, fewCommitted,
		nothingExecuted, tooSlow, lateLeader)
}

// MerelyLate reports whether a cause only says that something did not come in time.
func MerelyLate(c *result.Cause) bool {
	return isOneOf(c, noAnswer, stateNotReported, notSettled, notStarted)
}

// LacksCall reports whether a cause is a required call that the nodes do not implement.
func LacksCall(c *result.Cause) bool { return isOneOf(c, notImplemented) }
