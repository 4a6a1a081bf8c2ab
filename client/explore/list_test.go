package explore

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/explore/list"
	"paxbank/client/explore/schedule"
	"paxbank/client/harness"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
)

func listed(t *testing.T, l list.List, flags plan.Options) *plan.Plan {
	t.Helper()
	p, err := l.Plan(filepath.Join(t.TempDir(), "list.csv"), flags)
	if err != nil {
		t.Fatalf("%v: %v", flags.Args(), err)
	}
	if len(p.Sets) != l.Schedules+l.Histories || p.KeepState {
		t.Fatalf("%v: %d sets, balances kept: %v", flags.Args(), len(p.Sets), p.KeepState)
	}
	return p
}

func TestSeedDecidesTheList(t *testing.T) {
	text := func(l list.List) []byte { return listed(t, l, plan.Options{}).Inputs[0].Data }
	first := text(list.List{Schedules: 20, Seed: 7})
	if !bytes.Equal(first, text(list.List{Schedules: 20, Seed: 7})) || bytes.Equal(first, text(list.List{Schedules: 20, Seed: 8})) {
		t.Error("the list does not depend on the seed alone")
	}
	if !bytes.HasPrefix(text(list.List{Schedules: 30, Seed: 7}), first) {
		t.Error("a longer list does not begin with the shorter one")
	}
}

func TestHistories(t *testing.T) {
	testenv.Long(t)
	text := func(l list.List) string { return string(listed(t, l, plan.Options{}).Inputs[0].Data) }
	l := list.List{Histories: 200, Seed: 7}
	first := text(l)
	if first != text(l) || first == text(list.List{Histories: 200, Seed: 8}) {
		t.Error("the histories do not depend on the seed alone")
	}
	if !strings.HasPrefix(text(list.List{Schedules: 5, Histories: 5}), text(list.List{Schedules: 5})) {
		t.Error("histories change the schedules")
	}
	if strings.Contains(first, "Restart") {
		t.Error("a history needs a disk without restarts")
	}
	l.Restarts = true
	for _, set := range listed(t, l, plan.Options{}).Sets {
		down := map[string]int{} // by cluster
		for _, c := range set.Commands {
			switch {
			case c.Kind == testset.Kill:
				down[clusterOf(c, set)]++
			case c.Kind == testset.Restart:
				delete(down, clusterOf(c, set))
			case c.EndsFaults() && slices.Max(append(slices.Collect(maps.Values(down)), 0)) > 1:
				t.Fatalf("line %d: a majority is gone: %v", c.Line, down)
			case c.Kind == testset.Wait && c.Step.Nodes != nil && c.Step.Millis == 0:
				t.Fatalf("line %d: %s can end the history", c.Line, c.Text)
			}
		}
	}
}

func clusterOf(c testset.Command, set plan.Set) string {
	name, _, _ := strings.Cut(c.Step.Nodes[0], ".")
	if _, cluster, isNode := set.Topology.Lookup(name); isNode {
		return set.Topology.Clusters[cluster].ID
	}
	return name
}

func TestListFitsTheBank(t *testing.T) {
	testenv.Long(t)
	l := list.List{Schedules: 100, Histories: 100, Seed: 1, Restarts: true}
	for _, bank := range []string{"clusters: 1", "clusters: 2, nodes_per_cluster: 1", "nodes_per_cluster: 2", "clusters: 4, nodes_per_cluster: 5"} {
		listed(t, l, plan.Options{Course: "{bank: {" + bank + "}}"})
	}
	for _, name := range course.Names() {
		if _, _, err := plan.ReadCourse(name, ""); err == nil {
			listed(t, l, plan.Options{Course: name})
		}
	}
	_, err := l.Plan(filepath.Join(t.TempDir(), "list.csv"), plan.Options{Course: "{bank: {clusters: 1, nodes_per_cluster: 1}}"})
	if err == nil || !strings.Contains(err.Error(), "nothing to hold") {
		t.Errorf("a single node: %v", err)
	}
}

// approach returns the commands of a schedule up to its point, without the faults.
func approach(t *testing.T, s schedule.Schedule) []string {
	var hops int
	_, where, _ := strings.Cut(s.Point, "hop ")
	if _, err := fmt.Sscan(strings.ReplaceAll(where, ",", " "), &hops); err != nil {
		t.Fatalf("%s: %v", s.Point, err)
	}
	for i, command := range s.Commands {
		if strings.HasPrefix(command, "Wait(held ") {
			if hops--; hops < 0 {
				return s.Commands[:i+1]
			}
		}
	}
	t.Fatalf("%v does not come to %s", s.Commands, s.Point)
	return nil
}

func TestReferenceServerReachesItsPoints(t *testing.T) {
	testenv.Long(t)
	flags := plan.Options{Course: "{bank: {clusters: 2}}"}
	points := list.ReferencePoints(listed(t, list.List{Schedules: 1}, flags).Sets[0].Topology)
	approaches := map[string]schedule.Schedule{}
	generator := schedule.NewGenerator(points, 1, false)
	for range 5000 {
		s := generator.Next()
		s.Commands = approach(t, s)
		if other, seen := approaches[s.Point]; !seen || len(fmt.Sprint(s.Commands)) < len(fmt.Sprint(other.Commands)) {
			approaches[s.Point] = s
		}
	}
	if len(approaches) != len(points) || !strings.Contains(fmt.Sprint(points), "hop 3, c2 > c1") {
		t.Fatalf("%d schedules for the points %v", len(approaches), points)
	}
	var schedules []schedule.Schedule
	for _, point := range slices.Sorted(maps.Keys(approaches)) {
		schedules = append(schedules, approaches[point])
	}
	p, err := list.WritePlan(filepath.Join(t.TempDir(), "points.csv"), &flags, schedules...)
	if err != nil {
		t.Fatal(err)
	}
	command := []string{testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	res, err := harness.Run(t.Context(), p, harness.Options{Implementation: harness.Implementation{Command: command}, Links: true, Dir: t.TempDir()})
	if err != nil || len(res.Run.Sets) != len(schedules) {
		t.Fatalf("%d of %d sets ran: %v", len(res.Run.Sets), len(schedules), err)
	}
	for i := range res.Run.Sets {
		if set := &res.Run.Sets[i]; !set.Reached() {
			t.Errorf("%s: %+v", schedules[i].Point, set.Midflight)
		}
	}
}
