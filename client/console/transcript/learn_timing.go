package transcript

import (
	"fmt"
	"slices"
	"time"
)

// This file learns how long paxbank has to wait, from how long the person did.

// recordedTimes is what the trial runs of a proposal need to know of its recording.
type recordedTimes struct {
	beforeFirst time.Duration // from the start to the first set
	quickest    time.Duration // of the sets; 0 if none was timed
	listened    Listening
}

func (l *learner) timesOf(r *Recording, w way) (t recordedTimes) {
	t.listened = l.listenedOf(r, w)
	begun := false
	for i := range l.commands {
		s := &l.commands[i]
		if !begun {
			t.beforeFirst += s.timing.Before
		}
		if w.runsSet(s) && (!begun || s.timing.Output < t.quickest) {
			t.quickest = s.timing.Output
		}
		begun = begun || w.next == nil || s.same(w.next)
	}
	return t
}

// roundUp returns a time in whole seconds, as a description can have it.
func roundUp(d time.Duration) string {
	return fmt.Sprintf("%ds", (min(d, time.Hour)+time.Second-1)/time.Second)
}

// maxSilentWork bounds how much of a person's wait is taken for the program's. They may have gone away.
const maxSilentWork = 90 * time.Second

// slowCommit is the silence before an outcome from which a calibration's usual wait may be too short. A raised
// deadline lengthens that.
const slowCommit = 10 * time.Second

// timingFields returns the waits that the recording has shown to be needed. The calibration is too easy to show that
// a program can do without them.
func (l *learner) timingFields(w way, ask *step) (fields []Field) {
	slowest, silence := l.longestWaits(w, ask)

	// Later sets are larger than those of the recording, so times are doubled.
	if 2*slowest > DefaultDeadline {
		fields = append(fields, guess("deadline", roundUp(2*slowest), "twice the longest time that you waited"))
	} else if silence > slowCommit {
		fields = append(fields, guess("deadline", roundUp(DefaultDeadline+2*silence), "the program's transfers take long"))
	}

	// Without a prompt, only silence ends a set. Every set waits for it in full, so its margin is smaller.
	prompted := slices.ContainsFunc(w.fields, func(f Field) bool { return f.Key() == "prompt" }) || l.base.Prompt != nil
	if !prompted && !w.typed && silence > noticeableSilence {
		fields = append(fields, guess("silence", roundUp(silence*3/2), "there is no prompt, and a set was silent for "+roundUp(silence)))
	}
	return fields
}

// noticeableSilence is well below the time for which paxbank watches the balances anyway.
const noticeableSilence = DefaultSettle / 4

// longestWaits returns the longest time that the program took for anything, and its longest silence within a set.
func (l *learner) longestWaits(w way, ask *step) (slowest, silence time.Duration) {
	slowest = l.starting
	for i := range l.commands {
		s := &l.commands[i]
		slowest = max(slowest, s.timing.Output)
		if ranAtStart := i == 0 && w.runsFirst; ranAtStart {
			slowest = max(slowest, s.timing.Before-s.timing.Idle)
		}
		if !w.runsSet(s) {
			continue
		}

		if !s.timing.Blocked { // the program may have worked on in silence, and only the person knew
			slowest = max(slowest, min(s.waited, maxSilentWork))
		}
		if systemKnowsEnd := s.timing.Blocked && ask.process == ""; !systemKnowsEnd {
			silence = max(silence, s.timing.Silence)
		}
	}
	return slowest, silence
}

// typedAhead reports whether a line came too soon for the person to have given up on the program.
func (s *step) typedAhead() bool { return s.timing.Before > 0 && s.timing.Before < 5*time.Second }

// timeout returns the field that says when `on_timeout` is typed.
func (l *learner) timeout() Field {
	silence := 20 * time.Second // longer than usual retries
	for i := range l.commands {
		silence = max(silence, l.commands[i].timing.Silence*3/2)
	}
	return guess("timeout", roundUp(silence), "longer than the program was silent while it worked")
}

// ReplayDeadline returns the deadline for a trial run of the calibration: the usual one, unless the user gave another or
// the recording was slow from its start.
func (p *Proposal) ReplayDeadline(usual time.Duration) time.Duration {
	if p.given("deadline") {
		return p.Console.Deadline
	}
	return min(p.Console.Deadline, max(usual, 2*p.times.quickest, 2*p.times.beforeFirst))
}

// Paused returns the proposal with the pause that the person made before the first set, but at least this one. It
// returns nil if no pause can be made there.
func (p *Proposal) Paused(least time.Duration) *Proposal {
	if c := p.Console; p.given("ready") || c.RunsFirst && !c.HasProcesses() {
		return nil
	}
	pause := min(max(least, p.times.beforeFirst), 3*least) // a person who took longer was busy with something else
	return p.with(guess("ready", roundUp(pause), "a trial run without this pause loses transfers"))
}
