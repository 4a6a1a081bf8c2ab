package harness

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/record"
	"paxbank/client/support/invoked"
	"paxbank/internal/topology"
	"paxbank/internal/version"
)

// describeRun returns the record of a run that has no sets yet: what is tested, how, and on which kind of machine. So
// that results can be shared, only the command that repeats the run has absolute paths. A graded run has no such command.
func describeRun(p *plan.Plan, o *Options, started time.Time, t *topology.Topology) record.Run {
	return record.Run{
		TestSet:     Relative(p.Path),
		Course:      setting.DescribeCourse(p.Course),
		Topology:    t,
		Bank:        o.Title(),
		NodeCmd:     strings.Join(Unplaced(strings.Fields(o.Name)), " "),
		Containment: o.Containment(),
		Order:       o.Order,
		Fault:       o.Fault,
		Parts:       o.setting.Record(),
		TLS:         o.Access != nil && o.Access.TLS != nil,
		Args:        Unplaced(o.Args),
		Again:       invoked.FromHere(o.Again),
		Started:     started,
		Host:        DescribeHost(),
		Commit:      Commit(),
		Version:     version.Number,
	}
}

// DescribeHost describes the kind of machine: operating system, architecture, CPUs and Go version. It does not identify the
// machine.
func DescribeHost() string {
	return fmt.Sprintf("%s/%s, %d CPUs, %s", runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), runtime.Version())
}

// Commit returns the commit that this program was built from, with a + if files were modified, or "" if it is unknown.
func Commit() string { return version.Commit() }
