package record

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/testset"
)

// Omission says why a mid-flight command did nothing.
type Omission string

// The omissions.
const (
	LeftOut Omission = "left_out" // the set had given up its faults before
	Missed  Omission = "missed"   // its situation did not come about, or it failed
)

// ResentTransfer stands before the line of a transfer in the text of a Resend. It is part of the format of merged.log.
const ResentTransfer = "the transfer of line "

// afterCommand stands between a command and its effect in the text of its event.
const afterCommand = ": "

// EventText returns the text of the event of a command, with what the command did.
func EventText(c *testset.Command, effect string) string { return c.Text + afterCommand + effect }

// Effect returns what the command of the event did, as EventText has got it.
func (e *Event) Effect(c *testset.Command) string {
	return strings.TrimPrefix(e.Text, c.Text+afterCommand)
}

// CommandText returns the command of the event, as EventText has got it.
func (e *Event) CommandText() string {
	command, _, _ := strings.Cut(e.Text, afterCommand)
	return command
}

// CommandKind returns the kind of the command that has caused an event, or 0 if none has.
func (e *Event) CommandKind() (kind testset.Kind) {
	_ = kind.UnmarshalText([]byte(e.Kind)) // a note leaves it 0
	return kind
}

// Executed returns the events of the commands that are no requests, by the position of the command. One that was not
// executed has none. The commands say what the set has ordered, and these events what the run has observed.
func (s *Set) Executed() map[int]*Event {
	events := slices.DeleteFunc(slices.Clone(s.Events), func(e Event) bool { return e.CommandKind() == 0 })
	executed := map[int]*Event{}
	for i := 0; i < len(s.Set.Commands) && len(events) > 0; i++ {
		c, next := &s.Set.Commands[i], &events[0]
		if next.Kind == EventOf(c.Kind) && cmp.Or(next.Line, c.Line) == c.Line {
			executed[i], events = next, events[1:]
		}
	}
	return executed
}

// HoldEnds tells a reader what happens at EndOfHold.
const HoldEnds = "held messages are delivered"

// EndOfHold returns the end of a hold, which is a time in which messages were kept back, that lies in the interval
// (after, until]. found is false if no hold ended then.
func (s *Set) EndOfHold(after, until time.Duration) (at time.Duration, found bool) {
	for _, hold := range cmp.Or(s.Midflight, &Midflight{}).Holds {
		if end := time.Duration(hold.End); after < end && end <= until {
			return end, true
		}
	}
	return 0, false
}
