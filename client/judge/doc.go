// Package judge decides whether a recorded set has passed, and says why not. It is a pure function of the record and
// of the expected file:
//
//	record → evidence → findings → verdict
//	             └→ diagnosis → headline, statement, tables, command to repeat
//
// The evidence is what follows from the record. Nodes and consoles each supply their own. A check is a function that
// reads the evidence and returns findings. The verdict and the points follow from the findings. The diagnosis explains
// a failure, and never changes a verdict.
//
// To follow a record, read [Examine], then examine.Set, and then onnodes.Check or onconsole.Check.
//
// # Terms
//
// These hold in all packages below this one.
//
//   - An item is an account.
//   - A batch is the commands between two fault commands.
//   - A console is a student's own program, which runs a test set by itself and prints balances.
//   - A witness is an execution that the rules allow, and that explains what was seen of a bank.
//
// # Verdicts
//
// A verdict is pass, fail or unknown. Unknown means that the record does not contain
// enough to decide: a wait timed out, a node did not answer, or the history checker
// exceeded its budget. The check names the reason. Unknown never counts as pass.
//
// The verdict of a set combines three kinds of check:
//
//   - Invariants, which every bank must satisfy however slow it is. For example, balances
//     match the committed transfers, replicas are equal, and no lock is left.
//     onnodes/check.go lists them.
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
// # Packages
//
// The way from a record to its verdict:
//
//	examine          runs the checks that apply to a set, and adds up verdict and points
//	onnodes          the evidence and the checks of a set that ran on nodes
//	onconsole        the evidence and the checks of a set that ran on a submission's own console
//	expect           checks the rows of the expected file
//	finding          the result of one check, and the checks that nodes and consoles have in common
//	result, gap      verdicts as reports show them and files store them; what a verdict does not cover
//
// The explanation of a failure:
//
//	diagnosis        the search for the transfers behind wrong balances, and the known mistakes
//	statement        the statements of the items that went wrong, in which these transfers are marked
//
// What these build on:
//
//	indexed          lookup tables for a record; which nodes were live when
//	replicas         how far each node must and can have come; what kept balances leave to the next set
//	states           searches for an execution that explains the final states of nodes
//	witness          searches for an execution that explains what a console has printed
//	oracle           the permitted results of a set, from its commands alone
//
// Package expectfile builds on this package. It warns of rows that a right bank misses, and updates an expected file.
package judge
