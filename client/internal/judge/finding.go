package judge

import (
	"cmp"
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// finding is the result of one check. Verdict, points and causes follow from its fields; its
// wording is only for text.go.
type finding struct {
	kind    kind
	verdict Verdict

	// What was checked. Each kind sets those that apply to it.
	item      int64
	node      string
	cluster   string
	command   *testset.Command
	row       *testset.Expectation
	problem   *record.Problem
	violation *outcome.Violation
	leftover  leftover

	wanted, seen value
	items        []int64       // of a group without a witness
	nodes        []string      // that differ from what is wanted, or from each other
	balances     []NodeBalance // the wrong ones of item
	transfers    []int         // the positions of those that are certainly to blame for a group without a witness
	lines        []int         // of the test set, the most likely cause first
	// omitted is the number of findings that this one stands for, at the end of a long list.
	omitted int
	// behind: a node shows a state that its cluster had, but an earlier one than it must have.
	behind bool
	// remark: it passed, and is still worth reading.
	remark bool
	// excused: it is a row that the bank did not meet, and that earns its points.
	excused bool

	wording
}

// kind says what a finding has checked. The table in text.go has its names in reports.
type kind int

const (
	// The set as a whole.
	kindNotRun kind = iota
	kindProblem
	kindUnfinished
	kindUnusable
	kindDescription
	kindNotComparable
	kindRules
	kindSituation

	// Invariants.
	kindProcess
	kindContract
	kindReplication
	kindReachable
	kindResolved
	kindBalance
	kindTotal
	kindAgreement
	kindOverdraft
	kindCleanEnd
	kindAuditRead
	kindAuditUnanswered
	kindCounters
	kindSerialisable
	kindProgress
	kindState

	// Items that move.
	kindOneOwner
	kindPlan
	kindPlanWorth
	kindPlanEven
	kindMoveRefused
	kindNoShards

	// Predictions, and rows of the expected file.
	kindOutcome
	kindValue
	kindNodeBalance
	kindLevels
	kindFewCommitted
	kindStuck
	kindRow

	// The search for a witness, and the reasons why a group of items has none.
	kindWitness
	kindReplicasDiffer
	kindWrongTotal
	kindWrongBalances
	kindWrongLag
	kindWrongAnswer
	kindWithoutMajority
	kindWithoutReason
)

func (k kind) aboutMoves() bool   { return kindOneOwner <= k && k <= kindNoShards }
func (k kind) aboutWitness() bool { return k >= kindWitness }

// invariant reports whether no right bank fails such a check, however slow it is or far it lags.
// A failure costs all points of the set.
func (k kind) invariant() bool { return kinds[k].source == SourceInvariant }

// leftover is a counter of Status that an idle bank has at 0.
type leftover int

const (
	leftUndoRecords leftover = iota + 1
	leftPrepared
	leftDecided
	leftLocks
)

// value is what was wanted or seen: a number, an outcome, or something that only words describe.
type value struct {
	number   int64
	isNumber bool
	outcome  outcome.Outcome
	words    phrase
}

func number[T int | int64](n T) value        { return value{number: int64(n), isNumber: true} }
func answered(o outcome.Outcome) value       { return value{outcome: o} }
func words(format string, args ...any) value { return value{words: say(format, args...)} }

// found returns a finding with its message.
func found(k kind, verdict Verdict, wanted, seen value, format string, args ...any) finding {
	return finding{kind: k, verdict: verdict, wanted: wanted, seen: seen, wording: wording{message: say(format, args...)}}
}

func (f finding) onItem(item int64) finding   { f.item = item; return f }
func (f finding) onNode(id string) finding    { f.node = id; return f }
func (f finding) onCluster(id string) finding { f.cluster = id; return f }

func (f finding) onCommand(c *testset.Command) finding {
	f.command, f.lines = c, []int{c.Line}
	return f
}

// unknown withdraws the verdict, and says why.
func (f *finding) unknown(format string, args ...any) {
	f.verdict, f.message, f.quote = Unknown, say(format, args...), quote{}
}

// excuse makes a failure unknown, because a problem of the run may be its reason.
func (f *finding) excuse(p *record.Problem) {
	f.verdict = Unknown
	f.add("; but the set was not run as written: %s", p.Text)
}

// subject identifies what a finding is about, whatever it found.
type subject struct {
	kind          kind
	item          int64
	line          int
	node, cluster string
	leftover      leftover
	omitted       bool
	input         [2]string // the words of a row, problem or violation, as the judge got them
}

func (f *finding) subject() subject {
	s := subject{kind: f.kind, item: f.item, node: f.node, cluster: f.cluster, leftover: f.leftover, omitted: f.omitted > 0}
	if f.kind == kindValue { // which of both depends on the answer
		s.kind = kindOutcome
	}
	switch {
	case f.row != nil:
		s.input = [2]string{f.row.Check, f.row.Target}
	case f.problem != nil:
		s.input[0] = f.problem.Text
	case f.violation != nil:
		s.input = [2]string{f.violation.Call, f.violation.Node}
	case f.command != nil:
		s.line = f.command.Line
	case len(f.items) > 0:
		s.item = f.items[0]
	}
	return s
}

func fails(f finding) bool { return f.verdict == Fail }

// verdictOf returns the most severe verdict of some findings.
func verdictOf(list []finding) Verdict {
	verdict := Pass
	for i := range list {
		verdict = moreSevere(verdict, list[i].verdict)
	}
	return verdict
}

// maxListed limits how many findings of one kind are reported individually.
const maxListed = 20

// limited returns the first maxListed findings of a kind, the most severe first, and one
// with the number of the others.
func limited(list []finding, what string) []finding {
	slices.SortStableFunc(list, func(a, b finding) int { return cmp.Compare(severity(a.verdict), severity(b.verdict)) })
	if len(list) <= maxListed {
		return list
	}
	next, n := &list[maxListed], len(list)-maxListed
	more := found(next.kind, next.verdict, value{}, number(n), "%d more %s", n, what)
	more.omitted = n
	return append(slices.Clip(list[:maxListed]), more)
}

// fundamental are the invariants whose failure explains other failures, most fundamental
// first. If a process exited or violated the protocol, later checks fail as a consequence;
// so do later outcomes if money appeared from nowhere.
var fundamental = []kind{kindProcess, kindContract, kindReplication, kindOverdraft, kindCleanEnd, kindOneOwner, kindAgreement, kindBalance, kindTotal, kindAuditRead}

// arrange sorts findings for reading: failed ones first, causes before consequences,
// then unknown ones, then the rest. Those of equal rank keep the order of the test set.
func arrange(list []finding) {
	slices.SortStableFunc(list, func(a, b finding) int {
		return cmp.Or(cmp.Compare(severity(a.verdict), severity(b.verdict)), cmp.Compare(a.rank(), b.rank()))
	})
}

func (f *finding) rank() int {
	k := f.kind
	switch {
	case f.verdict == Pass:
		return 0
	case k.aboutMoves():
		k = kindOneOwner
	case k == kindAuditUnanswered:
		k = kindAuditRead
	}
	switch at := slices.Index(fundamental, k); {
	case at >= 0:
		return at
	case k.aboutWitness(): // a single wrong balance is easier to follow
		return len(fundamental) + 2
	case k.invariant(): // a history without a serial order is always a consequence
		return len(fundamental)
	case k == kindRow:
		return len(fundamental) + 3
	}
	return len(fundamental) + 1
}
