package record

import (
	"errors"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
)

// The types of lines.
const (
	typeRun      = "run"
	typeSet      = "set"
	typeCommand  = "command"
	typeCall     = "call"
	typeEvent    = "observation"
	typeProblem  = "problem"
	typeLog      = "log"
	typeStatus   = "status"
	typeBalances = "balances"
	typeNode     = "node"
	typeView     = "view"
	typeAudit    = "audit"
	typeSetEnd   = "set_end"
	typeRunEnd   = "run_end"
)

// Lines leave out zero values (omitzero, which distinguishes an empty list from
// none), so that they stay readable. Most rows are stored as the types of run.go.
// Run, Set, Call, Event and Node have a line type, since the file flattens them or
// stores their rows apart; the round-trip test finds a field that only one of the two
// has.

// runLine is the first line.
type runLine struct {
	Type      string            `json:"type"`
	Schema    string            `json:"schema"`
	TestSet   string            `json:"testset"`
	Started   string            `json:"text"` // RFC 3339, UTC
	Order     string            `json:"order,omitzero"`
	Fault     string            `json:"fault,omitzero"`
	Parts     map[string]string `json:"parts,omitzero"`
	TLS       bool              `json:"tls,omitzero"`
	Bank      string            `json:"bank,omitzero"`
	Course    string            `json:"course,omitzero"`
	NodeCmd   string            `json:"node_cmd,omitzero"`
	Args      []string          `json:"args,omitzero"`
	Again     []string          `json:"again,omitzero"`
	Host      string            `json:"host,omitzero"`
	Commit    string            `json:"commit,omitzero"`
	Version   string            `json:"version,omitzero"`
	Contained string            `json:"containment,omitzero"`
	Topology  *storedTopology   `json:"topology,omitzero"`
	// NotRun are the sets that had yet to run when the line was written. They count if the last line is missing.
	NotRun []NotRun `json:"not_run,omitzero"`
}

func runLineOf(run *Run) *runLine {
	return &runLine{Type: typeRun, Schema: HistorySchema, TestSet: run.TestSet, Started: run.Started.UTC().Format(time.RFC3339Nano),
		Order: run.Order, Fault: run.Fault, Bank: run.Bank, NodeCmd: run.NodeCmd, Args: run.Args, Host: run.Host, Commit: run.Commit,
		Again: run.Again, Parts: run.Parts, TLS: run.TLS,
		Version: run.Version, Course: run.Course, Contained: run.Containment, Topology: storedTopologyOf(run.Topology), NotRun: run.NotRun}
}

func (l *runLine) run() (*Run, error) {
	started, err := time.Parse(time.RFC3339Nano, l.Started)
	if err != nil {
		return nil, err
	}
	t, err := l.Topology.topology()
	return &Run{TestSet: l.TestSet, Started: started, Order: l.Order, Fault: l.Fault, Bank: l.Bank, NodeCmd: l.NodeCmd,
		Again: l.Again, Parts: l.Parts, TLS: l.TLS,
		Args: l.Args, Host: l.Host, Commit: l.Commit, Version: l.Version, Course: l.Course, Containment: l.Contained, Topology: t,
		NotRun: l.NotRun, CutOff: true}, err
}

// runEndLine is the last line of a run that ended, however it ended.
type runEndLine struct {
	Type        string            `json:"type"`
	Interrupted bool              `json:"interrupted,omitzero"`
	NodesFailed string            `json:"nodes_failed,omitzero"`
	Error       string            `json:"error,omitzero"`
	NotRun      []NotRun          `json:"not_run,omitzero"`
	Ahead       map[int][]Attempt `json:"tries_ahead,omitzero"`
}

// skippedText marks the line of a set that was not run.
const skippedText = "skipped"

// setLine begins a set. Its own fields are those that the file has in another form.
type setLine struct {
	Type       string          `json:"type"`
	Number     int             `json:"set"`
	Line       int             `json:"line,omitzero"`
	Start      Duration        `json:"start_us"`
	End        Duration        `json:"end_us,omitzero"`
	Busy       Duration        `json:"busy_us,omitzero"`
	Text       string          `json:"text,omitzero"`
	Deadline   Duration        `json:"deadline_us,omitzero"`
	Listed     []string        `json:"live_listed,omitzero"`
	ListedLine int             `json:"live_line,omitzero"`
	ListedCol  int             `json:"live_column,omitzero"`
	Contacts   []string        `json:"contacts,omitzero"`
	Topology   *storedTopology `json:"topology,omitzero"`
	Carried    []callLine      `json:"carried,omitzero"` // from earlier sets
	Reshards   []reshardLine   `json:"reshards,omitzero"`
	Prints     []testset.Print `json:"prints,omitzero"`
	Title      string          `json:"title,omitzero"`
	SafetyOnly bool            `json:"safety_only,omitzero"`
	Traffic    bool            `json:"traffic,omitzero"`
	Set
}

func setLineOf(s *Set) *setLine {
	l := &setLine{
		Type: typeSet, Set: *s, Number: s.Set.Number, Line: s.Set.Line,
		Start: Duration(s.Started), End: Duration(s.Ended), Busy: Duration(s.Busy), Deadline: Duration(s.Deadline),
		Listed: s.Set.Live, ListedLine: s.Set.LiveLine, ListedCol: s.Set.LiveColumn, Contacts: s.Set.Contacts,
		Prints: s.Set.Prints, Title: s.Set.Title, SafetyOnly: s.Set.SafetyOnly, Traffic: s.Set.Traffic,
		Topology: storedTopologyOf(s.Topology), Carried: callLines(s.Set.Number, s.Carried),
	}
	for i := range s.Reshards {
		r := &s.Reshards[i]
		l.Reshards = append(l.Reshards, reshardLine{*r, callLines(s.Set.Number, r.Moves)})
	}
	if s.Skipped {
		l.Text = skippedText
	}
	return l
}

func (l *setLine) set() (Set, error) {
	t, err := l.Topology.topology()
	carried, bad := callsOf(l.Carried)
	err = errors.Join(err, bad)
	var reshards []Reshard
	for i := range l.Reshards {
		r := l.Reshards[i].Reshard
		r.Moves, bad = callsOf(l.Reshards[i].Calls)
		reshards, err = append(reshards, r), errors.Join(err, bad)
	}

	s := l.Set
	s.Set = testset.Set{
		Number: l.Number, Line: l.Line, Live: l.Listed, LiveLine: l.ListedLine, LiveColumn: l.ListedCol, Contacts: l.Contacts,
		Prints: l.Prints, Title: l.Title, SafetyOnly: l.SafetyOnly, Traffic: l.Traffic,
	}
	s.Started, s.Ended = time.Duration(l.Start), time.Duration(l.End)
	s.Busy, s.Deadline = time.Duration(l.Busy), time.Duration(l.Deadline)
	s.Topology, s.Carried, s.Reshards = t, carried, reshards
	s.Skipped = l.Text == skippedText
	return s, err
}

// reshardLine is what a PrintReshard did.
type reshardLine struct {
	Reshard
	Calls []callLine `json:"moves,omitzero"`
}

// setEndLine ends a set.
type setEndLine struct {
	Type string `json:"type"`
	Set  int    `json:"set"`
}

// commandLine is one command of the set, as it was read.
type commandLine struct {
	Type string `json:"type"`
	Set  int    `json:"set"`
	testset.Command
}

// callLine is one call. Number is its place among the set's calls, from 1.
type callLine struct {
	Type      string           `json:"type"`
	Set       int              `json:"set"`
	Start     Duration         `json:"start_us"`
	End       Duration         `json:"end_us,omitzero"`
	Number    int              `json:"number"`
	Client    outcome.ClientID `json:"client"`
	Timestamp uint64           `json:"timestamp,omitzero"`
	Batch     int              `json:"batch,omitzero"`
	testset.Command
	Kind       CallKind        `json:"kind,omitzero"`
	Outcome    outcome.Outcome `json:"outcome,omitzero"`
	Value      *int64          `json:"value,omitzero"`
	Node       string          `json:"node,omitzero"`
	Attempts   int             `json:"attempts,omitzero"`
	Settled    bool            `json:"resolved,omitzero"`
	Resolved   Duration        `json:"resolved_us,omitzero"`
	Held       Duration        `json:"held_us,omitzero"`
	Hindered   bool            `json:"hindered,omitzero"`
	Reached    int             `json:"reached,omitzero"`
	Errored    bool            `json:"errored,omitzero"`
	Disturbed  bool            `json:"disturbed,omitzero"`
	Decided    bool            `json:"decided,omitzero"`
	Asked      string          `json:"asked,omitzero"`
	Index      uint64          `json:"index,omitzero"`
	PeerIndex  uint64          `json:"peer_index,omitzero"`
	Message    string          `json:"message,omitzero"`
	Reason     outcome.Reason  `json:"reason,omitzero"`
	Unanswered string          `json:"unanswered,omitzero"`

	FirstRefusal   outcome.Outcome `json:"first_refusal,omitzero"`
	FirstRefusalAt Duration        `json:"first_refusal_us,omitzero"`
}

func callLineOf(set, number int, c *Call) callLine {
	l := callLine{Type: typeCall, Set: set, Start: Duration(c.Start), End: Duration(c.End), Number: number,
		Client: c.ClientID, Timestamp: c.Timestamp, Batch: c.Batch, Command: c.Command, Kind: c.Kind, Index: c.Index, PeerIndex: c.PeerIndex,
		Errored: c.Errored, Disturbed: c.Disturbed, Decided: c.Decided, Asked: c.Asked, Held: Duration(c.Held), Hindered: c.Hindered,
		Outcome: c.Outcome, Node: c.Node, Attempts: c.Attempts, Settled: c.Resolved, Resolved: Duration(c.ResolvedAt), Reached: c.Reached, Message: c.Message, Reason: c.Reason, Unanswered: c.Unanswered}
	l.FirstRefusal, l.FirstRefusalAt = c.FirstRefusal, Duration(c.FirstRefusalAt)
	if c.Outcome == outcome.Value || c.Value != 0 {
		l.Value = &c.Value
	}
	return l
}

func (l *callLine) call() Call {
	c := Call{Command: l.Command, Batch: l.Batch, Kind: l.Kind, ClientID: l.Client, Timestamp: l.Timestamp,
		Start: time.Duration(l.Start), End: time.Duration(l.End), Outcome: l.Outcome, Attempts: l.Attempts, Node: l.Node, Message: l.Message, Reason: l.Reason, Unanswered: l.Unanswered, Resolved: l.Settled,
		ResolvedAt: time.Duration(l.Resolved), Reached: l.Reached, Index: l.Index, PeerIndex: l.PeerIndex, Errored: l.Errored, Disturbed: l.Disturbed, Decided: l.Decided, Asked: l.Asked}
	c.Held, c.Hindered = time.Duration(l.Held), l.Hindered
	c.FirstRefusal, c.FirstRefusalAt = l.FirstRefusal, time.Duration(l.FirstRefusalAt)
	if l.Value != nil {
		c.Value = *l.Value
	}
	return c
}

// callLines are calls that are stored in the line of another thing.
func callLines(set int, calls []Call) (lines []callLine) {
	for i := range calls {
		lines = append(lines, callLineOf(set, i+1, &calls[i]))
	}
	return lines
}

func callsOf(lines []callLine) (calls []Call, err error) {
	for i := range lines {
		calls, err = append(calls, lines[i].call()), errors.Join(err, hasOp(&lines[i].Command))
	}
	return calls, err
}

// eventLine is one event. Number is its place among the set's.
type eventLine struct {
	Type     string    `json:"type"`
	Set      int       `json:"set"`
	At       Duration  `json:"start_us"`
	Number   int       `json:"number"`
	Line     int       `json:"line,omitzero"`
	Kind     EventKind `json:"kind,omitzero"` // absent in files of older programs
	Nodes    []string  `json:"nodes,omitzero"`
	Text     string    `json:"text,omitzero"`
	Omission Omission  `json:"omission,omitzero"`
}

func eventLineOf(set, number int, e *Event) *eventLine {
	return &eventLine{Type: typeEvent, Set: set, At: Duration(e.At), Number: number, Line: e.Line, Kind: e.Kind, Nodes: e.Nodes,
		Text: e.Text, Omission: e.Omission}
}

func (l *eventLine) event() Event {
	return Event{At: time.Duration(l.At), Line: l.Line, Kind: l.Kind, Nodes: l.Nodes, Text: l.Text, Omission: l.Omission}
}

// problemLine is one of the set's problems.
type problemLine struct {
	Type string   `json:"type"`
	Set  int      `json:"set"`
	At   Duration `json:"start_us"`
	Problem
}

// auditLine is one read of the audit at the end of the set.
type auditLine struct {
	Type       string          `json:"type"`
	Set        int             `json:"set"`
	Item       int64           `json:"item"`
	ByBank     bool            `json:"by_bank,omitzero"`
	Outcome    outcome.Outcome `json:"outcome,omitzero"`
	Value      int64           `json:"value"`
	Attempts   int             `json:"attempts,omitzero"`
	Node       string          `json:"node,omitzero"`
	Message    string          `json:"message,omitzero"`
	Reason     outcome.Reason  `json:"reason,omitzero"`
	Unanswered string          `json:"unanswered,omitzero"`
}

func auditLineOf(set int, a AuditRead) *auditLine {
	return &auditLine{Type: typeAudit, Set: set, Item: a.Item, ByBank: a.ByBank, Outcome: a.Outcome, Value: a.Value, Attempts: a.Attempts, Node: a.Node, Message: a.Message, Reason: a.Reason, Unanswered: a.Unanswered}
}

func (l *auditLine) read() AuditRead {
	return AuditRead{Item: l.Item, ByBank: l.ByBank, Outcome: l.Outcome, Value: l.Value, Attempts: l.Attempts, Node: l.Node, Message: l.Message, Reason: l.Reason, Unanswered: l.Unanswered}
}
