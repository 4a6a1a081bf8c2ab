package transcript

import (
	"cmp"
	"slices"
)

// ForProbe returns the description by which a confirmed proposal is probed: its patterns, and all commands that were
// replayed.
func (p *Proposal) ForProbe() *Console {
	d := *p.Console
	if p.replay != nil {
		d.Ask, d.ReadFrom = p.replay.of.Console.Ask, p.replay.of.Console.ReadFrom
	}
	return &d
}

// Probed returns a confirmed proposal with what a run of the probe adds to it. parts has what was printed for
// each set that came to an end.
func (p *Proposal) Probed(probe *Calibration, parts [][]Part) *Proposal {
	r := p.replay
	if r == nil || len(parts) == 0 {
		return p
	}
	if len(parts) > 1 {
		p = cmp.Or(r.confirm(func(d *Console, command int) ownState { return probe.ownState(d, r.answers(parts[1], command)) }), p)
		p = cmp.Or(p.with(probe.election(p.Console, parts)...), p)
	}
	p = cmp.Or(p.with(slices.Concat(p.readField(probe, parts[0]), p.outcomeField(probe, parts[0]))...), p)
	return p.withoutIdleReports()
}

// election returns `view` if a new-view message appears once the first node is down.
func (c *Calibration) election(d *Console, parts [][]Part) []Field {
	before := map[string]bool{}
	for _, line := range numbered(parts[0]) {
		before[viewLine(line)] = true
	}
	for _, line := range numbered(parts[1]) {
		if view := viewLine(line); view != "" && !before[view] && c.Sets[1].Live != nil {
			f := viewField(d.names(c.Topology), view)
			f.Sure, f.Why = true, "printed in a trial run when the first node was down"
			return []Field{f}
		}
	}
	return nil
}

// withoutIdleReports leaves out the commands for views if no pattern would read their answers.
func (p *Proposal) withoutIdleReports() *Proposal {
	if p.Console.ShowsViews() {
		return p
	}
	r, names := p.replay, p.Console.names(p.replay.calibration.Topology)
	lean := p.leaving("since it showed no new view and no speed", func(e entry) bool {
		k := slices.IndexFunc(r.of.script.ask, func(o entry) bool { return slices.Equal(o.lines, e.lines) })
		return e.purpose == showsReport && !hasReport(slices.DeleteFunc(r.answers(r.parts[0], k), func(p Part) bool { return !p.Asked }), names)
	})
	if lean == nil {
		return p
	}
	for i := range lean.Fields { // the fields that were written anew are as sure as before
		if at := slices.IndexFunc(p.Fields, func(f Field) bool { return f.Key() == lean.Fields[i].Key() }); at >= 0 {
			lean.Fields[i].Sure, lean.Fields[i].Why = p.Fields[at].Sure, p.Fields[at].Why
		}
	}
	return lean
}
