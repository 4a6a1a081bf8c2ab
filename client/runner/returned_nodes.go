package runner

// returnedNodes has, by id, the nodes that were away and whose cluster has committed no transfer since they came back.
// Under the lenient rules, such a node may catch up only with the next transfer.
type returnedNodes map[string]returnedNode

// returnedNode says whether the runner still waits for a node that came back.
type returnedNode struct {
	// excused says that reads have not made the node catch up, so the runner has stopped waiting for it.
	excused bool
	// appliedIndex is the last log entry that the node had applied when it was excused.
	appliedIndex uint64
}

// add notes that nodes have come back. The runner waits for them to catch up, even if they were excused before.
func (r returnedNodes) add(ids ...string) {
	for _, id := range ids {
		r[id] = returnedNode{}
	}
}

// contains reports whether a node has come back, and its cluster has committed no transfer since.
func (r returnedNodes) contains(id string) bool {
	_, found := r[id]
	return found
}

// excuse stops the waiting for a node, for as long as it stays at the given log index.
func (r returnedNodes) excuse(id string, appliedIndex uint64) {
	r[id] = returnedNode{excused: true, appliedIndex: appliedIndex}
}

// isExcusedAt reports whether a node was excused and has applied nothing since. If it has applied more, it has begun to
// catch up, and the runner waits for it again.
func (r returnedNodes) isExcusedAt(id string, appliedIndex uint64) bool {
	return r[id] == returnedNode{excused: true, appliedIndex: appliedIndex}
}
