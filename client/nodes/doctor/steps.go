package doctor

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"paxbank/client/support/escape"
	"paxbank/internal/topology"
)

// step is one of the steps in which testsets/steps/README.md has a bank built. A test compares
// them with that page.
type step struct {
	title   string
	goal    string // what to build, as an order; "" for the first step, which has all kinds of call
	testSet string
	flags   []string
	probes  []id // that pass once the step is built
}

// steps are in the order of their numbers, from 1. The first has all other probes of levels 0 and 1.
var steps = []step{
	{title: "Memory", testSet: "1-one-node.csv"},
	{title: "Messages", goal: "let a follower answer a request with the name of its leader",
		testSet: "2-two-nodes.csv", probes: []id{misdirected}},
	{title: "The disk", goal: "keep the bank on disk, so that a node that is killed forgets nothing",
		testSet: "3-restart.csv", flags: []string{"--fault", "kill"}, probes: []id{restarts}},
	{title: "A log", goal: "let a node fail, and catch up from a log when it comes back",
		testSet: "4-follower.csv", probes: []id{refuses, answersDown, frozen, recovers}},
	{title: "Elections", goal: "let the other nodes elect a new leader when theirs fails",
		testSet: "5-leader.csv", probes: []id{minority}},
	{title: "No majority", goal: "let a leader without a majority notice that, and refuse requests",
		testSet: "6-majority.csv", probes: []id{majority}},
	{title: "Two-phase commit", goal: "commit a transfer between two clusters in two phases",
		testSet: "7-two-clusters.csv", probes: []id{crosses}},
	{title: "Failures between the phases", goal: "abort a transfer, and give the money back, if the receiver's cluster does not answer",
		testSet: "8-clusters-fail.csv", probes: []id{participantDown}},
	{title: "The whole course", goal: "let Bank.Resolve settle a request whose answer was lost",
		testSet: "9-course.csv", probes: []id{resolves, tombstones}},
}

// afterSteps is the number of the optional calls, which no step needs.
const afterSteps = 100

// electionStep is the number of the step from which a cluster has to elect its leader.
const electionStep = 5

// lacksElection reports whether a finding shows that a cluster has elected no leader. A single node has nobody to
// elect: it only has to report that it is ready.
func lacksElection(p *probe, f *Finding, bank *topology.Topology) bool {
	return p.id == leads && f.Result == Wrong && len(bank.Nodes()) > len(bank.Clusters)
}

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
	step  int
	text  string
	order string // the same, for a sentence
	// isNarrower says that order tells more than the goal of its step.
	isNarrower bool
	// escapesSet says that the test set of its step may pass although it is not done.
	escapesSet bool
}

// shownBySets are the probes whose mistakes fail the test set of their step.
var shownBySets = []id{leads, commits, restarts, recovers, minority, crosses, participantDown}

// tasks lists what is missing or wrong, by step, and within a step in the order of the calls.
func (r *Report) tasks(bank *topology.Topology) (list []task) {
	for _, c := range calls {
		if c.level == 2 && !r.Sound() {
			break // levels 0 and 1 come first
		}
		for i := range r.Findings {
			f := &r.Findings[i] // of probes[i]
			missing := task{step: stepOf(&probes[i], f), text: "build " + c.name, order: "build " + c.name}
			switch {
			case f.Call != c.name:
			case f.Result == Missing && !slices.Contains(list, missing):
				list = append(list, missing)
			case f.Result == Wrong:
				text := fmt.Sprintf("%s, %s: want %s", c.name, f.Probe, f.Want)
				wrong := task{step: missing.step, text: text, order: fmt.Sprintf("correct %s, which fails the check %q", c.name, f.Probe)}
				wrong.escapesSet = !slices.Contains(shownBySets, probes[i].id)
				if lacksElection(&probes[i], f, bank) {
					wrong.step, wrong.isNarrower = electionStep, true
					wrong.order = "no leader was elected. One node of each cluster has to report ready in Control.Status"
				}
				list = append(list, wrong)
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
	return strings.TrimSpace(text + "\n" + t.command(o))
}

// command returns one that fails until the task is done, or "".
func (t task) command(o *Options) string {
	if t.escapesSet {
		return escape.CommandLine(append([]string{cmp.Or(o.Program, "paxbank"), "doctor"}, o.Flags...))
	}
	return steps[t.step-1].command(o)
}

// command returns the command that tests a step, or "" if the test sets of the steps are not there.
func (s *step) command(o *Options) string {
	if o.Steps == "" {
		return ""
	}
	return escape.CommandLine(append([]string{cmp.Or(o.Program, "paxbank"), "run", path.Join(o.Steps, s.testSet)}, s.flags...))
}

// nextThing is what the screen ends with: a sentence, and perhaps a command that tests it.
type nextThing struct{ sentence, command string }

// nextOf returns the first of some tasks.
func (r *Report) nextOf(tasks []task, o *Options) nextThing {
	switch {
	case len(tasks) == 0 && !r.Sound():
		return nextThing{sentence: "Next, find out why some checks were not tried; the reasons are above."}
	case len(tasks) == 0:
		return nextThing{sentence: "Nothing is left to build. The command explore searches for rarer mistakes."}
	case tasks[0].step == afterSteps:
		return nextThing{sentence: "All that a run needs is there. If you want more, " + tasks[0].order + "."}
	}

	t := tasks[0]
	s := &steps[t.step-1]
	order := cmp.Or(s.goal, t.order)
	if t.isNarrower {
		order = t.order
	}
	return nextThing{fmt.Sprintf("Next is step %d: %s.", t.step, order), t.command(o)}
}
