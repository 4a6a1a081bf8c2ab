package launch

import (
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
	cpu := threadTime() - before
	if cpu <= 0 {
		return 1
	}
	return float64(time.Since(start)) / float64(cpu)
}
