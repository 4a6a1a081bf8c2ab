package bench

import (
	"context"
	"errors"
	"time"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/running"
	"paxbank/client/report"
)

// The context of a benchmark ends when the user interrupts it, and when a launch.Watch finds a crash or a full disk.

// crashGrace is how long a node may take from closing its connections to the end of its process.
const crashGrace = time.Second

// crashOf returns the crash that has ended ctx, or nil.
func crashOf(ctx context.Context) *launch.CrashError {
	crash, _ := errors.AsType[*launch.CrashError](context.Cause(ctx))
	return crash
}

// whyEnded returns the exit code for a context that has ended. The error is nil after an interrupt.
func whyEnded(ctx context.Context) (exitCode int, err error) {
	if crash := crashOf(ctx); crash != nil {
		return exitFail, crash
	}
	if full, ok := errors.AsType[*launch.FullDiskError](context.Cause(ctx)); ok {
		return exitInternal, full
	}
	return exitInterrupted, nil
}

// awaitCause gives the watch the time to explain why the bank has not answered. If it can, ctx has ended afterwards.
func (s *setup) awaitCause(ctx context.Context) {
	if s.nodes.Processes != nil {
		s.env.watch.CheckDisk()
		readiness.Pause(ctx, crashGrace)
	}
}

// crashedRun stands for the run, or the search before it, in which a node has ended.
func crashedRun(crash *launch.CrashError) *Run {
	return &Run{
		Verdict: Fail, Crashed: map[string]string{crash.Node: crash.Reason}, Problems: []string{crash.Error()},
		Crash:        report.CrashText(running.CrashOf(crash.Exit)),
		CountsByKind: map[string]Counts{}, record: newRecorder(0),
	}
}
