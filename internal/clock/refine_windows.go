package clock

import (
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	kernel32       = windows.NewLazySystemDLL("kernel32.dll")
	counter        = kernel32.NewProc("QueryPerformanceCounter")
	ticksPerSecond = query(kernel32.NewProc("QueryPerformanceFrequency"))
	ticksAtOrigin  = query(counter)
)

func query(function *windows.LazyProc) (value int64) {
	_, _, _ = function.Call(uintptr(unsafe.Pointer(&value))) // neither can fail
	return value
}

// refine returns the time since origin by the performance counter. Go's clock moves in steps of 0.5 to 16 ms here.
func refine(time.Duration) time.Duration {
	ticks := query(counter) - ticksAtOrigin
	// In one step, the product would overflow after a quarter of an hour.
	seconds, rest := ticks/ticksPerSecond, ticks%ticksPerSecond
	return time.Duration(seconds)*time.Second + time.Duration(rest*int64(time.Second)/ticksPerSecond)
}
