package record

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
)

// Console is what a console showed of a set.
type Console struct {
	// Balances that were read, of the items that the set names or that have changed. Read is the
	// number of all.
	Balances []Printed `json:"balances,omitzero"`
	Read     int       `json:"read,omitzero"`
	// Unread are the places where an item of the set has a number that is no balance, such as 8.5.
	Unread []Printed `json:"unread,omitzero"`
	// Open are the items whose balance at the start of the set is not known.
	Open []int64 `json:"open,omitzero"`
	// Stale has, with kept balances, the nodes that may begin the set with other balances than their
	// cluster: by item, the lowest and the highest. It is nil if that was not recorded.
	Stale map[string]map[int64][2]int64 `json:"stale,omitzero"`
	// NeverHad are the nodes of Stale whose balances, as this set shows them, are no state of an earlier set.
	NeverHad []string `json:"never_had,omitzero"`
	// Pending are the transfers of earlier sets that may still commit: they lacked a majority, or their set has
	// failed for leaving them out.
	Pending []testset.Command `json:"pending,omitzero"`
	// OneReplica: the console shows an item on one node of its cluster.
	OneReplica bool `json:"one_replica,omitzero"`
	// NodesMatched: replicas without names show different balances, and paxbank has chosen which node has which.
	NodesMatched bool `json:"nodes_matched,omitzero"`
	// NewProcesses is true if the program was started anew for this set, so that no reset was needed.
	NewProcesses bool `json:"new_processes,omitzero"`
	// Said are the lines that name transfers of the set, printed while it ran.
	Said []Said `json:"said,omitzero"`
	// Answers are the outcomes of transfers and the values of reads that the program printed.
	Answers []Answer `json:"answers,omitzero"`
	// ReadPattern: the program was given the reads, and the description says how to find their answers.
	ReadPattern bool `json:"read_pattern,omitzero"`
	// Unattributed are the answers that may belong to any of several equal reads. Command is the first of these.
	Unattributed []Answer `json:"unattributed,omitzero"`
	// Missed are the nodes that were down in an earlier set, by its number, and have not been live in a
	// set with a transfer of their cluster since.
	Missed map[string]int `json:"missed,omitzero"`
	// NoEffect is set as long as nothing that was typed to run a set has changed a balance.
	NoEffect *NoEffect `json:"no_effect,omitzero"`
	// End is the end of what was printed.
	End string `json:"end,omitzero"`
	// Exit is how the program ended, if it ended by itself before it was done.
	Exit string `json:"exit,omitzero"`
	// Crashed is the process that Exit and End are about, if that is not the client.
	Crashed string `json:"crashed,omitzero"`
	// Exception tells of an exception that a process has printed since its start, such as "n2 printed an uncaught
	// exception: KeyError: 7 (at bank.py:12)". It changes no verdict.
	Exception string `json:"exception,omitzero"`
	// Replies tells what paxbank has typed at the program's questions during the set. It changes no verdict.
	Replies string `json:"replies,omitzero"`
	// Doubt says why what was read cannot be judged. The set is unknown then.
	Doubt string `json:"doubt,omitzero"`
	// DoubtKind is set if the description is not why.
	DoubtKind DoubtKind `json:"doubt_kind,omitzero"`
	// DoubtExit is how a process has ended, if that is why.
	DoubtExit string `json:"doubt_exit,omitzero"`
	// Untested: the reason for Doubt is a limit of paxbank.
	Untested bool `json:"untested,omitzero"`
	// Performance is what the program says of its own speed.
	Performance string `json:"performance,omitzero"`
	// Unproven are wrong balances in a line pattern that is not known to show balances. Doubt quotes the first.
	Unproven []Printed `json:"unproven,omitzero"`
	// Outlasted is the description's `deadline`, if the set took longer. With kept balances it may still
	// have ended and be judged.
	Outlasted time.Duration `json:"outlasted_ns,omitzero"`
	// ForcedEnd: paxbank has typed the description's `on_timeout`.
	ForcedEnd bool `json:"forced_end,omitzero"`
	// WaitRanOut is the description's `deadline`, if transfers were still pending after a wait of that length.
	WaitRanOut time.Duration `json:"wait_ran_out_ns,omitzero"`
	// AtLimit: with kept balances, the program has not answered although paxbank waited as long as it ever does.
	AtLimit bool `json:"at_limit,omitzero"`
	// Unanswered says how a graded program has hung in the set, or has ended with status 0. Quit is set for the latter.
	Unanswered string `json:"unanswered,omitzero"`
	Quit       bool   `json:"quit,omitzero"`
	// Worked: the set of a graded program, or its calibration, has shown that the description works.
	Worked bool `json:"worked,omitzero"`
	// SaidOfEqual is Said for the transfers that the set has several times. Command is the first of them.
	SaidOfEqual []Said `json:"said_of_equal,omitzero"`
	// Passed has, with Stale, the lowest and the highest balance that items can have had since a node began to lag.
	Passed map[int64][2]int64 `json:"passed,omitzero"`
	// Before is what the program has shown in the sets before.
	Before *Conduct `json:"before,omitzero"`
}

// DoubtKind says why the balances of a console may not be its final ones.
type DoubtKind string

// The kinds of doubt.
const (
	HeldUp   DoubtKind = "held-up"   // other programs have used the processors
	TooEarly DoubtKind = "too-early" // the set was still running at its deadline
	// TooManyOrders: lines without names can be given to the nodes in more ways than were tried.
	TooManyOrders DoubtKind = "too-many-orders"
)

// Conduct is what a console has shown up to the end of a set, as far as later sets are judged by it. It has
// hashes in place of the program's text.
type Conduct struct {
	// Idle: in the last set in which it had to execute a transfer, it executed none.
	Idle bool `json:"idle,omitzero"`
	// CommitLines are the wordings of its last lines about transfers that committed, ascending.
	CommitLines []uint32 `json:"commit_lines,omitzero"`
	// Views are the views that it has printed, ascending, and Leaders those that the latest of them name.
	Views   []uint32 `json:"views,omitzero"`
	Leaders []string `json:"leaders,omitzero"`
}

// Answer is how a program says that a command ended.
type Answer struct {
	Command int `json:"command"` // its position in the set
	// Outcome is Committed, InsufficientFunds, Failed for any other refusal, Value for a read that
	// was answered, or Unknown for a timeout.
	Outcome outcome.Outcome `json:"outcome"`
	Value   int64           `json:"value,omitzero"`
	Line    int             `json:"line"` // of the output, from 1
	Text    string          `json:"text"`
}

// Said is what a program printed about a transfer.
type Said struct {
	Command int    `json:"command"` // its position in the set
	Line    int    `json:"line"`    // of the output, from 1
	Text    string `json:"text"`
}

// NoEffect is what was typed to run a set, and the first line of the answer.
type NoEffect struct {
	Typed  string `json:"typed,omitzero"`
	Answer string `json:"answer,omitzero"`
	// Since is the number of the first set without an effect.
	Since int `json:"since"`
}

// Silent reports whether a set was run with a console that showed no balance, or nothing that says that the
// set was run.
func (c *Console) Silent() bool { return c != nil && (c.Read == 0 || c.Doubt != "" || c.Unheard()) }

// Unheard reports whether perhaps the program was not told to run the set: no balance has changed in any set
// so far, and it printed nothing about the transfers.
func (c *Console) Unheard() bool { return c.NoEffect != nil && c.Said == nil && c.Exit == "" }

// Caveats returns what a reader has to know about how the balances of a set that has not passed were read.
func (c *Console) Caveats() (sentences []string) {
	if c.WaitRanOut > 0 {
		const ranOut = "the wait for pending transfers ran out after %s (`deadline` in the description)"
		sentences = append(sentences, fmt.Sprintf(ranOut, c.WaitRanOut))
	}
	if c.NodesMatched {
		sentences = append(sentences, "the console names no nodes, so paxbank has matched its lines to them")
	}
	return sentences
}

// ExitMessage says which process has ended, and how.
func (c *Console) ExitMessage() string {
	if c.Crashed != "" {
		return fmt.Sprintf("%s crashed (%s)", c.Crashed, c.Exit)
	}
	return fmt.Sprintf("the program ended by itself (%s) before the set was done", c.Exit)
}

// LastWords returns the end of what was printed, as the end of a sentence: first the last line.
func (c *Console) LastWords() string {
	if c.End == "" {
		return "; nothing was printed"
	}
	last := c.End[strings.LastIndexByte(c.End, '\n')+1:]
	return fmt.Sprintf("; the output ends with %q\n    %s", last, strings.ReplaceAll(c.End, "\n", "\n    "))
}

// Printed is a balance that a program printed.
type Printed struct {
	Node    string `json:"node,omitzero"` // "" if the console does not name it
	Item    int64  `json:"item"`
	Balance int64  `json:"balance"`
	Line    int    `json:"line"` // of the output, from 1
	Text    string `json:"text"` // of this line
	// File is the log in nodes/ that has the line; "" for the client's output.
	File string `json:"file,omitzero"`
	// LinePattern is the way in which the balance was printed. Only Console.Unproven has it.
	LinePattern string `json:"form,omitzero"`
	// ByPosition: the console has not named the node, so Node follows from the order of the lines.
	ByPosition bool `json:"by_position,omitzero"`
}

// Where returns the place of the line, such as "line 7 of nodes/n3.log".
func (p *Printed) Where() string {
	if p.File == "" {
		return fmt.Sprintf("line %d of the output", p.Line)
	}
	return fmt.Sprintf("line %d of nodes/%s", p.Line, p.File)
}

// Compare orders by line, item and node.
func (p *Printed) Compare(o *Printed) int {
	return cmp.Or(cmp.Compare(p.Line, o.Line), cmp.Compare(p.Item, o.Item), cmp.Compare(p.Node, o.Node))
}
