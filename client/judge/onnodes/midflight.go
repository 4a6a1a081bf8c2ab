package onnodes

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file judges mid-flight sets. A mid-flight set injects faults while requests are under way. It is written to
// bring about one situation, such as a leader that is killed between the two phases of a commit, and timing may make it
// miss that.
//
// The invariants must always hold. Progress is demanded only of the requests that no fault has hindered.

// checkMidflightSet checks a set that injects faults while requests are under way. Any request may fail during such a
// fault, so nothing is predicted. The invariants must hold, and the commands that no fault hinders must be executed.
func checkMidflightSet(ev *Evidence, historySteps int) []finding.Finding {
	findings := slices.Concat(
		checkInvariants(ev),
		checkSerialOrder(ev, historySteps),
		checkWeakReads(ev, historySteps),
		checkUnhinderedCommands(ev),
	)

	excuseSlowClusters(ev, findings)
	if ev.Set.Set.SafetyOnly { // once the faults have begun, the set demands no progress at all
		excuseLackOfProgress(ev, findings)
	}
	return append(findings, checkSituationReached(ev.Set)...)
}

// checkUnhinderedCommands returns a finding for each command that was sent while no fault was in effect, and that the
// bank has not executed. It returns nil unless the set injects faults while requests are under way.
func checkUnhinderedCommands(ev *Evidence) (findings []finding.Finding) {
	if ev.Set.Midflight == nil {
		return nil
	}

	for position := range ev.Set.Calls {
		isUnhindered := slices.Contains(ev.Set.Midflight.Due, position)
		if isUnhindered && !mayHaveBeenExecuted(ev, position) {
			findings = append(findings, notExecuted(ev, &ev.Set.Calls[position]))
		}
	}
	return findings
}

// mayHaveBeenExecuted reports whether the call at a position has a result, or was refused for what may be a good
// reason. Whether the result is right is up to checkSerialOrder.
func mayHaveBeenExecuted(ev *Evidence, position int) bool {
	call := &ev.Set.Calls[position]
	switch actual := ev.OutcomeOf(call); {
	case actual.Succeeded(), actual == outcome.InsufficientFunds:
		return true
	case call.Kind == record.ReadCall:
		return false
	}

	isInvalid := call.Command.From == call.Command.To
	return isInvalid || mayLackMoney(ev.Set, position)
}

// mayLackMoney reports whether the sender of the transfer at a position can have had too little money. It assumes the
// worst: every earlier debit that was not refused has happened, and no credit has.
func mayLackMoney(set *record.Set, position int) bool {
	transfer := &set.Calls[position].Command

	lowest := set.StartBalance(transfer.From)
	for _, earlier := range slices.Concat(set.Carried, set.Calls[:position]) {
		if earlier.Command.From == transfer.From && !earlier.Outcome.WithoutEffect() {
			lowest -= earlier.Command.Amount
		}
	}
	return lowest < transfer.Amount
}

// notExecuted returns the finding for a call that the bank should have executed. It fails if the bank has refused the
// call promptly, and is unknown if slowness or a failed node may be the reason.
func notExecuted(ev *Evidence, call *record.Call) finding.Finding {
	command := &call.Command

	f := finding.Fail(KindProgress).Want("executed").GotOutcome(call.Outcome).OnCommand(command).
		Titled("%s", command.Text)
	f.Rule = result.WorkRule
	f.Explain("line %d: %s is %s, although nothing is held and every cluster has a majority: %s",
		command.Line, command.InWords(), call.Outcome, textfmt.OrNoReason(call.Message))

	wasSlow := ev.Index.TimedOut(call) || call.Latency() >= ev.Set.Deadline/2
	someClusterLacksMajority := slices.Contains(ev.majorityAnswered, false)
	if wasSlow || someClusterLacksMajority {
		f.Verdict = result.Unknown
	}
	return f
}

// excuseLackOfProgress turns the findings that only show a hanging bank, such as leftover locks or unanswered commands,
// into remarks, which are shown but pass.
func excuseLackOfProgress(ev *Evidence, findings []finding.Finding) {
	for i := range findings {
		if f := &findings[i]; f.Verdict != result.Pass && needsProgress(ev, f) {
			f.MakeRemark()
			f.Add("; the course does not demand progress after mid-flight faults")
		}
	}
}

// needsProgress reports whether a finding may be due only to a transfer that hangs after a fault has interrupted it.
// Such findings are about leftover locks, unknown outcomes, commands not executed since the first such fault,
// unanswered final reads, or balances that are not final.
func needsProgress(ev *Evidence, f *finding.Finding) bool {
	switch f.Kind {
	case KindCleanEnd, kindResolved:
		return true

	case KindProgress:
		// Progress is still demanded before the first mid-flight command.
		isMidflight := func(c testset.Command) bool { return c.Step != nil }
		first := slices.IndexFunc(ev.Index.Commands, isMidflight)
		return f.Lines[0] >= ev.Index.Commands[first].Line

	case KindFinalRead, KindFinalReadUnanswered:
		return f.Verdict == result.Unknown

	case KindCommittedBalance, finding.KindTotal:
		// An item that could not be read at the end is still locked, so its balance is not final.
		showsLock := func(read record.AuditRead) bool {
			concernsFinding := f.Kind == finding.KindTotal || f.Item == read.Item
			return concernsFinding && read.Outcome != outcome.Value
		}
		return f.Verdict == result.Unknown || slices.ContainsFunc(ev.Set.Audit, showsLock)
	}
	return false
}

// checkSituationReached returns a finding on whether a set that injects faults during requests has brought about the
// situation that it was written for. If it has missed that situation, the finding is a remark that passes. For any
// other set it returns nil.
func checkSituationReached(set *record.Set) []finding.Finding {
	if set.Reached() {
		return []finding.Finding{finding.Pass(KindSituation).Want("reached").Got("reached")}
	}

	midflight := set.Midflight
	if midflight == nil || midflight.Missed == "" {
		return nil
	}

	f := finding.Remark(KindSituation).Want("reached").Got("not reached")
	f.Lines = []int{midflight.MissedLine}
	f.Explain("the situation was not reached, so the set does not cover it: line %d: %s",
		midflight.MissedLine, midflight.Missed)
	return []finding.Finding{f}
}
