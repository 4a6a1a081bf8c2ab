package onnodes

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file compares each answer of the bank with the prediction. A command is a request as the test set writes it, and
// its call is the record of the bank's answer. Commands are named by their position. The oracle predicts, from the
// commands of a test set alone, which results a correct bank may give. ev.Predicted also allows for the timeouts of
// this run: it leaves late commands open, which means that they may have any outcome.
//
// For example, item (account) 1 has 10, and the command is (1, 2, 50). The answer insufficient_funds passes, and
// committed fails. If there is no answer in time, the finding is unknown, because a slow machine can cause that. An
// outcome is definite if the client has learned it.

// maxListedCommands is the size of a set up to which each command that passes gets a finding of its own.
const maxListedCommands = 50

// checkPredictedOutcomes compares the outcome of every command, and the value of every read, with the prediction.
func checkPredictedOutcomes(ev *Evidence) []finding.Finding {
	total := len(ev.Index.CommandOfCall)

	var passed, notPassed []finding.Finding
	for command := range ev.Index.Calls {
		switch {
		case !outcomePasses(ev, command):
			notPassed = append(notPassed, unexpectedOutcome(ev, command))
		case total <= maxListedCommands:
			passed = append(passed, expectedOutcome(ev, command))
		}
	}

	if right := total - len(notPassed); total > maxListedCommands && right > 0 {
		summary := finding.Pass(onboth.KindOutcome).Want("as predicted").Got("%d of %d commands", right, total)
		passed = append(passed, summary.Titled("*")) // the title * stands for all commands
	}
	return append(finding.Limit(notPassed, "commands with a wrong outcome"), passed...)
}

// outcomePasses reports whether the command at a position has ended in time and as predicted, or could not end in time
// in any bank.
func outcomePasses(ev *Evidence, command int) bool {
	inTime := !ev.Predicted.LateCommands[command]
	asPredicted := inTime && ev.Allows(ev.Predicted.Oracle, command)
	return asPredicted || ev.NoBankCouldFinish(command)
}

// compareOutcome returns a passed finding with the predicted and the actual result of the command at a position.
func compareOutcome(ev *Evidence, command int) finding.Finding {
	call := ev.Index.CallOfCommand[command]
	expected := &ev.Predicted.Oracle.Commands[command]
	f := finding.Pass(onboth.KindOutcome).OnCommand(&call.Command).GotOutcome(call.Outcome)

	var wanted []string
	for _, allowed := range expected.Outcomes {
		switch allowed {
		case outcome.Unknown: // it may be allowed, but is not shown as wanted
		case outcome.Value: // a read: show the allowed balances
			values, dependsOnNode := ev.Predicted.Oracle.At(command, call.Node)
			if !dependsOnNode {
				values = expected.Values
			}
			f.Kind = kindValue
			wanted = append(wanted, values.String())
		default:
			wanted = append(wanted, string(allowed))
		}
	}

	if call.Outcome == outcome.Value {
		f.Kind = kindValue
		f = f.Got("%d", call.Value)
	}
	return f.Want("%s", strings.Join(wanted, " or "))
}

// expectedOutcome returns the passed finding for the outcome of a command. If the command had no definite answer, the
// message says what the final balances show of it, or that nobody could know.
func expectedOutcome(ev *Evidence, command int) finding.Finding {
	f := compareOutcome(ev, command)

	switch call := ev.Index.CallOfCommand[command]; {
	case call.Outcome.Definite(): // the answer needs no explanation
	case call.Kind == "read":
		f.Explain("it was not answered, and could not be")
	case ev.InferredOutcomes[call] == outcome.Committed:
		f.Explain("by the final balances it was committed")
	case ev.InferredOutcomes[call] == outcome.Failed:
		f.Explain("by the final balances it did not happen")
	default:
		f.Explain("its cluster had no quorum, so nobody could know")
	}
	return f
}

// unexpectedOutcome returns the finding of a command that does not pass. It is unknown if a timeout or another problem
// of the run may be the reason, and fails otherwise.
func unexpectedOutcome(ev *Evidence, command int) finding.Finding {
	call := ev.Index.CallOfCommand[command]

	f := compareOutcome(ev, command)
	f.Difference = finding.Say("want %s, got %s", f.Wanted, f.Seen)
	if call.Node != "" {
		f.Nodes = []string{call.Node}
	}
	if ev.Predicted.LateCommands[command] || !call.Outcome.Definite() {
		return asTimeout(f, ev, command)
	}

	f.Explain("line %d %s: want %s (%s), got %s",
		call.Command.Line, call.Command.Text, f.Wanted, ev.Predicted.Oracle.Why(command), f.Seen)
	if call.Node != "" {
		f.Add(" from %s", call.Node)
	}
	f.Add("%s", sentence.InBrackets(call.Message))

	if cluster := failedClusterBehindRefusal(ev, call); cluster != "" {
		f.Verdict = result.Unknown
		f.Add("; nodes of %s failed unexpectedly", cluster)
		return f
	}
	if problem := problemBehindStaleRead(ev, call); problem != nil {
		f.MakeUnknownBecauseOf(problem)
		return f
	}

	f.Verdict = result.Fail
	f.Rule = brokenRule(call, ev.Predicted.Oracle.Commands[command].Outcomes)
	if f.Rule != "" {
		f.Add(": %s", f.Rule)
	}
	return f
}

// asTimeout makes the finding of a command unknown, and explains that the command has not ended in time.
func asTimeout(f finding.Finding, ev *Evidence, command int) finding.Finding {
	call := ev.Index.CallOfCommand[command]

	var reason, advice string
	switch {
	case call.Errored:
		reason = "a node answered with an error"
	case call.Disturbed: // it was refused, and the runner could not tell whether the bank was stuck
		reason = "a cluster was not ready yet"
		advice = "; the nodes were slow, as on a busy machine"
	default:
		reason = "it reached its deadline"
		advice = "; if the machine was busy, try again with a longer --deadline, " +
			"otherwise see nodes/ID.log of the nodes that were asked"
	}
	f.MakeUnknown("line %d %s: %s, because %s; its outcome and everything that depends on it are not checked%s%s",
		call.Command.Line, call.Command.Text, f.Seen, reason, sentence.InBrackets(call.Message), advice)

	// The prediction allows an open command any outcome, so its list of outcomes would tell the reader nothing.
	if call.Outcome.Definite() && ev.Allows(ev.Predicted.Oracle, command) {
		f = f.Want("a result in time")
		f.Difference = finding.Say("%s, because %s", f.Seen, reason)
	}
	return f
}

// failedClusterBehindRefusal returns the name of a cluster whose unexpected failure explains why a call was aborted or
// unavailable. It returns "" if there is none.
func failedClusterBehindRefusal(ev *Evidence, call *record.Call) string {
	if call.Outcome != outcome.Aborted && call.Outcome != outcome.Unavailable {
		return ""
	}

	for _, item := range call.Command.Items() {
		if cluster, exists := ev.Index.OwnerAtEnd(item); exists && ev.failedUnexpectedly(cluster) {
			return ev.Index.ClusterID(cluster)
		}
	}
	return ""
}

// brokenRule returns the rule of the protocol that a call's outcome breaks, given the outcomes that were allowed. It
// returns "" if no single rule says it.
func brokenRule(call *record.Call, allowed []outcome.Outcome) string {
	switch actual := call.Outcome; {
	case actual == outcome.Committed && slices.Contains(allowed, outcome.InsufficientFunds):
		return "a transfer is committed only if the sender has the money at its place in the log"
	case actual == outcome.Committed && slices.Contains(allowed, outcome.Invalid):
		return "an invalid command is never executed"
	case actual == outcome.Value && slices.Contains(allowed, outcome.Value):
		return ruleOfLevel[call.Command.Level]
	case actual == outcome.Aborted && slices.Contains(allowed, outcome.Committed):
		return "two-phase commit aborts only if the receiver's cluster is unreachable or a lock is not granted in time"
	case actual == outcome.Unavailable && call.Command.Level == testset.Eventual:
		return "any live node answers an eventual read, also without a majority"
	}
	return ruleOfOutcome[call.Outcome]
}

// ruleOfOutcome says when a bank may give each outcome.
var ruleOfOutcome = map[outcome.Outcome]string{
	outcome.Committed: "a transfer commits only with a majority in every cluster involved",
	outcome.Value:     "a read is answered only by a leader that is in contact with a quorum",
	outcome.InsufficientFunds: "insufficient_funds requires that the balance is too low at the " +
		"transfer's place in the log",
	outcome.Failed:      "a transfer fails only if the sender lacks the money or a cluster has no majority",
	outcome.Unavailable: "unavailable is returned only if a cluster has no leader with a majority",
	outcome.Invalid:     "invalid is returned only for invalid commands",
}

// FirstWrongLines returns, for each item that a wrong outcome may have affected, the line of the first such command. A
// wrong outcome affects its own items, and spreads to other items along later transfers. The evidence must have the
// prediction Predicted.
//
// For example, if (1, 2, 5) on line 3 is wrongly refused, and (2, 4, 1) follows, then items 1, 2 and 4 all map to 3.
func (ev *Evidence) FirstWrongLines() map[int64]int {
	firstWrong := map[int64]int{}
	mark := func(item int64, line int) {
		if _, marked := firstWrong[item]; !marked {
			firstWrong[item] = line
		}
	}

	for position, call := range ev.Index.Calls {
		command := &call.Command
		switch passes := outcomePasses(ev, position); {
		case passes && command.Kind == testset.Transfer:
			// With a wrong sender, even a refused transfer affects the receiver: it may have had to commit.
			if line, affected := firstWrong[command.From]; affected {
				mark(command.To, line)
			}
			if line, affected := firstWrong[command.To]; affected && call.Outcome == outcome.Committed {
				mark(command.From, line)
			}

		case !passes && call.Kind != "read" && finding.Fails(unexpectedOutcome(ev, position)):
			for _, item := range command.Items() {
				mark(item, command.Line)
			}
		}
	}
	return firstWrong
}
