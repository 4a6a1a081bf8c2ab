package cli

import (
	"fmt"

	"paxbank/client/course"
	"paxbank/client/internal/reading/setting"
	"paxbank/client/plan"
	"paxbank/internal/topology"
)

// chosenBank is the bank of a command that has no test set.
type chosenBank struct {
	// topology is nil unless a file or a course gives it. Each command has defaults of its own for the size flags.
	topology *topology.Topology
	course   string // its name, or ""
	delay    string // of the course
}

// chooseBank follows the order of a run: the flags come first, then --course, then the course of paxbank.yaml. needed are
// sizes that the command puts before those of a course.
func chooseBank(flags plan.Bank, courseFlag string, needed course.Bank) (b chosenBank, err error) {
	numbers := course.Bank{Clusters: flags.Clusters, NodesPerCluster: flags.NodesPerCluster, Items: flags.Items, InitialBalance: flags.InitialBalance}
	if flags.Topology != "" && courseFlag != "" && numbers.Empty() {
		return b, fmt.Errorf("--topology %s and --course %s both describe the bank: remove one of them", flags.Topology, courseFlag)
	}
	if flags.Topology != "" {
		b.topology, err = flags.Choose(topology.DefaultBalance)
		return b, err
	}
	o := plan.Options{Default: courseFlag, DefaultFrom: "--course"}
	if courseFlag == "" {
		err = ownCourse(&o)
	}
	if o.Default == "" {
		return b, err
	}
	own, _, err := plan.ReadCourse(o.Default, o.DefaultFrom)
	if err != nil {
		return b, err
	}
	b.course, b.delay = setting.Course(o.Default), own.Rules.Delay
	b.topology, err = own.Topology(nil, numbers.Over(needed))
	return b, err
}
