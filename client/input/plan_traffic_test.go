package input_test

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
)

func readRecipe(t *testing.T, text string, o plan.Options) (*plan.Plan, error) {
	t.Helper()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": text})
	return o.Read(filepath.Join(dir, "t.csv"))
}

func hasKind(set *plan.Set, kinds ...testset.Kind) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return slices.Contains(kinds, c.Kind) })
}

func TestTrafficFitsEveryBank(t *testing.T) {
	testenv.Long(t)
	courses := []string{"", "sbu-2025-1", "sbu-2024-3", "ucsb-271-2025", "{columns: [commands, set]}", "{topologies: {2: {clusters: 5}}}"}
	for _, shape := range [][3]int{{1, 1, 2}, {1, 2, 9}, {2, 1, 2}, {2, 2, 50}, {3, 3, 3}, {5, 5, 1000}} {
		courses = append(courses, fmt.Sprintf("{bank: {clusters: %d, nodes_per_cluster: %d, items: %d}}", shape[0], shape[1], shape[2]))
	}
	for seed, course := range courses {
		for _, restarts := range []bool{false, true} {
			recipe := fmt.Sprintf("Traffic Sets,Seed,Restarts,Version\n8,%d,%t,3\n", seed, restarts)
			p, err := readRecipe(t, recipe, plan.Options{Course: course, Unattended: true})
			if err != nil {
				t.Fatalf("%s: %v", course, err)
			}
			if len(p.Sets) != 8 || p.Warned > 0 || p.KeepState || p.Rules.Delay != "10ms" {
				t.Errorf("%s: %d sets, warnings %q, kept %t, delay %q", course, len(p.Sets), p.Warnings, p.KeepState, p.Rules.Delay)
			}
			needsDisk := false
			for _, set := range p.Sets {
				needsDisk = needsDisk || hasKind(&set, testset.Restart, testset.Recover)
				if !set.Traffic || !hasKind(&set, testset.Hold, testset.Kill, testset.Freeze, testset.Restart) {
					t.Errorf("%s: set %d is no traffic with faults", course, set.Number)
				}
			}
			if needsDisk != restarts {
				t.Errorf("%s: restarts %t, but needs a disk: %t", course, restarts, needsDisk)
			}
		}
	}
}

// Other sets would let the sections of every stored grade run again.
func TestShippedTrafficStaysTheSame(t *testing.T) {
	for name, want := range map[string]string{"traffic.csv": "0c52aa9e0bdb", "traffic-restarts.csv": "4e0522e0c958"} {
		p, err := new(plan.Options).Read(filepath.Join("..", "..", "testsets", name))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%.6x", sha256.Sum256(p.Inputs[0].Data)); got != want {
			t.Errorf("%s has the hash %s, want %s", name, got, want)
		}
	}
}

func TestTrafficWithoutVersionKeepsItsSets(t *testing.T) {
	for row, want := range map[string]string{"7,1,no": "bc978517c83d", "7,2,yes": "71d6776311ff"} {
		p, err := readRecipe(t, "Traffic Sets,Seed,Restarts\n"+row, plan.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%.6x", sha256.Sum256(p.Inputs[0].Data)); got != want {
			t.Errorf("%s has the hash %s, want %s", row, got, want)
		}
	}
}

func TestTrafficOfVersion2KeepsItsSets(t *testing.T) {
	for row, want := range map[string]string{"7,1,no,2": "5fefc24bbe5d", "7,2,yes,2": "ac31ee473c51"} {
		p, err := readRecipe(t, "Traffic Sets,Seed,Restarts,Version\n"+row, plan.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%.6x", sha256.Sum256(p.Inputs[0].Data)); got != want {
			t.Errorf("%s has the hash %s, want %s", row, got, want)
		}
	}
}

func TestBadRecipes(t *testing.T) {
	const header = "Traffic Sets,Seed,Restarts\n"
	for text, want := range map[string]string{
		header:                      "t.csv:1:1: write the header",
		header + "1,1,no\n2,2,no\n": "and one row",
		"Traffic Sets,Seed\n1,1\n":  "write the header",
		header + "0,1,no\n":         `t.csv:2:1: Traffic Sets is "0", want a number from 1 to 200`,
		header + "1,-1,no\n":        `t.csv:2:3: Seed is "-1"`,
		header + "1,1\n":            `Restarts is "", want yes or no`,

		"Version," + header + "4,1,1,no": `Version is "4", want a number from 1 to 3`,
	} {
		if _, err := readRecipe(t, text, plan.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	_, err := readRecipe(t, header+"1,1,no\n", plan.Options{Course: "{bank: {clusters: 1, items: 1}}"})
	if err == nil || !strings.Contains(err.Error(), "at least two items") {
		t.Errorf("a bank with one item: %v", err)
	}
}

func TestTrafficSaysWhenABankIsTooSmall(t *testing.T) {
	for items, want := range map[int]bool{213: true, 216: false} {
		p, err := readRecipe(t, "Traffic Sets,Seed,Restarts,Version\n1,1,no,2\n", plan.Options{Course: fmt.Sprintf("{bank: {clusters: 3, items: %d}}", items)})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(strings.Join(p.Notes, " "), "72 items in each cluster") != want {
			t.Errorf("%d items: %q", items, p.Notes)
		}
	}
}
