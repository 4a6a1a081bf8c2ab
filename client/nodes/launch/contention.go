package launch

import (
	"cmp"
	"crypto/sha256"
	"runtime"
	"sync"
	"time"
)

// measuring keeps measurements from slowing down each other.
var measuring sync.Mutex

// Contention returns how many times longer than alone a computation takes, because other
// programs use the processors of this machine. It takes a fifth of a second.
func Contention() float64 {
	measuring.Lock()
	defer measuring.Unlock()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	block := make([]byte, 64<<10)
	start, before := time.Now(), threadTime()
	for time.Since(start) < 200*time.Millisecond {
		sha256.Sum256(block)
	}
	return slowdown(time.Since(start), threadTime()-before)
}

// timeSlice is the step in which Windows counts the processor time of a thread.
const timeSlice = time.Second / 64

// slowdown divides the time that has passed by the processor time. On a very busy machine, a thread may not be charged
// a single step.
func slowdown(passed, used time.Duration) float64 {
	return float64(passed) / float64(cmp.Or(used, timeSlice))
}
