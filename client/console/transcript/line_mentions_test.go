package transcript

import (
	"testing"

	"paxbank/internal/topology"
)

// A rule that an earlier one hides, or that fits nothing, fails here.
func TestRulesReadTheirExamples(t *testing.T) {
	top := topology.Default()
	top.ItemNames = map[int64]string{5: "A", 6: "B"}
	for _, table := range []struct {
		rules []mentionRule
		at    func(*lineParser, int) cursor
	}{{labelledMentions, (*lineParser).labelAt}, {bareMentions, (*lineParser).nameAt}} {
		for k, rule := range table.rules {
			if len(rule.examples) == 0 {
				t.Errorf("rule %d has no example", k)
			}
			for _, example := range rule.examples {
				p := &lineParser{
					names: (&Console{}).names(top), part: &Part{}, asked: 21, subject: place{item: 21},
					row: row{text: example}, tokens: tokens(example),
				}
				used := false
				for i := 0; i < len(p.tokens) && !used; i++ {
					used = table.at(p, i).ruleIn(table.rules) == k
					p.labelAt(i).readBy(labelledMentions)
				}
				if !used {
					t.Errorf("%q is not read by its rule", example)
				}
			}
		}
	}
}
