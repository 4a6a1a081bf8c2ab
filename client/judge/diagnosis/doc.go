// Package diagnosis gives a set that has not passed its one explanation. No verdict depends on it.
//
// It finds the transfers behind the wrong balances, and makes two things of them:
//   - A statement lists what happened to a wrong item, and marks them: "item 1 is 4, and line 3 was doubled".
//   - A cause names the mistake in the bank, such as a transfer that is executed again when it is resent.
//
// [NewSearch] runs the one search for transfers to blame (fits.go, terms.go). Package statement marks them in its
// reports on the wrong items. [Search.Causes] then names the mistakes. A cause takes its item, balances and line from
// these reports, so the two cannot disagree.
//
// If the clearest statement blames the start of the set or a move, that is the first cause (marked.go). The other
// checks of a set that ran on nodes are explained in four steps:
//
//  1. The evidence is gathered from the record (evidence*.go). No rule changes it.
//  2. The rules, each of which looks for one kind of mistake, run in the order of their ranks (ranking.go, rule_*.go).
//     Each returns explanations, which add up to a theory of what the bank did (theory.go). A model of the bank replays
//     the set under that theory (model*.go), so that a refusal which is right after a wrong debit is no second mistake.
//     The rules for balances are part of the search, and the others run after the statements are written.
//  3. Each mistake is taken out of the record, and the record is judged again (repair.go). The checks that pass then
//     follow from the mistake (attribute.go).
//  4. Each mistake that explains a check becomes a cause (describe*.go, proof.go, title.go).
//
// A console prints few outcomes, so it takes them from the executions that package witness finds, and runs the same
// search on each (console*.go).
//
// A later set of the run may disprove the name of a mistake (refute.go). That changes no mark.
//
// # Adding a mistake
//
// Declare the mistake in mistakes.go. Write one file rule_NAME.go that has a function that finds it, and registers that
// function with a rank. rule_missing_call.go is a short example. Then write the scenario testdata/NAME.txt, and let
//
//	go test ./client/judge -run DiagnosisScenarios -update
//
// fill in its explanation.
package diagnosis
