package suite

import (
	"errors"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/score"
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
	"paxbank/internal/yamlfile"
)

var wantForms = map[condition.Kind]string{
	condition.Rate:    "a throughput must be written as >=500 (committed transactions per second)",
	condition.Latency: "a latency must be written as <=20ms, with us, ms or s",
	condition.Percent: "a share must be written as <=1%",
}

// takesKind reports whether a measure can be limited to a kind of commands. An unknown measure is "", and has its own error.
func takesKind(measure, kind string) bool {
	return measure == "" || kind == "" || slices.Contains(condition.TargetsOf(measure), kind)
}

// threshold reads a row of performance.
func (r *suiteReader) threshold(n *yaml.Node) score.Threshold {
	f := r.Mapping(n, "a row of performance", "measure", "kind", "want", "points")
	t := score.Threshold{Points: 1}
	var want string
	r.Choice(f, "measure", &t.Measure, condition.Measures...)
	r.Choice(f, "kind", &t.Kind, condition.Targets...)
	r.Text(f, "want", &want)
	r.points(f, "points", &t.Points)
	if f["measure"] == nil || f["want"] == nil {
		r.Bad(n.Line, "a row of performance needs measure and want")
		return t
	}
	kind := condition.KindOf(t.Measure)
	limit, err := condition.Limit(want, kind, score.Comparison(t.Measure))
	lacksUnit := kind == condition.Latency && !strings.HasSuffix(want, "s")
	switch {
	case !takesKind(t.Measure, t.Kind):
		r.Bad(n.Line, "%s covers all commands: remove kind", t.Measure)
	case errors.As(err, new(condition.Ambiguous)):
		r.Bad(f["want"].Line, "want: %v", err)
	case err != nil || lacksUnit:
		r.Bad(f["want"].Line, "want: %s, got %q", wantForms[kind], want)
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
	r.Choice(l, "measure", &b.Measure, append([]string{condition.Throughput}, condition.Latencies...)...)
	r.Choice(l, "kind", &b.Kind, condition.Targets...)
	if !takesKind(b.Measure, b.Kind) {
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
