package causes

import (
	"slices"

	"paxbank/client/internal/judge/result"
)

// This file tells the rule for tries which causes a delay can explain.

// slowness are the mistakes that a right bank seems to make when it gets too little of the
// processors: its timeouts expire.
var slowness = []*mistake{noReason, dropped, unavailable, readRefused, fewCommitted, nothing, tooSlow, lateLeader}

// FromTimeouts reports whether a right bank seems to have a cause when its timeouts expire.
func FromTimeouts(c *result.Cause) bool { return isOneOf(c, slowness...) }

// MerelyLate reports whether a cause only says that something did not come in time.
func MerelyLate(c *result.Cause) bool { return isOneOf(c, silent, noState, notSettled, notStarted) }

// LacksCall reports whether a cause is a required call that the nodes do not implement.
func LacksCall(c *result.Cause) bool { return isOneOf(c, noCall) }

func isOneOf(c *result.Cause, list ...*mistake) bool {
	return slices.ContainsFunc(list, func(m *mistake) bool { return m.Name == c.Name })
}
