package sitting

import (
	"context"

	"paxbank/client/console"
	"paxbank/client/transcript"
)

// Replay returns the proposal for the draft's recording that a replay confirms, or else the most likely one with its
// fault. It needs no person. The project must have been built.
func (s *Sitting) Replay(ctx context.Context, progress func(string)) (*transcript.Proposal, *transcript.Fault, error) {
	o, proposals := s.Session, s.proposals()
	o.Console, o.Progress = s.Draft.given(), progress
	calibration, err := transcript.NewCalibration(s.Plan.File, o.TestSet, o.Topology, s.Plan.KeepState)
	if err != nil {
		return proposals[0], nil, err
	}
	return console.Confirm(ctx, o, calibration, proposals)
}
