package reach

import (
	"time"

	"golang.org/x/sys/windows"
)

// firstTimeout bounds the wait for a machine. If a machine refuses the connection, Windows tries four more times, half
// a second apart, and reports the refusal only then. A shorter wait would take a node that is down for a lost network.
const firstTimeout = 4 * time.Second

var networkFaults = []error{windows.WSAETIMEDOUT, windows.WSAEHOSTUNREACH, windows.WSAENETUNREACH}
