//go:build unix

package cli

import (
	"os"
	"os/signal"
	"syscall"
	"testing"
)

func TestAHangupStaysIgnoredUnderNohup(t *testing.T) {
	signal.Ignore(syscall.SIGHUP)
	signals := make(chan os.Signal, 1)
	notifyOfInterrupts(signals)
	ignored := signal.Ignored(syscall.SIGHUP)
	signal.Notify(signals, syscall.SIGHUP) // which ends the ignoring for the other tests
	signal.Stop(signals)
	if !ignored {
		t.Error("a hangup would interrupt the grading")
	}
}
