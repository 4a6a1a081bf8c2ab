package grade

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/plan"
	"paxbank/client/yamlfile"
)

// Override is a total score that staff have set.
type Override struct {
	Score  float64 `json:"score"`
	Reason string  `json:"reason"`
}

// String returns the override as a note.
func (o Override) String() string {
	return fmt.Sprintf("score set to %s by staff: %s", number(o.Score), oneLine(o.Reason))
}

func (r *suiteReader) overrides(f yamlfile.Fields, s *Suite) {
	if r.Text(f, "overrides", &s.OverridesPath); s.OverridesPath == "" {
		return
	}
	s.OverridesPath = r.path(s.OverridesPath)
	data, err := plan.ReadFile(s.OverridesPath, plan.MaxSuite)
	if err != nil {
		r.Bad(f["overrides"].Line, "overrides: %s cannot be read: %v", s.OverridesPath, reason(err))
	} else if s.Overrides, err = parseOverrides(s.OverridesPath, data, (&Class{Suite: s}).max()); err != nil {
		r.Bad(f["overrides"].Line, "overrides:\n%v", err)
	}
}

func parseOverrides(name string, data []byte, maxScore float64) (map[string]Override, error) {
	r, all := reader{yamlfile.Reader{Name: name}}, map[string]Override{}
	if onlyComments(data) {
		return all, nil // none so far
	}
	if root := r.Document(data); root != nil {
		r.Pairs(root, "the file", "a mapping such as `ann: {score: 8, reason: why}`", func(key, value *yaml.Node) {
			var o Override
			f := r.Mapping(value, key.Value, "score", "reason")
			r.points(f, "score", &o.Score)
			r.Text(f, "reason", &o.Reason)
			switch {
			case f["score"] == nil || strings.TrimSpace(o.Reason) == "":
				r.Bad(key.Line, "%s needs a score and a reason", key.Value)
			case o.Score > maxScore:
				r.Bad(key.Line, "%s: %s is more than the %s points of the suite", key.Value, number(o.Score), number(maxScore))
			}
			all[key.Value] = o
		})
	}
	return all, r.Err()
}

func (s *Suite) override(submission string) *Override {
	if o, ok := s.Overrides[submission]; ok {
		return &o
	}
	return nil
}

// noteUnusedOverrides points out misspelled names. A shard leaves that to the merge.
func (g *grader) noteUnusedOverrides(c *Class) {
	all := c.All()
	for _, name := range sortedKeys(g.Suite.Overrides) {
		if g.shard == nil && !slices.ContainsFunc(all, func(g *Grade) bool { return g.Submission == name || g.failure() != nil && g.failure().Group == name }) {
			g.Note("%s: the class has no submission %q", g.Suite.OverridesPath, name)
		}
	}
}
