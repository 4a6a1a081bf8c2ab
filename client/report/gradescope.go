package report

import (
	"cmp"
	"encoding/json"
	"io"
	"math"
	"strings"

	"paxbank/client/judge/result"
)

// gradescope is results.json in the format of Gradescope's autograders
// (https://gradescope-autograders.readthedocs.io/en/latest/specs/). Without a total score,
// Gradescope adds up the scores of the tests.
type gradescope struct {
	Score            *float64            `json:"score,omitempty"` // replaces the sum of the tests
	ExecutionTime    float64             `json:"execution_time"`  // seconds
	Output           string              `json:"output"`
	OutputFormat     string              `json:"output_format"`
	TestOutputFormat string              `json:"test_output_format"`
	TestNameFormat   string              `json:"test_name_format"`
	Visibility       Visibility          `json:"visibility"`
	StdoutVisibility Visibility          `json:"stdout_visibility"`
	ExtraData        gradescopeExtra     `json:"extra_data"`
	Tests            []gradescopeTest    `json:"tests"`
	Leaderboard      []gradescopeRanking `json:"leaderboard,omitempty"`
}

type gradescopeTest struct {
	Score        float64    `json:"score"`
	MaxScore     float64    `json:"max_score"`
	Status       string     `json:"status"`
	Name         string     `json:"name"`
	NameFormat   string     `json:"name_format"`
	Number       string     `json:"number"`
	Output       string     `json:"output"`
	OutputFormat string     `json:"output_format"`
	Visibility   Visibility `json:"visibility"`
	// ExtraData contains the verdict, since a test with the verdict unknown has the status
	// failed.
	ExtraData gradescopeVerdict `json:"extra_data"`
}

type gradescopeVerdict struct {
	Verdict result.Verdict `json:"verdict"`
	Setting string         `json:"setting,omitempty"`
}

type gradescopeRanking struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Order string  `json:"order,omitempty"` // "asc": the smallest value ranks first
}

type gradescopeExtra struct {
	Suite           string         `json:"suite"`
	Verdict         result.Verdict `json:"verdict"`
	Bank            string         `json:"bank,omitempty"`
	Setting         string         `json:"setting,omitempty"`
	LeaderboardNote string         `json:"leaderboard_note,omitempty"`
	Containment     string         `json:"containment,omitempty"`
	MachineFactor   float64        `json:"machine_factor,omitempty"`
}

// Gradescope writes results.json with a test for each section and its visibility. Every test
// needs a number, so sections that have not been run or graded have a score of 0; the names of
// the latter end in "(not graded)".
func Gradescope(w io.Writer, g *Grade) error {
	out := gradescope{
		ExecutionTime: math.Round(g.Duration.Seconds()*1000) / 1000, Output: lines(strings.TrimSpace(g.Note), maxOutput),
		OutputFormat: "text", TestOutputFormat: "text", TestNameFormat: "text", Visibility: Visible, StdoutVisibility: Hidden,
		ExtraData: gradescopeExtra{Suite: oneLine(g.Suite, maxName), Verdict: g.Verdict, Containment: oneLine(g.Containment, maxMessage), MachineFactor: g.MachineFactor,
			Bank: oneLine(g.Bank, maxMessage), Setting: oneLine(g.Setting, maxMessage), LeaderboardNote: oneLine(g.LeaderboardNote, maxMessage)},
		Tests: []gradescopeTest{}, Score: g.Override,
	}
	for i := range g.Sections {
		s := &g.Sections[i]
		t := gradescopeTest{
			Score: s.Score, MaxScore: s.Max, Status: "failed", Name: oneLine(s.titledName(), maxName), NameFormat: "text", Number: g.number(i),
			Output: s.text(true), OutputFormat: "text", Visibility: cmp.Or(s.Visibility, Visible),
			ExtraData: gradescopeVerdict{s.Verdict, oneLine(s.Setting, maxMessage)},
		}
		if s.Passed() {
			t.Status = "passed"
		}
		if s.NotGraded {
			t.Name += " (" + notGraded + ")"
		}
		out.Tests = append(out.Tests, t)
	}
	for _, m := range g.measured() {
		r := gradescopeRanking{Name: oneLine(m.Name, maxName), Value: math.Round(m.Value*1000) / 1000}
		if m.Ascending {
			r.Order = "asc"
		}
		out.Leaderboard = append(out.Leaderboard, r)
	}
	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	return e.Encode(&out)
}
