package rpc

import (
	"time"

	"golang.org/x/sys/windows"
)

// firstTimeout is how long the first attempt to connect waits for an answer. If a machine refuses the connection,
// Windows tries four more times, half a second apart, and reports the refusal only then. With a shorter wait, a node
// that is down would look like a broken network.
const firstTimeout = 4 * time.Second

// networkFaults are the errors by which the system says that a machine cannot be reached.
var networkFaults = []error{windows.WSAETIMEDOUT, windows.WSAEHOSTUNREACH, windows.WSAENETUNREACH}
