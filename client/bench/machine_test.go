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

func TestAnOldBaselineOfRunningNodesIsKnownAsOne(t *testing.T) {
	for program, want := range map[string]bool{"running nodes (--attach)": true, "reference server": false, "./node (--node-cmd)": false} {
		s := Settings{Program: program}
		if s.derive(); s.Attached != want {
			t.Errorf("%s: attached is %t", program, s.Attached)
		}
	}
}
