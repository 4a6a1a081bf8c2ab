package transcript

import (
	"slices"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// provenPlaces has the line patterns that a saved output proves, and the nodes and items that it shows in them. Such an
// output cannot be calibrated, so a line pattern is doubted only where another one is proven.
type provenPlaces struct {
	linePatterns LinePatterns
	nodes        map[string]bool
	items        map[int64]bool
}

func (p *provenPlaces) add(r *Reading) {
	if p.nodes == nil {
		p.nodes, p.items = map[string]bool{}, map[int64]bool{}
	}
	p.linePatterns = p.linePatterns.With(r.Proves())
	for _, b := range r.Record.Console.Balances {
		if p.linePatterns[r.shown.linePatternOf(&b)] {
			p.nodes[b.Node], p.items[b.Item] = true, true
		}
	}
}

// doubt returns the record of a set, which is unknown if it fails only by suspects in such places.
func (p *provenPlaces) doubt(r *Reading) record.Set {
	suspects := slices.DeleteFunc(r.Suspects(), func(b record.Printed) bool {
		return IsOmission(b.LinePattern) || !p.nodes[b.Node] && !p.items[b.Item]
	})
	fails := func(r *Reading) bool { return judge.Read(&r.Record, nil).Verdict == result.Fail }
	if len(suspects) == 0 || !fails(r) || fails(r.Without(suspects)) {
		return r.Record
	}
	return r.Doubted(suspects)
}
