package main

import (
	"testing"

	"paxbank/internal/testenv"
)

// CI switches cgo off, and would otherwise lose the race detector without failing.
func TestRaceDetectorIsUsedAlthoughCgoIsOff(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Long(t)
	testenv.Need(t, "gcc")
	t.Setenv("CGO_ENABLED", "0")
	if !hasRaceDetector() {
		t.Error("the race detector is not used")
	}
}
