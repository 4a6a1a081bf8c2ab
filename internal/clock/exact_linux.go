package clock

import (
	"syscall"
	"time"
)

// SleepExactly is for the last moment before a time that matters. The timers of an idle Go program are up to a
// millisecond late. It blocks a thread, and nothing interrupts it.
func SleepExactly(d time.Duration) {
	if isVirtual := time.Now().Before(origin); isVirtual {
		time.Sleep(d)
		return
	}
	end := time.Now().Add(d)
	for left := d; left > 0; left = time.Until(end) {
		_ = syscall.Nanosleep(new(syscall.NsecToTimespec(int64(left))), nil) // a signal may cut it short
	}
}
