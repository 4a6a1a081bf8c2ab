package cli

import (
	"path/filepath"
	"slices"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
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
