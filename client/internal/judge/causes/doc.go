// Package causes names the known mistakes that explain the failed checks of a set. No verdict depends on it.
//
// A cause names a mistake. The item, the nodes, the balances and the line that it shows come from the set's statements
// (package statement), which are the reports on its wrong items, so the two cannot disagree.
//
// If the clearest statement blames the start of the set or a move, that is the first cause (marked.go). The other
// checks of a set that ran on nodes are explained in four steps:
//
//  1. The evidence is gathered from the record (evidence*.go). Nothing changes it afterwards.
//  2. The rules, each of which looks for one kind of mistake, run in the order of their ranks (ranking.go, rule_*.go).
//     Each returns explanations, which add up to a theory of what the bank did (theory.go). A model of the bank replays
//     the set under that theory (model*.go), so that a refusal which is right after a wrong debit is no second mistake.
//  3. Each mistake is taken out of the record, and the record is judged again (repair.go). The checks that pass then
//     follow from the mistake (attribute.go).
//  4. Each mistake that explains a check becomes a cause (describe*.go, proof.go, title.go).
//
// A console shows too little for that, so every known mistake is tried on its balances (console*.go).
//
// # Adding a mistake
//
// Declare the mistake in mistakes.go. Write one file rule_NAME.go that has a function that finds it, and registers that
// function with a rank. rule_missing_call.go is a short example. Then write the scenario testdata/NAME.txt, and let
//
//	go test ./client/internal/judge -run Scenarios -update
//
// fill in its explanation.
package causes
