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
	// minWindow and maxWindow bound a window that is not fully open. An eighth of the smallest
	// passes a link of 100 kbit/s within an election timeout. The largest is what the
	// default Config lets be under way.
	minWindow = 32 << 10
	maxWindow = 4 << 20
	// queueDelay is how long messages may queue while a window still grows: well below an
	// election timeout, and above the pauses of a busy machine.
	queueDelay = 150 * millisecond
	// burstEntries is how many entries a follower may lack and still be sent them at once,
	// over a link whose rate is not known.
	burstEntries = 512
	// A candidate is first sent minFetched bytes, and twice as many each time that it asks
	// for more within quickFetch, which is before it would repeat a request.
	minFetched = 16 << 10
	quickFetch = catchUpRetry * 3 / 4
	// maxBackoff bounds the timeouts that double, and so the wait after a long trouble. The
	// shortest delay of a repair comes close to it after maxRepeats.
	maxBackoff = 16_000 * millisecond
	maxRepeats = 8
	// slowWriteFactor is how many slow writes a timeout allows for: the one in progress, the
	// one that is waited for, and one to spare.
	slowWriteFactor = 3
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
	// gapRetry is the first delay before the same gap is repaired again. Every ACCEPT in
	// flight behind a lost one reports the same gap.
	gapRetry = 50 * millisecond
	// A joining node asks the others whether there is a bank: at first often, because a
	// new bank waits for it, and later rarely.
	minMeetInterval = 50 * millisecond
	maxMeetInterval = 1000 * millisecond
	// prepareRetry is the first delay before a PREPARE that was not answered is sent again.
	// Without it a lost one costs the rest of the candidacy.
	prepareRetry = 100 * millisecond
	// catchUpRetry and chunkRetry are the first delays before the same CATCH-UP or chunk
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
