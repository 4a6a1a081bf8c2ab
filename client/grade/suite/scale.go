package suite

import (
	"cmp"

	"paxbank/internal/yamlfile"
)

// RosterMax returns what all points of the suite are worth in the roster.
func RosterMax(s *Suite) float64 {
	if s.Max() == 0 { // there is nothing to scale
		return 0
	}
	return cmp.Or(s.scaleTo, s.Max())
}

func (r *suiteReader) scale(f yamlfile.Fields, s *Suite) {
	before := r.Errors()
	r.points(f, "scale_to", &s.scaleTo)
	if n := f["scale_to"]; n != nil && s.scaleTo == 0 && r.Errors() == before {
		r.Bad(n.Line, "scale_to must be more than 0")
	}
}
