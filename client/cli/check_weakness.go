package cli

import (
	"fmt"
	"path/filepath"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/record"
)

// Sets are tested up to these numbers of commands, for one set and for the file, so that check stays quick.
const (
	maxTestedSet  = 1000
	maxTestedFile = 20_000
)

// weaknesses returns a warning for each set of a skimmed plan that a wrong bank passes.
func weaknesses(p *plan.Plan) (warnings []string) {
	rules := p.Decide(setting.Question{Program: setting.Console})
	var kept map[int64]int64
	left := maxTestedFile
	for i := range p.Sets {
		s := &p.Sets[i]
		if left -= min(s.Len(), maxTestedSet); left < 0 || s.Len() > maxTestedSet && p.KeepState {
			break
		}
		if s.Len() > maxTestedSet {
			continue
		}
		blank := record.Set{Set: s.Set, Topology: s.Topology, Rules: p.Rules, StartBalances: kept,
			Order: rules.Order, Semantics: rules.Semantics}
		blank.Set.Commands = nil
		p.File.Each(&s.Set, func(c *testset.Command) { blank.Set.Commands = append(blank.Set.Commands, *c) })
		found, after := judge.Weaknesses(&blank)
		if p.KeepState {
			kept = after
		}
		for _, w := range found {
			warnings = append(warnings, fmt.Sprintf("%s:%d: warning: a console that %s passes set %d, since the final balances would still be right; add a transfer between items that no other command names", filepath.Base(p.Path), s.Line, w, s.Number))
		}
	}
	return warnings
}
