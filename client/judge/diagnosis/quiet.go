package diagnosis

import (
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onnodes"
)

// A killed node may come back with older balances, unless the bank uses the optional field quiet of Status. So a set may
// begin to fail when a student does no more than fill in that field.

// nameBrokenQuiet rewords the first cause of a set that would not have failed without the promise of quiet.
func (d *Diagnosis) nameBrokenQuiet(j *examine.Judgement) {
	hasPromised := j.Set.Fault == setting.Kill && j.Set.IdleReported && j.Set.Console == nil
	if !hasPromised || len(d.Causes) == 0 || !slices.ContainsFunc(j.Findings, finding.Fails) {
		return
	}
	const noSearchForSerialOrder = 0
	unpromised := *j.Set
	unpromised.IdleReported = false
	failsAnyway := slices.ContainsFunc(examine.Set(&unpromised, j.Rows, noSearchForSerialOrder).Findings, finding.Fails)
	failsSearch := slices.ContainsFunc(j.Findings, func(f finding.Finding) bool { return f.Kind == onnodes.KindSerialisable && finding.Fails(f) })
	if failsAnyway || failsSearch {
		return
	}

	d.Causes[0].Title = "a killed node comes back with older balances, although it had reported quiet"
	d.Causes[0].Rule = "quiet in Status promises that the node's disk has its commit index; without quiet, older balances are allowed"
	if len(d.Statements) > 0 {
		d.Statements[0].Notes = slices.Insert(d.Statements[0].Notes, 0, d.Causes[0].Rule)
	}
}
