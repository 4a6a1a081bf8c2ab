package testset

import (
	"slices"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

// Command is one command of a set. The JSON names are those of stored runs.
type Command struct {
	Line    int    `json:"line"` // of the command in the file, from 1
	Column  int    `json:"column,omitzero"`
	Text    string `json:"command"` // canonical form, such as "(1001, 3001, 10)", "(A, J, 3)", "F(n3)"
	Kind    Kind   `json:"op"`
	From    int64  `json:"from,omitzero"`
	To      int64  `json:"to,omitzero"`
	Amount  int64  `json:"amount,omitzero"`
	Item    int64  `json:"item,omitzero"`
	Level   Level  `json:"level,omitzero"`       // of a Read
	Node    string `json:"marker_node,omitzero"` // Fail, Recover, Heal; "" for all that is to be healed
	Cluster string `json:"cluster,omitzero"`     // Move; LeaderFail of one cluster, "" for all
	// Groups of a Partition cannot call each other; OneWay: the first cannot call the second.
	Groups [][]string `json:"groups,omitempty"`
	OneWay bool       `json:"one_way,omitzero"`
	// Role says that Node or Groups were written as roles, such as c1.leader.
	Role bool `json:"role,omitzero"`
	// WarmUp marks a transfer that is not in the file. The runner sends it before the first mid-flight command, whose
	// Line it has, so that the clusters find each other.
	WarmUp bool `json:"warm_up,omitzero"`
	// offsets are the columns of the parts behind Column, if written is nil.
	offsets [3]uint8
	// Step is set for mid-flight commands.
	Step *Step `json:"step,omitzero"`
	// written is nil in a plain transfer or read, of which a file may have millions, and in a command
	// that is not from a file.
	written *written
}

// written is how a command stands in its file.
type written struct {
	// parts are sender, receiver and amount, item and cluster, or the item, node or cluster.
	// A named item gets its number in File.Check.
	parts [3]part
	// members are the names in Groups as they were written: nodes, clusters and *.
	members [][]part
}

func writtenAs(parts ...part) *written {
	w := new(written)
	copy(w.parts[:], parts)
	return w
}

// part returns the i-th part of the command.
func (c *Command) part(i int) part {
	if c.written != nil && c.written.parts[i].Line > 0 {
		return c.written.parts[i]
	}
	return part{place: place{Line: c.Line, Column: c.Column + int(c.offsets[i])}}
}

// members returns the groups of names in the command, or nil if it is not from a file.
func (c *Command) members() [][]part {
	if c.written == nil {
		return nil
	}
	return c.written.members
}

// addMembers appends a group of names.
func (c *Command) addMembers(group []part) {
	if c.written == nil {
		c.written = new(written)
	}
	c.written.members = append(c.written.members, group)
}

// part is a word of a command in the file.
type part struct {
	name string // of an item, "" if it is given by number; of a member of a group
	place
}

// Marker reports whether the command is a barrier: a fault command (F, R, LF, P or H) or
// PrintReshard; or a mid-flight command other than Start. The others are transfers, reads and moves.
func (c Command) Marker() bool { return c.Kind.declared().timing != inBatch }

// Concerns reports whether an LF is meant for a cluster.
func (c *Command) Concerns(cluster string) bool { return c.Cluster == "" || c.Cluster == cluster }

// ValidTransfer reports whether the command is a transfer that a bank accepts.
func (c *Command) ValidTransfer(t *topology.Topology) bool {
	_, from := t.Items.Cluster(c.From)
	_, to := t.Items.Cluster(c.To)
	return c.Kind == Transfer && from && to && c.From != c.To && c.Amount > 0
}

// StartsLive reports whether a node is live at the start of the set.
func (s *Set) StartsLive(node string) bool { return s.Live == nil || slices.Contains(s.Live, node) }

// Items returns the items of a transfer, a read or a move, the sender first.
func (c *Command) Items() []int64 {
	switch c.Kind {
	case Transfer:
		return []int64{c.From, c.To}
	case Read, Move:
		return []int64{c.Item}
	}
	return nil
}

// Names returns the names of the items in a transfer or read, "" for items that are given by
// number.
func (c *Command) Names() (from, to string) {
	if c.Kind == Transfer {
		to = c.part(1).name
	}
	return c.part(0).name, to
}

// Set is a set of commands in file order.
type Set struct {
	Number int
	Line   int
	Live   []string // node ids in file order; nil means all
	// LiveLine and LiveColumn are the position of the live list, for messages.
	LiveLine, LiveColumn int
	// Contacts are the nodes that clients should contact first: a hint for the leaders at
	// the start. nil means none.
	Contacts []string
	Commands []Command
	// Title says what the set is about; it comes from a column of titles or from Title(…), and may be "".
	Title string
	// SafetyOnly: the course lets transfers stay blocked after mid-flight faults.
	SafetyOnly bool
	// Traffic: the set is generated traffic, of which a slow bank gets less at a time.
	Traffic bool
	// Prints are the rows that ask for a table.
	Prints []Print

	// failed are the nodes of a column of failed nodes, from which Check derives Live.
	failed             *listed
	liveAt, contactsAt []place // of each of Live and Contacts

	begin table.RowStart // in the text of the file
	end   int
	count int // of its commands
	// on is the topology that Check used.
	on *topology.Topology
}

// ContactsPlace returns the position of the contact nodes.
func (s *Set) ContactsPlace() (line, column int) {
	if len(s.contactsAt) == 0 {
		return s.Line, 1
	}
	return s.contactsAt[0].Line, s.contactsAt[0].Column
}

// Len returns the number of commands, also after Skim.
func (s *Set) Len() int { return max(len(s.Commands), s.count) }

// File is a parsed test set.
type File struct {
	Name string // as given on the command line
	Sets []Set
	// Warnings have the form "file:line:column: warning: text".
	Warnings []string
	// Ambiguous is the error to give before a new run, or nil. Stored results of such a file still open.
	Ambiguous error
	// Byzantine: the file is for a protocol with Byzantine nodes, and the error says so.
	Byzantine bool
	// LikelyByzantine is the error to give if the file does not fit its bank: a column without a header was
	// taken for contact nodes, and looks more like Byzantine ones.
	LikelyByzantine Errors
	// Unnumbered: no set has a number, and the error says that blank rows may separate sets.
	Unnumbered bool
	// Warned is the number of warnings, of which at most MaxWarnings are listed.
	Warned int

	// HeaderLine is the line of the header, or 0 if there is none.
	HeaderLine int
	// TitleColumn is the column with the titles of the sets, from 1, or 0 if there is none. TitleHeading is its name.
	TitleColumn  int
	TitleHeading string
	besideTitles besideTitles

	// TooLarge: reading ended at a limit, and the error says so.
	TooLarge bool

	source *source // after Skim
}
