package worker

import (
	"context"

	"paxbank/client/console"
	"paxbank/client/harness"
	"paxbank/client/transcript"
)

// tryMajority is the worker's side of the try.
func (w *worker) tryMajority(ctx context.Context) *End {
	o := harness.ConsoleOptions(w.plan, w.console, w.Scratch)
	o.Sandbox = w.Policy
	calibration, err := transcript.NewCalibration(w.plan.File, o.TestSet, o.Topology, false)
	if err != nil {
		return &End{Majority: console.NotShown(err.Error())}
	}
	e := &End{Majority: console.TryMajority(ctx, o, calibration)}
	_ = w.keepLogs() // the result quotes its evidence
	return e
}
