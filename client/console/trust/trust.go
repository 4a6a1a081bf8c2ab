// Package trust keeps what is known of a description, and decides what to do about it. It is pure: an observation
// goes in, and the next action comes out.
//
//	action := m.Open()             // Calibrate, or Start
//	action = m.Calibrated(result)  // Start
//	action = m.Started(start)      // RunSet
//	action = m.SetEnded(set)       // Accept
//
// A wrong description must not cost a student points. So a failure stands only if the description is known to work,
// and a calibration settles that where the output does not. testdata has scenarios.
package trust

import "time"

// Action is what the caller does next.
type Action int

// The actions. The first five are followed by an observation.
const (
	Start          Action = iota // then Started
	StartAlone                   // the same, while nothing else runs
	Calibrate                    // then Calibrated; no program may be running
	CalibrateAlone               // the same, while nothing else runs
	RunSet                       // then SetEnded
	// RunAgain: the set does not count. End the program, and begin with Open.
	RunAgain
	// Accept the set as it is.
	Accept
	// Withhold the set's verdict, since the description is unfit.
	Withhold
	// GiveUp: the program does not start.
	GiveUp
)

// Standing is how far a description is trusted.
type Standing int

// The standings.
const (
	Untested Standing = iota
	Doubted           // its output alone does not show that it works
	Proven
	Unfit // it was doubted, and has failed its calibration
)

// Copies says how copies of the project that run at the same time are kept apart.
type Copies int

// The ways.
const (
	InTurn    Copies = iota // one set after the other
	Sandboxed               // each in its sandbox
	// TryingSeparate: each has its own network and files. The project may need those of the machine.
	TryingSeparate
	Separate // it has worked in such a copy
)

// Pause is a time that a start waits. Staff never type as early as paxbank can, so many banks refuse or lose what
// comes before their first election.
type Pause struct {
	For          time.Duration
	BeforeClient bool // and not at its first prompt
}

// Description has what the machine needs to know of one.
type Description struct {
	// CanCalibrate: the program can be given another test set.
	CanCalibrate bool
	// CalibrateFirst: a later calibration would end a bank that keeps its balances, or the output cannot show
	// that the description is wrong.
	CalibrateFirst bool
	// HasProcesses: something runs beside the client.
	HasProcesses bool
}

// Result is how a calibration has ended.
type Result int

// The results.
const (
	NotTried Result = iota
	Impossible
	Works
	Fails
)

// Calibration is the observation of one.
type Calibration struct {
	Result Result
	// Pause is the one without which it failed.
	Pause Pause
	// Patterns: it works with patterns that it has derived.
	Patterns bool
	// HeldUp: other sets or submissions have taken its processors.
	HeldUp bool
}

// Started is the observation of a start.
type Started struct {
	Failed bool
	// Exited: it failed because a process ended.
	Exited bool
	HeldUp bool
}

// Set is the observation of a set.
type Set struct {
	Passed, Failed bool
	// Mendable: it did not pass, and more time could have made it right.
	Mendable bool
	Crashed  bool // a process beside the client has died
	// ShowsItRan: the output shows by itself that the set was run and read rightly.
	ShowsItRan bool
	// Read: some balances were read. Unchanged: all of them, also in the sets before, were the initial ones.
	Read, Unchanged bool
	// First: it was the first set after the start. Announced: the program printed its number.
	First, Announced bool
	// Early: it began so soon after the start that a first election may not have ended.
	Early bool
	// Suspects: its verdict rests on balances in a line pattern that is not proven.
	Suspects bool
	// Unready: it began before a port listened that had listened whenever the program worked.
	Unready bool
}

// reason is why a calibration is in progress.
type reason int

const (
	beforeStart reason = iota
	afterFailedStart
	afterSet
)

// evidence is what sets that passed have shown.
type evidence int

const (
	noEvidence evidence = iota
	balancesRead
	setsAdvance // `next` goes on to another set
)

// Machine is what is known of one description. A copy of it goes on by itself.
type Machine struct {
	Description
	Copies Copies
	Pause  Pause
	// Version counts the discoveries that change how a set is run. Sets that began before one do not count.
	Version int

	calibration Result
	doubted     bool
	evidence    evidence
	worked      bool // a start has succeeded
	// tries counts the failed starts for the present set, and those that left it unready.
	tries int

	why reason
	set Set // that waits for a calibration
	// repeated: the present calibration is the second try.
	repeated bool
}

// Standing returns how far the description is trusted.
func (m *Machine) Standing() Standing {
	switch {
	case m.doubted && m.calibration == Fails:
		return Unfit
	case m.calibration == Works || m.evidence == setsAdvance:
		return Proven
	case m.doubted:
		return Doubted
	}
	return Untested
}

// Calibration returns how the calibration has ended.
func (m *Machine) Calibration() Result { return m.calibration }

func (m *Machine) mayCalibrate() bool { return m.CanCalibrate && m.calibration == NotTried }

func (m *Machine) calibrate(why reason) Action {
	m.why, m.repeated = why, false
	return Calibrate
}

// Open is called when a set needs a new start of the program.
func (m *Machine) Open() Action {
	m.doubted = m.doubted || m.CalibrateFirst
	switch {
	case m.CalibrateFirst && m.mayCalibrate():
		return m.calibrate(beforeStart)
	case m.tries > 0:
		return StartAlone
	}
	return Start
}

// Started takes the observation of a start. One that fails after another has worked, or while others held it up,
// counts only if it fails again alone.
func (m *Machine) Started(s Started) Action {
	if !s.Failed {
		m.worked = true
		return RunSet
	}
	m.tries++
	switch mayBeTooEarly := s.Exited && !m.worked && m.HasProcesses; {
	case m.tries == 1 && (m.worked || s.HeldUp):
		return StartAlone
	case mayBeTooEarly && m.mayCalibrate():
		return m.calibrate(afterFailedStart)
	case m.Copies == TryingSeparate:
		m.giveUpSeparation()
		return m.Open()
	}
	m.tries = 0
	return GiveUp
}

// giveUpSeparation forgets all that was seen in separate copies: the project may need a database of this machine.
func (m *Machine) giveUpSeparation() {
	*m = Machine{Description: m.Description, Version: m.Version + 1}
}

// Calibrated takes the observation of a calibration.
func (m *Machine) Calibrated(c Calibration) Action {
	if c.Result == Fails && c.HeldUp && !m.repeated {
		m.repeated = true
		return CalibrateAlone
	}
	why := m.why
	if m.Copies == TryingSeparate && c.Result != Works {
		m.giveUpSeparation()
		if why == afterSet {
			return RunAgain
		}
		return m.Open()
	}
	discovered := m.learn(c)
	switch {
	case why == afterSet:
		// A bank that is not ready can also fail in ways that no wait mends, as by executing a retry twice.
		failedEarly := m.set.Failed && (m.set.First || m.set.Early)
		return m.judge(discovered && (c.Patterns || failedEarly || m.tooEarly()))
	case why == afterFailedStart && c.Result != Works:
		m.tries = 0
		return GiveUp
	case why == afterFailedStart: // its ports are known now, or its pause
		m.tries = 0
	}
	return Start
}

// learn stores the result of a calibration, and reports whether sets are run differently from now on.
func (m *Machine) learn(c Calibration) bool {
	m.calibration, m.Pause = c.Result, c.Pause
	if c.Result == Works {
		m.worked = true
		m.proveSeparation()
	}
	discovered := c.Pause.For > 0 || c.Patterns
	if discovered || m.Standing() == Unfit {
		m.Version++
	}
	return discovered
}

func (m *Machine) proveSeparation() {
	if m.Copies == TryingSeparate {
		m.Copies = Separate
	}
}

// SetEnded takes the observation of a set.
func (m *Machine) SetEnded(s Set) Action {
	m.set = s
	if s.Passed && s.Read && !s.Unchanged {
		m.proveSeparation()
	}
	if s.Passed && s.ShowsItRan && !s.Unchanged {
		m.evidence = max(m.evidence, balancesRead)
		if !s.First {
			m.evidence = setsAdvance
		}
	}
	proven := m.evidence == setsAdvance || m.evidence == balancesRead && s.Announced
	unread := !proven && !s.Crashed && !s.ShowsItRan
	// A wrong folder or port in the description crashes a right server.
	neverWorked := s.Crashed && m.evidence == noEvidence
	if s.Failed && (unread || neverWorked) {
		m.doubted = true
	}
	needed := m.doubted || m.tooEarly() || s.Suspects || m.Copies == TryingSeparate
	if needed && m.mayCalibrate() {
		return m.calibrate(afterSet)
	}
	return m.judge(false)
}

// tooEarly reports whether the set may have come before the bank was ready, or was not read at all.
func (m *Machine) tooEarly() bool {
	s := &m.set
	if s.Mendable && (s.First || s.Early) { // sets that have passed may have needed other clusters
		return true
	}
	return s.First && m.evidence == noEvidence && (s.Crashed || !s.Passed && !s.Read)
}

// Unready notes that the set which waits for a calibration lacked a port which that has shown to be needed.
func (m *Machine) Unready() { m.set.Unready = true }

// judge decides whether the set counts. outdated: it ran without something that the calibration has discovered.
func (m *Machine) judge(outdated bool) Action {
	s := &m.set
	if outdated {
		return RunAgain
	}
	if s.Unready && s.First && !s.Passed && m.tries == 0 {
		m.tries++
		return RunAgain
	}
	m.tries = 0
	if m.Standing() == Unfit && (s.Failed || !s.Read || !s.ShowsItRan && s.Unchanged) {
		return Withhold
	}
	return Accept
}
