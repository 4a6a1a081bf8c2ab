package runner

import (
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/support/textfmt"
)

// recorder holds the record of the set that is running, and adds events, problems and violations to it.
//
//   - An event says what the runner did, such as "F(n3): n3 disconnected".
//   - A problem says why the set did not run as written, such as a wait that timed out.
//   - A violation says that an answer of a node broke the protocol.
type recorder struct {
	set     *record.Set
	clock   runClock
	nodes   *nodeStates
	display *progressDisplay
	stalls  *stallWatcher
}

// noLine stands for the line of an event that no command of the test set has caused.
const noLine = 0

// note adds an event that is only for the user's information. line is the line of the test set, or noLine.
func (r *recorder) note(line int, format string, args ...any) {
	r.addEvent(record.Event{Line: line, Kind: record.Noted, Text: fmt.Sprintf(format, args...)})
}

// noteAt adds an event for the user's information that has happened a while ago. The events stay in the order of time.
func (r *recorder) noteAt(at time.Duration, text string) {
	position := len(r.set.Events)
	for position > 0 && r.set.Events[position-1].At > at {
		position--
	}

	event := record.Event{At: at, Kind: record.Noted, Text: clipText(text)}
	r.set.Events = slices.Insert(r.set.Events, position, event)
	r.display.events.Send(events.Happened(event))
}

// noteExecuted adds an event that says what a fault command did, and to which nodes.
func (r *recorder) noteExecuted(command testset.Command, nodes []string, whatHappened string) {
	r.addFaultEvent(command, record.Event{Nodes: nodes, Text: record.EventText(&command, whatHappened)})
}

// noteOmitted adds an event that says why a mid-flight command did nothing.
func (r *recorder) noteOmitted(command testset.Command, omission record.Omission, why string) {
	r.addFaultEvent(command, record.Event{Omission: omission, Text: record.EventText(&command, why)})
}

// addFaultEvent adds the event of a fault command. It also begins the time without progress anew, because the command
// may have freed a stuck bank.
func (r *recorder) addFaultEvent(command testset.Command, event record.Event) {
	event.Line, event.Kind = command.Line, record.EventOf(command.Kind)
	r.addEvent(event)

	var clusters []int
	for _, id := range event.Nodes {
		clusters = append(clusters, r.nodes.clusterOf[id])
	}
	r.stalls.noteFault(commandWithLine(&command), clusters)
}

// addEvent adds an event with the present time.
func (r *recorder) addEvent(event record.Event) {
	event.At = r.clock.now()
	event.Text = clipText(event.Text)
	r.set.Events = append(r.set.Events, event)
	r.display.events.Send(events.Happened(event))
}

// addProblem adds a problem, unless the record already has one of the same kind with the same text.
func (r *recorder) addProblem(problem record.Problem) {
	problem.Text = clipText(problem.Text)

	isSame := func(known record.Problem) bool { return known.Kind == problem.Kind && known.Text == problem.Text }
	if !slices.ContainsFunc(r.set.Problems, isSame) {
		r.set.Problems = append(r.set.Problems, problem)
	}
}

// addProblems adds the problems that a wait has returned. A wait that has succeeded returns none.
func (r *recorder) addProblems(problems []record.Problem) {
	for _, problem := range problems {
		r.addProblem(problem)
	}
}

// addNotExecuted adds the problem that a fault command failed, wholly or on some of the given nodes.
func (r *recorder) addNotExecuted(command testset.Command, nodes []string, err error) {
	text := textfmt.If(command.Line > 0, "line %d: ", command.Line) + fmt.Sprintf("%s: %v", command.Text, err)
	r.addProblem(record.Problem{Kind: record.NotExecuted, Nodes: nodes, Text: text})
}

func (r *recorder) hasProblems() bool { return len(r.set.Problems) > 0 }

// saysBankIsStuck reports whether the record has a problem for which paxbank has kept trying after a timeout, and has
// so confirmed that the bank is stuck and not only slow.
func (r *recorder) saysBankIsStuck() bool {
	// Watched is the time for which a stuck check saw no progress. Only a check that has found the bank stuck sets it.
	comesFromStuckCheck := func(problem record.Problem) bool { return problem.Watched > 0 }
	return slices.ContainsFunc(r.set.Problems, comesFromStuckCheck)
}

// leaveOutFrom takes the commands from a position on out of the record, which then describes a shorter set that has run
// as written.
func (r *recorder) leaveOutFrom(position int) {
	commands := r.set.Set.Commands
	r.set.LeftOut = len(commands) - position
	r.set.Set.Commands = commands[:position:position]
}

// hasCrashes reports whether the process of any node has ended by itself during the set.
func (r *recorder) hasCrashes() bool { return len(r.set.Crashed) > 0 }

func (r *recorder) addViolations(violations ...outcome.Violation) {
	r.set.Violations = append(r.set.Violations, violations...)
}

// recordLiveNodes records which nodes are live at the end of the set, and which clusters have a majority.
func (r *recorder) recordLiveNodes() {
	r.set.LiveAtEnd = r.nodes.where(r.nodes.isLive)
	r.set.QuorumAtEnd = r.nodes.clusterIDs(r.nodes.clustersWithMajority()...)
}

// commandWithLine names a command and its place, as in "F(n1) in line 3". A command that the user typed has no line.
func commandWithLine(command *testset.Command) string {
	if command.Line == 0 {
		return command.Text
	}
	return fmt.Sprintf("%s in line %d", command.Text, command.Line)
}
