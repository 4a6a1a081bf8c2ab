package indexed

import (
	"cmp"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file replays the fault commands of a test set, to say which nodes were live when. Time is counted in calls,
// which are the requests sent to the bank, and in batches. A batch is the calls between two fault commands, or other
// commands that send no request. F(n3) fails the node n3, and R(n3) recovers it:
//
//	         start   (1, 2, 5)   F(n3)   (2, 3, 1)   (3, 4, 1)   R(n3)
//	batch    0       1                   2           2                   3
//	n3 live  yes     yes                 no          no                  yes
//
// Here n3 has the Absence{From: 1, To: 3}.

// Timeline says which nodes were live when. Batch 0 is the start of the set.
type Timeline struct {
	Quorum   [][]bool                // by batch and cluster: the cluster has a connected majority
	Live     []map[string]bool       // by batch and node: the node is live, and not cut off from its majority
	CutOff   []map[string]bool       // by batch and node: the node is cut off from its majority, but clients reach it
	Applied  map[string]AppliedRange // by node: how much it may have applied at the end of the set
	Absences map[string][]Absence    // by node
}

// AppliedRange says how many of the first calls of the set a node may have applied.
type AppliedRange struct {
	AtLeast, AtMost int
	// MayHaveOldState is true if the node may also still have the state of an earlier set.
	MayHaveOldState bool
}

// Absence is a time in which a node was down or cut off, and after which it came back. From is the number of calls that
// were made before the absence began, and To the number before it ended.
type Absence struct{ From, To int }

// FailedBy reports whether a node was down or cut off in some batch up to and including this one.
func (t *Timeline) FailedBy(node string, batch int) bool {
	return slices.ContainsFunc(t.Live[:batch+1], func(live map[string]bool) bool { return !live[node] })
}

// ChangedAfter reports whether one of the nodes failed or recovered after a batch.
func (t *Timeline) ChangedAfter(nodes []topology.Node, batch int) bool {
	for later := batch + 1; later < len(t.Live); later++ {
		for _, node := range nodes {
			if t.Live[later-1][node.ID] != t.Live[later][node.ID] {
				return true
			}
		}
	}
	return false
}

// Timeline replays the fault commands of the set as they were executed. For each batch of commands between two faults,
// it returns which clusters had a majority, and which nodes were live or cut off.
func (index *Index) Timeline() *Timeline {
	if index.Set.Midflight != nil {
		return index.midflightTimeline()
	}

	builder := newTimelineBuilder(index.Set)
	builder.endBatch() // batch 0

	events := index.Set.Executed()
	for i := range index.Commands {
		command := &index.Commands[i]
		if endsBatch := command.Marker(); !endsBatch {
			builder.calls++
			continue
		}

		builder.endBatch()
		executed := cmp.Or(events[i], &record.Event{})
		builder.applyFault(command, executed.Nodes)
	}

	builder.endBatch()
	return builder.timeline
}

// midflightTimeline returns the live nodes and the majorities, by batch, for a set that injects faults while requests
// are under way. Such faults do not happen between two calls, so every batch gets the state of the end of the set.
func (index *Index) midflightTimeline() *Timeline {
	quorum := make([]bool, len(index.Topology.Clusters))
	live := map[string]bool{}
	applied := map[string]AppliedRange{}
	calls := len(index.Set.Calls)
	for node, cluster := range index.ClusterOfNode {
		quorum[cluster] = slices.Contains(index.Set.QuorumAtEnd, index.ClusterID(cluster))
		live[node] = index.LiveAndConnected(node)
		mayLag := !quorum[cluster] || !live[node]
		applied[node] = AppliedRange{AtLeast: calls, AtMost: calls, MayHaveOldState: mayLag}
	}

	// Each command ends at most one batch. Besides, there are batch 0 and the batch after the last command.
	maxBatches := len(index.Commands) + 2
	return &Timeline{
		Quorum:  slices.Repeat([][]bool{quorum}, maxBatches),
		Live:    slices.Repeat([]map[string]bool{live}, maxBatches),
		Applied: applied,
	}
}

// timelineBuilder fills a timeline batch by batch.
type timelineBuilder struct {
	set      *record.Set
	state    *faults.State // which nodes are live and which links are cut now
	timeline *Timeline

	// All these are numbers of calls since the start of the set.
	calls      int            // now
	batchStart int            // when the present batch began
	failedAt   map[string]int // when a node last failed
	cutOffAt   map[string]int // when a live node was cut off, if it still is
}

func newTimelineBuilder(set *record.Set) *timelineBuilder {
	timeline := &Timeline{Applied: map[string]AppliedRange{}, Absences: map[string][]Absence{}}
	balancesAreKept := set.StartBalances != nil
	for _, node := range set.Topology.Nodes() {
		timeline.Applied[node.ID] = AppliedRange{MayHaveOldState: balancesAreKept}
	}

	return &timelineBuilder{
		set: set, state: faults.AtStart(&set.Set), timeline: timeline,
		failedAt: map[string]int{}, cutOffAt: map[string]int{},
	}
}

// applyFault notes which nodes a fault command has stopped or started. targets are the nodes that the runner chose.
func (b *timelineBuilder) applyFault(command *testset.Command, targets []string) {
	// Unless the nodes report when they are idle, nothing shows that their writes were on disk before a kill.
	diskMayLag := b.set.Fault == setting.Kill && !b.set.IdleReported

	for _, node := range b.state.Apply(command, targets) {
		if hasRecovered := b.state.Live(node); hasRecovered {
			b.timeline.Absences[node] = append(b.timeline.Absences[node], Absence{b.failedAt[node], b.calls})
			continue
		}

		b.failedAt[node] = b.calls
		if diskMayLag { // a killed node may lose what it had applied
			applied := b.timeline.Applied[node]
			applied.AtLeast = 0
			b.timeline.Applied[node] = applied
		}
	}
}

// endBatch closes a batch of calls. It appends to the timeline which clusters have a majority and which nodes are live
// or cut off, and notes how many calls each live node must or may have applied.
func (b *timelineBuilder) endBatch() {
	clusters := b.set.Topology.Clusters
	quorum := make([]bool, len(clusters))
	live := map[string]bool{}
	cutOff := map[string]bool{}

	for c := range clusters {
		view := b.state.View(&clusters[c])
		quorum[c] = len(view.Hubs) > 0 // a hub has working links to enough nodes for a majority, so it can lead

		for i, node := range topology.IDs(clusters[c].Nodes) {
			switch {
			case !b.state.Live(node):
				// If the set's faults are partitions, F only cuts the node's links to other nodes, and clients still
				// reach it.
				_, hasFailed := b.failedAt[node]
				live[node] = false
				cutOff[node] = hasFailed && b.set.Fault == setting.Partition
			case !quorum[c]:
				live[node] = true
				b.noteMayHaveAdvanced(node) // nothing should change without a majority, but it may
			case view.Roles[i] == faults.Member: // it is linked both ways with every hub, so any leader reaches it
				live[node] = true
				b.noteCaughtUp(node)
			default: // the node runs, but not every leader can reach it
				live[node] = false
				cutOff[node] = !slices.Contains(view.Hubs, i)
				b.noteCutOff(node)
				if hasPathToHub := view.Roles[i] == faults.Near; hasPathToHub {
					b.noteMayHaveAdvanced(node) // it may learn of commits over that path
				}
			}
		}
	}

	b.timeline.Quorum = append(b.timeline.Quorum, quorum)
	b.timeline.Live = append(b.timeline.Live, live)
	b.timeline.CutOff = append(b.timeline.CutOff, cutOff)
	b.batchStart = b.calls
}

// noteCaughtUp notes that a node has applied all calls so far. If the node was cut off, its absence has ended.
func (b *timelineBuilder) noteCaughtUp(node string) {
	b.timeline.Applied[node] = AppliedRange{AtLeast: b.calls, AtMost: b.calls}

	if since, wasCutOff := b.cutOffAt[node]; wasCutOff {
		b.timeline.Absences[node] = append(b.timeline.Absences[node], Absence{since, b.batchStart})
		delete(b.cutOffAt, node)
	}
}

// noteCutOff notes that a live node was outside the majority in this batch.
func (b *timelineBuilder) noteCutOff(node string) {
	if _, wasCutOff := b.cutOffAt[node]; !wasCutOff {
		b.cutOffAt[node] = b.batchStart
	}
}

// noteMayHaveAdvanced notes that a node may have applied all calls so far, but need not have.
func (b *timelineBuilder) noteMayHaveAdvanced(node string) {
	applied := b.timeline.Applied[node]
	applied.AtMost = b.calls
	b.timeline.Applied[node] = applied
}
