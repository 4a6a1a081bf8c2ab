package runner

// nodesBehind has, by id, the live nodes that may lack log entries because they were away. A node is listed from the
// moment at which it comes back until its cluster has committed a transfer.
//
// Some banks are allowed to bring the node up to date only with that transfer, so a wait for the node would time out.
// Say that n3 stays at index 5 while its leader is at 8, and reads do not help. The runner then gives up on n3 at index
// 5, and the cluster can count as idle. If n3 moves on to 6, it has begun to catch up, and is waited for again.
type nodesBehind map[string]nodeBehind

// nodeBehind says whether the runner has given up on waiting for a node to catch up.
type nodeBehind struct {
	gaveUp bool
	// gaveUpAtIndex is the last log entry that the node had applied when the runner gave up on it.
	gaveUpAtIndex uint64
}

// add lists nodes that may lack log entries, such as those that have just been recovered. Later waits expect them to
// catch up, even if an earlier wait has given up on them.
func (b nodesBehind) add(ids ...string) {
	for _, id := range ids {
		b[id] = nodeBehind{}
	}
}

// contains reports whether a node has come back, and its cluster has committed no transfer since.
func (b nodesBehind) contains(id string) bool {
	_, found := b[id]
	return found
}

// giveUpOn makes the waits for idle nodes ignore a node, for as long as the node stays at the given log index.
func (b nodesBehind) giveUpOn(id string, appliedIndex uint64) {
	b[id] = nodeBehind{gaveUp: true, gaveUpAtIndex: appliedIndex}
}

// gaveUpOn reports whether the runner has given up on a node, at whichever log index.
func (b nodesBehind) gaveUpOn(id string) bool { return b[id].gaveUp }

// gaveUpAt reports whether the runner has given up on a node when the node was at the given log index.
func (b nodesBehind) gaveUpAt(id string, appliedIndex uint64) bool {
	return b[id] == nodeBehind{gaveUp: true, gaveUpAtIndex: appliedIndex}
}
