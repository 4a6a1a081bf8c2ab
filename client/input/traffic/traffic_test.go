package traffic

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/disjoint"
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

func TestTransfersStayInSmallGroups(t *testing.T) {
	for clusters, most := range map[int]int{1: 3, 2: 6, 3: 6} {
		bank := *topology.Default()
		bank.Clusters = bank.Clusters[:clusters]
		_, commands := Set(&bank, 1, 1, false)
		groups, amounts, repeated := disjoint.Sets{}, map[int64][]int64{}, 0
		for _, text := range commands {
			var from, to, amount int64
			if _, err := fmt.Sscanf(text, "Start(%d, %d, %d)", &from, &to, &amount); err != nil {
				continue
			}
			groups.Union(from, to)
			if had := slices.Concat(amounts[from], amounts[to]); len(had) < 5 && slices.Contains(had, amount) {
				repeated++
			}
			amounts[from], amounts[to] = append(amounts[from], amount), append(amounts[to], amount)
		}
		sizes := map[int64]int{}
		for item := range amounts {
			sizes[groups.Find(item)]++
		}
		if largest := slices.Max(slices.Collect(maps.Values(sizes))); largest != most || repeated > 0 {
			t.Errorf("%d clusters: the largest group has %d items, want %d; %d amounts are repeated needlessly", clusters, largest, most, repeated)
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

func TestOnlyEarlierVersionsRepeatATransfer(t *testing.T) {
	transferText := regexp.MustCompile(`\(\d+, \d+, \d+\)`)
	for version, wantRepeats := range map[int]bool{2: true, 3: false} {
		for clusters := 1; clusters <= 3; clusters++ {
			bank := *topology.Default()
			bank.Clusters = bank.Clusters[:clusters]
			for number := 1; number <= cycle; number++ {
				_, commands := (&Recipe{Seed: 1, Version: version}).set(&bank, number)
				transfers := transferText.FindAllString(strings.Join(commands, "\n"), -1)
				slices.Sort(transfers)
				if repeats := len(slices.Compact(slices.Clone(transfers))) < len(transfers); repeats != wantRepeats {
					t.Errorf("version %d, %d clusters, set %d: repeats is %t", version, clusters, number, repeats)
				}
			}
		}
	}
}
