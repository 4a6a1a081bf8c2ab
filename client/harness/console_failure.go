package harness

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/support/exit"
	"paxbank/client/support/sandbox"
)

// This file notes in the record of a set what has gone wrong with a student's client program or its servers: a crash,
// an exit, a hang, or a prompt that never came.

// breakOff makes the record of a set that err has kept from reaching its final balances. It leaves out the balances,
// which prove nothing unless they have settled. It adds the last lines of the output and, unless the run was
// interrupted, what err says about the program.
func (s *consoleSet) breakOff(ctx context.Context, err error) {
	s.run.Answers = []transcript.Part{{Asked: true}} // one empty answer in place of those with balances
	s.readOutput()
	s.record.Console.End = s.run.LastLines()

	if ctx.Err() == nil {
		s.recordFailure(err)
	}
}

// recordFailure notes in the record why the set broke off: a resource limit, a crash, an exit, a missing prompt, or a
// reason that is not the program's fault.
func (s *consoleSet) recordFailure(err error) {
	console := s.record.Console

	// A resource limit kills all processes, so the one whose end was seen first is not to blame.
	if operator.Exited(err) {
		console.Exit = string(operator.EndAtLimit(s.run.Session))
		if console.Exit != "" {
			return
		}
	}

	crash, serverCrashed := errors.AsType[*operator.CrashError](err)
	ended, clientExited := errors.AsType[*operator.EndedError](err)
	noPrompt, promptIsMissing := errors.AsType[missingPromptError](err)
	switch {
	case serverCrashed:
		console.Crashed = crash.Process
		console.Exit = string(crash.How)
		console.End = crash.End
	case clientExited && ended.How != sandbox.Success:
		console.Exit = string(ended.How)
	case promptIsMissing:
		text := noPrompt.Reason()
		if s.run.Outlasted() {
			text = "it outlasted `deadline`: " + text
		}
		s.record.Problems = []record.Problem{{Kind: record.NoPrompt, Text: text}}
		console.AtLimit = s.plan.KeepState && usedExtension(err)
	default:
		// This is not held against the program. Untested says that paxbank could not type the set, or met a limit of
		// its own.
		console.Doubt, console.DoubtExit = err.Error(), exit.Of(err)
		console.Untested = isError[*operator.UntypedError](err) || isError[*operator.LimitError](err)
	}
}

// usedExtension reports whether a wait has timed out although it went on after the deadline.
func usedExtension(err error) bool {
	timeout, timedOut := errors.AsType[*operator.TimeoutError](err)
	return timedOut && timeout.Extended
}

// recordException notes in the record an exception that the program has printed, in this set or an earlier one.
func (s *consoleSet) recordException() {
	console := s.record.Console
	console.Exception = cmp.Or(console.Exception, s.run.Exception())
}

// missingPromptError is an error of the operator for a prompt that never came, because of a timeout or an exit.
type missingPromptError interface {
	error
	// Reason returns the message without the text on the screen.
	Reason() string
}

// recordHangOrExit notes in the record of a set if the student's program hung, or exited before it had shown the
// balances. A grader needs this to tell a bank that hangs from one that paxbank has operated in the wrong way.
func (o *consoleObserver) recordHangOrExit(set *consoleSet) {
	console := set.record.Console
	if console.Exit != "" {
		return // a crash, which the record already has
	}

	// With kept balances a hang costs all later sets too, and nothing tells it from a slow set.
	if mayOnlyBeSlow := console.AtLimit && !set.run.PrintedUncaught(); mayOnlyBeSlow {
		return
	}

	timeout, timedOut := errors.AsType[*operator.TimeoutError](set.failure)
	if timedOut && set.run.Hung() {
		console.Unanswered = timeout.Reason()
		return
	}

	exitedDuringSet := isError[*operator.EndedError](set.failure)
	if exitedDuringSet || o.exitedTooEarlyAfter(set) {
		console.Unanswered = "it ended before it had shown the balances"
		console.Quit = true
	}
}

// exitedTooEarlyAfter reports whether the program has exited by itself after a set, with no balance shown, although its
// file certainly had a further set. To exit at the end of the file is no mistake. That is certain only for a program
// that is restarted for each set and pauses between sets, so it is false for all others.
func (o *consoleObserver) exitedTooEarlyAfter(set *consoleSet) bool {
	showedNoBalance := set.record.Console.Read == 0
	stoppedByPaxbank := o.program.session == nil
	return showedNoBalance && !stoppedByPaxbank && set.run.Ended() && o.program.hasSpareSetAfter(set.position)
}

// findServerCrash returns the crash message of a server that prints to the client's terminal, or "". Programs survive
// many a stack trace, so the message counts only if the set does not pass and a live node has shown no balance.
func (s *consoleSet) findServerCrash() string {
	// Some programs show each item on only one node of its cluster. Silence of the other nodes is normal there.
	silenceIsNormal := s.run.Console.OneReplica
	if !s.hasSilentLiveNode() || silenceIsNormal || s.passesSoFar() {
		return ""
	}

	var output strings.Builder
	for _, part := range s.run.Log {
		output.WriteString(part.Text)
	}
	return cmp.Or(transcript.Crash(output.String()), s.run.PrintedCrash())
}

// hasSilentLiveNode reports whether the last reading has balances of some cluster, but none from one of its live nodes.
func (s *consoleSet) hasSilentLiveNode() bool {
	topology := s.planned.Topology
	nodesShown := map[string]bool{}
	clustersShown := map[int]bool{}
	for _, printed := range s.record.Console.Balances {
		cluster, _ := topology.Items.Cluster(printed.Item)
		clustersShown[cluster] = true
		nodesShown[printed.Node] = true
	}

	return slices.ContainsFunc(s.record.LiveAtEnd, func(node string) bool {
		_, cluster, _ := topology.Lookup(node)
		return clustersShown[cluster] && !nodesShown[node]
	})
}
