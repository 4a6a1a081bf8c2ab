package finding

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// Phrase is text that does not exist until a report needs it. So nothing can decide by it.
type Phrase func() string

// Say is fmt.Sprintf, put off until the text is needed.
func Say(format string, args ...any) Phrase {
	return func() string { return fmt.Sprintf(format, args...) }
}

func (p Phrase) String() string {
	if p == nil {
		return ""
	}
	return p()
}

// Wording is how a finding is told.
type Wording struct {
	// title replaces the target that follows from the fields of the finding.
	title Phrase
	// Message says what was seen. Place goes before it. Quote continues it, and so does detail with what
	// a short form leaves out.
	Place, Message, Detail Phrase
	Quote                  Quote
	// Difference is "want X, got Y" at the first point of difference.
	Difference Phrase
	Rule       string // of the protocol, which was broken
}

// Quote is what a console has printed. It stays a value of its own until a report needs a sentence.
type Quote struct {
	Lead Phrase // says where it is from
	Text string
}

// Quoted quotes what a console has printed.
func Quoted(text string) Quote { return Quote{Say("; the program printed: "), text} }

// QuotedLine returns the line that shows a balance.
func QuotedLine(b *record.Printed) Quote { return Quote{Say("; %s: ", b.Where()), b.Text} }

func (q Quote) String() string { return q.Lead.String() + q.Text }

// Add continues the message.
func (w *Wording) Add(format string, args ...any) {
	w.Message = Say("%s%s", w.Message, Say(format, args...))
}

// EndWithOutput continues the message with the end of what a console printed.
func (w *Wording) EndWithOutput(c *record.Console) {
	if c.End == "" {
		w.Add("; nothing was printed")
		return
	}
	last := c.End[strings.LastIndexByte(c.End, '\n')+1:]
	w.Quote = Quote{Say("; the output ends with "), strconv.Quote(last)}
	w.Detail = Say("\n    %s", strings.ReplaceAll(c.End, "\n", "\n    "))
}

// Titled returns the finding with another target.
func (f Finding) Titled(format string, args ...any) Finding {
	f.title = Say(format, args...)
	return f
}

// CheckProcess is the name of the check that a node or a console has not ended by itself.
const CheckProcess = "process"

// CheckSerialisable is the name of the check that one serial order explains all answers.
const CheckSerialisable = "serialisable"

// CheckCleanEnd is the name of the check that no lock or open transaction is left at the end of a set.
const CheckCleanEnd = "clean end"

// The rules that checks and causes share.
const (
	ReplicaRule  = "every live replica applies all entries that its cluster committed, in the same order"
	WorkRule     = "a cluster with a majority of live nodes executes valid transfers"
	ElectionRule = "a cluster with a majority of live nodes elects a leader"
)

// kinds has the source and the name of the checks of each kind, and the rule that all of them share.
var kinds = [...]struct{ source, name, rule string }{
	KindNotRun:        {source: SourceInvariant, name: "run"},
	KindProblem:       {source: SourceInvariant, name: "run"},
	KindUnfinished:    {source: SourceInvariant, name: "finished"},
	KindUnusable:      {source: SourceInvariant, name: "usable"},
	KindDescription:   {source: SourceInvariant, name: "description"},
	KindNotComparable: {source: SourceOracle, name: "set"},
	KindRules:         {source: SourceInvariant, name: CheckRules},
	KindSituation:     {source: SourceInvariant, name: CheckSituation},

	KindProcess:         {source: SourceInvariant, name: CheckProcess},
	KindContract:        {source: SourceInvariant, name: "contract"},
	KindReplication:     {source: SourceInvariant, name: "replication"},
	KindReachable:       {source: SourceInvariant, name: "reachable"},
	KindResolved:        {source: SourceInvariant, name: "resolved"},
	KindBalance:         {source: SourceInvariant, name: "balance"},
	KindTotal:           {source: SourceInvariant, name: "money"},
	KindAgreement:       {source: SourceInvariant, name: "agreement"},
	KindOverdraft:       {source: SourceInvariant, name: "overdraft"},
	KindCleanEnd:        {source: SourceInvariant, name: CheckCleanEnd},
	KindAuditRead:       {source: SourceInvariant, name: "claims"},
	KindAuditUnanswered: {source: SourceInvariant, name: "claims"},
	KindCounters:        {source: SourceInvariant, name: "claims"},
	KindSerialisable:    {source: SourceInvariant, name: CheckSerialisable},
	KindProgress:        {source: SourceInvariant, name: CheckProgress},
	KindState:           {SourceInvariant, "state", stateRule},

	KindOneOwner:    {SourceInvariant, "moves", RuleOneOwner},
	KindPlan:        {SourceInvariant, "moves", RulePlan},
	KindPlanWorth:   {SourceInvariant, "moves", RuleWorth},
	KindPlanEven:    {SourceInvariant, "moves", RuleEven},
	KindMoveRefused: {SourceInvariant, "moves", RuleMoves},
	KindNoShards:    {SourceInvariant, "moves", RuleShards},

	KindOutcome:      {source: SourceOracle, name: testset.CheckOutcome},
	KindValue:        {source: SourceOracle, name: testset.CheckValue},
	KindNodeBalance:  {source: SourceOracle, name: testset.CheckBalance},
	KindLevels:       {source: SourceOracle, name: "levels"},
	KindFewCommitted: {source: SourceOracle, name: "committed"},
	KindStuck:        {SourceOracle, CheckProgress, ElectionRule},
	KindRow:          {source: SourceExpected},

	KindWitness:         {source: SourceOracle, name: CheckWitness},
	KindReplicasDiffer:  {source: SourceInvariant, name: CheckWitness},
	KindWrongTotal:      {source: SourceInvariant, name: CheckWitness},
	KindWrongBalances:   {source: SourceInvariant, name: CheckWitness},
	KindWrongLag:        {source: SourceOracle, name: CheckWitness},
	KindWrongAnswer:     {source: SourceOracle, name: CheckWitness},
	KindWithoutMajority: {source: SourceOracle, name: CheckWitness},
	KindWithoutReason:   {source: SourceOracle, name: CheckWitness},
}

// RefutationNames are the field Actual of the checks of groups without a witness.
var RefutationNames = map[Kind]string{
	KindReplicasDiffer: ReplicasDiffer, KindWrongTotal: WrongTotal, KindWrongBalances: WrongBalances, KindWrongLag: WrongLag,
	KindWrongAnswer: WrongAnswer, KindWithoutMajority: WithoutMajority, KindWithoutReason: WithoutReason,
}

func (l Leftover) String() string {
	return [...]string{LeftUndoRecords: "undo records", LeftPrepared: "prepared", LeftDecided: "decided", LeftLocks: "locks"}[l]
}

func (v Value) String() string {
	switch {
	case v.Words != nil:
		return v.Words()
	case v.isNumber:
		return strconv.FormatInt(v.number, 10)
	}
	return string(v.Outcome)
}

// Check returns a finding as reports show it.
func (f *Finding) Check() Check {
	k := &kinds[f.Kind]
	c := Check{Source: k.source, Check: k.name, Target: f.target(), Expected: f.Wanted.String(), Actual: f.Seen.String(), Verdict: f.Verdict,
		Message: f.Place.String() + f.Message.String() + f.Quote.String() + f.Detail.String(), Rule: f.Rule, FirstDifference: f.Difference.String(),
		Lines: f.Lines, Nodes: f.Nodes, Item: f.Item, Items: f.Items, Balances: f.Balances, Remark: f.Remark, Excused: f.Excused && f.Verdict == Pass, Printed: f.Quote.Text}
	if f.Verdict != Pass || f.Remark {
		c.Rule = cmp.Or(f.Rule, k.rule)
	}
	if f.Row != nil {
		c.Check, c.Expected, c.Points, c.ExpectedLine = f.Row.Check, f.Row.Expected, f.Row.Points, f.Row.Line
		if f.Row.Check == testset.CheckBalance {
			c.Item = f.Row.Item
		}
	}
	return c
}

// target names what a finding is about.
func (f *Finding) target() string {
	switch {
	case f.title != nil:
		return f.title()
	case f.Omitted > 0:
		return "more"
	case f.Row != nil:
		return f.Row.Target
	case f.Leftover != 0:
		return fmt.Sprintf("%s@%s", f.Leftover, f.Node)
	case f.Item != 0 && f.Node != "":
		return fmt.Sprintf("%d@%s", f.Item, f.Node)
	case f.Item != 0 && len(f.Nodes) > 0 && (f.Kind == KindNodeBalance || f.Kind == KindOneOwner):
		return fmt.Sprintf("%d@%s", f.Item, strings.Join(f.Nodes, ","))
	case f.Item != 0:
		return strconv.FormatInt(f.Item, 10)
	case f.cluster != "":
		return f.cluster
	case f.Command != nil:
		return fmt.Sprintf("line:%d", f.Command.Line)
	}
	return f.Node
}

// maxEvidence bounds the length of evidence that is the text of a finding.
const maxEvidence = 200

// Evidence returns the short form of a finding, for a cause.
func (f *Finding) Evidence() string {
	return Clip(cmp.Or(f.Difference.String(), f.Message.String()+f.Quote.String()))
}

// Clip shortens a text to the length of evidence.
func Clip(text string) string {
	if r := []rune(text); len(r) > maxEvidence {
		text = string(r[:maxEvidence]) + "…"
	}
	return text
}

// FirstFew formats the beginning of a list.
func FirstFew[T any](list []T, most int, format func(T) string) string {
	var parts []string
	for _, v := range list[:min(len(list), most)] {
		parts = append(parts, format(v))
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), len(list)-most)
	}
	return strings.Join(parts, ", ")
}

// Counted returns "1 lock" or "2 locks".
func Counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Touched lists the lines that change the balance of an item, as the end of a sentence.
func Touched(lines []int) string {
	switch len(lines) {
	case 0:
		return "; no transfer of the set touches it"
	case 1:
		return fmt.Sprintf("; touched by line %d", lines[0])
	}
	return "; touched by lines " + FirstFew(lines, MaxNamed, strconv.Itoa)
}

// InBrackets returns what a node said about its answer, as the end of a sentence.
func InBrackets(message string) string { return Claimed(message != "", " (%s)", message) }

// ReasonOr returns a node's reason, or says that it gave none.
func ReasonOr(s string) string { return cmp.Or(s, "no reason given") }

// Claimed returns a text if a condition holds, and otherwise "".
func Claimed(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}
