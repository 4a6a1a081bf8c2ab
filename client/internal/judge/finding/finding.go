package finding

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Finding is the result of one check. Verdict, points and causes follow from its fields; its
// wording is only for text.go.
type Finding struct {
	Kind    *Kind
	Verdict result.Verdict

	// What was checked. Each kind sets those that apply to it.
	Item      int64
	Node      string
	cluster   string
	Command   *testset.Command
	Row       *testset.Expectation
	Problem   *record.Problem
	Violation *outcome.Violation
	Leftover  Leftover

	Wanted, Seen Value
	Items        []int64              // of a group without a witness
	Nodes        []string             // that differ from what is wanted, or from each other
	Balances     []result.NodeBalance // the wrong ones of item
	Transfers    []int                // the positions of those that are certainly to blame for a group without a witness
	Lines        []int                // of the test set, the most likely cause first
	// Omitted is the number of findings that this one stands for, at the end of a long list.
	Omitted int
	// Behind: a node shows a state that its cluster had, but an earlier one than it must have.
	Behind bool
	// Remark: it passed, and is still worth reading.
	Remark bool
	// Excused: it is a row that the bank did not meet, and that earns its points.
	Excused bool
	// WrongRow: it is a row that no correct bank meets.
	WrongRow bool
	// Permanent: it is unknown, and would be so on any machine.
	Permanent bool

	Wording
}

// Leftover is a counter of Status that an idle bank has at 0.
type Leftover string

// Value is what was wanted or seen: a number, an outcome, or something that only words describe.
type Value struct {
	number   int64
	isNumber bool
	Outcome  outcome.Outcome
	Words    Phrase
}

// Number returns a number as a value.
func Number[T int | int64](n T) Value { return Value{number: int64(n), isNumber: true} }

// Answered returns an outcome as a value.
func Answered(o outcome.Outcome) Value { return Value{Outcome: o} }

// Words returns a value that only words describe.
func Words(format string, args ...any) Value { return Value{Words: Say(format, args...)} }

// New returns a finding with its message.
func New(k *Kind, verdict result.Verdict, wanted, seen Value, format string, args ...any) Finding {
	return Finding{Kind: k, Verdict: verdict, Wanted: wanted, Seen: seen, Wording: Wording{Message: Say(format, args...)}}
}

// OnItem returns the finding as one about an item.
func (f Finding) OnItem(item int64) Finding { f.Item = item; return f }

// OnNode returns the finding as one about a node.
func (f Finding) OnNode(id string) Finding { f.Node = id; return f }

// OnCluster returns the finding as one about a cluster.
func (f Finding) OnCluster(id string) Finding { f.cluster = id; return f }

// OnCommand returns the finding as one about a command and its line.
func (f Finding) OnCommand(c *testset.Command) Finding {
	f.Command, f.Lines = c, []int{c.Line}
	return f
}

// Unknown withdraws the verdict, and says why.
func (f *Finding) Unknown(format string, args ...any) {
	f.Verdict, f.Message, f.Quote = result.Unknown, Say(format, args...), Quote{}
}

// AlwaysUnknown withdraws the verdict for a reason that no further attempt at the set can remove.
func (f *Finding) AlwaysUnknown(format string, args ...any) {
	f.Unknown(format, args...)
	f.Permanent = true
}

// Excuse makes a failure unknown, because a problem of the run may be its reason.
func (f *Finding) Excuse(p *record.Problem) {
	f.Verdict = result.Unknown
	f.Add("; but the set was not run as written: %s", p.Text)
}

// Subject identifies what a finding is about, whatever it found.
type Subject struct {
	kind          *Kind
	item          int64
	line          int
	node, cluster string
	leftover      Leftover
	omitted       bool
	input         [2]string // the words of a row, problem or violation, as the judge got them
}

// Subject returns what the finding is about.
func (f *Finding) Subject() Subject {
	s := Subject{kind: cmp.Or(f.Kind.SameAs, f.Kind), item: f.Item, node: f.Node, cluster: f.cluster, leftover: f.Leftover, omitted: f.Omitted > 0}
	switch {
	case f.Row != nil:
		s.input = [2]string{f.Row.Check, f.Row.Target}
	case f.Problem != nil:
		s.input[0] = f.Problem.Text
	case f.Violation != nil:
		s.input = [2]string{f.Violation.Call, f.Violation.Node}
	case f.Command != nil:
		s.line = f.Command.Line
	case len(f.Items) > 0:
		s.item = f.Items[0]
	}
	return s
}

// Fails reports whether a finding has failed.
func Fails(f Finding) bool { return f.Verdict == result.Fail }

// VerdictOf returns the most severe verdict of some findings.
func VerdictOf(list []Finding) result.Verdict {
	verdict := result.Pass
	for i := range list {
		verdict = result.MoreSevere(verdict, list[i].Verdict)
	}
	return verdict
}

// MaxListed limits how many findings of one kind are reported individually.
const MaxListed = 20

// Limit returns the first MaxListed findings of a kind, the most severe first, and one
// with the number of the others.
func Limit(list []Finding, what string) []Finding {
	slices.SortStableFunc(list, func(a, b Finding) int { return result.Compare(a.Verdict, b.Verdict) })
	if len(list) <= MaxListed {
		return list
	}
	next, n := &list[MaxListed], len(list)-MaxListed
	more := New(next.Kind, next.Verdict, Value{}, Number(n), "%d more %s", n, what)
	more.Omitted = n
	return append(slices.Clip(list[:MaxListed]), more)
}
