// Package cause explains why a set failed: it groups the checks that did not pass by the
// mistakes that they follow from, and names the mistakes.
//
//	v := cause.Judge(&set, expectations)
//	v.Causes[0].Title    // "after an abort the sender does not get its money back"
//	v.Causes[0].Evidence // "aborted, but item 1001 stayed 4 lower on n1 n2 n3"
//	v.Causes[0].Checks   // the checks that follow from it
//
// # Method
//
// The package replays the commands of a set on a simple model of the bank. It follows the
// answers that the nodes gave, and notes each answer that a correct bank would not have
// given in this state. Differences between the balances of the model and those of the nodes
// are explained by transfers that changed balances wrongly in one way, such as a debit that
// was not undone. So a refusal that is correct after a wrong debit is no second mistake.
//
// Which checks follow from a mistake is tested, not guessed: the record is changed as if the
// mistake had not happened, and checked again. The checks that pass now follow from it.
//
// Find returns at most MaxCauses causes, those that explain most checks first. Checks that
// no known mistake explains are grouped by what they check.
//
// The package is pure: the same record always has the same causes.
//
// # Files
//
//	mistakes.go   the known mistakes, with a sentence and a rule for each
//	find.go       Find: the order of the search, and which checks follow from what
//	timeline.go   which nodes and clusters could work when
//	replay.go     the model of the bank
//	money.go      transfers that changed balances wrongly
//	moves.go      items that move, and plans
//	replicas.go   nodes whose balances differ from those of their cluster
//	answers.go    answers that a correct bank would not give
//	levels.go     reads of the levels session and eventual
//	nodes.go      processes that ended, missing answers, broken answers, locks that remain
//	describe.go   the causes as they are shown, and checks that no mistake explains
//	evidence.go   the command and the numbers that show a mistake
//	repair.go     the record as if a mistake had not happened
//	console.go    sets that were run with the submission's own console
//	judge.go      Judge: the verdict of a set with its causes
//	weigh.go      diagnoses that other sets, or the trace, refute
//	run.go        causes of a run of several sets
//	stuck.go      whether waiting longer would help a bank
//	tries.go      whether a busy machine explains a failure, so that the set is executed again
package cause
