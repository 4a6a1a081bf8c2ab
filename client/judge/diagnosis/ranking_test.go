package diagnosis

import (
	"os"
	"slices"
	"testing"
)

func TestEveryRuleHasItsFileAndItsScenario(t *testing.T) {
	for _, r := range slices.Concat(rules[:]...) {
		for _, path := range []string{"rule_" + r.name + ".go", "testdata/" + r.name + ".txt"} {
			if _, err := os.Stat(path); err != nil {
				t.Error(err)
			}
		}
	}
}
