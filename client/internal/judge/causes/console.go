package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// consoleCauses returns the causes of a set that was run with the submission's own console. Each group of
// items without a witness is explained by itself, and groups with the same explanation share a cause. What
// is unknown has no cause.
func (j inquiry) consoleCauses(open []int) (list []result.Cause) {
	groups := j.explainGroups()
	add := func(i int, x *explanation) {
		f := &j.Findings[i]
		at := slices.IndexFunc(list, func(c result.Cause) bool { return c.Name == x.mistake.Name })
		if at < 0 {
			at, list = len(list), append(list, j.consoleCause(f, x))
		}
		list[at].Checks, list[at].Items = append(list[at].Checks, i), lists.Merged(list[at].Items, f.Items)
		if f.Item != 0 {
			list[at].Items = lists.Merged(list[at].Items, []int64{f.Item})
		}
	}
	failed := slices.DeleteFunc(slices.Clone(open), func(i int) bool { return !finding.Fails(j.Findings[i]) })
	// A single balance is the best evidence, and that of the sender shows an overdraft best. Among equals, the
	// clearest statement decides.
	slices.SortStableFunc(failed, func(a, b int) int {
		x, y := &j.Findings[a], &j.Findings[b]
		return cmp.Or(asEvidence(x)-asEvidence(y), rankOf(j.Statements, x.Item)-rankOf(j.Statements, y.Item))
	})
	for _, i := range failed {
		f := &j.Findings[i]
		item := f.Item
		if len(f.Items) > 0 {
			item = f.Items[0]
		}
		switch m := j.shownBy(f); {
		case m != nil:
			add(i, &explanation{mistake: m})
		case groups[item] != nil:
			add(i, groups[item])
		case len(list) > 0: // a row, or the rest of a long list
			list[0].Checks = append(list[0].Checks, i)
		case f.Row != nil:
			add(i, &explanation{mistake: expectedFile})
		default:
			add(i, &explanation{mistake: wrongPrinted})
		}
	}
	return atMost(list, MaxCauses)
}

// asEvidence ranks a finding of a console's set: the lower, the better it shows a mistake.
func asEvidence(f *finding.Finding) int {
	switch {
	case f.Kind == onboth.KindProcess:
		return 0
	case slices.ContainsFunc(f.Balances, func(b result.NodeBalance) bool { return b.Got < 0 }):
		return 1
	case f.Kind == onboth.KindPredictedBalance && f.Omitted == 0:
		return 2
	}
	return 3
}

// shownBy returns the mistake that a finding shows by itself, or nil.
func (j inquiry) shownBy(f *finding.Finding) *mistake {
	switch {
	case f.Kind == onboth.KindProcess && indexed.KilledAtLimit(j.Set.Console.Exit):
		return overLimit
	case f.Kind == onboth.KindProcess && j.Set.Console.Crashed != "":
		return crashed
	case f.Kind == onboth.KindProcess:
		return exits
	case f.Kind == onboth.KindOverdraft:
		return overdraft
	case f.Kind == onboth.KindTotal:
		return moneyCreated
	case f.Kind == onboth.KindOutcome && f.Wanted.Outcome == outcome.Invalid:
		return invalidDone
	case f.Kind == onboth.KindOutcome:
		return readRefused
	}
	return nil
}

// refutedGroup is a group of items without a witness, whose mistake is looked for.
type refutedGroup struct {
	*onconsole.Refutation
	// crossedRightly: in another group, all nodes have applied a transfer between clusters.
	crossedRightly bool
}

// explainGroups returns, by item, the explanations of the groups without a witness.
func (j inquiry) explainGroups() map[int64]*explanation {
	byItem := map[int64]*explanation{}
	if j.Console == nil {
		return byItem
	}
	p, budget := j.Console, onconsole.RefutationSteps
	crossed := slices.ContainsFunc(p.Best.Steps, func(s witness.Step) bool { return s.Cross && s.Fate == witness.Committed })
	var all []*explanation
	for _, g := range p.Best.Refuted {
		r := &refutedGroup{Refutation: p.RefutationOf(g, &budget), crossedRightly: crossed}
		x := r.explain(p.Best.Reasons[g])
		if reason := p.Best.Reasons[g]; x.mistake == replicasPart && reason.Kind.Reason == onboth.ReplicasDiffer {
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
func (j inquiry) consoleCause(f *finding.Finding, x *explanation) result.Cause {
	if x.disagreement != nil && !slices.Contains(x.disagreement.Items, f.Item) { // the replicas may agree on that item
		f = x.disagreement
	}
	out := result.Cause{Name: x.mistake.Name, Title: x.mistake.Title, Rule: x.mistake.Rule, Nodes: f.Nodes, Evidence: f.ShortText()}
	if len(x.nodes) > 0 || f.Kind.Reason == onboth.ReplicasDiffer { // its nodes are only the minority
		out.Nodes = x.nodes
	}
	if x.mistake == noMajority && f.Command != nil {
		out.Title = answeredWithoutMajority
	}
	if f.Command != nil {
		out.Line, out.Command = f.Command.Line, f.Command.Text
	}
	if k := blamedTransfer(j.Console, x, f.Item); k >= 0 {
		c := &j.Console.Commands[k]
		out.Line, out.Command = c.Line, c.Text
		if x.nodes == nil {
			out.Evidence = quoting(j.Console, k, f)
		}
	}
	out.Evidence = strings.TrimPrefix(out.Evidence, out.Command+" is ") // the command stands before the evidence
	if x.mistake == expectedFile {
		pointAtRow(&out, f, j.Findings)
	}
	addSuspects(&out, x.suspects)
	return out
}

// blamedTransfer returns the position of a transfer that an explanation blames, if possible one of an item; or -1.
func blamedTransfer(p *onconsole.Evidence, x *explanation, item int64) int {
	if len(x.transfers) == 0 {
		return -1
	}
	return x.transfers[max(0, slices.IndexFunc(x.transfers, func(i int) bool { return indexed.NamesItem(&p.Commands[i], item) }))]
}

// quoting returns the evidence of a finding with what the program printed about a transfer, which says more
// than the line with the balance, and whether the server that was asked had been down.
func quoting(p *onconsole.Evidence, transfer int, f *finding.Finding) string {
	evidence := f.ShortText()
	if k := slices.IndexFunc(p.Set.Console.Said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		evidence = sentence.Clip(f.Message.String()) + finding.Quoted(p.Set.Console.Said[k].Text).String()
	}
	owner, _ := p.Index.Topology.Items.Cluster(p.Commands[transfer].From)
	for _, n := range p.Index.Topology.Clusters[owner].Nodes {
		if missed := p.Set.Console.Missed[n.ID]; missed > 0 && slices.Contains(p.Set.Set.Contacts, n.ID) {
			evidence += fmt.Sprintf("; %s, which the client asks, was down in set %d", n.ID, missed)
		}
	}
	return evidence
}
