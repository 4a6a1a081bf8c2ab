package cli

import (
	"path/filepath"
	"slices"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
)

// firstExploration is the budget that a step suggests. It is short, so that a student tries it.
const firstExploration = "30s"

// exploreLine returns the command that searches further after a step of building a bank, or "" if the run was none.
func (x *execution) exploreLine() string {
	p, f := x.plan, x.flags
	isWholeStep := filepath.Base(filepath.Dir(p.Path)) == projectSteps && len(p.Sets) == len(p.File.Sets)
	if !isWholeStep || x.screen.Reference || f.Attach || f.Console != "" {
		return ""
	}

	args := []string{invoked.Command(), "explore", "--budget", firstExploration}
	if !slices.ContainsFunc(p.Sets, func(s plan.Set) bool { return s.Midflight() }) { // --like takes no such file
		args = append(args, "--like", harness.Shown(p.Path))
	}
	return escape.CommandLine(slices.Concat(args, f.Options.Args(), f.harnessFlags.args()))
}

// trafficFile is the shipped test set whose faults strike while transfers are under way.
const trafficFile = "traffic.csv"

// trafficLine returns the command that runs trafficFile, if f is the last test set, and the command has tested a
// student's nodes only with faults between transfers. Otherwise it returns "".
func (r *runOfFiles) trafficLine(f *testFile) string {
	last := len(r.files) - 1
	startsOwnNodes := !isReference(&r.bank) && !r.bank.Attach && r.bank.Console == nil
	isWhole := len(f.plan.Sets) == len(f.plan.File.Sets)
	notPassed := func(f *testFile) bool { return f.result == nil || f.result.ExitCode() != result.ExitPass }
	if f != r.files[last] || !startsOwnNodes || !isWhole || slices.ContainsFunc(r.files[:last], notPassed) {
		return ""
	}

	var sets []plan.Set
	for _, each := range r.files {
		sets = append(sets, each.plan.Sets...)
	}
	if slices.ContainsFunc(sets, func(s plan.Set) bool { return s.Midflight() }) || !slices.ContainsFunc(sets, failsNodes) {
		return ""
	}

	path, first := filepath.Join(filepath.Dir(f.path), trafficFile), ""
	if !exists(path) {
		path, first = "testsets/"+trafficFile, invoked.Command()+" testsets && "
	}
	bank := r.flags.Elsewhere(f.plan, f.plan.Sets[0].Number)
	bank.ExpectedFile, bank.KeepState = "", nil
	return first + escape.CommandLine(r.flags.runArgs(path, "", bank, ""))
}

// failsNodes reports whether a set has a fault command, on a bank that can outlast the loss of a node.
func failsNodes(s plan.Set) bool {
	const leastNodes = 3
	isFault := func(c testset.Command) bool { return c.Kind == testset.Fail || c.Kind == testset.LeaderFail }
	return len(s.Topology.Clusters[0].Nodes) >= leastNodes && slices.ContainsFunc(s.Commands, isFault)
}
