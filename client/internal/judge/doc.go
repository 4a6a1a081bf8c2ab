// Package judge decides whether a recorded set passed, and says why not. It is a pure function of the
// record and the expected results:
//
//	record.Set → index → findings → verdict, coverage, causes → text
//
// The index answers questions about the record. Checks make typed findings from it, with the help of
// three searches: the packages oracle, witness and history. Verdict, points and causes read only the
// fields of findings. Their text is made last, so a reworded message changes no diagnosis. The causes
// use the code of the verdict, and never the reverse.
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
//     serialisability, reads that agree with the reported state (claims),
//     items that are in one cluster only and plans that are worth it (moves), processes
//     that keep running (process), answers that follow docs/reference/protocol.md (contract), and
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
// # Packages
//
// Each imports only some of those above it in this list. This package joins them, and has the rule for tries that do not
// count.
//
//	states, witness  the searches for the states of nodes, and for one execution
//	blocking         the rule for what a transfer across clusters may leave open
//	indexed          the record, indexed; who was live when
//	replicas         how far each node can have come; with kept balances, the history of a run
//	sentence, gap    rules and parts of sentences; what a verdict can leave out
//	result           the verdicts of checks, sets and runs, as they are stored
//	finding          what a check produces, and how that becomes a result
//	onboth           checks that nodes and consoles share
//	onnodes          checks of sets on nodes: invariants and the prediction
//	onconsole        checks of sets on a submission's own console
//	expect           rows of the expected file
//	examine          from a record to its findings, verdict and points
//	statement        the statements of the items that went wrong, with the transfers that explain them
//	causes           the known mistakes, and which of them explain the findings
//	diagnosis        joins statements and causes into one explanation
//
// Each exports few names, and internal/arch tests that. A check declares its kind of finding in its own package.
package judge
