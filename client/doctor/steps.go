package doctor

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"paxbank/client/escape"
)

// step is one of the steps in which testsets/steps/README.md has a bank built. A test compares
// them with that page.
type step struct {
	title   string
	testSet string
	flags   []string
	probes  []id // that pass once the step is built
}

// steps are in the order of their numbers, from 1. The first has all other probes of levels 0 and 1.
var steps = []step{
	{title: "Memory", testSet: "1-one-node.csv"},
	{title: "Messages", testSet: "2-two-nodes.csv", probes: []id{misdirected}},
	{title: "The disk", testSet: "3-restart.csv", flags: []string{"--fault", "kill"}, probes: []id{restarts}},
	{title: "A log", testSet: "4-follower.csv", probes: []id{refuses, answersDown, frozen, recovers}},
	{title: "Elections", testSet: "5-leader.csv", probes: []id{minority}},
	{title: "No majority", testSet: "6-majority.csv", probes: []id{majority}},
	{title: "Two-phase commit", testSet: "7-two-clusters.csv", probes: []id{crosses}},
	{title: "Failures between the phases", testSet: "8-clusters-fail.csv", probes: []id{participantDown}},
	{title: "The whole course", testSet: "9-course.csv", probes: []id{resolves, tombstones}},
}

// afterSteps is the number of the optional calls, which no step needs.
const afterSteps = 100

// stepOf returns the number of the step that corrects a finding. No set runs while a call of level
// 0 or 1 is missing, so that belongs to the first step.
func stepOf(p *probe, f *Finding) int {
	if f.Result == Missing && f.Level < 2 {
		return 1
	}
	if i := slices.IndexFunc(steps, func(s step) bool { return slices.Contains(s.probes, p.id) }); i >= 0 {
		return i + 1
	}
	if f.Level < 2 {
		return 1
	}
	return afterSteps
}

// task is something to build or to correct.
type task struct {
	step int
	text string
}

// tasks lists what is missing or wrong, by step, and within a step in the order of the calls.
func (r *Report) tasks() (list []task) {
	for _, c := range calls {
		if c.level == 2 && !r.Sound() {
			break // levels 0 and 1 come first
		}
		for i := range r.Findings {
			f := &r.Findings[i] // of probes[i]
			missing := task{stepOf(&probes[i], f), "build " + c.name}
			switch {
			case f.Call != c.name:
			case f.Result == Missing && !slices.Contains(list, missing):
				list = append(list, missing)
			case f.Result == Wrong:
				list = append(list, task{missing.step, fmt.Sprintf("%s, %s: want %s", c.name, f.Probe, f.Want)})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b task) int { return cmp.Compare(a.step, b.step) })
	return list
}

// advice returns the task with its step, and with the command that tests the step if the test sets
// of the steps are there.
func (t task) advice(o *Options) string {
	if t.step == afterSteps {
		return "Optional: " + t.text
	}
	s := &steps[t.step-1]
	text := fmt.Sprintf("Step %d, %s: %s", t.step, s.title, t.text)
	if o.Steps == "" {
		return text
	}
	return text + "\n" + escape.CommandLine(append([]string{cmp.Or(o.Program, "paxbank"), "run", path.Join(o.Steps, s.testSet)}, s.flags...))
}
