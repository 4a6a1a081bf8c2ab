package onnodes

import (
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file compares each answer of the bank with the prediction of the oracle, which works out from the commands of a
// test set alone which results a correct bank may give.
//
// For example, item 1 has 10, and the command is (1, 2, 50). The answer insufficient_funds passes, and committed fails.
// If there is no answer in time, the finding is unknown, because a slow machine can cause that.
//
// A command is named by its position in the set, and its call is the record of the bank's answer.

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
		summary := finding.Pass(finding.KindOutcome).Want("as predicted").Got("%d of %d commands", right, total)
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

// describeOutcome returns a finding with the predicted and the actual result of a command. It compares nothing: the
// verdict is pass until the caller changes it.
func describeOutcome(ev *Evidence, command int) finding.Finding {
	call := ev.Index.CallOfCommand[command]
	expected := &ev.Predicted.Oracle.Commands[command]
	f := finding.Pass(finding.KindOutcome).OnCommand(&call.Command).GotOutcome(call.Outcome)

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

// expectedOutcome returns the passed finding for the outcome of a command. If the client has not learned that outcome,
// the message says what the final balances show, or that nobody could know.
func expectedOutcome(ev *Evidence, command int) finding.Finding {
	f := describeOutcome(ev, command)

	switch call := ev.Index.CallOfCommand[command]; {
	case call.Outcome.Definite(): // the answer needs no explanation
	case call.Kind == record.ReadCall:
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

	f := describeOutcome(ev, command)
	f.Difference = finding.Say("want %s, got %s", f.Wanted, f.Seen)
	if call.Node != "" {
		f.Nodes = []string{call.Node}
	}
	if ev.Predicted.LateCommands[command] || !call.Outcome.Definite() {
		return asTimeout(f, ev, command)
	}

	f.Explain("line %d %s: want %s (%s), got %s",
		call.Command.Line, call.Command.InWords(), f.Wanted, ev.Predicted.Oracle.Why(command), f.Seen)
	if call.Node != "" {
		f.Add(" from %s", call.Node)
	}
	f.Add("%s", textfmt.InBrackets(call.Message))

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
	f.SetDelayByAnswer(call.Outcome, ev.Predicted.Oracle.Commands[command].Outcomes)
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
			"otherwise see nodes/*.log of the nodes that were asked"
	}
	f.MakeUnknown("line %d %s: %s, because %s; its outcome and everything that depends on it are not checked%s%s",
		call.Command.Line, call.Command.InWords(), f.Seen, reason, textfmt.InBrackets(call.Message), advice)

	// The prediction allows a late command any outcome, so the list of its outcomes would tell the student nothing.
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
