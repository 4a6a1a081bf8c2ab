package harness

import (
	"fmt"
	"path/filepath"
	"sync"

	"paxbank/client/record/events"
	"paxbank/client/report/mergedlog"
)

// userOutput reads the events of a run for the user. It is safe for concurrent use.
type userOutput struct {
	options *Options
	live    *mergedlog.Live // nil without Options.Log

	shownNotices sync.Map // its keys are their texts
	// shownStalls has the numbers of a console's sets whose stall the user has seen, on any copy and in any attempt.
	shownStalls sync.Map
}

// show is the events.Sink of the screen.
func (u *userOutput) show(e events.Event) {
	switch e := e.(type) {
	case events.Progress:
		u.progress(string(e))
	case events.Notice:
		u.notice(string(e))
	case events.Stalled:
		if _, wasShown := u.shownStalls.LoadOrStore(e.Set, true); !wasShown || !e.Facts.OfConsole {
			u.showFacts(e)
		}
	case events.Crashed:
		e.Log = filepath.Join(firstBankDirs(u.options.Scratch).logs, filepath.Base(e.Log)) // when the run has ended
		u.showFacts(e)
	default:
		u.live.Read(e)
	}
}

// showOfCopy is show for a set in the pool. Every copy of the bank gives the same notices, and the user needs each once.
func (u *userOutput) showOfCopy(e events.Event) {
	if text, isNotice := e.(events.Notice); isNotice {
		if _, wasShown := u.shownNotices.Load(string(text)); wasShown {
			return
		}
	}
	u.show(e)
}

func (u *userOutput) showFacts(e events.Event) {
	u.clearProgress()
	u.options.Facts.Send(e)
}

// progress replaces the progress message.
func (u *userOutput) progress(text string) { u.options.Progress(text) }

// clearProgress removes the progress message.
func (u *userOutput) clearProgress() { u.progress("") }

// notice removes the progress message and shows a sentence that stays on the screen.
func (u *userOutput) notice(text string) {
	if u.options.Notice == nil {
		return
	}
	u.clearProgress()
	u.options.Notice(text)
	u.shownNotices.Store(text, true)
}

// noteEarlierDamage says why a set has not begun. Crashes on the screen would otherwise seem to belong to that set,
// which may pass.
func (u *userOutput) noteEarlierDamage(set int) {
	u.notice(fmt.Sprintf("An earlier set has damaged the nodes, so set %d gets new ones.", set))
}
