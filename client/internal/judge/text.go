package judge

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// phrase is text that does not exist until a report needs it. So nothing can decide by it.
type phrase func() string

func say(format string, args ...any) phrase {
	return func() string { return fmt.Sprintf(format, args...) }
}

func (p phrase) String() string {
	if p == nil {
		return ""
	}
	return p()
}

// wording is how a finding is told.
type wording struct {
	// title replaces the target that follows from the fields of the finding.
	title phrase
	// message says what was seen. place goes before it. quote continues it, and so does detail with what
	// a short form leaves out.
	place, message, detail phrase
	quote                  quote
	// difference is "want X, got Y" at the first point of difference.
	difference phrase
	rule       string // of the protocol, which was broken
}

// quote is what a console has printed. It stays a value of its own until a report needs a sentence.
type quote struct {
	lead phrase // says where it is from
	text string
}

func quoted(text string) quote { return quote{say("; the program printed: "), text} }

// quotedLine returns the line that shows a balance.
func quotedLine(b *record.Printed) quote { return quote{say("; %s: ", b.Where()), b.Text} }

func (q quote) String() string { return q.lead.String() + q.text }

// add continues the message.
func (w *wording) add(format string, args ...any) {
	w.message = say("%s%s", w.message, say(format, args...))
}

// endWithOutput continues the message with the end of what a console printed.
func (w *wording) endWithOutput(c *record.Console) {
	if c.End == "" {
		w.add("; nothing was printed")
		return
	}
	last := c.End[strings.LastIndexByte(c.End, '\n')+1:]
	w.quote = quote{say("; the output ends with "), strconv.Quote(last)}
	w.detail = say("\n    %s", strings.ReplaceAll(c.End, "\n", "\n    "))
}

func (f finding) titled(format string, args ...any) finding {
	f.title = say(format, args...)
	return f
}

// CheckProcess is the name of the check that a node or a console has not ended by itself.
const CheckProcess = "process"

// CheckCleanEnd is the name of the check that no lock or open transaction is left at the end of a set.
const CheckCleanEnd = "clean end"

// The rules that checks and causes share.
const (
	replicaRule  = "every live replica applies all entries that its cluster committed, in the same order"
	workRule     = "a cluster with a majority of live nodes executes valid transfers"
	electionRule = "a cluster with a majority of live nodes elects a leader"
)

// kinds has the source and the name of the checks of each kind, and the rule that all of them share.
var kinds = [...]struct{ source, name, rule string }{
	kindNotRun:        {source: SourceInvariant, name: "run"},
	kindProblem:       {source: SourceInvariant, name: "run"},
	kindUnfinished:    {source: SourceInvariant, name: "finished"},
	kindUnusable:      {source: SourceInvariant, name: "usable"},
	kindDescription:   {source: SourceInvariant, name: "description"},
	kindNotComparable: {source: SourceOracle, name: "set"},
	kindRules:         {source: SourceInvariant, name: CheckRules},
	kindSituation:     {source: SourceInvariant, name: CheckSituation},

	kindProcess:         {source: SourceInvariant, name: CheckProcess},
	kindContract:        {source: SourceInvariant, name: "contract"},
	kindReplication:     {source: SourceInvariant, name: "replication"},
	kindReachable:       {source: SourceInvariant, name: "reachable"},
	kindResolved:        {source: SourceInvariant, name: "resolved"},
	kindBalance:         {source: SourceInvariant, name: "balance"},
	kindTotal:           {source: SourceInvariant, name: "money"},
	kindAgreement:       {source: SourceInvariant, name: "agreement"},
	kindOverdraft:       {source: SourceInvariant, name: "overdraft"},
	kindCleanEnd:        {source: SourceInvariant, name: CheckCleanEnd},
	kindAuditRead:       {source: SourceInvariant, name: "claims"},
	kindAuditUnanswered: {source: SourceInvariant, name: "claims"},
	kindCounters:        {source: SourceInvariant, name: "claims"},
	kindSerialisable:    {source: SourceInvariant, name: "serialisable"},
	kindProgress:        {source: SourceInvariant, name: CheckProgress},
	kindState:           {SourceInvariant, "state", stateRule},

	kindOneOwner:    {SourceInvariant, "moves", RuleOneOwner},
	kindPlan:        {SourceInvariant, "moves", RulePlan},
	kindPlanWorth:   {SourceInvariant, "moves", RuleWorth},
	kindPlanEven:    {SourceInvariant, "moves", RuleEven},
	kindMoveRefused: {SourceInvariant, "moves", RuleMoves},
	kindNoShards:    {SourceInvariant, "moves", RuleShards},

	kindOutcome:      {source: SourceOracle, name: testset.CheckOutcome},
	kindValue:        {source: SourceOracle, name: testset.CheckValue},
	kindNodeBalance:  {source: SourceOracle, name: testset.CheckBalance},
	kindLevels:       {source: SourceOracle, name: "levels"},
	kindFewCommitted: {source: SourceOracle, name: "committed"},
	kindStuck:        {SourceOracle, CheckProgress, electionRule},
	kindRow:          {source: SourceExpected},

	kindWitness:         {source: SourceOracle, name: CheckWitness},
	kindReplicasDiffer:  {source: SourceInvariant, name: CheckWitness},
	kindWrongTotal:      {source: SourceInvariant, name: CheckWitness},
	kindWrongBalances:   {source: SourceInvariant, name: CheckWitness},
	kindWrongLag:        {source: SourceOracle, name: CheckWitness},
	kindWrongAnswer:     {source: SourceOracle, name: CheckWitness},
	kindWithoutMajority: {source: SourceOracle, name: CheckWitness},
	kindWithoutReason:   {source: SourceOracle, name: CheckWitness},
}

// refutationNames are the field Actual of the checks of groups without a witness.
var refutationNames = map[kind]string{
	kindReplicasDiffer: ReplicasDiffer, kindWrongTotal: WrongTotal, kindWrongBalances: WrongBalances, kindWrongLag: WrongLag,
	kindWrongAnswer: WrongAnswer, kindWithoutMajority: WithoutMajority, kindWithoutReason: WithoutReason,
}

func (l leftover) String() string {
	return [...]string{leftUndoRecords: "undo records", leftPrepared: "prepared", leftDecided: "decided", leftLocks: "locks"}[l]
}

func (v value) String() string {
	switch {
	case v.words != nil:
		return v.words()
	case v.isNumber:
		return strconv.FormatInt(v.number, 10)
	}
	return string(v.outcome)
}

// check returns a finding as reports show it.
func (f *finding) check() Check {
	k := &kinds[f.kind]
	c := Check{Source: k.source, Check: k.name, Target: f.target(), Expected: f.wanted.String(), Actual: f.seen.String(), Verdict: f.verdict,
		Message: f.place.String() + f.message.String() + f.quote.String() + f.detail.String(), Rule: f.rule, FirstDifference: f.difference.String(),
		Lines: f.lines, Nodes: f.nodes, Item: f.item, Items: f.items, Balances: f.balances, Remark: f.remark, Excused: f.excused && f.verdict == Pass, Printed: f.quote.text}
	if f.verdict != Pass || f.remark {
		c.Rule = cmp.Or(f.rule, k.rule)
	}
	if f.row != nil {
		c.Check, c.Expected, c.Points, c.ExpectedLine = f.row.Check, f.row.Expected, f.row.Points, f.row.Line
		if f.row.Check == testset.CheckBalance {
			c.Item = f.row.Item
		}
	}
	return c
}

// target names what a finding is about.
func (f *finding) target() string {
	switch {
	case f.title != nil:
		return f.title()
	case f.omitted > 0:
		return "more"
	case f.row != nil:
		return f.row.Target
	case f.leftover != 0:
		return fmt.Sprintf("%s@%s", f.leftover, f.node)
	case f.item != 0 && f.node != "":
		return fmt.Sprintf("%d@%s", f.item, f.node)
	case f.item != 0 && len(f.nodes) > 0 && (f.kind == kindNodeBalance || f.kind == kindOneOwner):
		return fmt.Sprintf("%d@%s", f.item, strings.Join(f.nodes, ","))
	case f.item != 0:
		return strconv.FormatInt(f.item, 10)
	case f.cluster != "":
		return f.cluster
	case f.command != nil:
		return fmt.Sprintf("line:%d", f.command.Line)
	}
	return f.node
}

// maxEvidence bounds the length of evidence that is the text of a finding.
const maxEvidence = 200

// evidence returns the short form of a finding, for a cause.
func (f *finding) evidence() string {
	return clip(cmp.Or(f.difference.String(), f.message.String()+f.quote.String()))
}

func clip(text string) string {
	if r := []rune(text); len(r) > maxEvidence {
		text = string(r[:maxEvidence]) + "…"
	}
	return text
}

// firstFew formats the beginning of a list.
func firstFew[T any](list []T, most int, format func(T) string) string {
	var parts []string
	for _, v := range list[:min(len(list), most)] {
		parts = append(parts, format(v))
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), len(list)-most)
	}
	return strings.Join(parts, ", ")
}

// counted returns "1 lock" or "2 locks".
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// touched lists the lines that change the balance of an item, as the end of a sentence.
func touched(lines []int) string {
	switch len(lines) {
	case 0:
		return "; no transfer of the set touches it"
	case 1:
		return fmt.Sprintf("; touched by line %d", lines[0])
	}
	return "; touched by lines " + firstFew(lines, maxNamed, strconv.Itoa)
}

// inBrackets returns what a node said about its answer, as the end of a sentence.
func inBrackets(message string) string { return claimed(message != "", " (%s)", message) }

func reasonOr(s string) string { return cmp.Or(s, "no reason given") }

// claimed returns a text if a condition holds, and otherwise "".
func claimed(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}
