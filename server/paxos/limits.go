package paxos

import "paxbank/server/ids"

const millisecond ids.Duration = 1_000_000

// The bounds of this package that are not configurable. The others are in Config.
const (
	// maxCheckpointBytes bounds the checkpoint that a node receives.
	maxCheckpointBytes = 1 << 32
	// maxKept bounds the entries that a leader keeps behind its checkpoint for followers
	// that are catching up: about 200 MB.
	maxKept = 1 << 20
	// entryBytes is about what an entry takes in a message.
	entryBytes = 128
	// chunksAhead is how many chunks of a checkpoint are sent before the first one is
	// acknowledged, so that a transfer does not wait for every round trip.
	chunksAhead = 8
	// installTimeout is how long a follower may be silent while it installs a checkpoint.
	// 300 MB take about a second, more on a busy machine.
	installTimeout = 20_000 * millisecond
	// maxReplayGap is the largest gap between a frame on disk and the entries before
	// it. It is far above every sensible Config.MaxGap, so a larger one means
	// damage.
	maxReplayGap = 1 << 20
	// minLogCapacity is the capacity that an emptied log keeps after a checkpoint. A
	// log that has grown beyond it releases the memory.
	minLogCapacity = 1 << 17
	// A leader keeps its last keptFrames frames of at least minKeptFrame bytes. From that
	// size on, encoding one again costs more than a message and a record of its own.
	keptFrames   = 4
	minKeptFrame = 4 << 10
	// maxTail bounds the entries above the commit index that a PROMISE may name.
	maxTail = 1 << 21
	// maxBallotJump is how far a ballot's counter may lie above all ballots that
	// this node has promised or seen. Elections increment it by one, so a larger
	// jump is forged or damaged, and accepting it could leave no higher ballot for
	// anyone. In the last highBallots of a generation, which only forged ballots reach, a
	// jump is at most maxHighBallotJump: it would take years of forged messages to exhaust
	// them.
	maxBallotJump     = 1 << 32
	highBallots       = 1 << 47
	maxHighBallotJump = 1 << 10
	// maxViews and maxViewEntries bound the recorded NEW-VIEW messages.
	maxViews       = 1000
	maxViewEntries = 200_000

	// latencyTolerance: a deferred follower replaces an active one if that one takes
	// more than twice as long to answer, plus this.
	latencyTolerance = 1 * millisecond
	// yieldRounds is how many times Config.FirstElection a node waits for a lower one to
	// become the first leader: long enough for the nodes of a bank that is being started.
	yieldRounds = 10
	// gapRetry is the delay before the same gap is repaired again. Every ACCEPT in
	// flight behind a lost one reports the same gap.
	gapRetry = 50 * millisecond
	// A joining node asks the others whether there is a bank: at first often, because a
	// new bank waits for it, and later rarely.
	minMeetInterval = 50 * millisecond
	maxMeetInterval = 1000 * millisecond
	// prepareRetry is the delay before a PREPARE that was not answered is sent again.
	// Without it a lost one costs the rest of the candidacy.
	prepareRetry = 100 * millisecond
	// catchUpRetry and chunkRetry are the delays before the same CATCH-UP or chunk
	// is sent again when the follower has made no progress.
	catchUpRetry = 100 * millisecond
	chunkRetry   = 200 * millisecond
	// commitRecordDelay: a commit index that no other write includes is written on
	// its own after this delay. It only saves a restarted node one request.
	commitRecordDelay = 5 * millisecond
	// A follower whose connection to the leader broke starts an election after a
	// random time in [resetDelayMin, resetDelayMin+resetDelaySpread): soon, because
	// a broken connection suggests a crash, and random, so that two followers rarely
	// start at once.
	resetDelayMin    = 10 * millisecond
	resetDelaySpread = 30 * millisecond
)
