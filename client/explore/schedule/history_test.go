package schedule

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// Stored grades rest on these sets.
func TestHistoriesOfASeedStay(t *testing.T) {
	sum := sha256.New()
	for number := range 50 {
		fmt.Fprintln(sum, History(topology.Default(), 1, number, number%2 == 0).Commands)
	}
	if got := fmt.Sprintf("%.8x", sum.Sum(nil)); got != "82502856459cdd8d" {
		t.Errorf("the sets have changed: %s", got)
	}
}

func TestExtendedHistoriesAreValid(t *testing.T) {
	for name, top := range map[string]*topology.Topology{
		"3x3": topology.Default(), "1x3": shaped(t, 1, 3, 30), "2x5": shaped(t, 2, 5, 4), "4x1": shaped(t, 4, 1, 40),
	} {
		for number := range testenv.Cases(t, 150) {
			restarts := number%5 < 3
			set := Extended(top, 1, number, restarts)
			text := strings.Join(set.Commands, ";")
			if !restarts && strings.Contains(text, "Restart") {
				t.Fatalf("%s, history %d needs a disk: %s", name, number, text)
			}
			f, err := testset.Parse("f", []byte(`1,"`+text+`"`))
			if err != nil {
				t.Fatal(name, text, err)
			}
			f.Sets[0].Live = set.Live
			if errs := f.Check(&f.Sets[0], top); len(errs) > 0 || !f.Sets[0].Midflight() {
				t.Fatal(name, text, errs)
			}
		}
	}
}

func shaped(t *testing.T, clusters, nodes int, items int64) *topology.Topology {
	t.Helper()
	top, err := topology.Uniform(clusters, nodes, items, 10)
	if err != nil {
		t.Fatal(err)
	}
	return top
}

// A search of a few minutes runs about so many random sets.
func TestFirstRandomSetsHaveEveryKindOfFault(t *testing.T) {
	var all []string
	short := 0
	for number := 1; number <= 36; number++ {
		commands := Extended(topology.Default(), 1, number, true).Commands
		all = append(all, commands...)
		if len(commands) <= 80 {
			short++
		}
	}
	text := strings.Join(all, ";")
	for _, want := range []string{"Hold(c1 | c1)", "Freeze(", "Kill(", "Restart(", "P(", "F(", "Drop(", "Wait(deadline)", ".successor);Drop"} {
		if !strings.Contains(text, want) {
			t.Errorf("no set has %s", want)
		}
	}
	if short < 24 {
		t.Errorf("only %d sets are short", short)
	}
}

func TestANodeOfEachClusterJoinsLate(t *testing.T) {
	for restarts, back := range map[bool]string{false: "R(n3)", true: "Restart(n3)"} {
		found := false
		for number := 1; number <= 30; number++ {
			set := Extended(topology.Default(), 1, number, restarts)
			if set.Live == nil {
				continue
			}
			found = true
			if live := strings.Join(set.Live, " "); live != "n1 n2 n4 n5 n7 n8" || !slices.Contains(set.Commands, back) {
				t.Errorf("history %d begins with %s: %v", number, live, set.Commands)
			}
		}
		if !found {
			t.Errorf("restarts %t: every set begins with all nodes", restarts)
		}
	}
}

// A replica that lacks only transfers that cancel out has the right balances, and is not seen to lag.
func TestTheAuditDoesNotCancelWhatAReplicaMisses(t *testing.T) {
	for name, story := range map[string]func(*history){
		"late": (*history).joinLate, "unequal": (*history).uniteUnequalLogs, "catch-up": (*history).restartInCatchUp,
		"bare": func(h *history) { h.leaveBareMajorities(0) },
	} {
		h := newHistory(topology.Default(), 1, 1, true)
		story(h)
		h.addAudit()
		if change := changes(h.commands); len(change) == 0 || slices.Contains(change, 0) {
			t.Errorf("%s changes the items by %v", name, change)
		}
	}
}

// Whichever of the two nodes has the latest transfer, it has to lead both from its memory and from its disk.
func TestBareMajoritiesHaveEveryKeeper(t *testing.T) {
	seen := map[string]bool{}
	for nth := range 2 {
		h := newHistory(topology.Default(), 1, 1, true)
		h.leaveBareMajorities(nth)
		for _, s := range h.shards {
			keeper, role := s.leader(), "leader"
			if slices.Contains(h.commands, "Kill("+s.leader()+")") {
				keeper, role = s.secondFollower(), "follower"
			}
			seen[fmt.Sprint(role, slices.Contains(h.commands, "Restart("+keeper+")"))] = true
		}
	}
	if len(seen) != 4 {
		t.Errorf("keepers, and whether they restart: %v", seen)
	}
}

// Shrinking first keeps one cluster, and would lose a row that also restarts others.
func TestStoriesRestartOneClusterInARow(t *testing.T) {
	for number := range 20 {
		h := newHistory(topology.Default(), 1, number, true)
		for _, story := range h.rareStories() {
			h.commands = nil
			story()
			for _, c := range h.commands {
				if strings.HasPrefix(c, "Restart(") && strings.Contains(c, ",") {
					t.Errorf("history %d: %s", number, c)
				}
			}
		}
	}
}

// changes returns what the awaited transfers among some commands add to each of their items.
func changes(commands []string) []int {
	change := map[int]int{}
	for _, c := range commands {
		var from, to, amount int
		if _, err := fmt.Sscanf(c, "(%d, %d, %d)", &from, &to, &amount); err == nil {
			change[from] -= amount
			change[to] += amount
		}
	}
	return slices.Collect(maps.Values(change))
}

func TestTwoTransfersWantEachOthersItem(t *testing.T) {
	h := newHistory(topology.Default(), 1, 1, false)
	h.opposeTransfers()
	var from, to [2]int
	for i, c := range h.commands[1:3] {
		if _, err := fmt.Sscanf(c, "Start(%d, %d,", &from[i], &to[i]); err != nil {
			t.Fatal(c, err)
		}
	}
	if from[0] != to[1] || from[1] != to[0] || h.commands[0] != hold(h.shards[0].cluster+" | "+h.shards[1].cluster) {
		t.Errorf("the story begins with %v", h.commands[:3])
	}
}

func TestEveryRareStoryComesBeforeACommonOneIsRepeated(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		for nth := range newHistory(topology.Default(), 1, 1, restarts).rareStories() {
			number := commonKinds + nth + 1
			h := newHistory(topology.Default(), 1, number, restarts)
			h.forgets = h.chance(.3)
			h.rareStories()[nth]()
			h.addAudit()
			if set := Extended(topology.Default(), 1, number, restarts); !slices.Equal(set.Commands, h.commands) {
				t.Errorf("restarts %t: history %d is not rare story %d", restarts, number, nth)
			}
		}
	}
}

func TestStoriesWithRestartsAreToldTwice(t *testing.T) {
	for restarts, want := range map[bool]int{false: 0, true: 2} {
		powerCuts := 0
		for at := range newHistory(topology.Default(), 1, 1, restarts).opening() {
			rows := Extended(topology.Default(), 1, at+1, restarts).Commands
			if slices.Contains(rows, "Kill(c1)") {
				powerCuts++
			}
		}
		if powerCuts != want {
			t.Errorf("restarts %t: %d power cuts, want %d", restarts, powerCuts, want)
		}
	}
}
