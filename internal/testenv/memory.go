package testenv

import (
	"os"
	"runtime/debug"
)

// MeasuresMemory gives a test binary, and the programs that it starts, the garbage collection that users have.
// The Makefile and CI set GOGC to save time, which raises every peak. Call it from init.
func MeasuresMemory() {
	os.Unsetenv("GOGC")
	debug.SetGCPercent(100)
}
