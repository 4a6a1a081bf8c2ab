package diagnosis

import "paxbank/client/judge/result"

// MerelyLate reports whether a cause only says that something did not come in time.
func MerelyLate(c *result.Cause) bool {
	return isOneOf(c, noAnswer, stateNotReported, notSettled, notStarted)
}
