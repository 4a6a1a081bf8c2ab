package support_test

import (
	"errors"
	"fmt"
	"testing"

	"paxbank/client/support/exit"
)

func TestOnlyTheStatusShowsAKill(t *testing.T) {
	for how, want := range map[string]bool{
		"signal: killed": true, "signal: terminated": true, "exit status 137": true, "exit status 143: Terminated": true,
		"signal: segmentation fault": false, "signal: aborted": false, "signal: file size limit exceeded": false,
		"exit status 1": false, "exit status 139": false, "exit status 1370": false, "": false,
		"killed: used more than 512 MiB of memory":    false,
		"exit status 1: the child got signal: killed": false,
		"exit status 2: panic: exit status 137":       false,
	} {
		if got := exit.IsKill(how); got != want {
			t.Errorf("%q: got %t", how, got)
		}
	}
}

type endedBy string

func (e endedBy) Error() string { return "it has ended" }
func (e endedBy) Exit() string  { return string(e) }

func TestAnErrorTellsItsExitByItsType(t *testing.T) {
	if got := exit.Of(fmt.Errorf("n1: %w", endedBy("signal: killed"))); got != "signal: killed" {
		t.Errorf("a wrapped exit: got %q", got)
	}
	if got := exit.Of(errors.New("signal: killed")); got != "" {
		t.Errorf("mere words: got %q", got)
	}
}
