package record

import (
	"fmt"
	"strings"
	"time"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/textfmt"
)

// Stall is what paxbank saw of a bank that made no progress. These are facts for people: no verdict depends on them.
type Stall struct {
	// For is the time since the last progress.
	For Duration `json:"for_us"`

	// Command is the command that has waited longest for its result, and Line and Column are its place. Others is the
	// number of further commands that wait.
	Command string `json:"command,omitzero"`
	Line    int    `json:"line,omitzero"`
	Column  int    `json:"column,omitzero"`
	Others  int    `json:"others,omitzero"`
	// Asked are the nodes that have the command and do not answer. Said is the latest refusal or error that it got.
	Asked []string `json:"asked,omitzero"`
	Said  string   `json:"said,omitzero"`
	// Awaited completes the words "waiting for" if no command waits, as in "a leader in c1".
	Awaited string `json:"awaited,omitzero"`
	// After is the fault command that was the last to hit one of the clusters, as in "F(n1) in line 3".
	After string `json:"after,omitzero"`

	// Nodes are those of the clusters involved, in the order of the topology.
	Nodes []StalledNode `json:"nodes,omitzero"`
	// Calls are the calls between nodes that fail or get no answer, the most telling first.
	Calls []FailedCalls `json:"calls,omitzero"`

	// OfConsole says that Nodes are the processes of a student's own client program and its servers. Asked is then the
	// one whose prompt is missing, and Typed the last line that it got.
	OfConsole bool   `json:"of_console,omitzero"`
	Typed     string `json:"typed,omitzero"`
	// Next is what paxbank does at the end of a console's wait that is still going on, as in "gives up the set".
	Next string `json:"next,omitzero"`

	// IsOver says that the stall had ended a moment before the set was interrupted.
	IsOver bool `json:"is_over,omitzero"`
	// OffersStacks says, while the stall is going on, that Ctrl-C asks the nodes for their stacks.
	OffersStacks bool `json:"-"`

	// Hung says that the set did not go on: the bank was stuck, that could not be told, or the set was interrupted.
	Hung bool `json:"hung,omitzero"`
}

// Missing says in one clause what the bank has not done, and for how long. Without withText, it names a command only
// by its line, if it has one.
func (s *Stall) Missing(withText bool) string {
	seconds := int(time.Duration(s.For).Seconds())
	command := s.Command
	if s.Line > 0 {
		command = fmt.Sprintf("line %d%s", s.Line, textfmt.If(withText, " %s", command))
	}

	switch {
	case s.Command == "":
		return fmt.Sprintf("paxbank has waited %d s for %s", seconds, s.Awaited)
	case len(s.Asked) > 0:
		return fmt.Sprintf("%s has had no answer from %s for %d s", command, strings.Join(s.Asked, " "), seconds)
	}
	return fmt.Sprintf("%s has not been executed for %d s", command, seconds)
}

// Role is what a node is in its cluster, as far as its status tells.
type Role string

// The roles.
const (
	Leader      Role = "leader"
	Follower    Role = "follower"
	Leaderless  Role = "no leader" // it knows no leader
	NotReady    Role = "not ready" // it names itself as the leader, but takes no requests
	Down        Role = "down"      // the set has failed, killed or frozen it
	Crashed     Role = "crashed"
	Silent      Role = "silent" // it does not answer Status
	StatusFails Role = "error"  // it answers Status with an error

	// Of a console's processes, only these and Crashed are known.
	Running Role = "running"
	Reading Role = "waits for input"
	Ended   Role = "ended" // with status 0, or because the set has failed its node
)

// StalledNode is one node during a stall.
type StalledNode struct {
	ID   string `json:"id"`
	Role Role   `json:"role"`
	// Error is why its Status fails.
	Error string `json:"error,omitzero"`

	// These are from its status.
	Leader    string `json:"leader,omitzero"`
	Ballot    string `json:"ballot,omitzero"`
	Last      uint64 `json:"last,omitzero"`
	Committed uint64 `json:"committed,omitzero"`
	Applied   uint64 `json:"applied,omitzero"`
	Locks     uint64 `json:"locks,omitzero"`
	// Undecided counts its transfers that are prepared and wait for their decision.
	Undecided uint64 `json:"undecided,omitzero"`
	// Locked are the first items that it lists as locked.
	Locked []int64 `json:"locked,omitzero"`

	// Exception is one that it has printed during the set, and Printed are its last other lines.
	Exception string   `json:"exception,omitzero"`
	Printed   []string `json:"printed,omitzero"`
	// Stacks say where its threads stood when paxbank ended it, the most telling first.
	// HasNoOwnStack says that it has printed its stacks, and none is in the student's files.
	Stacks        []Stack `json:"stacks,omitzero"`
	HasNoOwnStack bool    `json:"has_no_own_stack,omitzero"`
	// StacksLack is what its stacks are known not to show.
	StacksLack crashlog.Lack `json:"stacks_lack,omitzero"`
}

// HasStatus reports whether the node has answered Status.
func (n *StalledNode) HasStatus() bool {
	return n.Role == Leader || n.Role == Follower || n.Role == Leaderless || n.Role == NotReady
}

// Stack is where some threads of a node stand in the student's own files.
type Stack struct {
	Count int    `json:"count"`
	State string `json:"state,omitzero"`
	// Frames begin with the innermost, as in "node.go:88 Node.Status".
	Frames []string `json:"frames"`
}

// FailedCalls are the calls of one method between nodes that have failed in the same way.
type FailedCalls struct {
	Method string   `json:"method"`
	From   []string `json:"from"`
	To     []string `json:"to"`
	// Status is the name of their gRPC status, such as "UNIMPLEMENTED", or "" if they got no answer.
	Status  string `json:"status,omitzero"`
	Message string `json:"message,omitzero"`
	// Count is their number, and Total the number of all calls of the method between these nodes.
	Count int `json:"count"`
	Total int `json:"total"`
}

// Crash is a process that has ended by itself. These are facts for people: no verdict depends on them.
type Crash struct {
	Node string `json:"node"`
	// At is the time of the run at which paxbank saw the end of a node.
	At Duration `json:"at_us,omitzero"`
	// Reason is how the process has ended. Exception has the lines with its exception and the student's file and line.
	Reason    string   `json:"reason"`
	Exception []string `json:"exception,omitzero"`
	// Status is the exit status alone, or "". PrintedLater is the last line that follows the exception, or "".
	Status       string `json:"status,omitzero"`
	PrintedLater string `json:"printed_later,omitzero"`
	// Log is the path of its log, while the run lasts.
	Log string `json:"-"`
	// OfConsole says that Node names a process of a console, which need not be a node.
	OfConsole bool `json:"of_console,omitzero"`
}

// OpenAt returns the commands of the test set that had been sent at a time of the run, and had no outcome yet.
func (s *Set) OpenAt(at Duration) (open []*Call) {
	for i := range s.Calls {
		c := &s.Calls[i]
		isOpen := c.Start <= time.Duration(at) && (time.Duration(at) <= c.End || !c.Outcome.Definite())
		if isOpen && c.Command.Line > 0 && c.WhyNotSent() == "" {
			open = append(open, c)
		}
	}
	return open
}
