package suite

import (
	"errors"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/reading/condition"
	"paxbank/client/testset"
	"paxbank/client/yamlfile"
)

// threshold reads a row of performance.
func (r *suiteReader) threshold(n *yaml.Node) score.Threshold {
	f := r.Mapping(n, "a row of performance", "measure", "kind", "want", "points")
	t := score.Threshold{Points: 1}
	var want string
	r.Choice(f, "measure", &t.Measure, score.Measures...)
	r.Choice(f, "kind", &t.Kind, score.Kinds...)
	r.Text(f, "want", &want)
	r.points(f, "points", &t.Points)
	if f["measure"] == nil || f["want"] == nil {
		r.Bad(n.Line, "a row of performance needs measure and want")
		return t
	}
	rate := t.Measure == testset.CheckThroughput
	kind, op := condition.Latency, "<="
	if rate {
		kind, op = condition.Rate, ">="
	}
	limit, err := condition.Limit(want, kind, op)
	switch {
	case rate && t.Kind != "":
		r.Bad(n.Line, "throughput covers all commands: remove kind")
	case errors.As(err, new(condition.Ambiguous)):
		r.Bad(f["want"].Line, "want: %v", err)
	case rate && err != nil:
		r.Bad(f["want"].Line, "want: a throughput must be written as >=500 (committed transactions per second), got %q", want)
	case !rate && (err != nil || !strings.HasSuffix(want, "s")):
		r.Bad(f["want"].Line, "want: a latency must be written as <=20ms, with us, ms or s, got %q", want)
	}
	t.Want = limit
	return t
}

func (r *suiteReader) leaderboard(f yamlfile.Fields, s *Suite) {
	n := f["leaderboard"]
	if n == nil {
		return
	}
	l := r.Mapping(n, "leaderboard", "section", "measure", "kind")
	b := &score.Leaderboard{Measure: testset.CheckThroughput}
	r.Text(l, "section", &b.Section)
	r.Choice(l, "measure", &b.Measure, score.Measures...)
	r.Choice(l, "kind", &b.Kind, score.Kinds...)
	if b.Kind != "" && b.Measure == testset.CheckThroughput {
		r.Bad(n.Line, "leaderboard: throughput covers all commands: remove kind")
	}
	for i := range s.Sections {
		if sec := &s.Sections[i]; sec.Name == b.Section {
			if sec.Repeats < score.MinRepeats {
				r.Bad(n.Line, "leaderboard: section %s is run %d times; an interval needs at least %d repeats", sec.Name, sec.Repeats, score.MinRepeats)
			}
			s.Leaderboard = b
			return
		}
	}
	r.Bad(n.Line, "leaderboard: no section is named %q", b.Section)
}
