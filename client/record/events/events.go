// Package events has what a running bank tells at once, long before its set or benchmark has a result. Nodes, consoles
// and benchmarks send the same events, and the screen, the live log and the scheduler read them.
//
// A fact that must outlast the run also belongs in the record, from which the report and merged.log are written.
package events

import (
	"time"

	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Event is a value of one of this package's types. A reader ignores those that it does not know.
type Event any

// Sink takes the events of a bank, from any goroutine. Its methods do nothing if it is nil.
type Sink func(Event)

// Send passes an event on.
func (s Sink) Send(e Event) {
	if s != nil {
		s(e)
	}
}

// Progress sends a Progress.
func (s Sink) Progress(text string) { s.Send(Progress(text)) }

// Notice sends a Notice.
func (s Sink) Notice(text string) { s.Send(Notice(text)) }

// Progress says what is being done, in place of the one before. "" says that nothing is.
type Progress string

// Notice is a sentence that the user should read now.
type Notice string

// Started says that the processes of a bank run, so that their load can be seen.
type Started struct{}

// Began says that a set begins.
type Began struct{ Set int }

// Happened is a fault command, or another act of paxbank.
type Happened record.Event

// Sent says that a request is on its way. Its reader must not keep the call.
type Sent struct{ Call *record.Call }

// Ended says that a request has its outcome, or is left unsent. Its reader must not keep the call.
type Ended struct{ Call *record.Call }

// Stalled says that a set has made no progress for some seconds.
type Stalled struct {
	Set      int
	Topology *topology.Topology
	Facts    *record.Stall
	// FailsIn is how much longer that may last before the set fails, or 0 if it does not fail the set.
	FailsIn time.Duration
}

// Recovered says that a stall is over.
type Recovered struct{}

// SlowAnswers comes several times a second while the nodes answer slowly in a stall.
type SlowAnswers struct{}

// Crashed says that a process has ended by itself.
type Crashed record.Crash

// Screen returns the sink of a command that runs one bank. It shows the progress, and clears that for a notice, a stall
// or a crash. notice and facts may be nil.
func Screen(progress, notice func(string), facts Sink) Sink {
	return func(e Event) {
		switch e := e.(type) {
		case Progress:
			progress(string(e))
		case Notice:
			if notice != nil {
				progress("")
				notice(string(e))
			}
		case Stalled, Crashed:
			progress("")
			facts.Send(e)
		}
	}
}
