package runner

// nodesBehind has, by id, the live nodes that may lack log entries because they were away. A node stays in it from the
// moment at which it comes back until its cluster has committed a transfer. Some banks are allowed to bring the node up
// to date only with that transfer.
type nodesBehind map[string]nodeBehind

// nodeBehind says whether the runner still waits for a node to catch up.
type nodeBehind struct {
	// notAwaited says that the runner has sent reads to make the node catch up, without success, and has stopped
	// waiting for it.
	notAwaited bool
	// appliedIndex is the last log entry that the node had applied at that moment.
	appliedIndex uint64
}

// add lists nodes that have just been recovered or reconnected, and so may lack log entries. Later waits expect them to
// catch up, even if an earlier wait had stopped expecting that.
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

// stopWaitingFor makes the waits ignore a node, for as long as it stays at the given log index.
func (b nodesBehind) stopWaitingFor(id string, appliedIndex uint64) {
	b[id] = nodeBehind{notAwaited: true, appliedIndex: appliedIndex}
}

// isNotAwaitedAt reports whether the runner has stopped waiting for a node, and the node has applied nothing since. If
// it has applied more, it has begun to catch up, and the runner waits for it again.
func (b nodesBehind) isNotAwaitedAt(id string, appliedIndex uint64) bool {
	return b[id] == nodeBehind{notAwaited: true, appliedIndex: appliedIndex}
}
