// Package list turns generated schedules into test sets. It runs none of them.
package list

import (
	"errors"
	"os"
	"strings"

	"paxbank/client/explore/form"
	"paxbank/client/explore/schedule"
	"paxbank/client/input/plan"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// List names schedules that are the same for every implementation and on every machine, because
// their points are those of the reference server.
type List struct {
	Schedules int
	Seed      uint64
	Restarts  bool
	// Histories follow the schedules. The tag keeps the fingerprints of suites without any.
	Histories int `json:",omitzero"`
}

// referencePasses has, for each of schedule.Transfers, who sends to whom in the reference server. A
// is the leader of the sender's cluster and a is a follower; B and b are those of the receiver's.
// A probe would let the timing of one run decide what a class is graded by.
var referencePasses = []string{
	"Aa aA",
	"Aa AB aA Bb bB BA Aa aA AB Bb bB BA",
}

// ReferencePoints returns the points that the reference server has in a bank.
func ReferencePoints(bank *topology.Topology) (points []schedule.Point) {
	nodes := map[byte]string{}
	var leaders []string
	for i, c := range transferClusters(bank) {
		nodes["AB"[i]], leaders = c.Nodes[0].ID, append(leaders, c.Nodes[0].ID)
		if len(c.Nodes) > 1 {
			nodes["ab"[i]] = c.Nodes[1].ID
		}
	}
	for i, t := range schedule.Transfers(bank) {
		var passes []trace.Pass
		for pass := range strings.FieldsSeq(referencePasses[i]) {
			if from, to := nodes[pass[0]], nodes[pass[1]]; from != "" && to != "" {
				passes = append(passes, trace.Pass{From: from, To: to})
			}
		}
		points = append(points, schedule.Points(t, bank, leaders, passes)...)
	}
	return points
}

// transferClusters returns the clusters of schedule.Transfers: the first two that have two items.
func transferClusters(bank *topology.Topology) (clusters []topology.Cluster) {
	items := bank.ClusterSizes()
	for i, c := range bank.Clusters {
		if items[i] >= 2 && len(clusters) < 2 {
			clusters = append(clusters, c)
		}
	}
	return clusters
}

// Plan returns the schedules as the sets of a test set. The file at path exists only meanwhile.
func (l List) Plan(path string, flags plan.Options) (*plan.Plan, error) {
	defer os.Remove(path) // the plan has its content
	flags = Fresh(flags)
	bank, err := WritePlan(path, &flags, schedule.Schedule{Commands: []string{"Wait(quiet)"}})
	if err != nil {
		return nil, err
	}
	points := ReferencePoints(bank.Sets[0].Topology)
	if len(points) == 0 && l.Schedules > 0 {
		return nil, errors.New("this bank has no transfer that needs a message between nodes, so there is nothing to hold")
	}
	generator := schedule.NewGenerator(points, l.Seed, l.Restarts)
	schedules := make([]schedule.Schedule, l.Schedules)
	for i := range schedules {
		schedules[i] = generator.Next()
	}
	for i := range l.Histories {
		schedules = append(schedules, schedule.History(bank.Sets[0].Topology, l.Seed, i+1, l.Restarts))
	}
	return WritePlan(path, &flags, schedules...)
}

// PlanLike is Plan with histories in the form of a course's file.
func (l List) PlanLike(f *form.Form, path string) (*plan.Plan, error) {
	defer os.Remove(path) // the plan has its content
	sets, err := f.Draw(l.Seed, 1, l.Histories)
	if err != nil {
		return nil, err
	}
	return f.Write(path, sets)
}

// Fresh gives each schedule a new bank, also in a course that keeps balances.
func Fresh(flags plan.Options) plan.Options {
	if flags.Course != "" || flags.Default != "" {
		flags.KeepState = new(bool)
	}
	return flags
}
