package suite

import (
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/score"
	"paxbank/client/plan"
	"paxbank/client/yamlfile"
)

func (r *suiteReader) overrides(f yamlfile.Fields, s *Suite) {
	if r.Text(f, "overrides", &s.OverridesPath); s.OverridesPath == "" {
		return
	}
	s.OverridesPath = r.path(s.OverridesPath)
	data, err := plan.ReadFile(s.OverridesPath, plan.MaxSuite)
	if err != nil {
		r.Bad(f["overrides"].Line, "overrides: %s cannot be read: %v", s.OverridesPath, disk.Reason(err))
	} else if s.Overrides, err = parseOverrides(s.OverridesPath, data, s.Max()); err != nil {
		r.Bad(f["overrides"].Line, "overrides:\n%v", err)
	}
}

func parseOverrides(name string, data []byte, maxScore float64) (map[string]score.Override, error) {
	r, all := reader{yamlfile.Reader{Name: name}}, map[string]score.Override{}
	if OnlyComments(data) {
		return all, nil // none so far
	}
	if root := r.Document(data); root != nil {
		r.Pairs(root, "the file", "a mapping such as `ann: {score: 8, reason: why}`", func(key, value *yaml.Node) {
			var o score.Override
			f := r.Mapping(value, key.Value, "score", "reason")
			r.points(f, "score", &o.Score)
			r.Text(f, "reason", &o.Reason)
			switch {
			case f["score"] == nil || strings.TrimSpace(o.Reason) == "":
				r.Bad(key.Line, "%s needs a score and a reason", key.Value)
			case o.Score > maxScore:
				r.Bad(key.Line, "%s: %s is more than the %s points of the suite", key.Value, score.Format(o.Score), score.Format(maxScore))
			}
			all[key.Value] = o
		})
	}
	return all, r.Err()
}

func (s *Suite) Override(submission string) *score.Override {
	if o, ok := s.Overrides[submission]; ok {
		return &o
	}
	return nil
}

// OverrideOf returns the score that staff have set for a submission or else for its failure, or nil.
func (s *Suite) OverrideOf(g *score.Grade) *score.Override {
	if f := g.BuildFailure(); f != nil && s.Override(g.Submission) == nil {
		return s.Override(f.Group)
	}
	return s.Override(g.Submission)
}
