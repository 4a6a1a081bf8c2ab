// Package operator runs a student's project by its own console, as a person would: it starts the client and the servers
// in terminals, gives them a set, and asks until the balances rest. Runs, calibrations, trial runs and measurements all
// use it.
//
// One set, from its start to its verdict:
//
//	op := operator.New(options, setting)
//	op.Prepare(ctx)                              // a calibration, if one must come first
//	session, err := op.Start(ctx, adjust)        // ready: its ports listen, and it shows its prompt
//	run, err := session.Give(ctx, set, position) // until the prompt after the set
//	end, err := run.Rest(ctx, limit, look)       // look calls run.Ask, and says what the answers mean
//	action := op.Weigh(ctx, session, facts)      // does the set count?
//
// # Terms
//
//   - The program is all processes of a project. The client is the one that takes the commands.
//   - A description (transcript.Console) says how to start the program, what to type, and by which patterns to read the
//     output. Words in backquotes, such as `ask`, are its fields. A command of it has one or more lines.
//   - A session is one start of the program, until it is closed.
//   - A recording is what a person has typed and seen in a session. A proposal is a description that was learned from it.
//   - A calibration is a few simple transfers with known results, which test a description. A trial run is a calibration
//     of a proposal. Both go through Replay.
//   - A cue is what a program shows when it wants a line: its prompt, or a question that `answers` lists.
//   - A part (transcript.Part) is a piece of the output of one process. A line pattern is the words around a balance.
//   - An item is an account, and a node is a server of the bank. A node is down if the test set has failed it.
//   - A set is one group of transfers and other commands in a test set, which gets one verdict.
//   - Balances rest when they stay the same from one reading to the next. `settle` is the time between these readings.
//   - A process is silent while it prints nothing, and idle while it needs no processor.
//
// # Components of a session
//
// Session only passes calls on. Each component owns its state, and uses only those above it:
//
//	workspace   the directories, the copy of the project, and the sandbox's policy
//	downNodes   which nodes are down
//	processes   the host, a terminal for each process, and which have ended
//	router      in which terminal a line is typed, and with which values
//	waiter      the waits for cues and for silence, and their deadlines
//	readiness   when a server has started
//	portWait    which ports must listen before a step of the start
//	typist      types the lines of a command
//	starter     the order of a start
//	setOutput   what a set has printed without being asked
//	setRunner   gives a set, and notes how it has ended
//	asker       asks for balances, and knows when an answer is complete
//
// What is decided is pure: package trust says whether a description may cost points, and package settle how long
// to ask. All processes of a session run in one sandbox. Every wait has a deadline, and an error says what was waited
// for and what the screen showed. A session reaches processes and terminals only through its Host, so its waits are
// tested in virtual time, by the scenarios and transcripts in testdata.
package operator
