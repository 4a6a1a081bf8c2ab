package judge

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// consoleCauses returns the causes of a set that was run with the submission's own console. Each group of
// items without a witness is explained by itself, and groups with the same explanation share a cause. What
// is unknown has no cause.
func (j *judgement) consoleCauses(open []int) (list []Cause) {
	groups := j.explainGroups()
	add := func(i int, x *explanation) {
		f := &j.findings[i]
		at := slices.IndexFunc(list, func(c Cause) bool { return c.Name == x.mistake.name })
		if at < 0 {
			at, list = len(list), append(list, j.consoleCause(f, x))
		}
		list[at].Checks, list[at].Items = append(list[at].Checks, i), merged(list[at].Items, f.items)
		if f.item != 0 {
			list[at].Items = merged(list[at].Items, []int64{f.item})
		}
	}
	failed := slices.DeleteFunc(slices.Clone(open), func(i int) bool { return !fails(j.findings[i]) })
	// A single balance is the best evidence, and that of the sender shows an overdraft best.
	slices.SortStableFunc(failed, func(a, b int) int { return cmp.Compare(j.findings[a].asEvidence(), j.findings[b].asEvidence()) })
	for _, i := range failed {
		f := &j.findings[i]
		item := f.item
		if len(f.items) > 0 {
			item = f.items[0]
		}
		switch m := j.shownBy(f); {
		case m != nil:
			add(i, &explanation{mistake: m})
		case groups[item] != nil:
			add(i, groups[item])
		case len(list) > 0: // a row, or the rest of a long list
			list[0].Checks = append(list[0].Checks, i)
		case f.row != nil:
			add(i, &explanation{mistake: expectedFile})
		default:
			add(i, &explanation{mistake: wrongPrinted})
		}
	}
	return atMost(list, MaxCauses)
}

// asEvidence ranks a finding of a console's set: the lower, the better it shows a mistake.
func (f *finding) asEvidence() int {
	switch {
	case f.kind == kindProcess:
		return 0
	case slices.ContainsFunc(f.balances, func(b NodeBalance) bool { return b.Got < 0 }):
		return 1
	case f.kind == kindNodeBalance && f.omitted == 0:
		return 2
	}
	return 3
}

// shownBy returns the mistake that a finding shows by itself, or nil.
func (j *judgement) shownBy(f *finding) *mistake {
	switch {
	case f.kind == kindProcess && killedAtLimit(j.set.Console.Exit):
		return overLimit
	case f.kind == kindProcess && j.set.Console.Crashed != "":
		return crashed
	case f.kind == kindProcess:
		return exits
	case f.kind == kindOverdraft:
		return overdraft
	case f.kind == kindTotal:
		return moneyCreated
	case f.kind == kindOutcome && f.wanted.outcome == outcome.Invalid:
		return invalidDone
	case f.kind == kindOutcome:
		return readRefused
	}
	return nil
}

// explainGroups returns, by item, the explanations of the groups without a witness.
func (j *judgement) explainGroups() map[int64]*explanation {
	byItem := map[int64]*explanation{}
	if j.printed == nil {
		return byItem
	}
	p, budget := j.printed, refuteSteps
	crossed := slices.ContainsFunc(p.best.steps, func(s witness.Step) bool { return s.Cross && s.Fate == witness.Committed })
	var all []*explanation
	for _, g := range p.best.refuted {
		r := &refutation{evidence: p.evidence, hypothesis: p.best.hypothesis, group: g, budget: &budget, crossedRightly: crossed}
		x := r.explain(p.best.reasons[g])
		if reason := p.best.reasons[g]; x.mistake == replicasPart && reason.kind == kindReplicasDiffer {
			x.disagreement = reason
		}
		all = append(all, x)
		for _, item := range g.Items() {
			byItem[item] = x
		}
	}
	// What one group leaves open, another may have shown.
	for _, x := range all {
		shown := slices.DeleteFunc(slices.Clone(x.fits), func(fit explanation) bool {
			return !slices.ContainsFunc(all, func(other *explanation) bool {
				return other != x && other.suspects == nil && (other.mistake == fit.mistake || other.mistake == fit.form)
			})
		})
		if narrowed := consensus(shown, nil); narrowed.mistake != nil {
			*x = *narrowed
		}
	}
	return byItem
}

// consoleCause describes an explanation by the first finding that follows from it.
func (j *judgement) consoleCause(f *finding, x *explanation) Cause {
	if x.disagreement != nil && !slices.Contains(x.disagreement.items, f.item) { // the replicas may agree on that item
		f = x.disagreement
	}
	out := Cause{Name: x.mistake.name, Title: x.mistake.title, Rule: x.mistake.rule, Nodes: f.nodes, Evidence: f.evidence()}
	if len(x.nodes) > 0 || f.kind == kindReplicasDiffer { // its nodes are only the minority
		out.Nodes = x.nodes
	}
	if x.mistake == noMajority && f.command != nil {
		out.Title = answeredWithoutMajority
	}
	if f.command != nil {
		out.Line, out.Command = f.command.Line, f.command.Text
	}
	if k := j.printed.transferOf(x, f.item); k >= 0 {
		c := &j.printed.commands[k]
		out.Line, out.Command = c.Line, c.Text
		if x.nodes == nil {
			out.Evidence = j.printed.quoting(k, f)
		}
	}
	if x.mistake == expectedFile {
		out.pointAtRow(f.row)
	}
	out.suspect(x.suspects)
	return out
}

// transferOf returns the position of a transfer that an explanation blames, if possible one of an item; or -1.
func (p *printed) transferOf(x *explanation, item int64) int {
	if len(x.transfers) == 0 {
		return -1
	}
	return x.transfers[max(0, slices.IndexFunc(x.transfers, func(i int) bool { return names(&p.commands[i], item) }))]
}

// quoting returns the evidence of a finding with what the program printed about a transfer, which says more
// than the line with the balance, and whether the server that was asked had been down.
func (p *printed) quoting(transfer int, f *finding) string {
	evidence := f.evidence()
	if k := slices.IndexFunc(p.Said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		evidence = clip(f.message.String()) + quoted(p.Said[k].Text).String()
	}
	owner, _ := p.top.Items.Cluster(p.commands[transfer].From)
	for _, n := range p.top.Clusters[owner].Nodes {
		if missed := p.Missed[n.ID]; missed > 0 && slices.Contains(p.set.Set.Contacts, n.ID) {
			evidence += fmt.Sprintf("; %s, which the client asks, was down in set %d", n.ID, missed)
		}
	}
	return evidence
}
