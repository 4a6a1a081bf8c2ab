package operator

import (
	"io"

	"paxbank/client/console/transcript"
)

// Desk is where a recording is typed and shown.
type Desk struct {
	// Keyboard has the lines. One such as "@n1 PrintDB" goes to another process. Unless they come from a person, each
	// waits until the program is ready for it.
	*Keyboard
	Out io.Writer
	// Earlier has lines that are typed first, each when the program has had its time for the one before.
	Earlier transcript.Recording
	// Guide may be nil.
	Guide Guide
}

// Remark prints what a guide has found.
type Remark func(out io.Writer)

// Guide tells the person who makes a recording what paxbank has understood so far.
type Guide interface {
	// Answered is called when the program has answered a line.
	// It returns at once. Its remark is made later, unless the person has typed on by then.
	Answered(r *transcript.Recording) <-chan Remark
	// MayEnd is called at a person's Ctrl-D. It must agree at the second time.
	MayEnd(out io.Writer, r *transcript.Recording) bool
	// Handle takes a line for paxbank. An error ends the session, and is returned by Record.
	Handle(out io.Writer, line string, r *transcript.Recording) error
}
