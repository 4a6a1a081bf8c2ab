package causes

import "paxbank/client/internal/judge/result"

// A set that has failed may be tried again if a slow machine can be the reason. This file tells the code that decides
// this which causes a delay can explain. A cause is the report of one known mistake in a set.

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
