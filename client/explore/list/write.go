package list

import (
	"bytes"
	"os"

	"paxbank/client/explore/schedule"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
)

// WritePlan writes schedules as an ordinary test set, and reads it as a user's.
func WritePlan(path string, flags *plan.Options, schedules ...schedule.Schedule) (*plan.Plan, error) {
	var sets []testset.Set
	for i, s := range schedules {
		set := testset.Set{Number: i + 1, Live: s.Live}
		for _, text := range s.Commands {
			set.Commands = append(set.Commands, testset.Command{Text: text})
		}
		sets = append(sets, set)
	}
	return WriteSets(path, flags, sets)
}

// WriteSets is WritePlan for sets.
func WriteSets(path string, flags *plan.Options, sets []testset.Set) (*plan.Plan, error) {
	file := testset.File{Sets: sets}
	var text bytes.Buffer
	if err := file.Format(&text); err != nil {
		return nil, err
	}
	if err := os.WriteFile(path, text.Bytes(), 0o644); err != nil {
		return nil, err
	}
	p, err := flags.Read(path)
	if err != nil {
		return nil, err
	}
	for i := range p.Sets { // a course may give other banks to the numbers of its own sets
		p.Sets[i].Topology = p.Sets[0].Topology
	}
	return p, nil
}
