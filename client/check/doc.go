// Package check decides whether a recorded run passed. It is a pure function of
// the record and the expected results: the same input always gives the same verdict.
//
//	v := check.Set(&set, expectations)       // one set, right after it ran
//	rv := check.Combine([]check.SetVerdict{v}) // the run
//	os.Exit(check.ExitCode(run, rv))
//
// # Verdicts
//
// A verdict is pass, fail or unknown. Unknown means that the record does not contain
// enough to decide: a wait timed out, a node did not answer, or the history checker
// exceeded its budget. The check names the reason. Unknown never counts as pass.
//
// The verdict of a set combines three kinds of check:
//
//   - Invariants, which every bank must satisfy: balances that match the committed
//     transfers, equal replicas, no overdraft, no leftover locks, strict
//     serialisability, reads that agree with the reported state (claims), processes
//     items that are in one cluster only and plans that are worth it (moves), processes
//     that keep running (process), answers that follow docs/protocol.md (contract), and
//     transfers that other nodes can know of before they are answered (replication).
//   - The outcomes and balances that package oracle predicts from the test set.
//   - The rows of the expected file, if there is one.
//
// Any failed check makes the verdict fail.
//
// # Points
//
// Without an expected file a set is worth one point, which requires that every check
// passes. With an expected file the points are those of its rows, and a row that passes
// earns its points even if a prediction of the oracle failed. A failed invariant reduces
// the set to 0 points.
//
// # Timeouts
//
// A transfer without a known outcome is settled by the final balances: it was applied on
// both sides or on neither. This is for single answers that were missed, not for a bank that
// does not answer. Where a cluster had no quorum, unknown is an honest answer and
// passes. Any other command that reached its deadline with an unexpected outcome is unknown,
// not failed. The oracle is then asked again with the outcome of that command left open.
// Everything that depends on it, including rows of the expected file, becomes unknown and
// earns nothing. The same applies to differences that follow from nodes that failed
// unexpectedly.
//
// A wait of the runner that timed out makes unknown only what depends on it (record.Problem):
// what a node held when it failed, or at the end of the set.
//
// # Several right results
//
// A row of an expected file asks for one result. If the oracle allows several with the order
// and semantics of the set, and the run has another of them, the row passes.
//
// # Repeated runs
//
// A Tally counts the results of repetitions and classifies them:
//
//	t := check.Tally{Pass: 9, Fail: 1}
//	rate, ok := t.Rate()          // 0.9
//	i := check.Wilson(9, 10)      // 0.596 to 0.982
//	b, err := check.ParseBudget("5%")
//	t.Class(), t.Verdict(b)       // Flaky, Fail
//
// Repetitions that ended unknown are excluded from the rate. If they could change the
// verdict, the verdict is unknown.
//
// # Files
//
//	verdict.go       Set and Combine
//	points.go        the points of a set
//	exitcode.go      exit codes
//	facts.go         the record of a set, indexed for the checks
//	invariants.go, money.go, replicas.go, serial.go, claims.go, counters.go, contract.go,
//	replication.go   the invariants
//	moves.go         where moved items are, and what PrintReshard planned
//	oracle.go        outcomes of commands compared with the oracle's
//	timeouts.go      what timeouts leave unknown instead of failed
//	levels.go        reads of the levels quorum, session and eventual
//	nodes.go         balances of nodes compared with the oracle's
//	returned.go      nodes that came back and may still have to catch up
//	expected.go      rows of the expected file
//	console.go       sets that were run with the submission's own console
//	hypothesis.go, problem.go, witness.go   the search for one execution that explains them
//	refute.go        why a group of items has none
//	carry.go         what a console's set leaves to the next
//	local.go         courses whose servers execute transfers alone
//	logs.go          the reason of a wrong balance, as far as logs show it
//	choose.go        searching for transfers that add up to a difference
//	whatif.go        what package cause asks, which groups and names the failures
//	arrange.go       the order of the checks in a report
//	measure.go       latency and throughput
//	tally.go, wilson.go, budget.go   repeated runs
package check

// Verdict of a check, a set or a run.
type Verdict string

// The verdicts.
const (
	Pass    Verdict = "pass"
	Fail    Verdict = "fail"
	Unknown Verdict = "unknown"
)

// Where a check comes from.
const (
	SourceOracle    = "oracle"
	SourceExpected  = "expected"
	SourceInvariant = "invariant"
)

// Check is the result of one check. The JSON names are those of summary.json.
type Check struct {
	Source   string  `json:"source"`
	Check    string  `json:"check"`
	Target   string  `json:"target"`
	Expected string  `json:"expected"`
	Actual   string  `json:"actual"`
	Verdict  Verdict `json:"verdict"`
	Points   float64 `json:"points"`
	Message  string  `json:"message"`
	// The following fields repeat parts of Message for programs. They are absent where
	// they do not apply. Rule is the rule of the protocol that was broken.
	Rule string `json:"rule,omitempty"`
	// Lines of the test set that the check refers to, the most likely cause first.
	Lines []int `json:"lines,omitempty"`
	// Nodes that differ from the expected state or from each other.
	Nodes []string `json:"nodes,omitempty"`
	// Items are those of a group without a witness.
	Items []int64 `json:"items,omitempty"`
	// FirstDifference is "want X, got Y" at the first point of difference: an outcome,
	// the first divergent replica and log index, or the first item.
	FirstDifference string `json:"first_difference,omitempty"`
	// Remark marks a check that passed and whose Message is still worth reading.
	Remark bool `json:"remark,omitempty"`
}

// SetVerdict is the verdict of one set, with its checks.
type SetVerdict struct {
	Set             int
	Skipped         bool
	Verdict         Verdict
	Score, MaxScore float64
	Checks          []Check
	// Causes explain the checks that did not pass, the most important first. Package cause
	// finds them.
	Causes []Cause
}

// Cause is one mistake that explains checks of a set. The JSON names are those of
// summary.json.
type Cause struct {
	// Name identifies a known mistake, such as "not-paid-back", for programs and links.
	Name string `json:"name"`
	// Title names the mistake in one sentence for a student, without items or lines:
	// "after an abort the sender does not get its money back".
	Title string `json:"title"`
	// Line and Command are where it shows first; Line is 0 if it belongs to no command.
	Line    int    `json:"line,omitempty"`
	Command string `json:"command,omitempty"`
	// Evidence is what was seen there, in one line: "aborted, but item 1001 stayed 4 lower
	// on n1 n2 n3".
	Evidence string `json:"evidence"`
	// Rule is what the protocol demands.
	Rule  string   `json:"rule,omitempty"`
	Nodes []string `json:"nodes,omitempty"`
	Items []int64  `json:"items,omitempty"`
	// Checks are the positions in SetVerdict.Checks of the checks that this mistake
	// explains, the one that shows it best first.
	Checks []int `json:"checks,omitempty"`
}

// RunVerdict is the verdict of a run: fail if any set failed, else unknown if any set is
// unknown, else pass.
type RunVerdict struct {
	Verdict         Verdict
	Score, MaxScore float64
	Sets            []SetVerdict
}

// moreSevere returns the more severe of two verdicts: fail > unknown > pass.
func moreSevere(a, b Verdict) Verdict {
	if a == Fail || b == Fail {
		return Fail
	}
	if a == Unknown || b == Unknown {
		return Unknown
	}
	return Pass
}
