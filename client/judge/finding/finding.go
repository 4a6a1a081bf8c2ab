package finding

import (
	"cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Finding is the result of one check.
type Finding struct {
	Kind    *Kind
	Verdict result.Verdict

	// What was checked. A check sets only the fields that apply to it.
	Item      int64
	Node      string
	cluster   string
	Command   *testset.Command
	Row       *testset.Expectation // of the expected file
	Problem   *record.Problem
	Violation *outcome.Violation
	Leftover  Leftover

	// What was found.
	Wanted, Seen Value
	Items        []int64              // items whose balances no execution explains together
	Nodes        []string             // nodes that differ from what is wanted, or from each other
	Balances     []result.NodeBalance // the wrong balances of Item
	Lines        []int                // lines of the test set, the most likely cause first

	// Transfers are the positions of the commands that are certainly to blame for Items. The list is empty if some
	// transfers are suspected but none is certain, and nil if none is suspected.
	Transfers []int
	// Omitted is the number of findings that this one replaces at the end of a long list.
	Omitted int
	// StateIsTooOld is true if a node shows a state that its cluster once had, but the node must have a later one.
	StateIsTooOld bool
	// Remark is true if the check has passed, and its message is still worth reading.
	Remark bool
	// Excused is true if the bank did not meet Row, and earns the row's points because its result is right too.
	Excused bool
	// WrongRow is true if no correct bank meets Row.
	WrongRow bool
	// Permanent is true if the verdict is unknown, and running the set again cannot change that.
	Permanent bool
	// Delay is that of the kind, unless the check knows better from what it has seen.
	Delay Delay
	// WhyUnknown replaces the reason of the kind.
	WhyUnknown result.Reason

	Wording
}

// Leftover names something that an idle node should not have, such as "locks" or "undo records".
type Leftover string

// Pass returns a finding that has passed.
func Pass(kind *Kind) Finding { return Finding{Kind: kind, Verdict: result.Pass, Delay: kind.Delay} }

// Remark returns a finding that has passed, and whose message reports still show.
func Remark(kind *Kind) Finding { return Finding{Kind: kind, Verdict: result.Pass, Remark: true} }

// Fail returns a finding that has failed.
func Fail(kind *Kind) Finding { return Finding{Kind: kind, Verdict: result.Fail, Delay: kind.Delay} }

// Unknown returns a finding of a check that the record cannot decide.
func Unknown(kind *Kind) Finding { return Finding{Kind: kind, Verdict: result.Unknown} }

// Fails reports whether a finding has failed.
func Fails(f Finding) bool { return f.Verdict == result.Fail }

// Want returns the finding with what the check wanted to see.
func (f Finding) Want(format string, args ...any) Finding {
	f.Wanted = Words(format, args...)
	return f
}

// Got returns the finding with what the check has seen.
func (f Finding) Got(format string, args ...any) Finding {
	f.Seen = Words(format, args...)
	return f
}

// WantOutcome returns the finding with the outcome that a command should have had.
func (f Finding) WantOutcome(wanted outcome.Outcome) Finding {
	f.Wanted = Value{Outcome: wanted}
	return f
}

// GotOutcome returns the finding with the outcome that a command has had.
func (f Finding) GotOutcome(seen outcome.Outcome) Finding {
	f.Seen = Value{Outcome: seen}
	return f
}

// Because returns the finding with the reason that it has if it is unknown.
func (f Finding) Because(reason result.Reason) Finding {
	f.WhyUnknown = reason
	return f
}

// OnItem returns the finding with the item that was checked.
func (f Finding) OnItem(item int64) Finding {
	f.Item = item
	return f
}

// OnNode returns the finding with the node that was checked.
func (f Finding) OnNode(id string) Finding {
	f.Node = id
	return f
}

// OnCluster returns the finding with the cluster that was checked.
func (f Finding) OnCluster(id string) Finding {
	f.cluster = id
	return f
}

// OnCommand returns the finding with the command that was checked, and with that command's line.
func (f Finding) OnCommand(command *testset.Command) Finding {
	f.Command = command
	f.Lines = []int{command.Line}
	return f
}

// MakeUnknown changes the verdict to unknown, and replaces the message by the reason.
func (f *Finding) MakeUnknown(format string, args ...any) {
	f.Verdict = result.Unknown
	f.Explain(format, args...)
	f.Quote = Quote{}
}

// MakePermanentlyUnknown changes the verdict to unknown, and replaces the message by a reason that running the set
// again cannot remove.
func (f *Finding) MakePermanentlyUnknown(format string, args ...any) {
	f.MakeUnknown(format, args...)
	f.Permanent = true
}

// MakeUnknownBecauseOf changes the verdict to unknown, because a problem of the run may have caused the failure. It
// adds the problem to the message.
func (f *Finding) MakeUnknownBecauseOf(problem *record.Problem) {
	f.Verdict = result.Unknown
	f.Add("; but the set was not run as written: %s", problem.Text)
}

// MakeRemark lets the finding pass, and keeps its message in reports.
func (f *Finding) MakeRemark() {
	f.Verdict = result.Pass
	f.Remark = true
}

// Subject identifies what a finding is about, whatever its verdict is. Subjects can be compared with ==, to find the
// same check in two judgements of a set.
type Subject struct {
	kind          *Kind
	item          int64
	line          int
	node, cluster string
	leftover      Leftover
	omitted       bool
	input         [2]string // the texts that identify a row, a problem or a violation
}

// Subject returns a key that identifies what the finding is about: its kind of check, item, node and cluster, and its
// expected row, problem, violation or command. The verdict and the message are not part of it.
func (f *Finding) Subject() Subject {
	subject := Subject{
		kind:     cmp.Or(f.Kind.SameAs, f.Kind),
		item:     f.Item,
		node:     f.Node,
		cluster:  f.cluster,
		leftover: f.Leftover,
		omitted:  f.Omitted > 0,
	}

	switch {
	case f.Row != nil:
		subject.input = [2]string{f.Row.Check, f.Row.Target}
	case f.Problem != nil:
		subject.input[0] = f.Problem.Text
	case f.Violation != nil:
		subject.input = [2]string{f.Violation.Call, f.Violation.Node}
	case f.Command != nil:
		subject.line = f.Command.Line
	case len(f.Items) > 0:
		subject.item = f.Items[0]
	}
	return subject
}
