package testset

import (
	"slices"
	"strings"
	"unicode"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// titleHeadings name a column with the titles of the sets. If a file has several, the first of this list counts.
var titleHeadings = []*regexp.Regexp{
	regexp.MustCompile(`^(?:set |test |case )*title$`),
	regexp.MustCompile(`^(?:set |test |case )*name$`),
	regexp.MustCompile(`^(?:set |test |case )*description$`),
}

// bindTitles finds the column that has the titles of the sets. It must have no other role.
func (p *parser) bindTitles(roles []role) {
	for _, heading := range titleHeadings {
		for i, c := range p.header {
			isFree := roles[i] == byContent || roles[i] == noteColumn
			if isFree && heading.MatchString(table.Words(c.Text)) {
				p.titles = table.Column(i + 1)
				p.file.TitleColumn, p.file.TitleHeading = i+1, c.Text
				p.file.besideTitles = besideTitles{p.bound.Set, p.bound.Command, p.bound.Amount, len(p.header)}
				return
			}
		}
	}
}

// besideTitles are the columns by which a row with a title differs from a comment, and the width of the header.
type besideTitles struct {
	set, command, amount table.Column
	width                int
}

// IsRow reports whether a line of a file with a column of titles has a command or a set number where the header says.
// Prose with commas, such as "# see the sets 1, 2, and 3", does not.
func (f *File) IsRow(cells []string) bool {
	text := func(column table.Column) string {
		if column == 0 || int(column) > len(cells) {
			return ""
		}
		return cells[column-1]
	}
	columns := f.besideTitles
	set, command := text(columns.set), text(columns.command)

	_, isNumbered := setNumberOf(set)
	if holdsCommand(command) || isNumber(text(columns.amount)) {
		return isNumbered || set == ""
	}
	looksLikeCommand := command == "" || strings.HasPrefix(command, "(")
	return isNumbered && looksLikeCommand && len(cells) >= columns.width
}

// takeTitle returns the title in a row, and empties its cell, so that no rule for commands applies to it. In a row
// without a set number, that cell is only a note.
func (p *parser) takeTitle(r []cell) (title cell) {
	if title = in(r, p.titles); title.Text == "" || in(r, p.bound.Set).Text == "" {
		return cell{}
	}
	r[p.titles-1].Text = ""
	return title
}

// titleCell gives the current set its title, unless it has one. A description may be long, so it is cut and not refused.
func (p *parser) titleCell(c cell) {
	set := p.current()
	if c.Text == "" || set == nil || set.Title != "" {
		return
	}

	isBlank := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) } // a title is printed on terminals
	set.Title, p.titledByColumn = strings.Join(strings.FieldsFunc(c.Text, isBlank), " "), true
	if len(set.Title) > maxTitle {
		set.Title = strings.ToValidUTF8(set.Title[:maxTitle-len("…")], "") + "…"
	}
}

// titleCommand gives the current set the title of a Title(…), which wins over that of a column.
func (p *parser) titleCommand(cmd *Command) {
	switch set := p.current(); {
	case set == nil:
	case set.Title != "" && !p.titledByColumn:
		p.cellDiag.Error(place{Line: cmd.Line, Column: cmd.Column}, "set %d has a title already", set.Number)
	default:
		set.Title, p.titledByColumn = strings.ReplaceAll(cmd.Text, `""`, `"`), false // quotes in a cell are doubled
	}
}

// needsTitleColumn reports whether Format writes the titles into a column. Title(…) cannot hold every text.
func (f *File) needsTitleColumn() bool {
	breaksCommand := func(s Set) bool { return !fitsCommand(s.Title) }
	return f.TitleColumn > 0 || slices.ContainsFunc(f.Sets, breaksCommand)
}

// fitsCommand reports whether Title(…) gives a title back as it is.
func fitsCommand(title string) bool {
	if title == "" {
		return true
	}
	file, _ := Parse("", []byte(`1,"Title(`+strings.ReplaceAll(title, `"`, `""`)+`)"`)) // an error leaves no title
	return slices.ContainsFunc(file.Sets, func(s Set) bool { return s.Title == title })
}
