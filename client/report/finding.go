package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// findings returns the mistakes of the set. All texts are on one line and printable.
func (s *GradedSet) findings() []result.Finding {
	list := s.Findings
	if list == nil {
		list = result.Findings(&s.SetVerdict)
	}
	list = slices.Clone(list)
	for i := range list {
		f := &list[i]
		f.Title, f.Evidence, f.Rule = oneLine(f.Title, maxMessage), oneLine(f.Evidence, maxMessage), oneLine(f.Rule, maxMessage)
		f.Command = oneLine(f.Command, maxCell)
	}
	return list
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
