// Package statement writes, for each item that went wrong in a set, something like a bank statement: what happened to
// the item, which balance follows from that, and the fewest commands that explain why another balance was seen.
//
// Unlike package causes, it does not look for known mistakes. It changes no verdict. It considers all that can change a
// balance: transfers, moves of items between clusters, the reset between sets, and what a node missed in earlier sets.
//
// A statement is made in four steps:
//
//  1. The record is entered into a [Ledger], which has an account for each item (from_nodes.go, from_console.go).
//  2. Each balance that was seen is compared with its account (unanswered.go, wrong_balances.go).
//  3. Each wrong item gets a draft statement, which says what to blame (balance.go, lock_draft.go, answers.go). A wrong
//     balance is blamed on the start of the set (start.go), on a move (move.go) or on transfers (search.go). The
//     blame passes on to an earlier transfer if a log or a lock shows that it is the reason (earlier.go).
//  4. The draft gets its rows (rows.go) and quotations from the logs of the nodes (log_notes.go).
//
// Apart from sorting, the work is linear in the size of the set, because all searches have constant bounds.
package statement
