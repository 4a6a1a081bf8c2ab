package overview

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"math"
	"slices"
	"strconv"
	"sync"

	"paxbank/client/report"
	"paxbank/internal/viewer"
)

//go:embed page.html.tmpl
var pageText string

//go:embed table.js
var tableScript string

var pageTemplate = sync.OnceValue(func() *template.Template {
	marks := map[string]string{"pass": "✓", "fail": "✗", "unknown": "?"}
	return template.Must(template.New("page").Funcs(template.FuncMap{
		"mark":     func(verdict string) string { return marks[verdict] },
		"code":     report.CodeHTML,
		"unquoted": report.Unquoted,
		"points": func(score *float64) string {
			if score == nil {
				return "–"
			}
			return strconv.FormatFloat(*score, 'f', -1, 64)
		},
	}).Parse(pageText))
})

// Averages returns the mean and the median of some scores, rounded to hundredths; or nil if there are none.
func Averages(scores []float64) (mean, median *float64) {
	n, sum := len(scores), 0.0
	if n == 0 {
		return nil, nil
	}
	slices.Sort(scores)
	for _, score := range scores {
		sum += score
	}
	rounded := func(points float64) *float64 { return new(math.Round(points*100) / 100) }
	return rounded(sum / float64(n)), rounded((scores[(n-1)/2] + scores[n/2]) / 2)
}

// group has the submissions with one cause.
type group struct {
	Title   string
	Members []*Submission
	key     string
	rank    int
}

// groupBy returns the groups by rank, and the largest first. An empty key belongs to none.
func (c *Class) groupBy(of func(*Submission) group) []*group {
	var groups []*group
	byKey := map[string]*group{}
	for i := range c.Submissions {
		g := of(&c.Submissions[i])
		if g.key == "" {
			continue
		}
		if byKey[g.key] == nil {
			byKey[g.key], groups = &g, append(groups, &g)
		}
		byKey[g.key].Members = append(byKey[g.key].Members, &c.Submissions[i])
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Or(a.rank-b.rank, len(b.Members)-len(a.Members)) })
	return groups
}

func byAttention(s *Submission) group {
	g := group{Title: s.Attention, key: s.Attention}
	if s.Score != nil {
		g.rank = 1
	}
	return g
}

// doubtGroup has the submissions with one kind of doubt.
type doubtGroup struct {
	Title, Next string
	Members     []doubted
}

type doubted struct {
	*Submission
	Where string
}

func (c *Class) byDoubt() (groups []doubtGroup) {
	for i := range c.Submissions {
		for _, d := range c.Submissions[i].Doubts {
			at := slices.IndexFunc(groups, func(g doubtGroup) bool { return g.Title == d.Title })
			if at < 0 {
				at, groups = len(groups), append(groups, doubtGroup{Title: d.Title, Next: d.Next})
			}
			groups[at].Members = append(groups[at].Members, doubted{&c.Submissions[i], d.Where})
		}
	}
	return groups
}

func byFirstMistake(s *Submission) group {
	if s.Obstacle != "" {
		return group{Title: s.Obstacle, key: "obstacle " + s.Obstacle}
	}
	complete := true
	for _, verdict := range []string{"fail", "unknown"} {
		for _, result := range s.Sections {
			for _, set := range result.Sets {
				if set.Verdict == verdict {
					return group{Title: set.Cause, key: "mistake " + set.Cause}
				}
				complete = complete && set.Verdict != ""
			}
		}
	}
	if complete {
		return group{Title: "every set passed", key: "passed", rank: 2}
	}
	return group{Title: "not run", key: "not run", rank: 1}
}

// row is a submission in the table. Mistake is the position of its group among the first mistakes.
type row struct {
	*Submission
	Mistake int
}

// rows returns the submissions in their own order. Each is in one of the groups.
func (c *Class) rows(mistakes []*group) (rows []row) {
	for i := range c.Submissions {
		s := &c.Submissions[i]
		hasIt := func(g *group) bool { return slices.Contains(g.Members, s) }
		rows = append(rows, row{s, slices.IndexFunc(mistakes, hasIt)})
	}
	return rows
}

// WritePage writes one HTML file that needs no network. Its script only sorts and filters the table.
func (c *Class) WritePage(w io.Writer) error {
	page := struct {
		*Class
		Attention, Mistakes []*group
		Doubted             []doubtGroup
		Passed              []int // by column of sets
		Rows                []row
		Scored              int
		Script              template.JS
		ScriptSource        string
		Mean, Median        *float64
	}{Class: c, Attention: c.groupBy(byAttention), Mistakes: c.groupBy(byFirstMistake), Doubted: c.byDoubt()}
	page.Rows = c.rows(page.Mistakes)
	page.Script, page.ScriptSource = template.JS(tableScript), viewer.SourceOf(tableScript)
	for i, section := range c.Sections {
		passed := make([]int, len(section.Sets))
		for _, s := range c.Submissions {
			for j, set := range s.Sections[i].Sets {
				if set.Verdict == "pass" {
					passed[j]++
				}
			}
		}
		page.Passed = append(page.Passed, passed...)
	}
	var scores []float64
	for _, s := range c.Submissions {
		if s.Score != nil {
			scores = append(scores, *s.Score)
		}
	}
	page.Scored = len(scores)
	page.Mean, page.Median = Averages(scores)
	return pageTemplate().Execute(w, page)
}
