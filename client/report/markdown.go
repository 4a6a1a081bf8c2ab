package report

import (
	"io"
	"math"
	"strconv"
	"strings"
)

// markdown writes GitHub Flavored Markdown. Syntax in untrusted text is escaped.
type markdown struct{ printer }

// Markdown writes report.md: the mistakes, the table of sections and, for each set, the
// command that repeats it and the tables in the order of a course report: transactions,
// PrintBalance as a table of items and nodes, PrintDB, PrintLog, PrintStatus, PrintView,
// performance, and the checks that did not pass.
func Markdown(w io.Writer, g *Grade) error {
	m := &markdown{printer{w: w}}
	m.head(g)
	for _, b := range g.ofRun() {
		m.block(&b)
	}
	for i := range g.Sections {
		s := &g.Sections[i]
		m.heading(2, s.titledName())
		m.paragraph("**" + s.result() + "**, " + s.points() + " points")
		if s.Output != "" {
			m.fence(lines(s.Output, maxOutput))
		}
		if s.Note != "" {
			m.paragraph(escapeMarkdown(lines(s.Note, maxMessage)))
		}
		for j := range s.Sets {
			m.set(s, &s.Sets[j])
		}
	}
	if facts := g.facts(); len(facts) > 0 {
		m.heading(2, "How it was graded")
		m.printf("\n")
		for _, f := range facts {
			m.printf("- %s: %s\n", safe(f[0]), safe(inline(f[1])))
		}
	}
	return m.err
}

func (m *markdown) set(s *Section, set *GradedSet) {
	if !s.isSet(set) {
		m.heading(3, set.headline())
	}
	if about := set.about(); about != "" {
		m.paragraph(escapeMarkdown(about))
	}
	for _, text := range triedTexts(set.Earlier) {
		m.paragraph(escapeMarkdown(text))
	}
	for _, f := range set.findings() {
		m.paragraph("**" + inline(f.Title) + "**")
		for _, text := range f.Details() {
			m.paragraph(escapeMarkdown(text))
		}
	}
	if len(set.Statements) > 0 {
		var text strings.Builder
		(&printer{w: &text}).statements(set.Statements)
		m.heading(4, "History of each wrong item")
		m.fence(strings.TrimSpace(text.String()))
	}
	if set.Again != "" {
		m.paragraph("Repeat it in the directory of your project:")
		m.fence(lines(set.Again, maxAgain))
	}
	for _, b := range set.blocks() {
		m.block(&b)
	}
	m.fence(lines(set.failures(), maxOutput))
}

// head writes the title, the verdict, the mistakes, and the table of sections.
func (m *markdown) head(g *Grade) {
	score, tally := g.heading()
	m.printf("# Report: %s\n\n%s\n", safe(inline(g.title())), safe(strings.TrimSuffix("**"+score+"**: "+tally, ": ")))
	if g.Bank != "" {
		m.paragraph("Bank: " + inline(oneLine(g.Bank, maxMessage)))
	}
	m.fence(lines(strings.TrimSpace(g.Note), maxOutput))
	if list, more := g.mistakes(); len(list) > 0 {
		m.printf("\n")
		for _, x := range list {
			m.printf("- %s: %s\n", safe(inline(x.Where)), safe(inline(x.Text)))
		}
		if more > 0 {
			m.printf("- %d more, see below\n", more)
		}
	}
	for _, text := range g.notJudged() {
		m.paragraph(inline(text))
	}
	t := newTable(">#", "Section", "Verdict", ">Points", "Test set", "Note")
	for i := range g.Sections {
		s := &g.Sections[i]
		t.add(g.number(i), s.titledName(), s.result(), s.points(), s.TestSet, s.brief())
	}
	m.table(t)
	if list := g.measured(); len(list) > 0 {
		t := newTable("Measured", ">Value")
		for _, x := range list {
			t.add(x.Name, number(x.Value))
		}
		m.table(t)
	}
	if g.LeaderboardNote != "" {
		m.paragraph(inline(oneLine(g.LeaderboardNote, maxMessage)))
	}
}

func (m *markdown) heading(level int, text string) {
	m.printf("\n%s %s\n", safe(strings.Repeat("#", level)), safe(inline(oneLine(text, maxName))))
}

func (m *markdown) paragraph(text string) { m.printf("\n%s\n", safe(text)) }

// fence writes text as a code block. The fences have more backticks than any sequence in the
// text.
func (m *markdown) fence(text string) {
	if text == "" {
		return
	}
	ticks := "```"
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	m.printf("\n%s\n%s\n%s\n", safe(ticks+"text"), safe(text), safe(ticks))
}

func (m *markdown) block(b *block) {
	if b.Title != "" {
		m.heading(4, b.Title)
	}
	if b.Text != "" {
		m.paragraph(escapeMarkdown(lines(b.Text, maxOutput)))
	}
	if b.Table != nil {
		m.table(b.Table)
	}
}

func (m *markdown) table(t *table) {
	row := func(cells []string) {
		for _, c := range cells {
			m.printf("| %s ", safe(inline(c)))
		}
		m.printf("|\n")
	}
	m.printf("\n")
	row(t.header)
	for i := range t.header {
		rule := "|---"
		if t.right[i] {
			rule = "|--:"
		}
		m.printf("%s", safe(rule))
	}
	m.printf("|\n")
	for _, r := range t.rows {
		row(r)
	}
}

// markdownSyntax escapes the characters with a meaning within a line, and "@", which would
// notify users. Angle brackets become entities, since some readers do not support a backslash
// before them.
var markdownSyntax = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`,
	"~", `\~`, "$", `\$`, "@", `\@`, "#", `\#`, "!", `\!`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "://", `\://`, "www.", `www\.`)

// inline escapes text for use within a line. Unprintable characters must have been replaced.
func inline(s string) string { return markdownSyntax.Replace(s) }

// escapeMarkdown escapes lines of text, including the syntax that has a meaning only at the
// beginning of a line (lists, rules, indented code).
func escapeMarkdown(s string) string {
	out := strings.Split(inline(s), "\n")
	for i, line := range out {
		line = strings.TrimLeft(line, " \t")
		switch {
		case line == "":
		case strings.ContainsRune("-+=:", rune(line[0])):
			line = `\` + line
		case line[0] >= '0' && line[0] <= '9':
			digits := strings.TrimLeft(line, "0123456789")
			if digits != "" && (digits[0] == '.' || digits[0] == ')') {
				line = line[:len(line)-len(digits)] + `\` + digits
			}
		}
		out[i] = line
	}
	return strings.Join(out, "\n")
}

// number formats a measurement with at most three decimals.
func number(v float64) string {
	return strconv.FormatFloat(math.Round(v*1000)/1000, 'f', -1, 64)
}
