package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
)

// This file collects the explanations that fit the balances which a console has shown of a group of items.

const (
	// maxReferences bounds the choices of replicas that are taken as the right ones.
	maxReferences = 32
	// maxExecutions bounds the right executions that mistakes are added to.
	maxExecutions = 64
)

// executions returns the right ones that end with some balances, one for each choice of committed transfers.
func (r *refutedGroup) executions(final change) (list [][]witness.Step) {
	end := witness.Observation{After: r.Evidence.LastPhase(), Until: r.Evidence.LastPhase()}
	for _, item := range slices.Sorted(maps.Keys(final)) {
		end.Balances = append(end.Balances, witness.Balance{Item: item, Value: final[item]})
	}
	var search func(p *witness.Problem)
	search = func(p *witness.Problem) {
		verdict, steps := r.Probe(p)
		if verdict != witness.Found {
			r.GaveUp = r.GaveUp || verdict == witness.Exhausted
			return
		}
		list = append(list, steps)
		// Every other execution has a first transfer in which it differs from this one.
		for _, s := range steps {
			if s.Known != witness.Undecided {
				continue
			}
			if len(list) >= maxExecutions || *r.Budget < onconsole.RefutationSteps/2 {
				r.GaveUp = true
				return
			}
			search(onconsole.WithOutcome(p, s.ID, s.Fate != witness.Committed))
			p = onconsole.WithOutcome(p, s.ID, s.Fate == witness.Committed)
		}
	}
	search(&witness.Problem{Start: r.Group.Start, Transfers: r.Group.Transfers, Observations: []witness.Observation{end}})
	return list
}

// errorsOf returns by how much balances differ from the result of an execution.
func (r *refutedGroup) errorsOf(balances map[int64]int64, steps []witness.Step) map[int64]int64 {
	off, change := map[int64]int64{}, r.Evidence.Replay(steps)
	for item, balance := range balances {
		if by := balance - r.Evidence.StartBalance(item) - change[item]; by != 0 {
			off[item] = by
		}
	}
	return off
}

// mayFollow reports whether a step of a right execution can have gone wrong by a pattern.
func (r *refutedGroup) mayFollow(p *pattern, s *witness.Step) bool {
	switch {
	case p.Committed != (s.Fate == witness.Committed):
		return false
	case p.mistake == overdraft:
		return s.Fate == witness.NoMoney
	case p.mistake == dropped:
		return r.Evidence.AnswerTo[s.ID].Outcome != outcome.Committed
	case p.mistake == lost || p.mistake == doneAnyway: // the reason of the refutation says so, if there is an answer
		return false
	}
	return p.Committed || p.Whole() || s.Cross
}

// fitting returns all ways in which steps that follow one pattern turn the result of an execution into some balances.
func (r *refutedGroup) fitting(list []pattern, steps []witness.Step, balances change) (fits []explanation) {
	off := r.errorsOf(balances, steps)
	shown := func(item int64) bool { _, has := balances[item]; return has }
	for k := range list {
		p := &list[k]
		var transfers []witness.Transfer
		for i := range steps {
			if r.mayFollow(p, &steps[i]) {
				transfers = append(transfers, steps[i].Transfer)
			}
		}
		terms := slices.Concat(connected(termsOf(p, transfers, shown), off)...)
		choices, complete := lists.ChooseAll(changesOf(terms), maps.Clone(off), maxSteps, maxChoices)
		for _, chosen := range choices {
			fits = append(fits, explanation{mistake: p.mistake, transfers: trialOf(p, terms, chosen).calls})
		}
		if complete {
			continue
		}
		r.GaveUp = true
		if calls, explained := explainBy(p, transfers, off, shown); len(explained) == len(off) {
			fits = append(fits, explanation{mistake: p.mistake, transfers: calls})
		}
	}
	return slices.DeleteFunc(fits, func(x explanation) bool { return x.transfers == nil })
}

// clusterMistakes returns those that fit balances on which all current nodes agree.
func (r *refutedGroup) clusterMistakes(final change) (fits []explanation) {
	list := append([]pattern{
		{mistake: overdraft, Sender: -1, Receiver: 1},
		{mistake: dropped, Sender: 1, Receiver: -1, Committed: true},
	}, patterns...)
	for _, steps := range r.executions(nil) {
		fits = append(fits, r.fitting(list, steps, final)...)
	}
	return fits
}

// replicaMistakes returns those that fit replicas that differ. Any view of a cluster may be the right one.
func (r *refutedGroup) replicaMistakes(views [][]view) (fits []explanation) {
	at := make([]int, len(views))
	for range maxReferences {
		for _, steps := range r.executions(balancesOf(views, at)) {
			fits = append(fits, r.deviations(views, steps)...)
		}
		if !lists.NextCombination(at, views) {
			break
		}
	}
	return fits
}

// deviations returns the mistakes that explain every node that differs from an execution, with the transfers of the first.
func (r *refutedGroup) deviations(views [][]view, steps []witness.Step) (common []explanation) {
	var nodes []string
	var byNode [][]explanation
	for _, v := range slices.Concat(views...) {
		for _, node := range v.nodes {
			if len(r.errorsOf(v.balances, steps)) > 0 {
				nodes, byNode = append(nodes, node), append(byNode, r.nodeMistakes(node, v.balances, steps))
			}
		}
	}
	if nodes == nil {
		return nil
	}
	everyNodeHas := func(match func(explanation) bool) bool {
		return lists.All(byNode, func(own []explanation) bool { return slices.ContainsFunc(own, match) })
	}
	oneCluster := lists.All(nodes, func(id string) bool {
		return r.Evidence.Index.ClusterOfNode[id] == r.Evidence.Index.ClusterOfNode[nodes[0]]
	})
	for _, x := range byNode[0] {
		if !everyNodeHas(func(o explanation) bool { return o.form == x.form }) {
			x.form = nil
		}
		x.nodes = nodes
		if everyNodeHas(func(o explanation) bool { return o.mistake == x.mistake }) {
			common = append(common, x)
		}
	}
	// One cluster has one side of a transfer between clusters. The mistake that names the side says more.
	return slices.DeleteFunc(slices.Clone(common), func(x explanation) bool {
		sameTransfers := func(o explanation) bool { return o.mistake != x.mistake && slices.Equal(o.transfers, x.transfers) }
		return (x.mistake == twice || x.mistake == executedAlone) && oneCluster && slices.ContainsFunc(common, sameTransfers)
	})
}

// nodeMistakes returns those that explain why one node differs from an execution.
func (r *refutedGroup) nodeMistakes(node string, balances change, steps []witness.Step) []explanation {
	wasDown := func(transfer int) bool { return r.downFor(node, transfer) }
	if r.Evidence.Set.Console.Missed[node] > 0 || len(r.Evidence.Set.Console.Stale[node]) > len(r.Evidence.Set.Deviations[node]) {
		since := r.withoutEarlierLag(node, balances)
		missed := slices.DeleteFunc(r.fitting(nodePatterns[:1], steps, since), func(x explanation) bool { return !lists.All(x.transfers, wasDown) })
		if !maps.Equal(since, balances) && (len(missed) > 0 || len(r.errorsOf(since, steps)) == 0) {
			return append(r.fitting(nodePatterns, steps, balances), explanation{mistake: leftOut, form: noCatchUp})
		}
	}
	intra := slices.DeleteFunc(slices.Clone(steps), func(s witness.Step) bool { return s.Cross })
	crosses := func(transfer int) bool {
		return !slices.ContainsFunc(intra, func(s witness.Step) bool { return s.ID == transfer })
	}
	fits := r.fitting(nodePatterns, steps, balances)
	for i := range fits {
		switch x := &fits[i]; {
		case x.mistake != leftOut:
		case lists.All(x.transfers, wasDown):
			x.form = noCatchUp
		case lists.All(x.transfers, crosses) && len(r.errorsOf(balances, intra)) == 0 && !r.crossedRightly:
			x.form = skipsCrossShard
		}
	}
	return fits
}

// withoutEarlierLag adds to the balances of a node what it lacked at the start. It leaves out those where that is not known.
func (r *refutedGroup) withoutEarlierLag(node string, balances change) change {
	since := maps.Clone(balances)
	for item := range since {
		if span, lags := r.Evidence.Set.Console.Stale[node][item]; lags && span[0] == span[1] {
			since[item] += r.Evidence.StartBalance(item) - span[0]
		} else if r.Evidence.MayBeStale(node, item, since[item]) {
			delete(since, item)
		}
	}
	return since
}

// downFor reports whether a node was down when a transfer was sent.
func (r *refutedGroup) downFor(node string, transfer int) bool {
	down := !r.Evidence.Set.Set.StartsLive(node)
	for i := range r.Evidence.Set.Set.Commands {
		c := &r.Evidence.Set.Set.Commands[i]
		if c.Node == node && r.Evidence.Index.BatchOfCommand[i] < r.Evidence.BatchOf(transfer) && faults.Does(c.Kind, faults.Switches) {
			down = faults.Does(c.Kind, faults.Stops)
		}
	}
	return down
}
