// Package describe learns the description of a console from a person who operates it.
//
// paxbank tries the recipes that the project's files suggest. The person accepts or corrects the commands, and then
// uses the program. After each answer the recording shows the balances that it has read. Where they are wrong, the
// person gives an example, and the recording derives a pattern. Then paxbank operates the program by the description
// while the person watches, and helps where it is stuck. A draft is saved after every step.
//
//	s := &describe.Sitting{…}
//	err := s.Hold(ctx)
//	description, confirmed := s.Result() // or s.ConfirmAlone(ctx, progress), if the lines came from a pipe
//
// The files tryout*.go start a console once, type nothing, and say whether it comes to wait for input. If not, they say
// which process has failed, with the first real error of its output or of a log file that the program has written.
package describe
