package build

import (
	"context"
	"fmt"
	"os/exec"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/toolchain"
)

// Copy is the copy of one submission in which it is built, and from which its programs run.
type Copy struct {
	// Name is that of the submission. Root is the folder of its project, which has Files and is never changed.
	Name, Root string
	Files      *intake.Files
	Beside     *intake.Files // those beside Root that it uses, or nil
	Commands   intake.Commands
	Suite      *suite.Suite

	// Dependencies is the directory of downloaded dependencies, or "". Fetch adds to it. With FetchOnly, a build
	// leaves the log of the grade alone.
	Dependencies     string
	Fetch, FetchOnly bool
	// Again builds anew, although the same build has been kept among the Dependencies.
	Again bool
	// ForTrial: no grade rests on the build, so a cached one serves although it has lacked something.
	ForTrial bool
	// Scratch gets the copy, and Logs the logs of fetching and building.
	Scratch, Logs string
	ClassScratch  string // gets what all submissions share
	Machine       machine.Machine
	Factor        float64 // by which limits are extended
	Turns         *machine.Turns
	Compilers     toolchain.Versions // of its sandbox
	Python        Python
	// Policy returns a new sandbox for a program of the submission.
	Policy func() *sandbox.Policy
	// Overloaded returns an error if a timeout says nothing about the submission.
	Overloaded func() error
	// Note takes what is worth a line.
	Progress, Note func(string)
	// StandIn, if set, takes the place of the download proxy and the build command, for the simulator.
	StandIn func(context.Context, *Copy) (outcome deps.Outcome, output string, err error)

	// Work is the folder of the copy, and Repairs say what was changed in it. Prepare sets both, and Build may change them.
	Work    string
	Repairs []string
	// Printed has the lines that matter in the output of a failed build, whole.
	Printed []string

	deps     deps.Environment
	misses   []downloadproxy.Miss // of all steps of its build
	withBash bool                 // an earlier build has failed because sh is not bash
}

// bySuite reports whether the copy is built and started as the suite says, which may not fit its folders.
func (c *Copy) bySuite() bool {
	return c.Commands == intake.Commands{Build: c.Suite.Build, Node: c.Suite.Node, Console: c.Suite.Console}
}

// Apply lets the programs of a sandbox use the dependencies of the copy.
func (c *Copy) Apply(policy *sandbox.Policy) { c.deps.Apply(policy) }

// share lets the nodes read the built copy: they may run as another user than the build.
func (c *Copy) share() error {
	if c.Policy().Mode == sandbox.None {
		return nil
	}
	if out, err := exec.Command("chmod", "-R", "a+rX", c.Work).CombinedOutput(); err != nil {
		return fmt.Errorf("letting nodes read the copy: %w: %s", err, out)
	}
	return nil
}
