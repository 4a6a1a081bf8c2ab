package worker

import (
	"context"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/record"
)

// tryMajority is the worker's side of the attempt.
func (w *worker) tryMajority(ctx context.Context) *End {
	o := operator.OptionsFor(w.plan, w.console)
	o.Dir, o.Logs = harness.BankDirs(w.Scratch)
	o.Sandbox = w.Policy
	calibration, err := transcript.NewCalibration(w.plan.File, o.TestSet, o.Topology, false)
	if err != nil {
		return &End{Majority: record.NotShown(err.Error())}
	}
	e := &End{Majority: operator.TryMajority(ctx, o, calibration)}
	_ = w.keepLogs() // the result quotes its evidence
	return e
}
