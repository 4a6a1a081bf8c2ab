package harness

import (
	"cmp"
	"context"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

// Options configure a run. Only Implementation and Dir are required.
//
// Some options apply only to a console: a student's own client program, which paxbank types into instead of calling the
// nodes. An attempt is one execution of a set. A set gets another if load on the machine may have spoiled it.
type Options struct {
	// Implementation selects the bank under test.
	Implementation

	// Rules are those that the caller has chosen. An empty one takes the value of the plan, or else the default.
	setting.Rules
	// TraceLimit is the largest number of commands for which the messages of a set are traced. 0 traces no set.
	TraceLimit int

	// SetLimit returns the time after which one attempt of a set on nodes is ended. The run then goes on. Optional.
	SetLimit func(*plan.Set) time.Duration

	// Graded gives a console that is busy at its deadline much more time, and records whether it has hung.
	Graded bool
	// BriefStuckCheck calls a bank stuck after a few seconds without progress. It is for the search for a smaller set,
	// whose result is verified with the full wait.
	BriefStuckCheck bool
	// Hasty cuts all waits to a few seconds, so a failure proves nothing. It is for the search for a smaller set on
	// which a stuck bank is still stuck.
	Hasty bool
	// Once lets the first attempt of every set count, however busy the machine is.
	Once bool
	// Overlap lets later sets start early on further copies of the bank while a set waits, where that is safe. Sets are
	// still reported in order. The hook After then gets no runner, and Processes and Restore are called concurrently.
	Overlap bool
	// AsksNodes says that the hook After asks the nodes about the set. No set then ends with a reset.
	AsksNodes bool
	// EndsAtFailure says that the hook After ends the run at the first set that does not pass. Later sets that have
	// started early are then left out of merged.log, and none starts once an earlier set has stalled.
	EndsAtFailure bool

	// Machine coordinates the run of a console with other runs on the same machine. It is nil if there are none.
	Machine Machine
	// Memory lets several runs of one console on one bank share the result of the trial set that tests how paxbank
	// operates it. Optional.
	Memory *operator.Memory
	// Host is where the bank runs. It is ThisMachine if it is nil.
	Host Host
	// StartDeadline, unless 0, replaces a console's deadline while it starts.
	StartDeadline time.Duration

	// Links and Direct override whether the nodes talk to each other through paxbank's proxy, which can count, delay,
	// hold and cut their messages. By default a student's nodes do, and the reference server does only if the sets
	// need it. Links makes the reference server use the proxy too. Direct treats a student's nodes like the reference
	// server. Nodes that may be on other machines never use the proxy.
	Links, Direct bool

	// Dir is the run directory. It must exist; see RunDir. Nodes keep their data and logs in it.
	Dir string
	// Scratch takes the data and logs of the nodes in place of Dir, so that the nodes need no access to Dir. Optional.
	Scratch string
	// Restore is for plans whose items were renamed. It returns a record with the original names, which is the one
	// that is judged and stored. Optional.
	Restore func(*record.Set) record.Set
	// Args is the command line. It is stored with the results.
	Args []string
	// Again are the arguments of the command that runs the test set again. Reports add --sets to them. Optional.
	Again []string
	// Progress is called with short progress messages, and with "" to clear the last one. Optional.
	Progress func(string)
	Hooks

	// setting is the bank and the rules that the run has. It is set by withDefaults.
	setting setting.Answer
}

// Hooks are called during a run. All are optional.
type Hooks struct {
	// Notice is called with a sentence that the user should read now, such as why no set can pass.
	Notice func(string)
	// Log is called with each line of merged.log as it comes. It must not be combined with Overlap.
	Log func(string)
	// Facts gets each stall and crash, as soon as the user waits for its set. report.Facts prints them.
	Facts events.Sink
	// Processes is called with the started processes, and with nil once they have stopped.
	Processes func(*launch.Processes)
	// ProcessIDs is called before each set with the process id of every node, as in "n1=4711 n2=4712".
	ProcessIDs func(string)
	// Before is called before a set. It answers whether to run the set, skip it, or end the run.
	Before func(ctx context.Context, set *plan.Set) Answer
	// After is called after a set was judged. It may query the nodes through r. Quit ends the run. On nodes without
	// Overlap it may append sets to the plan, and update the plan's Inputs.
	After func(ctx context.Context, r *runner.Runner, set *record.Set, v *result.SetVerdict) (Answer, error)
}

// Answer is the reply of a hook: what to do next.
type Answer int

// The answers.
const (
	Go   Answer = iota // go on
	Skip               // leave out this set
	Quit               // end the run
)

// Decide returns the bank and the rules with which these options run a plan.
func (o *Options) Decide(p *plan.Plan) setting.Answer {
	return p.Decide(setting.Question{Program: o.program(), Flags: o.Rules})
}

// courseRules returns the rules of the plan's course, with the one that a flag can replace.
func (o *Options) courseRules(p *plan.Plan) outcome.Rules {
	rules := p.Rules
	rules.StuckAfterSeconds = cmp.Or(int(o.StuckAfter.Round(time.Second)/time.Second), rules.StuckAfterSeconds)
	return rules
}

// withDefaults returns the options with every empty value replaced by the plan's value or by its default.
func (o Options) withDefaults(p *plan.Plan) *Options {
	o.setting = o.Decide(p)
	o.Rules = o.setting.Rules
	o.Scratch = cmp.Or(o.Scratch, o.Dir)

	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	if o.Restore == nil {
		o.Restore = func(set *record.Set) record.Set { return *set }
	}

	o.Host = cmp.Or[Host](o.Host, ThisMachine{})
	return &o
}

// asksBeforeEachSet reports whether the caller decides before each set whether it runs, as with --step. A user may
// then also type commands between the sets.
func (o *Options) asksBeforeEachSet() bool { return o.Before != nil }

// TimeLimit is the cause with which a caller cancels a run that has taken too long. It names the limit, as in "the
// section's time limit of 3m0s". Any other cause counts as an interrupt.
type TimeLimit string

func (l TimeLimit) Error() string { return "the run has reached " + string(l) }
