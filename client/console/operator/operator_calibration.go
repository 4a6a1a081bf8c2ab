package operator

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"paxbank/client/console/trust"
)

// This file calibrates a description in the course of a run. Package trust says when: before the first set, or after a
// start or a set that the description may have spoilt.

// calibrateWhileAsked returns the first action that is no calibration. after is the session of a set, or nil.
func (op *Operator) calibrateWhileAsked(ctx context.Context, action trust.Action, after *Session) trust.Action {
	for (action == trust.Calibrate || action == trust.CalibrateAlone) && ctx.Err() == nil {
		op.setting.Stop()
		done := op.aloneIf(ctx, action == trust.CalibrateAlone)
		seen, err := op.calibrate(ctx)
		done()
		if ctx.Err() != nil {
			break
		}

		if after != nil && after.ports.lacked(op.ports.get()) { // the calibration has shown a port that it needed
			op.known.Unready()
		}
		action = op.known.Calibrated(seen)
		op.tell(err)
	}
	return action
}

// calibrate tests the description, and keeps what that has found.
func (op *Operator) calibrate(ctx context.Context) (trust.Calibration, error) {
	op.setting.Step("testing the description")
	began, o := time.Now(), op.options()
	if o.Logs != "" {
		o.Logs = filepath.Join(o.Logs, "calibration")
	}

	c, err := op.setting.Calibration()
	memory := op.setting.Memory.of(o)
	op.trial = memory.Load()
	remembered := op.trial != nil
	if err == nil && !remembered {
		op.trial, err = Calibrate(ctx, o, c)
	}
	if err != nil {
		op.trial = nil
		return trust.Calibration{Result: trust.Impossible}, err
	}

	t := op.trial
	if t.Defect != nil {
		return trust.Calibration{Result: trust.Fails, HeldUp: op.setting.HeldUp(began)}, nil
	}
	if t.Derived != nil {
		derived := *t.Derived.Console
		derived.Deadline = op.Console.Deadline // the runs of a search differ in that
		op.Console = &derived
	}
	op.Console = op.Console.WithLinePatterns(t.LinePatterns)
	op.ports.worked(t.Listened)

	if op.setting.CrossShard && t.WarmUp == 0 && !remembered {
		op.setting.Step("testing when the bank is ready for cross-shard transfers")
		o.Console, o.Ports = op.Console, op.ports.get()
		if t.WarmUp, err = crossShardPause(ctx, o, c); err != nil {
			return trust.Calibration{Result: trust.Impossible}, err
		}
	}

	// Another run may need more than this one has tested.
	if testedAll := op.setting.CrossShard || len(o.Topology.Clusters) == 1; testedAll {
		memory.Store(t)
	}
	return trust.Calibration{Result: trust.Works, Pause: trust.Pause{For: t.WarmUp, BeforeClient: t.BeforeClient}, Patterns: t.Derived != nil}, nil
}

// tell gives the user the result of a calibration, unless that is to be repeated.
func (op *Operator) tell(err error) {
	switch op.known.Calibration() {
	case trust.NotTried:
		op.trial = nil
	case trust.Impossible:
		op.setting.Notice(fmt.Sprintf("the description of the console was not calibrated: %v", err))
	case trust.Works:
		for _, note := range op.trial.Notes() {
			op.setting.Notice(note)
		}
	}
}
