package runner

import (
	"cmp"
	"path"
	"slices"
	"time"

	"google.golang.org/genproto/googleapis/rpc/code"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

const (
	// overdueCall is the time after which a call between two nodes counts as one without an answer.
	overdueCall = 2 * time.Second
	// maxFailedCalls is how many kinds of failed calls are kept.
	maxFailedCalls = 6
)

// stallFacts puts together what paxbank sees in a stall. It makes no call, so the facts are there at once, also after
// Ctrl-C. The stallWatcher's lock guards it.
type stallFacts struct {
	topology *topology.Topology
	// ids and clusterOf are those of nodeStates, which never change.
	ids       []string
	clusterOf map[string]int
	sampler   *statusSampler
	// links is nil if the nodes have no proxy.
	links *links.Links
	// printed tells what a node has printed during the set. It is nil if paxbank cannot read that.
	printed func(id string) launch.Printed
	// hasStacks reports whether an interrupt would show the stacks of the nodes.
	hasStacks func() bool

	// lastFault has, by cluster, the last fault command that has hit it, such as "F(n1) in line 3".
	lastFault map[int]string
}

// noteFault remembers a fault command. The calls that have failed before it say nothing about the bank after it.
func (f *stallFacts) noteFault(command string, clusters []int) {
	for _, cluster := range clusters {
		f.lastFault[cluster] = command
	}
	if f.links != nil && command != "" {
		f.links.ForgetCalls()
	}
}

// hasLeader reports whether a node of a cluster has lately said that it leads.
func (f *stallFacts) hasLeader(cluster int) bool {
	return slices.ContainsFunc(f.ids, func(id string) bool {
		return f.clusterOf[id] == cluster && isReadyLeader(f.sampler.latest(id).status)
	})
}

// headline returns the facts that say what the runner has waited for, for some time.
func (f *stallFacts) headline(waits waitSummary, age time.Duration) *record.Stall {
	first := waits.first
	facts := &record.Stall{For: record.Duration(age), Awaited: clipText(first.what)}
	for _, cluster := range first.owedBy {
		facts.After = cmp.Or(facts.After, f.lastFault[cluster])
	}

	if command := first.command; command != nil {
		facts.Command, facts.Line, facts.Column = command.Text, command.Line, command.Column
		facts.Others = waits.commands - 1
		facts.Said = clipText(first.delay.Said)
		if !first.wasAnswered {
			facts.Asked = first.delay.Silent
		}
	}
	return facts
}

// gather returns all facts of a stall that began at some time.
func (f *stallFacts) gather(waits waitSummary, situation situation, began, now time.Duration) *record.Stall {
	facts := f.headline(waits, now-began)
	for _, id := range f.ids {
		node := f.node(id, situation, now)

		// A node that hangs is worth knowing of in any cluster.
		if slices.Contains(waits.owing, f.clusterOf[id]) || node.Role == record.Silent {
			facts.Nodes = append(facts.Nodes, node)
		}
	}

	if f.links != nil {
		facts.Calls = sumUpCalls(f.links.FailedCalls(overdueCall), situation.running, f.sampler.clock.started.Add(began))
	}
	return facts
}

// node returns the facts of one node.
func (f *stallFacts) node(id string, situation situation, now time.Duration) record.StalledNode {
	node := record.StalledNode{ID: id}
	latest := f.sampler.latest(id)
	isSilent := latest.isOverdue(now) && (latest.status == nil || now-latest.asked >= stall.Noticed)

	switch {
	case slices.Contains(situation.crashed, id):
		node.Role = record.Crashed
	case !slices.Contains(situation.running, id):
		return record.StalledNode{ID: id, Role: record.Down}
	case isSilent:
		node.Role = record.Silent
	default:
		node = running.StateOf(id, latest.status, latest.err)
		node.Locked = latest.locked
	}

	if f.printed != nil {
		printed := f.printed(id)
		node.Exception, node.Printed = printed.Exception, printed.LastLines
	}
	return node
}

// sumUpCalls adds up the failed calls between running nodes by method and status, with the most telling first.
//
// Right banks have calls without an answer and calls that end with UNAVAILABLE, as when a peer is not connected yet. So
// these count only if they have gone on in the stall, which began at the given time.
func sumUpCalls(all []links.FailedCalls, live []string, began time.Time) (sums []record.FailedCalls) {
	isCommon := func(status string) bool { return status == "" || status == code.Code_UNAVAILABLE.String() }
	relevant := lists.Filtered(all, func(calls links.FailedCalls) bool {
		bothRun := slices.Contains(live, calls.From) && slices.Contains(live, calls.To)
		isOld := isCommon(calls.Status) && calls.Last.Before(began)
		return bothRun && !isOld
	})

	kindOf := func(calls links.FailedCalls) [2]string { return [2]string{calls.Method, calls.Status} }
	for _, group := range lists.GroupBy(relevant, kindOf) {
		sum := record.FailedCalls{Method: clipWord(path.Base(group[0].Method)), Status: group[0].Status}
		for _, calls := range group {
			sum.From, sum.To = lists.Including(sum.From, calls.From), lists.Including(sum.To, calls.To)
			sum.Count += calls.Count
			sum.Total += calls.Total
			sum.Message = cmp.Or(sum.Message, calls.Message)
		}
		slices.SortFunc(sum.To, func(a, b string) int { return slices.Index(live, a) - slices.Index(live, b) })
		sums = append(sums, sum)
	}

	// An error of the bank's own comes first, and then the calls that fail most often.
	weight := func(calls record.FailedCalls) float64 {
		share := float64(calls.Count) / float64(calls.Total)
		if isCommon(calls.Status) {
			return share
		}
		return 1 + share
	}
	slices.SortStableFunc(sums, func(a, b record.FailedCalls) int { return cmp.Compare(weight(b), weight(a)) })
	return lists.First(sums, maxFailedCalls)
}
