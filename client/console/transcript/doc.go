// Package transcript reads what the console of a submission has printed, and makes it the record of a set, which
// package judge judges. So a submission can be graded whose nodes do not serve the contract.
//
//	console, err := transcript.ParseConsole("console.yaml", data) // or &transcript.Console{}
//	parts := console.Split(text, sets, topology)                  // of a saved output
//	set := bank.Record(console, &sets[0], topology, parts[1])     // bank is a *transcript.Bank
//	verdict := judge.Set(&set, nil)
//
// A submission is a student's bank, whose servers are called nodes. A set is one group of transfers and other commands
// in a test file, which gets one verdict.
//
// The package does no I/O. Package operator runs such a program. The files testdata/*.txt show what is read and learned
// of several hundred samples.
//
// # Describing
//
// A description (Console, console*.go) says how a program is started and operated. Names in backquotes, such as `ask`,
// are its fields. A pattern is a regular expression in such a field. A placeholder, such as {item}, is filled in when a
// command is typed. The client is the process that shows the main prompt.
//
// # Reading
//
// An item is an account. The output of a set comes in parts (Part). An answer is a part that followed a command of
// `ask`. Without patterns, the usual tables (table.go) and lines (line*.go) are recognised. A heading names the node or
// the item of the balances below it, which is then the subject of these lines. A listing is a node's table that has only
// the items that have changed.
//
// The line pattern of a balance is the words and signs around it. It is proven
// once it has shown right balances, and refuted if it has shown something else. Only a proven line pattern can cost points
// (proof.go).
//
// # Learning
//
// A recording (Recording) is what a person has typed and seen while operating a program. A step is one typed line with
// the output around it, and a command is a step with the further lines that the program asked for. A question is what a
// process had printed last when a line was typed; the prompt is the question at which commands begin.
//
// The learner (learn*.go) guesses which command prints balances, and a way to run sets. It calls that command the ask,
// since it becomes the field `ask`. Each pair of guesses gives a proposal (Proposal): a description, with a score of how
// well it explains the recording. The base of a proposal is the fields that the person gave, which are never replaced.
//
// A calibration (Calibration) is a small test set that every working bank gets right. A trial run, or replay, operates
// the program on it, and so confirms a proposal or finds its defect. The probe is a second trial run, with reads, refused
// transfers and a node that is down.
package transcript
