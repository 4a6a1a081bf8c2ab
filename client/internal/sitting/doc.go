// Package sitting learns the description of a console from a person who operates it.
//
// The person says how the program is built and started, and then uses it. After each answer the sitting shows the
// balances that it has read. Where they are wrong, the person gives an example, and the sitting derives a pattern.
// A draft is saved after every step. Replays confirm the description later, and need no person.
//
//	s := &sitting.Sitting{…}
//	proposal, err := s.Hold(ctx)
//	best, fault, err := s.Replay(ctx)
//
// # Files
//
//	sitting.go   Sitting: building, starting and recording, until the person is done
//	commands.go  asking for the commands that build and start the program
//	readme.go    the command lines of a project's README
//	guide.go     the lines that are meant for paxbank
//	glance.go    what was read of an answer, as text
//	draft.go     Draft: what is saved
//	keep.go      going on from a draft, and keeping a person's earlier work
//	replay.go    confirming the description
//	forms.go     asking whether a line shows a balance
package sitting
