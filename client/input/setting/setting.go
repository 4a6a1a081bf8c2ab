package setting

import (
	"fmt"
	"time"

	"paxbank/client/input/course"
)

// This file lists what a setting consists of. A new rule is a flag of run that a suite can also set. These steps add
// --settle-time 30s, which a section writes as settle_time: 30s.
//
//  1. Add the field SettleTime to Rules. Its name gives the flag, and its tags the help. It may be a string, a bool, an
//     int or a time.Duration. Give it no default: its zero value must mean what paxbank does without the flag, or every
//     stored class would be graded again.
//  2. Add its row to Parts. A string has Words in place of Least and Most, and an enum tag as Order has. Set NodesOnly
//     if it means nothing for a console. Least and Most bound only the suite's field, so add to Check what the flag has
//     to refuse.
//  3. Use it. Package harness has the decided value in o.setting.SettleTime, and passes it to the runner in
//     runnerOptions. A time limit that has to be longer on a slow grading machine is also scaled beside the deadline,
//     in client/grade/worker/worker.go.
//  4. Add a row for sections.settle_time to changes in client/grade/fingerprint/fingerprint_test.go. If the rule cannot
//     change a result, also add it to withoutEffect in client/cli/setting_test.go.
//  5. Describe the field in docs/reference/suites.md.
//
// The rest follows from the row: the flags, the suite's field, the commands that repeat a set, the stored run, the
// fingerprints and the differences that diff lists. The tests of client/cli and client/grade name what is
// missing.

// Setting is the bank and the rules of a run. A part with the zero value is one about which nothing was said.
type Setting struct {
	Bank      course.Bank
	KeepState *bool
	Rules
}

// Rules say how sets are run and judged. The fields are flags of all commands that run test sets, and their tags are
// the help.
type Rules struct {
	Order      string        `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"When the commands between two faults start: conflict (each waits for earlier ones that share an item), free (all at once) or serial (one after the other). Default: the order of the course, else conflict. With --console it is free, because the program decides."`
	Fault      string        `enum:"pause,kill,partition," default:"" placeholder:"pause|kill|partition" help:"How the fault commands F and LF fail a node: pause (disconnect), kill (kill -9, later restarted from its disk) or partition (cut it off from the other nodes, while clients still reach it). Default: kill if the course of the test set says so, else pause."`
	Semantics  string        `enum:"strict,course," default:"" placeholder:"strict|course" help:"The rules by which outcomes are judged. With strict, only the outcomes that the protocol gives pass. With course, the rules are lenient: the bank may also do what course projects commonly do, such as abort a transfer whose item is locked. Default: what the course file says, else strict for the reference server and course for any other bank."`
	KeepGoing  bool          `help:"Run the remaining sets even when none can pass, because the nodes lack a necessary call or never elect a leader."`
	Deadline   time.Duration `default:"5s" help:"Time limit of each transfer or read, including retries."`
	StuckAfter time.Duration `placeholder:"45s" help:"Fail a set once the nodes have made no progress for this time, from 5s to 10m. Default: stuck_after of the course, else 45s."`
	Delay      string        `placeholder:"20ms" help:"Delay every message between nodes by this time, one way. With 1ms,40ms the second time is that between clusters (docs/reference/bench.md). Default: the delay of the course, else none."`
}

// Part is one field of a Setting, with the names that it has elsewhere.
type Part struct {
	Flag string
	// Record is its name in stored runs, in the fingerprints of grades and in lists of differences. It cannot change.
	Record string
	// ChangesResult says that a verdict holds only for the value with which it was earned.
	ChangesResult bool
	// NodesOnly says that it has no meaning for a console.
	NodesOnly bool

	// Suite is its field in a section of a suite, or "". That field takes one of Words if it is a string, and a value
	// from Least to Most if it is an int or a time.Duration.
	Suite       string
	Words       []string
	Least, Most int64

	// Field returns a pointer to its field.
	Field func(*Setting) any
}

// Parts has a row for each field of a Setting, in the order of their flags in a command.
var Parts = []Part{
	{Flag: "--clusters", Record: "clusters", ChangesResult: true, Field: func(s *Setting) any { return &s.Bank.Clusters }},
	{Flag: "--nodes-per-cluster", Record: "nodes_per_cluster", ChangesResult: true, Field: func(s *Setting) any { return &s.Bank.NodesPerCluster }},
	{Flag: "--items", Record: "items", ChangesResult: true, Field: func(s *Setting) any { return &s.Bank.Items }},
	{Flag: "--initial-balance", Record: "initial_balance", ChangesResult: true, Field: func(s *Setting) any { return &s.Bank.InitialBalance }},
	{Flag: "--keep-state", Record: "keep_state", ChangesResult: true, Field: func(s *Setting) any { return &s.KeepState }},
	{
		Flag: "--order", Record: "order", ChangesResult: true,
		Suite: "order", Words: []string{Conflict, Free, "serial"},
		Field: func(s *Setting) any { return &s.Order },
	},
	{
		Flag: "--fault", Record: "fault", ChangesResult: true, NodesOnly: true,
		Suite: "fault", Words: []string{Pause, "kill"},
		Field: func(s *Setting) any { return &s.Fault },
	},
	{
		Flag: "--semantics", Record: "semantics", ChangesResult: true,
		Suite: "semantics", Words: []string{Strict, Lenient},
		Field: func(s *Setting) any { return &s.Semantics },
	},
	{Flag: "--delay", Record: "delay", ChangesResult: true, Field: func(s *Setting) any { return &s.Delay }},
	{Flag: "--keep-going", Record: "keep_going", Field: func(s *Setting) any { return &s.KeepGoing }},
	{
		Flag: "--deadline", Record: "deadline", ChangesResult: true, NodesOnly: true,
		Suite: "deadline", Least: int64(time.Millisecond), Most: int64(10 * time.Minute),
		Field: func(s *Setting) any { return &s.Deadline },
	},
	{Flag: "--stuck-after", Record: "stuck_after", ChangesResult: true, NodesOnly: true, Field: func(s *Setting) any { return &s.StuckAfter }},
}

// Check returns an error if a flag has a value that its type and its tags allow, but no run can use.
func (r Rules) Check() error {
	if r.Deadline < time.Millisecond {
		return fmt.Errorf("--deadline %s is too short", r.Deadline)
	}
	if r.StuckAfter != 0 && !course.IsStuckAfter(r.StuckAfter) {
		return fmt.Errorf("--stuck-after %s is not %s", r.StuckAfter, course.StuckAfterRange)
	}
	if _, err := course.ParseDelay(r.Delay); err != nil {
		return fmt.Errorf("--delay: %w", err)
	}
	return nil
}
