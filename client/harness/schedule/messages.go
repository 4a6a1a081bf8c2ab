package schedule

import "time"

// Rules are what a run knows before any set runs ahead.
type Rules struct {
	Sets []Set
	// Room is the most further copies at a time, and Processors the number of processors that the run may use.
	Room       int
	Processors float64
	// Startup is how long a copy takes to start. No further one is worth that if the sets are few and quick.
	Startup time.Duration
	// Reuses says that a copy takes one set after the other, and that the first one is such a copy while the loop waits.
	// Otherwise a further copy ends with its set.
	Reuses bool
	// EndsAtFailure says that the run ends at the first set that does not pass.
	EndsAtFailure bool
}

// Set is what matters of a set for its place in the schedule.
type Set struct {
	// Alone: no other set may run at the same time, as when its speed is measured.
	Alone bool
	// MayHang: it is Alone only for its speed, which a bank that hangs in it does not have. So once the bank has hung in
	// another set, it runs ahead too. The caller lets that execution count only if it hangs.
	MayHang bool
	// Midflight: it injects faults while a transfer is in progress, and on a loaded machine they miss that moment.
	Midflight bool
	// Unsupported: the bank cannot execute it.
	Unsupported bool
}

// Besides the events of package events, Step takes these. Those about a copy come with its number.
type (
	// Reach says that the loop is at a set, so that later ones may start. FirstIsUnfit is Ended.Unfit for the first copy,
	// and counts only if the loop has that copy.
	Reach struct {
		Position     int
		FirstIsUnfit bool
	}
	// Take says that the loop waits for a result of its set. The answer is Hand or Yours.
	Take struct{}
	// Alone asks that nothing else runs until the loop reaches a later set. The answer is Yours.
	Alone struct{}
	// Tick says that time has passed.
	Tick struct{}
	// Admitted answers Admit.
	Admitted struct{ HasRoom bool }
	// Used answers Measure with the processor time of a copy since its start.
	Used struct{ Time time.Duration }
	// Enough says that no further set may run ahead. Those that run go on.
	Enough struct{}
	// Ended says that a copy has done its Run.
	Ended struct {
		// NoResult: the set could not begin. NotStarted: that is because the copy did not start.
		NoResult, NotStarted bool
		// Unfit: the copy needs new processes for another set.
		Unfit bool
		// Stalled: the set's record has a stall.
		Stalled bool
		// Spoiled: the set did not pass, perhaps only because other copies took its processors.
		Spoiled bool
	}
)

// Action is what the caller of Step has to do: a value of one of the following types.
type Action any

type (
	// Admit asks whether the machine has idle processors and memory for a further copy.
	Admit struct{}
	// Measure asks for the processor time of a copy.
	Measure struct{ Copy int }
	// Run executes a set on a copy. ID tells it from other executions.
	Run struct {
		ID, Copy, Position int
		// Starts: the copy needs new processes first. It sends events.Started once they run.
		Starts bool
		// Again: the execution before was spoiled.
		Again bool
	}
	// Show says that the user waits for an execution now, and should see what it sends.
	Show struct{ ID int }
	// Hand gives the result of an execution to the loop.
	Hand struct{ ID int }
	// Yours says that the loop is to use the first copy itself. If copies are reused, all others are idle, and the loop
	// has to stop them.
	Yours struct{}
)
