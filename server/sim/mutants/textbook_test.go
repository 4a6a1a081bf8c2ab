package mutants

import (
	"regexp"
	"strconv"
	"testing"
)

func TestRotationReachesEveryTextbookBug(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	reached := map[string]bool{}
	for key := range 200 {
		selected := regexp.MustCompile(Rotation(strconv.Itoa(key)))
		for _, m := range all {
			if selected.MatchString(m.Name) {
				reached[m.Name] = true
			}
		}
	}
	if len(reached) != len(textbook) {
		t.Errorf("%d of %d bugs are ever selected: %v", len(reached), len(textbook), reached)
	}
}
