package schedule

import (
	"slices"
	"time"

	"paxbank/client/record/events"
	"paxbank/client/support/lists"
)

const (
	// maxSetsAhead limits how far a set may be ahead of the set that is reported next.
	maxSetsAhead = 16
	// maxRunningWithMidflight keeps a mid-flight set from starting while that many sets run.
	maxRunningWithMidflight = 3
)

// State is the schedule of one run.
type State struct {
	rules  Rules
	sets   []setState
	copies []*bankCopy // begins with the first one, which is never removed
	budget budget

	// current is the set that the loop is at, and wish what the loop waits for.
	current int
	wish    wish
	// loopRuns says that the loop has the first copy. isExclusive says that nothing may start beside it.
	loopRuns, isExclusive bool
	// hasEnough is set by Enough.
	hasEnough bool
	// hasHung says that some set has ended in a stall.
	hasHung bool
	// lastTook is the time of the execution that has ended last.
	lastTook time.Duration

	lastID, lastCopy int
	now              time.Duration
	actions          []Action // of the present step
}

// wish is what the loop waits for.
type wish int

const (
	nothing wish = iota
	aResult
	theMachine
)

// setState is how far a set has come.
type setState struct {
	// isWaiting says that it may be started ahead.
	isWaiting bool
	// executions are those that the loop has not taken, the oldest first.
	executions          []*execution
	wasSpoiled, stalled bool
}

type execution struct {
	id, position      int
	hasEnded, isShown bool
}

// bankCopy is one copy of the bank.
type bankCopy struct {
	number int
	// running is nil unless it executes a Run, which began at some time.
	running           *execution
	began             time.Duration
	isStarting, unfit bool
	use               processorUse
}

// New returns the schedule of a run whose loop has the first copy.
func New(rules Rules) *State {
	s := &State{rules: rules, copies: []*bankCopy{{}}, loopRuns: true, current: -1, budget: budget{room: rules.Room}}
	for _, set := range rules.Sets {
		s.sets = append(s.sets, setState{isWaiting: !set.Unsupported})
	}
	return s
}

// Step takes an event of the copy with some number, and returns what is to be done. now is the time on any one clock.
func (s *State) Step(now time.Duration, number int, event events.Event) []Action {
	s.now, s.actions = now, nil
	s.note(event)
	if at := slices.IndexFunc(s.copies, func(c *bankCopy) bool { return c.number == number }); at >= 0 {
		s.noteOf(s.copies[at], event)
	}

	s.startSets()
	s.answerLoop()
	s.budget.isAdmitted = false // the machine may be busy by the next step
	return s.actions
}

// LoopRuns reports whether the loop has the first copy.
func (s *State) LoopRuns() bool { return s.loopRuns }

// HasFurtherCopies reports whether any copy but the first is starting or running.
func (s *State) HasFurtherCopies() bool { return len(s.copies) > 1 }

// note takes an event that concerns the whole run.
func (s *State) note(event events.Event) {
	switch e := event.(type) {
	case Reach:
		s.isExclusive = s.isExclusive && e.Position == s.current
		s.current = e.Position
		if s.loopRuns {
			s.copies[0].unfit = e.FirstIsUnfit
		}
		s.expectStartOfFirst(true)
	case Take:
		s.wish, s.loopRuns = aResult, false
		s.expectStartOfFirst(len(s.sets[s.current].executions) == 0)
	case Alone:
		s.wish, s.isExclusive = theMachine, true
	case Enough:
		s.hasEnough = true
	case Admitted:
		s.budget.noteAdmission(s.now, e.HasRoom)
	case events.SlowAnswers:
		s.budget.noteSlowAnswers(s.now)
	}
}

// expectStartOfFirst notes whether the loop is about to start the first copy. One that is reused is running already.
func (s *State) expectStartOfFirst(isExpected bool) {
	if !s.rules.Reuses {
		s.copies[0].isStarting = isExpected
	}
}

// noteOf takes an event that concerns one copy.
func (s *State) noteOf(c *bankCopy, event events.Event) {
	switch e := event.(type) {
	case events.Started:
		c.isStarting, c.began, c.use = false, s.now, processorUse{}
	case events.Stalled:
		if c.running != nil {
			s.sets[c.running.position].stalled = true
		} else if s.loopRuns {
			s.sets[s.current].stalled = true
		}
	case Used:
		c.use.add(e.Time, s.now)
	case Ended:
		s.noteEnd(c, e)
	}
}

// noteEnd takes the end of the execution on a copy.
func (s *State) noteEnd(c *bankCopy, e Ended) {
	ended, set := c.running, &s.sets[c.running.position]
	ended.hasEnded, set.stalled, s.hasHung = true, e.Stalled, s.hasHung || e.Stalled
	c.running, c.isStarting, c.unfit = nil, false, e.Unfit
	s.lastTook = s.now - c.began

	isFirst := c.number == 0
	if !isFirst && (!s.rules.Reuses || e.NotStarted) {
		s.copies = slices.DeleteFunc(s.copies, func(other *bankCopy) bool { return other == c })
	}

	switch {
	case e.NoResult:
		set.executions = slices.DeleteFunc(set.executions, func(other *execution) bool { return other == ended })
		// A copy that was made for this set has failed at it. The loop's own start will show who is at fault.
		set.isWaiting = s.rules.Reuses
		if e.NotStarted && s.rules.Reuses {
			s.budget.room, s.hasEnough = 0, s.hasEnough || isFirst
		}
	case e.Spoiled:
		s.budget.lower(len(s.busyCopies()))
		set.isWaiting, set.wasSpoiled = !set.wasSpoiled, true
	}
}

func (s *State) busyCopies() []*bankCopy {
	return lists.Filtered(s.copies, func(c *bankCopy) bool { return c.running != nil })
}

// startSets starts as many sets as it can, in the order of the plan.
func (s *State) startSets() {
	// A first copy that is reused is a worker like any other, so nothing starts while the loop has it.
	loopHasWorker := s.rules.Reuses && s.loopRuns
	if s.hasEnough || s.isExclusive || loopHasWorker {
		return
	}

	for position := s.current; position < min(s.current+maxSetsAhead, len(s.sets)); position++ {
		set := s.rules.Sets[position]
		isLoopsOwn := position == s.current && !s.rules.Reuses
		isLikelyToHang := set.MayHang && s.hasHung
		needsMachine := set.Alone && !isLikelyToHang
		isForLoop := isLoopsOwn || needsMachine
		switch {
		case s.rules.EndsAtFailure && position > s.current && s.sets[position-1].stalled:
			return // that set is likely to end the run
		case !s.sets[position].isWaiting:
		case set.Alone && !s.loopRuns && s.busyCopies() == nil:
			return // so that it gets the machine
		case isForLoop: // it has to wait anyway, so later sets may overtake it
		case !s.start(position):
			return
		}
	}
}

// start gives the set at a position to a copy, and reports whether there was one.
func (s *State) start(position int) bool {
	if s.rules.Sets[position].Midflight && len(s.busyCopies()) >= maxRunningWithMidflight {
		return false
	}
	c := s.freeCopy()
	if c == nil {
		return false
	}

	s.lastID++
	set := &s.sets[position]
	c.running, c.began, c.isStarting = &execution{id: s.lastID, position: position}, s.now, c.unfit
	set.isWaiting, set.executions = false, append(set.executions, c.running)
	s.act(Run{ID: s.lastID, Copy: c.number, Position: position, Starts: c.unfit, Again: set.wasSpoiled})
	return true
}

// freeCopy returns a copy that can take a set now, or nil. It prefers one that needs no start.
func (s *State) freeCopy() *bankCopy {
	idle := lists.Filtered(s.copies, func(c *bankCopy) bool { return s.rules.Reuses && c.running == nil })
	if fit := slices.IndexFunc(idle, func(c *bankCopy) bool { return !c.unfit }); fit >= 0 {
		return idle[fit]
	}

	switch {
	case !s.mayStartProcesses():
		return nil
	case idle != nil:
		return idle[0]
	case !s.mayGrow():
		return nil
	}
	s.lastCopy++
	s.copies = append(s.copies, &bankCopy{number: s.lastCopy, unfit: true})
	return s.copies[len(s.copies)-1]
}

// answerLoop gives the loop what it waits for, if that is there.
func (s *State) answerLoop() {
	if s.wish == nothing {
		return
	}

	set := &s.sets[s.current]
	if s.wish == aResult && len(set.executions) > 0 {
		s.showOrHand(set)
		return
	}

	needsMachine := s.wish == theMachine || s.rules.Reuses || s.rules.Sets[s.current].Alone
	othersRun := s.busyCopies() != nil || s.rules.Reuses && s.budget.isAsking
	if needsMachine && othersRun {
		return
	}
	if needsMachine {
		s.copies, s.isExclusive = s.copies[:1], true
	}
	s.expectStartOfFirst(true)
	s.wish, s.loopRuns, set.isWaiting = nothing, true, false
	s.act(Yours{})
}

// showOrHand shows the oldest execution of a set, and hands it over once it has ended.
func (s *State) showOrHand(set *setState) {
	oldest := set.executions[0]
	switch {
	case oldest.hasEnded:
		s.wish, set.executions = nothing, set.executions[1:]
		s.act(Hand{ID: oldest.id})
	case !oldest.isShown:
		oldest.isShown = true
		s.act(Show{ID: oldest.id})
	}
}

func (s *State) act(a Action) { s.actions = append(s.actions, a) }
