package traffic

import (
	"regexp"
	"strings"
	"testing"

	"paxbank/internal/topology"
)

func TestFiveSetsHaveEveryFault(t *testing.T) {
	cluster := regexp.MustCompile(`c\d`)
	for seed := range uint64(10) {
		for restarts, faults := range map[bool][]fault{false: withoutDisk, true: withDisk} {
			var rows []string
			for number := 1; number <= 5; number++ {
				_, commands := Set(topology.Default(), seed, number, restarts)
				rows = append(rows, commands...)
			}
			text := cluster.ReplaceAllString(strings.Join(rows, "; "), "C")
			text = strings.ReplaceAll(text, "C, C", "OTHERS")
			for _, f := range faults {
				if !strings.Contains(text, f.before) || !strings.Contains(text, f.begin) {
					t.Errorf("seed %d lacks %+v", seed, f)
				}
			}
		}
	}
}

func FuzzRecipe(f *testing.F) {
	f.Add("Traffic Sets,Seed,Restarts\n7,1,no\n")
	f.Add("restarts;traffic_sets;seed\r\nYES;1;0\r\n")
	f.Add("Traffic sets\n1,(1)\n")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := ReadRecipe("t.csv", []byte(text))
		if r == nil || err != nil {
			return
		}
		if r.Sets < 1 || r.Sets > maxSets {
			t.Errorf("accepted %+v", r)
		}
	})
}
