package report

import (
	"bytes"
	"cmp"
	_ "embed" // of the template
	"fmt"
	"html/template"
	"io"
	"math"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

//go:embed report.html.tmpl
var htmlSource string

var htmlTemplate = template.Must(template.New("report").Funcs(template.FuncMap{
	"code": CodeHTML, "linked": linkedCode, "linkedText": LinkLogs, "sentence": sentence, "logLine": logLine,
	"legend": func() string { return statementLegend },
}).Parse(expectedRowsSource + htmlSource))

// The data of report.html. The template escapes all strings.
type (
	htmlPage struct {
		Title, Bank, Score, Tally string
		Verdict                   result.Verdict // of a run; "" for a graded submission, whose result is its score
		Viewer                    interactive
		Note, ClassPage, Logs     string
		Mistakes                  []mistake
		More                      int // mistakes that are not listed
		NotJudged                 []string
		OfRun                     []htmlBlock
		ExpectedRows              *htmlExpectedRows
		Facts                     [][2]string
		Sections                  []htmlSection // those that did not pass come first
	}
	// htmlRow is the line that heads a section or a set.
	htmlRow struct {
		Name, About, Class, Verdict, Points string
	}
	htmlSection struct {
		Position int // in the grade; other pages link to it
		// Row is nil if the section is a single set of a run, which has its own.
		Row          *htmlRow
		Output, Note string
		Sets         []htmlSet
		rank         int
	}
	htmlSet struct {
		Row                    htmlRow
		Open                   bool
		Findings               []result.Finding
		First                  bool // the page opens on its evidence
		Statements             []htmlStatement
		Log                    *htmlLog
		Differing              []balanceTable
		Excerpts               []outputExcerpt
		Tried                  []string
		About, Again, Failures string
		// Ending has its crashes and its hang. Logs leads from the page to its run directory, or is "".
		Ending, Logs string
		// Diagram is the position of the set in the data of the viewer, if Drawn.
		Diagram int
		Drawn   bool
		Blocks  []htmlBlock
		rank    int
	}
	htmlBlock struct {
		block
		Header []htmlCell
		Rows   [][]htmlCell
	}
	htmlCell struct {
		Text         string
		Right, Wrong bool
	}
)

// HTML writes report.html: one page without external resources, with a light and a dark theme.
// It has the content of Markdown and reads without JavaScript, which only adds the diagrams.
func HTML(w io.Writer, g *Grade) error { return writeHTML(w, g, maxPage) }

// WholeHTML is HTML with the traces of all sets, however large the page becomes.
func WholeHTML(w io.Writer, g *Grade) error { return writeHTML(w, g, math.MaxInt) }

// writeHTML writes the page. It has the events of nodes as far as its size does not exceed limit.
func writeHTML(w io.Writer, g *Grade, limit int) error {
	page := htmlPageOf(g)
	var tables bytes.Buffer
	if err := htmlTemplate.Execute(&tables, page); err != nil {
		return err
	}
	const data = 100_000 // the viewer, and what it says about the sets
	var err error
	if page.Viewer, err = interactiveOf(g, limit-tables.Len()-data); err != nil {
		return err
	}
	return htmlTemplate.Execute(w, page)
}

func htmlPageOf(g *Grade) *htmlPage {
	page := &htmlPage{Title: g.title(), Bank: oneLine(g.Bank, maxMessage), NotJudged: g.notJudged(), Note: lines(strings.TrimSpace(g.Note), maxOutput)}
	page.Score, page.Tally = g.heading()
	page.ExpectedRows, page.ClassPage = g.expectedRows(), g.ClassPage
	// A single mistake needs no index: it is the first thing below.
	if list, more := g.mistakes(); len(list) > 1 {
		page.Mistakes, page.More = list, more
	}
	if g.Submission == "" { // a run has the table Performance
		page.Verdict, page.Logs = g.Verdict, g.pathToLogs("")
	} else {
		page.Facts = g.leaderboardFacts()
	}
	page.Facts = append(page.Facts, g.facts()...)
	for _, b := range g.ofRun() {
		page.OfRun = append(page.OfRun, htmlOf(b))
	}
	diagrams, logs, clearest := 0, 1, g.clearest()
	for i := range g.Sections {
		s := &g.Sections[i]
		section := htmlSection{Position: i, Output: lines(s.Output, maxOutput), Note: lines(s.Note, maxMessage), rank: s.rank()}
		for j := range s.Sets {
			set := htmlSetOf(&s.Sets[j])
			set.Logs = g.pathToLogs(s.Sets[j].Dir)
			if set.First = &s.Sets[j] == clearest; set.First {
				set.Log = clearest.log()
				set.rank, section.rank = rankClearest, rankClearest
			} else if set.Open && logs < maxLogged {
				set.Log = s.Sets[j].log()
				logs++
			}
			if set.Drawn = s.Sets[j].drawn(); set.Drawn {
				set.Diagram = diagrams
				diagrams++
			}
			section.Sets = append(section.Sets, set)
		}
		if len(s.Sets) != 1 || !s.isSet(&s.Sets[0]) {
			section.Row = s.row()
		} else if s.Sets[0].Skipped {
			section.Note = "" // its row says so
		}
		slices.SortStableFunc(section.Sets, func(a, b htmlSet) int { return cmp.Compare(a.rank, b.rank) })
		page.Sections = append(page.Sections, section)
	}
	slices.SortStableFunc(page.Sections, func(a, b htmlSection) int { return cmp.Compare(a.rank, b.rank) })
	return page
}

// pathToLogs returns the path from the page to a run directory, or "" if its reader cannot go there, as a student cannot.
func (g *Grade) pathToLogs(dir string) string {
	if g.Submission == "" {
		return "./" + g.ToRun
	}
	relative, err := filepath.Rel(g.PageDir, dir)
	if g.PageDir == "" || err != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return (&url.URL{Path: "./" + filepath.ToSlash(relative) + "/"}).EscapedPath()
}

func (g *Grade) leaderboardFacts() (facts [][2]string) {
	for _, m := range g.measured() {
		facts = append(facts, [2]string{oneLine(m.Name, maxName), number(m.Value)})
	}
	if g.LeaderboardNote != "" {
		facts = append(facts, [2]string{"Note", oneLine(g.LeaderboardNote, maxMessage)})
	}
	return facts
}

// The ranks of sections and sets on the page. What needs attention comes first.
const (
	rankClearest = iota
	rankFailed
	rankUnknown
	rankPassed
	rankNotRun
)

func rankOf(v result.Verdict) int {
	switch v {
	case result.Fail:
		return rankFailed
	case result.Pass:
		return rankPassed
	}
	return rankUnknown
}

func (s *Section) rank() int {
	if s.notRun() {
		return rankNotRun
	}
	return rankOf(s.Verdict)
}

func (s *Section) row() *htmlRow {
	row := &htmlRow{Name: oneLine(s.Name, maxName), About: oneLine(s.TestSet, maxName), Class: string(s.Verdict), Verdict: s.result(), Points: s.points()}
	if !s.public() {
		row.About += " (" + oneLine(s.restriction(), maxName) + ")"
	}
	return row
}

func htmlSetOf(s *GradedSet) htmlSet {
	set := htmlSet{
		Row: s.row(), Open: s.Verdict != result.Pass && !s.Skipped, rank: rankOf(s.Verdict),
		About: s.about(), Again: lines(s.Again, maxAgain), Failures: lines(s.failures(), maxOutput),
		Tried: triedTexts(s.Earlier), Findings: s.findings(),
	}
	if s.Skipped {
		set.Row.Verdict, set.rank = "skipped", rankNotRun
	}
	if set.Open {
		set.Differing, set.Excerpts = s.differing(), s.excerpts()
		set.Statements, set.Ending = htmlStatements(s.Statements), s.ending()
	}
	tables := s.blocks()
	if !set.Open {
		tables = transactionsLast(tables)
	}
	for _, b := range tables {
		set.Blocks = append(set.Blocks, htmlOf(b))
	}
	return set
}

// transactionsLast puts the four tables first, for those who look for the results of a set and not for a mistake.
func transactionsLast(tables []block) []block {
	first := slices.IndexFunc(tables, func(b block) bool { return strings.HasPrefix(b.Title, "Print") })
	if first < 0 {
		return tables
	}
	return slices.Concat(tables[first:], tables[:first])
}

func (s *GradedSet) row() htmlRow {
	var about []string
	if title := s.title(); title != "" {
		about = append(about, title)
	} else if s.Result != nil {
		about = append(about, textfmt.Count(ownCommands(s.Result)+s.Result.LeftOut, "command"))
	}
	if s.Note != "" {
		about = append(about, oneLine(s.Note, maxMessage))
	} else if s.Repeat > 0 {
		about = append(about, fmt.Sprintf("run %d", s.Repeat))
	}
	if n := len(s.Earlier); n > 0 {
		about = append(about, fmt.Sprintf("attempt %d", n+1))
	}
	if passedWithoutFault(&s.SetVerdict) {
		about = append(about, withoutItsFault)
	}
	return htmlRow{Name: fmt.Sprintf("Set %d", s.Set), About: strings.Join(about, ", "), Class: string(s.Verdict), Verdict: string(s.Verdict),
		Points: points(s.Score) + " of " + points(s.MaxScore)}
}

// sentence begins a text with a capital letter, unless its first word is a name such as n1.
func sentence(text string) string {
	word, _, _ := strings.Cut(text, " ")
	if word == "" || strings.Trim(word, "abcdefghijklmnopqrstuvwxyz") != "" {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func htmlOf(b block) htmlBlock {
	out := htmlBlock{block: b}
	out.Text = lines(b.Text, maxOutput)
	if b.Table == nil {
		return out
	}
	row := func(cells []string) []htmlCell {
		row := make([]htmlCell, len(cells))
		for i, c := range cells {
			row[i] = htmlCell{Text: c, Right: b.Table.right[i]}
		}
		return row
	}
	out.Header = row(b.Table.header)
	for _, r := range b.Table.rows {
		out.Rows = append(out.Rows, row(r))
	}
	return out
}
