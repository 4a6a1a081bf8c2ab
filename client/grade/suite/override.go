package suite

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/input/plan"
	"paxbank/internal/yamlfile"
)

func (r *suiteReader) overrides(f yamlfile.Fields, s *Suite) {
	if n := f["overrides"]; n != nil && n.Kind == yaml.MappingNode {
		r.Bad(n.Line, "overrides names a file: write `overrides: scores.yaml` here, and move these lines into that file")
		return
	}
	if r.Text(f, "overrides", &s.OverridesPath); s.OverridesPath == "" {
		return
	}
	s.OverridesPath = r.path(s.OverridesPath)
	data, err := plan.ReadFile(s.OverridesPath, plan.MaxSuite)
	if err != nil {
		r.Bad(f["overrides"].Line, "overrides: %s cannot be read: %v", s.OverridesPath, disk.Reason(err))
		return
	}
	if s.Overrides, s.Adjustments, err = parseOverrides(s.OverridesPath, data, s.Max()); err != nil {
		r.Bad(f["overrides"].Line, "overrides:\n%v", err)
	}
}

// overridesReader reads the file in which staff set scores, and add or take points.
type overridesReader struct {
	reader
	maxScore    float64
	scores      map[string]score.Override
	adjustments map[string][]score.Adjustment
}

func parseOverrides(name string, data []byte, maxScore float64) (map[string]score.Override, map[string][]score.Adjustment, error) {
	r := overridesReader{
		reader: reader{yamlfile.Reader{Name: name}}, maxScore: maxScore,
		scores: map[string]score.Override{}, adjustments: map[string][]score.Adjustment{},
	}
	if OnlyComments(data) {
		return r.scores, r.adjustments, nil // none so far
	}
	r.Pairs(r.Document(data), "the file", "a mapping such as `ann: {score: 8, reason: why}`", r.submission)
	return r.scores, r.adjustments, r.Err()
}

// submission reads the line of a submission, which has one decision or a list of them.
func (r *overridesReader) submission(key, value *yaml.Node) {
	decisions := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode && len(value.Content) > 0 {
		decisions = value.Content
	}
	for _, n := range decisions {
		r.decision(key.Value, yamlfile.ResolveAlias(n))
	}
}

func (r *overridesReader) decision(name string, n *yaml.Node) {
	f := r.Mapping(n, name, "score", "add", "reason")
	var total float64
	var reason string
	certain := f["score"] != nil && f["score"].Value == "certain"
	if !certain {
		r.points(f, "score", &total)
	}
	r.Text(f, "reason", &reason)
	_, hasScore := r.scores[name]
	switch {
	case f["score"] != nil && f["add"] != nil:
		r.Bad(n.Line, "%s has `score` and `add`: give each its reason, as in [{score: 8, reason: why}, {add: -1, reason: late}]", name)
	case f["score"] == nil && f["add"] == nil || strings.TrimSpace(reason) == "":
		r.Bad(n.Line, "%s needs a score and a reason, or `add` and a reason", name)
	case name == score.AllWaiting && !certain:
		r.Bad(n.Line, "%s takes only `score: certain`", name)
	case f["add"] != nil:
		r.adjustments[name] = append(r.adjustments[name], score.Adjustment{Points: r.added(f["add"]), Reason: reason})
	case hasScore:
		r.Bad(n.Line, "%s has two scores", name)
	case total > r.maxScore:
		r.Bad(n.Line, "%s: %s is more than the %s points of the suite; `add` gives extra credit", name, score.Format(total), score.Format(r.maxScore))
	default:
		r.scores[name] = score.Override{Score: total, Reason: reason, Certain: certain}
	}
}

// added reads a number of points that may be negative.
func (r *overridesReader) added(n *yaml.Node) float64 {
	points, err := strconv.ParseFloat(n.Value, 64)
	inRange := math.Abs(points) <= maxPoints // false for NaN
	if n.Kind != yaml.ScalarNode || err != nil || !inRange {
		r.Bad(n.Line, "add must be a number of points such as 2 or -1.5, got %q", n.Value)
	}
	return points
}

// Override returns the score that staff have set for a name, or nil.
func (s *Suite) Override(submission string) *score.Override {
	if o, ok := s.Overrides[submission]; ok {
		if o.Certain {
			o.Line = submission
		}
		return &o
	}
	return nil
}

// OverrideOf returns the score that staff have set for a submission, for its failure, for a reason for which it waits,
// or for all that wait; or nil.
func (s *Suite) OverrideOf(g *score.Grade) *score.Override {
	o := s.Override(g.Submission)
	if f := g.BuildFailure(); f != nil && o == nil {
		o = s.Override(f.Group)
	}
	if o == nil {
		o = s.overrideForReasons(g)
	}
	if o == nil || !o.Certain {
		return o
	}

	certain, _, waits := g.CertainPoints()
	if !waits {
		return nil
	}
	o.Score = certain
	return o
}

// overrideForReasons returns what staff have decided about the reasons for which a submission waits, or nil. That
// counts once every reason has a line. Of several numbers the lowest counts, and a 0 needs no further line.
func (s *Suite) overrideForReasons(g *score.Grade) *score.Override {
	certain, ran, waits := g.CertainPoints()
	if !waits {
		return s.Override(g.ExemptFrom().Line())
	}
	var forAll *score.Override
	if ran {
		forAll = s.Override(score.AllWaiting)
	}

	var lowest, accepted *score.Override
	undecided := false
	for _, reason := range g.WaitsFor() {
		o := s.Override(reason.Line())
		switch {
		case o == nil:
			undecided = undecided || forAll == nil || reason.Meaning().OwnLine
		case o.Certain:
			accepted = o
		case lowest == nil || o.Score < lowest.Score:
			lowest = o
		}
	}

	switch {
	case !undecided:
		return cmp.Or(lowest, accepted, forAll)
	case lowest != nil && lowest.Score == 0:
		return lowest
	case forAll != nil && g.LostToLimit() && g.Override.Score == certain: // an upgrade takes no published score away
		forAll.Line = ""
		return forAll
	}
	return nil
}

// WithOverridesFor returns a suite in which the decisions for a name are those of some submissions. It returns s if
// one of these would get two scores.
func (s *Suite) WithOverridesFor(name string, submissions []string) *Suite {
	renamed := *s
	renamed.Overrides, renamed.Adjustments = maps.Clone(s.Overrides), maps.Clone(s.Adjustments)
	for _, submission := range submissions {
		if o := s.Override(name); o != nil && s.Override(submission) != nil {
			return s
		} else if o != nil {
			renamed.Overrides[submission] = *o
		}
		renamed.Adjustments[submission] = slices.Concat(s.Adjustments[submission], s.Adjustments[name])
		delete(renamed.Overrides, name)
		delete(renamed.Adjustments, name)
	}
	return &renamed
}
