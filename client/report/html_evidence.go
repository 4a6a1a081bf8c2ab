package report

import (
	"slices"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/textfmt"
)

const (
	// maxLogged is the number of sets whose log a page has.
	maxLogged = 10
	// pageRows is the number of rows of a statement that show at once.
	pageRows = 14
)

type (
	htmlStatement struct {
		Title string
		Notes []string
		Rows  []htmlStatementRow
		All   []htmlStatementRow // nil if Rows has all
	}
	htmlStatementRow struct {
		Class, Text string
		Cells       []string
	}
	// htmlLog is what the nodes printed in a set.
	htmlLog struct {
		Lines  []mergedlog.Quoted
		All    int  // lines of the set in the file
		Silent bool // it has only marks
	}
)

// clearest returns the set that a page opens on, which the screen names too, or nil.
func (g *Grade) clearest() *GradedSet {
	var sets []*GradedSet
	var verdicts []result.SetVerdict
	for i := range g.Sections {
		for j := range g.Sections[i].Sets {
			if set := &g.Sections[i].Sets[j]; !g.Sections[i].Passed() {
				sets, verdicts = append(sets, set), append(verdicts, set.SetVerdict)
			}
		}
	}
	if at := judge.Clearest(verdicts); at >= 0 {
		return sets[at]
	}
	return nil
}

func htmlStatements(statements []result.Statement) (list []htmlStatement) {
	for _, s := range statements {
		out := htmlStatement{Title: oneLine(s.Title, maxMessage), Rows: htmlStatementRows(statement.Excerpt(s.Rows, pageRows))}
		if len(out.Rows) < len(s.Rows) {
			out.All = htmlStatementRows(s.Rows)
		}
		for _, note := range s.Notes {
			out.Notes = append(out.Notes, oneLine(note, maxMessage))
		}
		list = append(list, out)
	}
	return list
}

func htmlStatementRows(rows []result.Row) (list []htmlStatementRow) {
	for _, r := range rows {
		row := htmlStatementRow{Class: "is-" + r.Kind, Cells: statementCells(r), Text: oneLine(r.Text, maxCell)}
		if r.Marked || r.Wrong {
			row.Class = "blamed"
		}
		list = append(list, row)
	}
	return list
}

// log returns the part of the merged log around the failure, or nil. A console has its excerpts instead.
func (s *GradedSet) log() *htmlLog {
	if !s.drawn() {
		return nil
	}
	all := mergedlog.Read(s.Dir, s.Result.Started)
	if stall := s.Result.Stall; stall != nil && stall.Hung { // the stacks that follow stand above the log
		all = slices.DeleteFunc(all, func(l mergedlog.Line) bool { return l.Node != "" && l.At > s.Result.Ended-s.Result.Started })
	}
	if len(all) == 0 {
		return nil
	}
	blamed := mergedlog.Blamed(&s.SetVerdict)
	return &htmlLog{
		All:    len(all),
		Lines:  mergedlog.Excerpt(all, blamed, bystanders(s.Result, blamed)),
		Silent: !slices.ContainsFunc(all, func(l mergedlog.Line) bool { return l.Node != "" }),
	}
}

// bystanders returns the nodes whose clusters have no part in the requests on some lines, unless they have crashed.
func bystanders(set *record.Set, lines []int) (nodes []string) {
	involved, owners := map[int]bool{}, set.Owners()
	for i := range set.Set.Commands {
		if c := &set.Set.Commands[i]; slices.Contains(lines, c.Line) {
			for _, item := range c.Items() {
				cluster, _ := owners.At(item, i)
				involved[cluster] = true
			}
		}
	}
	for i, cluster := range set.Topology.Clusters {
		for _, n := range cluster.Nodes {
			if len(involved) > 0 && !involved[i] && set.Crashed[n.ID] == "" {
				nodes = append(nodes, n.ID)
			}
		}
	}
	return nodes
}

// logLine returns a line of the merged log for a page.
func logLine(l mergedlog.Quoted) string { return textfmt.CutBytes(l.String(), maxLineBytes) }
