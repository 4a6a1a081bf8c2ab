package operator

import "time"

// This file has the times by which paxbank guesses what a program is doing. They are short, because a set needs
// hundreds of waits. None of them can fail a set: that takes the description's `deadline`.

const (
	// shortSilence separates two outputs. The writes of one message follow each other much faster, even on a busy
	// machine. Without it, the "> " of "> sending (1, 2, 3)" would be taken for a prompt.
	shortSilence = 60 * time.Millisecond
	// longSilence shows that a program has said all that it has to say, where no prompt tells. It is several round trips
	// between local servers.
	longSilence = 300 * time.Millisecond
	// reactionTime is ample for what a program does at once, such as drawing a menu or closing its terminal.
	reactionTime = time.Second
	// maxNoise ends a wait for silent or idle processes. Some log or compute all the time.
	maxNoise = 5 * time.Second
	// tick is how often a condition is checked that no output announces. It is well below shortSilence.
	tick = 20 * time.Millisecond
)
