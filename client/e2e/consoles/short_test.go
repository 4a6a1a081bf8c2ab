package consoles_test

import (
	"context"
	"io"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
)

// Confirm gives proposals trial runs on the calibration and returns the first that works, without the commands that it
// does not need, and with what a probe adds. If none works, it returns the first one with its fault.
func confirmAlone(ctx context.Context, o operator.Options, c *transcript.Calibration, proposals []*transcript.Proposal) (*transcript.Proposal, *transcript.Defect, error) {
	return operator.Confirm(ctx, o, c, proposals, nil)
}

// Record starts a program, types the lines of in and copies what is printed to out, until either
// ends. A line such as "@n1 PrintDB" goes to another process. If in is not typed by a person, each line
// waits until the program is ready for it.
func recordTyped(ctx context.Context, o operator.Options, in io.Reader, person bool, out io.Writer) (*transcript.Recording, error) {
	keyboard := operator.NewKeyboard(in, person)
	defer keyboard.Close()
	return operator.Record(ctx, o, operator.Desk{Keyboard: keyboard, Out: out})
}
