package bench

import "testing"

func TestAStoredMachineIsComparedByWhatItNames(t *testing.T) {
	const now = "AMD EPYC, 2 processors, linux/amd64"
	for stored, want := range map[string]bool{
		now:                                     true,
		"linux/amd64, 2 CPUs, go1.27.5":         true,
		"linux/amd64, 12 CPUs, go1.27.5":        false,
		"darwin/arm64, 2 CPUs, go1.27.5":        false,
		"Intel Xeon, 2 processors, linux/amd64": false,
	} {
		if got := mayBeOneMachine(inPresentWords(stored), now); got != want {
			t.Errorf("%s: %v, want %v", stored, got, want)
		}
	}
}
