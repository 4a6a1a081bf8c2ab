package testset

import (
	"cmp"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// MaxCommands limits the commands of a file, so that a wrong file causes an error instead
// of using all memory.
const MaxCommands = 5_000_000

// row is a row of a test set.
type row struct{ Set, Command, Live, Failed, Contacts, Title cell }

// MaxSets limits the sets of a file for the same reason.
const MaxSets = 20_000

// Layout says how to read a file whose content does not say it.
type Layout struct {
	// Columns are the columns of files without a header; see ColumnNames.
	Columns []string
	// One: the file has no set numbers, and all of it is set 1.
	One bool
}

// ColumnNames are the names for Layout.Columns.
var ColumnNames = []string{"set", "commands", "live", "failed", "contacts", "note", ByzantineColumn}

// ByzantineColumn names Byzantine nodes. A file with this column is for another protocol.
const ByzantineColumn = "byzantine"

var columnRoles = map[string]role{"set": setColumn, "commands": commandColumn, "live": liveColumn, "failed": failedColumn, "contacts": contactColumn, "note": noteColumn, ByzantineColumn: refusedColumn}

// Parse parses a test set. name is used in messages only. The error is of type Errors and
// lists all errors with file, line, column and a suggestion. The returned file then
// contains the valid rows, so that Check can find further errors.
func Parse(name string, data []byte) (*File, error) { return Layout{}.Parse(name, data) }

// Parse is the function Parse for a file with this layout.
func (l Layout) Parse(name string, data []byte) (*File, error) {
	p := newParser(name, l)
	p.rows(p.open(data))
	return p.finish()
}

// Skim is Parse for a file that is checked or printed, but not run. It does not store the commands, which take ten
// times the memory of their text. Check and Format parse them again.
func (l Layout) Skim(name string, data []byte) (*File, error) {
	p := newParser(name, l)
	p.take = func(Command) {}
	s := p.open(data)
	p.rows(s)
	p.file.source = &source{s, p.columnsFound}
	return p.finish()
}

// source contains what is needed to parse the commands of a file again.
type source struct {
	table *table.Scanner
	found columnsFound
}

// Each calls do with the commands of a set, in the order of the file.
func (f *File) Each(set *Set, do func(*Command)) {
	if f.source == nil {
		for i := range set.Commands {
			do(&set.Commands[i])
		}
		return
	}
	p := newParser(f.Name, Layout{})
	p.take = func(c Command) { do(&c) }
	p.columnsFound, p.begun = f.source.found, true
	p.rows(f.source.table.Part(set.begin, set.end, &p.diag))
}

type parser struct {
	file *File
	// diag contains the errors in splitting rows and assigning columns, cellDiag those in
	// the contents of cells.
	diag, cellDiag diagnostics
	// take is called with each command; nil stores the commands in their sets.
	take   func(Command)
	layout Layout
	begun  bool // after the titles
	columnsFound
	notedColumns  map[int]bool   // columns that were warned about
	notedContacts bool           // the same for contact nodes without a header
	seen          map[int]int    // set number → line
	at            table.RowStart // of the row
	cursor        cursor         // in its command cell; a field, to save an allocation for each row
	commands      int
	lines         int   // of the text
	firstOrphan   place // of the first command before the first set
	numbered      bool  // there is a set number
	gaps          bool  // blank rows separate commands
	// titledByColumn: the title of the current set is not from a Title(…).
	titledByColumn bool
	// lastFault has the latest F or R of each node in the set, and lists those of the row that they must explain.
	lastFault map[string]Kind
	lists     []laterList
	// byzantine: the file is for another protocol, as this error says.
	byzantine      bool
	byzantineError int
	badSet         bool   // the number of the current set is invalid, which was reported
	unnamedLists   []cell // that were taken for contact nodes
	lostStart      place  // of a set, commented out since the last row
	unsplit        cell   // a title with a command in it
}

func newParser(name string, layout Layout) *parser {
	base := filepath.Base(name)
	return &parser{
		file: &File{Name: name}, layout: layout, diag: diagnostics{file: base}, cellDiag: diagnostics{file: base},
		seen: map[int]int{}, notedColumns: map[int]bool{},
	}
}

// rows adds the rows of s to the file.
func (p *parser) rows(s *table.Scanner) {
	if p.take == nil {
		p.lines = strings.Count(s.Text(), "\n") + 1
	}
	for at, r := range s.Rows() {
		if p.title(r) {
			continue
		}
		p.begun, p.at = true, at
		if arranged, ok := p.arrange(r); ok {
			p.row(arranged)
		}
		if p.file.TooLarge {
			return
		}
	}
	if n := len(p.file.Sets); n > 0 {
		set := &p.file.Sets[n-1]
		set.end = len(s.Text())
		p.endSet()
		p.gaps = p.unmarked() && blankRows.MatchString(strings.TrimRight(s.Text()[set.begin.Offset:], blankRunes+",;"))
	}
}

var blankRows = regexp.MustCompile(`\n[ \t\r,;]*\n`)

// unmarked reports whether commands were found, but no set number.
func (p *parser) unmarked() bool { return p.firstOrphan != (place{}) && !p.numbered }

// row adds one row to the file.
func (p *parser) row(r row) {
	if lost := p.lostStart; lost != (place{}) && r.Set.Text == "" {
		p.cellDiag.Error(lost, "the first row of a set is commented out, so line %d would join the set above (comment out all its rows, or move the set number down)", r.Command.Line)
	}
	if p.lostStart = (place{}); r.Set.Text != "" && !p.setCell(r) {
		return
	}
	if len(p.file.Sets) == 0 && p.firstOrphan == (place{}) && !p.badSet {
		// Perhaps no set has a number. Then all commands are set 1.
		p.firstOrphan = r.Command.Place()
		p.file.Sets = []Set{{Number: 1, Line: r.Command.Line, begin: p.at}}
	}
	switch {
	case r.Live.Text == "":
	case r.Set.Text == "" && r.Command.Text == "":
		p.cellDiag.Error(r.Live.Place(), "live nodes %s without a set number (write the number in the first cell, or use F and R to change the live nodes)", r.Live.Text)
	default:
		p.liveCell(r.Live)
	}
	if r.Failed.Text != "" {
		p.failedCell(r.Failed)
	}
	if r.Contacts.Text != "" {
		p.contactCell(r.Contacts)
	}
	p.titleCell(r.Title)
	p.acceptLists() // a list may show the nodes before the commands of its row, or after them
	if r.Command.Text != "" && !r.Command.IsUnreadable() {
		p.commandCell(r.Command)
	}
	p.acceptLists()
	p.refuseLists()
}

// setCell starts a set, or continues the current one if its number is repeated. It returns
// false if the whole row is invalid.
func (p *parser) setCell(r row) bool {
	c := r.Set
	if c.IsUnreadable() {
		p.badSet = true
		return true
	}
	digits, ok := setNumberOf(c.Text)
	number, err := strconv.Atoi(digits)
	if !ok || err != nil {
		p.cellDiag.Error(c.Place(), "%q is not a set number (write a whole number, leave the cell empty to go on with the set above, or put # in front of a remark)", c.Text)
		p.badSet = true
		return isCommand(r.Command.Text)
	}
	if strings.Contains(c.Text, ".0") {
		p.cellDiag.Warn(c.Place(), "set number %s is read as %d", c.Text, number)
	}
	if p.unmarked() {
		p.file.Sets = nil
	}
	p.numbered = true
	if n := len(p.file.Sets); n > 0 && p.file.Sets[n-1].Number == number && !p.badSet {
		return true
	}
	if len(p.file.Sets) == MaxSets {
		p.cellDiag.Error(c.Place(), "more than %d sets (split the file)", MaxSets)
		p.file.TooLarge = true
		return false
	}
	p.badSet = false
	if first, dup := p.seen[number]; dup {
		p.cellDiag.Error(c.Place(), "set %d was already begun on line %d (give every set its own number)", number, first)
	} else {
		p.seen[number] = c.Line
	}
	if n := len(p.file.Sets); n > 0 {
		p.file.Sets[n-1].end = p.at.Offset
		p.endSet()
	}
	p.lastFault = nil
	p.file.Sets = append(p.file.Sets, Set{Number: number, Line: c.Line, begin: p.at})
	return true
}

// current returns the current set, or nil if its number is invalid.
func (p *parser) current() *Set {
	if len(p.file.Sets) == 0 || p.badSet {
		return nil
	}
	return &p.file.Sets[len(p.file.Sets)-1]
}

// liveCell parses the live nodes of a set. They belong into the first row of the set. Some
// files have only the set number there and the list in the next row, and some repeat the
// list in every row, perhaps as F and R have changed it.
func (p *parser) liveCell(c cell) {
	list, ok := nodeList(c, liveList, &p.cellDiag)
	set := p.current()
	switch {
	case !ok || set == nil:
	case set.LiveLine == 0 && set.count == 0:
		if list.nodes == nil && noNodes.MatchString(c.Text) {
			p.cellDiag.Warn(c.Place(), "%s is read as all nodes alive, like an empty cell (%s)", c.Text, outageTip)
			text := fmt.Sprintf("%s could mean no node or all nodes (leave the cell empty for all; %s)", c.Text, outageTip)
			p.file.Ambiguous = cmp.Or(p.file.Ambiguous, error(Error{File: p.diag.file, Line: c.Line, Column: c.Column, Text: text}))
		}
		set.Live, set.liveAt = list.nodes, list.at
		set.LiveLine, set.LiveColumn = c.Line, c.Column
	case !list.equal(set.Live):
		p.lists = append(p.lists, laterList{c, "live", list, set.Live, Recover})
	}
}

// contactCell parses the contact nodes of a set.
func (p *parser) contactCell(c cell) {
	list, ok := nodeList(c, contactList, &p.cellDiag)
	set := p.current()
	switch {
	case !ok || set == nil || list.nodes == nil:
	case set.Contacts == nil:
		set.Contacts, set.contactsAt = list.nodes, list.at
	case !list.equal(set.Contacts):
		p.cellDiag.Warn(c.Place(), "contact nodes %s in the middle of set %d are ignored (they are a hint for the start of the set)", c.Text, set.Number)
	}
}

// commandCell parses the commands of a cell, which are separated by newlines or semicolons.
func (p *parser) commandCell(c cell) {
	if strings.Trim(c.Text, ";"+blankRunes) == "" {
		p.cellDiag.Error(c.Place(), "%q is not a command (%s)", c.Text, commandTip)
	}
	p.cursor = *cursorOf(c)
	reader := commandReader{&p.cellDiag, &p.cursor}
	if cmd, ok := reader.plain(c.Text); ok {
		p.add(cmd)
		return
	}
	c.Text = withoutComments(c.Text)
	for part := range (piece{c.Text, 0}).unquote().unlisted().parts(";\n") {
		if part.text == "" {
			continue
		}
		for one := range part.commands() {
			if p.file.TooLarge {
				return
			}
			if p.print(&reader, one) {
				continue
			}
			for _, cmd := range reader.command(one) {
				p.add(cmd)
			}
		}
	}
}

var remark = regexp.MustCompile(`(?m)(^|\)|\b(?:LF|H|Print[A-Za-z]+|Performance)[ \t])[ \t;]*(?:#|//).*`)

// withoutComments blanks the comments of a cell, which stand on a line alone or behind a command.
func withoutComments(text string) string {
	if !strings.ContainsAny(text, "#/") || strings.Trim(text, "#") == "" { // ### is a number in a narrow column
		return text
	}
	out := []byte(text)
	for _, m := range remark.FindAllStringSubmatchIndex(text, -1) {
		copy(out[m[3]:], strings.Repeat(" ", m[1]-m[3]))
	}
	return string(out)
}

// unlisted removes the brackets around a list of commands, such as [(1, 2, 3), (4)].
func (p piece) unlisted() piece {
	if n := len(p.text); n > 1 && p.text[0] == '[' && p.text[n-1] == ']' && isCommand(strings.TrimSpace(p.text[1:n-1])) {
		return piece{p.text[1 : n-1], p.offset + 1}.trim()
	}
	return p
}

// commands splits (1, 2, 3), (4) at the commas between commands.
func (p piece) commands() iter.Seq[piece] {
	one := func(yield func(piece) bool) { yield(p) }
	if !strings.Contains(p.text, "),") && !strings.Contains(p.text, ") ,") {
		return one
	}
	for part := range p.parts(",") {
		if part.text != "" && !isCommand(part.text) {
			return one
		}
	}
	return func(yield func(piece) bool) {
		for part := range p.parts(",") {
			if part.text != "" && !yield(part) {
				return
			}
		}
	}
}

func (p *parser) add(cmd Command) {
	if cmd.Kind == titleKind {
		p.titleCommand(&cmd)
		return
	}
	p.commands++
	if p.commands > MaxCommands {
		if p.commands == MaxCommands+1 {
			p.file.TooLarge = true
			p.cellDiag.Error(place{Line: cmd.Line, Column: cmd.Column}, "more than %d commands (split the file)", MaxCommands)
		}
		return
	}
	if n := len(p.file.Sets); n > 0 {
		set := &p.file.Sets[n-1]
		set.count++
		p.noteFault(&cmd)
		if p.take != nil {
			p.take(cmd)
			return
		}
		set.Commands = append(p.withRoom(set), cmd)
	}
}

// manyCommands is the size from which a set is taken to fill the rest of its file.
const manyCommands = 1 << 14

// withRoom returns the commands of a set with capacity for another one. A large set grows at once to its
// likely size, since growing in steps would copy it many times and leave as much garbage.
func (p *parser) withRoom(set *Set) []Command {
	n := len(set.Commands)
	if n < manyCommands || n < cap(set.Commands) {
		return set.Commands
	}
	rest := min(p.lines-set.Commands[n-1].Line, MaxCommands-p.commands+1)
	return slices.Grow(set.Commands, max(rest, 1))
}

// endSet releases the capacity that the last set has not used.
func (p *parser) endSet() {
	set := &p.file.Sets[len(p.file.Sets)-1]
	if n := len(set.Commands); n >= manyCommands && cap(set.Commands) > n+n/4 {
		set.Commands = slices.Clone(set.Commands)
	}
}

// finish reports the errors that concern the whole file, and returns the result.
func (p *parser) finish() (*File, error) {
	p.examineLists()
	switch hidden := p.diag.commentedSet; {
	case p.firstOrphan == place{} || len(p.diag.errors) > 0: // an error may have hidden the set
	case hidden != place{}:
		p.cellDiag.Error(hidden, "this row is skipped as a comment, since it begins with #, but the rows below it belong to no set (write the number without #)")
	case p.numbered:
		p.cellDiag.Error(p.firstOrphan, "command before the first set (begin with a set number, such as 1,\"(21, 700, 2)\",\"[n1, n2, n3]\")")
	case p.layout.One:
	case p.gaps:
		p.file.Unnumbered = true
		p.cellDiag.Error(p.firstOrphan, "no set has a number, and blank rows may separate sets (write a number in front of each set)")
	default:
		p.cellDiag.Warn(p.firstOrphan, "no set has a number: all commands are read as set 1")
	}
	if len(p.file.Sets) == 0 && len(p.diag.errors)+len(p.cellDiag.errors) == 0 {
		switch {
		case p.unsplit.Text != "":
			p.cellDiag.Error(p.unsplit.Place(), "no sets in the file: the row %q is a single cell (separate the columns with commas, semicolons or tabs)", p.unsplit.Text)
		case p.diag.commentedSet != place{}:
			p.cellDiag.Error(p.diag.commentedSet, "no sets in the file: rows that begin with # are comments (write the first cell without #)")
		default:
			p.cellDiag.Error(place{Line: 1, Column: 1}, "no sets in the file (a set is a row such as 1,\"(21, 700, 2)\",\"[n1, n2, n3]\")")
		}
	}
	for _, s := range p.file.Sets {
		if s.count == 0 && s.Prints == nil {
			p.cellDiag.Warn(place{Line: s.Line, Column: 1}, "set %d has no commands", s.Number)
		}
	}
	for _, w := range Join(MaxWarnings, p.diag.warnings, p.cellDiag.warnings) {
		p.file.Warnings = append(p.file.Warnings, w.Error())
		p.file.Warned += max(w.More, 1)
	}
	if p.byzantine { // no other error matters
		p.file.Byzantine = true
		return p.file, p.diag.errors[p.byzantineError:][:1]
	}
	if errs := Join(MaxErrors, p.diag.errors, p.cellDiag.errors); len(errs) > 0 {
		return p.file, errs
	}
	return p.file, nil
}
