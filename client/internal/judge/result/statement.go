package result

import (
	"slices"

	"paxbank/client/record"
)

// Statement is the account statement of an item that went wrong. The JSON names are those of summary.json.
type Statement struct {
	Item int64 `json:"item"`
	// Kind is what is wrong: "balance", "replica", "lock", "read" or "answer".
	Kind string `json:"kind"`
	// Title is what was seen on Nodes: "item 65 is 17 on n1 n2 n3, want 15".
	Title string   `json:"title"`
	Nodes []string `json:"nodes,omitempty"`
	// Balances are the wrong balances at the end of the set, with the ones that the tables show as expected.
	Balances []NodeBalance `json:"balances,omitempty"`
	// Errors are the amounts by which the balance or the read of Title may be off. There are several if transfers are
	// undecided.
	Errors []int64 `json:"-"`
	// Rows are in the order of time, from the last moment at which the item was seen to be right.
	Rows []Row `json:"rows"`
	// Marks are the commands that explain it, the likeliest first. There may be none.
	Marks []Mark `json:"marks,omitempty"`
	// Notes are sentences about the marks. The first is the conclusion.
	Notes []string `json:"notes"`
	// Read has all that can explain a wrong read, and so names the mistake. The marks have only the likeliest.
	Read struct {
		Proven bool // unknown outcomes cannot
		Stale  bool // commits that it misses can
		Dirty  bool // failed transfers that it shows can
	} `json:"-"`
}

// Row is a line of a statement.
type Row struct {
	// Kind is "start", "sent", "transfer", "read", "move", "fault", "leader", "end", or "gap" for rows that are left
	// out.
	Kind string `json:"kind"`
	// Command is a position in the set's commands, or -1. Line is that of the test set, or 0.
	Command int `json:"command"`
	Line    int `json:"line,omitempty"`
	// At is the time since the start of the set, or 0 if it has none.
	At   record.Duration `json:"at_us,omitzero"`
	Text string          `json:"text"`
	// Balance is what the answers up to this row give, and Change is this row's part of it.
	Change  int64  `json:"change,omitempty"`
	Balance *int64 `json:"balance,omitempty"`
	Marked  bool   `json:"marked,omitempty"`
	// Wrong: the row shows a balance that the answers do not give.
	Wrong bool `json:"wrong,omitempty"`
	// Omitted is the number of rows that a gap stands for.
	Omitted int `json:"omitted,omitempty"`
}

// Mark is a command that explains a statement, or the start of the set.
type Mark struct {
	Command int    `json:"command"` // its position in the set's commands, or -1
	Line    int    `json:"line"`
	Text    string `json:"text"`
	// Start and End are the times of its first send and of its answer, since the start of the set. A console has none.
	Start record.Duration `json:"start_us,omitzero"`
	End   record.Duration `json:"end_us,omitzero"`
	// Effect is what went wrong with it, such as "lost", "doubled" or "half-applied".
	Effect string `json:"effect"`
	// Needed means that no mistakes in other commands add up to the difference. Certain means that, besides, nothing in
	// the record speaks against the mark.
	Needed  bool `json:"-"`
	Certain bool `json:"certain"`
	// Reason is the sentence about a mark that blames the start of the set, or a move that has lost the balance.
	Reason string `json:"-"`
}

// IsOfBalance reports whether the statement is about a balance at the end of the set that the answers do not give.
func (s *Statement) IsOfBalance() bool { return s.Kind == "balance" || s.Kind == "replica" }

// BlamesNoTransfer reports whether the statement, which is the history of a wrong item, blames the balance at the start
// of the set or a move that has lost the balance. Only such marks have a reason.
func (s *Statement) BlamesNoTransfer() bool {
	return slices.ContainsFunc(s.Marks, func(m Mark) bool { return m.Reason != "" })
}

// Compare orders statements with the clearest first.
func (s *Statement) Compare(o *Statement) int {
	return slices.Compare(s.obscurity(), o.obscurity())
}

// obscurity returns the key that sorts the clearest history of a wrong item first. In this order, it counts against one
// that it blames nothing, blames more than three commands, is only about a read or an answer, blames neither the start
// nor a move, and has no certain or no needed blame. Then fewer blamed commands and fewer rows win.
func (s *Statement) obscurity() []int {
	const fewMarks, screenful = 3, 10
	one := map[bool]int{true: 1}
	// A wrong answer often only follows from a transfer that another statement shows.
	secondary := s.Kind == "read" || s.Kind == "answer"
	// A wrong start or move explains much that looks like wrong transfers.
	blamesNoTransfer := s.BlamesNoTransfer()
	certain := slices.ContainsFunc(s.Marks, func(m Mark) bool { return m.Certain })
	needed := slices.ContainsFunc(s.Marks, func(m Mark) bool { return m.Needed })

	return []int{
		one[len(s.Marks) == 0], one[len(s.Marks) > fewMarks], one[secondary],
		one[!blamesNoTransfer], one[!certain], one[!needed], len(s.Marks), len(s.Rows) / screenful,
	}
}
