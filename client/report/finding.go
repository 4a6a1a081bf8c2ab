package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// Finding is a mistake as readers of a report see it: a known cause or, if none was found,
// the first check that did not pass. The JSON names are those of grade.json.
type Finding struct {
	Name     string `json:"name,omitempty"` // of a known cause, as in result.Cause
	Title    string `json:"title"`          // one sentence
	Line     int    `json:"line,omitempty"` // in the test set
	Command  string `json:"command,omitempty"`
	Evidence string `json:"evidence,omitempty"`
	Rule     string `json:"rule,omitempty"`
	// More is the number of further checks that did not pass, and Following how many of these were shown to
	// follow from the mistake.
	More      int `json:"more,omitempty"`
	Following int `json:"following,omitempty"`
}

// maxEvidence bounds the text of a check that takes the place of a cause.
const maxEvidence = 400

// Findings returns the mistakes of a set, the most important first, or nil if it passed or was skipped.
func Findings(v *result.SetVerdict) []Finding {
	list := findingsOfChecks(v)
	if len(list) > 0 {
		list[0].Evidence = strings.Join(append(nonEmpty(list[0].Evidence), factsOfSet(v, &list[0])...), "; ")
	}
	return list
}

// factsOfSet returns what may explain all mistakes of a set, and belongs to no single command: an exception, the
// answers that paxbank has typed, and how the balances were read.
func factsOfSet(v *result.SetVerdict, first *Finding) []string {
	return append(nonEmpty(untoldException(v, first), v.Replies), v.Caveats...)
}

// untoldException returns the exception of a set, unless its first finding quotes one already.
func untoldException(v *result.SetVerdict, first *Finding) string {
	if quotation.MatchString(first.Evidence) {
		return ""
	}
	return v.Exception
}

func findingsOfChecks(v *result.SetVerdict) []Finding {
	var list []Finding
	for i := range v.Causes {
		c := &v.Causes[i]
		list = append(list, Finding{c.Name, c.Title, c.Line, c.Command, c.Evidence, c.Rule, max(0, len(c.Checks)-1), max(0, c.Consequences-1)})
	}
	if len(list) > 0 || v.Verdict == result.Pass || v.Skipped {
		return list
	}
	first := slices.IndexFunc(v.Checks, func(c result.Check) bool { return c.Verdict == v.Verdict })
	if first < 0 {
		return nil
	}
	c := &v.Checks[first]
	f := Finding{Title: headOf(c)}
	f.Evidence, _, _ = strings.Cut(c.Message, "\n")
	f.Evidence = cut(f.Evidence, maxEvidence)
	if c.Missed != nil {
		f.Evidence = placeOfRow(c) + ": " + f.Evidence
	}
	f.More = len(notPassed(v.Checks)) - 1
	return []Finding{f}
}

// findings returns the mistakes of the set. All texts are on one line and printable.
func (s *GradedSet) findings() []Finding {
	list := s.Findings
	if list == nil {
		list = Findings(&s.SetVerdict)
	}
	list = slices.Clone(list)
	for i := range list {
		f := &list[i]
		f.Title, f.Evidence, f.Rule = oneLine(f.Title, maxMessage), oneLine(f.Evidence, maxMessage), oneLine(f.Rule, maxMessage)
		f.Command = oneLine(f.Command, maxCell)
	}
	return list
}

// Place returns where the mistake shows: "line 45 (1001, 3008, 4)", or "".
func (f Finding) Place() string {
	return strings.TrimSpace(textfmt.If(f.Line != 0, "line %d ", f.Line) + testset.InWords(f.Command))
}

// Where returns the place and the evidence on one line.
func (f Finding) Where() string {
	if f.Place() == "" || f.Evidence == "" {
		return f.Place() + f.Evidence
	}
	return f.Place() + ": " + f.Evidence
}

// Rest describes the further checks, or returns "".
func (f Finding) Rest() string {
	var parts []string
	if f.Following > 0 {
		parts = append(parts, textfmt.Count(f.Following, "more check failed because of this", "more checks failed because of this"))
	}
	if others := f.More - f.Following; others > 0 {
		parts = append(parts, textfmt.Count(others, "more check did not pass", "more checks did not pass"))
	}
	return strings.Join(parts, "; ")
}

// details returns the lines below the title.
func (f Finding) details() []string { return nonEmpty(f.Where(), f.Rule, f.Rest()) }

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// mistake is an entry of the summary at the beginning of a report.
type mistake struct {
	Section int    // position
	Where   string // section and set
	Text    string
}

// maxMistakes bounds the summary at the beginning of a report.
const maxMistakes = 12

// mistakes returns the first mistake of every set that did not pass and, for other sections
// that lack points, the reason. What is the same in several places is listed once, and what the
// note says is not repeated. more is the number of those that are left out.
func (g *Grade) mistakes() (list []mistake, more int) {
	for i := range g.Sections {
		s := &g.Sections[i]
		skipped := len(s.Sets) == 1 && s.Sets[0].Skipped
		if skipped || s.Passed() && s.Score >= s.Max {
			continue
		}
		before := len(list)
		for j := range s.Sets {
			set := &s.Sets[j]
			if found := set.findings(); set.Verdict != result.Pass && !s.Passed() && len(found) > 0 {
				where := oneLine(s.Name, maxName)
				if !s.isSet(set) {
					where += fmt.Sprintf(", set %d", set.Set)
				}
				list = append(list, mistake{i, where, found[0].Title})
			}
		}
		if text := firstLine(s.Note, s.Output); len(list) == before && text != "" {
			list = append(list, mistake{i, oneLine(s.Name, maxName), oneLine(text, maxMessage)})
		}
	}
	list = distinct(list, oneLine(strings.TrimSpace(g.Note), maxMessage))
	if more = len(list) - maxMistakes; more > 0 {
		return list[:maxMistakes], more
	}
	return list, 0
}

// distinct combines the mistakes with the same text, and leaves out those with the text known.
func distinct(list []mistake, known string) (out []mistake) {
	places := map[string]int{}
	for _, m := range list {
		if places[m.Text]++; places[m.Text] == 1 && m.Text != known {
			out = append(out, m)
		}
	}
	for i := range out {
		if others := places[out[i].Text] - 1; others > 0 {
			out[i].Where += ", and " + textfmt.Count(others, "other place")
		}
	}
	return out
}

// notJudged returns a sentence for each kind of thing that the grade does not cover.
func (g *Grade) notJudged() (list []string) {
	var ofRun []result.SetVerdict
	add := func(prefix string, sets []result.SetVerdict) {
		for _, unjudged := range judge.Combine(sets).NotJudged {
			if g.ForStudents {
				unjudged = unjudged.ForStudents()
			}
			list = append(list, prefix+unjudged.String())
		}
	}
	for i := range g.Sections {
		s := &g.Sections[i]
		var sets []result.SetVerdict
		for j := range s.Sets {
			sets = append(sets, s.Sets[j].SetVerdict)
		}
		if len(sets) == 1 && s.isSet(&s.Sets[0]) {
			ofRun = append(ofRun, sets...)
		} else {
			add(oneLine(s.Name, maxName)+": ", sets)
		}
	}
	add("", ofRun)
	return list
}
