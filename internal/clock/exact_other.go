//go:build !linux

package clock

import "time"

// SleepExactly is time.Sleep. Only on Linux are Go's timers rounded to milliseconds.
func SleepExactly(d time.Duration) { time.Sleep(d) }
