package judge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
	"paxbank/internal/testenv"
)

// toyFault says how often a faulty node applies each side of one transfer.
type toyFault struct {
	name            string
	aborted         bool // it happens to an aborted transfer, not to a committed one
	debits, credits int
	truths          []string // whose titles are true of it
}

var toyFaults = []toyFault{
	{"applied twice", false, 2, 2, []string{"applied-twice", "debited-twice", "credited-twice"}},
	{"debited twice", false, 2, 1, []string{"debited-twice"}},
	{"credited twice", false, 1, 2, []string{"credited-twice"}},
	{"not credited", false, 1, 0, []string{"not-credited", "replica-left-out"}},
	{"not debited", false, 0, 1, []string{"not-debited", "replica-left-out"}},
	{"lost", false, 0, 0, []string{"acknowledged-and-lost", "left-out-without-reason", "replica-left-out", "not-credited", "not-debited"}},
	{"abort not undone", true, 1, 0, []string{"not-paid-back", "replica-keeps-aborted-debit"}},
}

var toyNodes = []string{"n1", "n2", "n3", "n4", "n5", "n6"}

func toyReplicas(item int) []string { return toyNodes[item/3001*3:][:3] }

// toyLine is a transfer, or a failure or recovery of n3.
type toyLine struct {
	text             string
	from, to, amount int
	aborted          bool
}

func (l toyLine) cross() bool { return l.from/3001 != l.to/3001 }

// toyScript draws a set. Its transfers are all funded, so a fault changes no later decision.
func toyScript(random *rand.Rand) (script []toyLine) {
	items := []int{1, 2, 3, 3001, 3002}
	for range 1 + random.IntN(4) {
		order := random.Perm(len(items))
		l := toyLine{from: items[order[0]], to: items[order[1]], amount: 1 + random.IntN(2)}
		l.text = fmt.Sprintf("(%d,%d,%d)", l.from, l.to, l.amount)
		l.aborted = l.cross() && random.IntN(4) == 0
		script = append(script, l)
	}
	if random.IntN(3) > 0 {
		return script
	}
	failure := random.IntN(len(script) + 1)
	script = slices.Insert(script, failure, toyLine{text: "F(n3)"})
	if random.IntN(2) == 0 {
		recovery := failure + 1 + random.IntN(len(script)-failure)
		script = slices.Insert(script, recovery, toyLine{text: "R(n3)"})
	}
	return script
}

// toyAnswers returns the outcomes of a script, in the words of shownSet.
func toyAnswers(script []toyLine) string {
	var text strings.Builder
	for i, l := range script {
		if l.aborted {
			fmt.Fprintf(&text, " #%d=aborted", i)
		} else if l.amount > 0 {
			fmt.Fprintf(&text, " #%d=committed", i)
		}
	}
	return text.String()
}

// toyBank runs a script in order, with a fault at one line (0: none) on some nodes.
type toyBank struct {
	script []toyLine
	fault  toyFault
	line   int
	nodes  []string
}

// toyBanks returns a bank for every single fault. So if two faults give the same record, a cause must suit both.
func toyBanks(script []toyLine) (banks []toyBank) {
	for i, l := range script {
		for _, fault := range toyFaults {
			if l.amount == 0 || l.aborted != fault.aborted {
				continue
			}
			for _, nodes := range [][]string{toyNodes, {"n1"}, {"n3"}, {"n5"}} {
				banks = append(banks, toyBank{script, fault, i + 1, nodes})
			}
		}
	}
	return banks
}

// lineOf returns the line of a command, or 0.
func (b toyBank) lineOf(text string) int {
	return 1 + slices.IndexFunc(b.script, func(l toyLine) bool { return l.text == text })
}

func (b toyBank) balance(node string, item int) int {
	balance := 10
	staysDown := node == "n3" && b.lineOf("R(n3)") == 0
	for i, l := range b.script {
		if staysDown && l.text == "F(n3)" {
			break
		}
		debits, credits := 1, 1
		if l.aborted {
			debits, credits = 0, 0
		}
		if i+1 == b.line && slices.Contains(b.nodes, node) {
			debits, credits = b.fault.debits, b.fault.credits
		}
		if item == l.from {
			balance -= debits * l.amount
		}
		if item == l.to {
			balance += credits * l.amount
		}
	}
	return balance
}

// shown returns the input of shownSet.
func (b toyBank) shown() string {
	var fields []string
	var items []int
	for _, l := range b.script {
		fields = append(fields, l.text)
		if l.amount > 0 {
			items = lists.Merged(items, []int{l.from, l.to})
		}
	}
	fields = append(fields, "||")
	for _, item := range items {
		var values []string
		for _, node := range toyReplicas(item) {
			values = append(values, fmt.Sprint(b.balance(node, item)))
		}
		if values[0] == values[1] && values[1] == values[2] {
			values = values[:1]
		}
		fields = append(fields, fmt.Sprintf("%d=%s", item, strings.Join(values, "/")))
	}
	return strings.Join(fields, " ")
}

// made reports whether the title of a mistake is true of the bank, read generously.
func (b toyBank) made(name string) bool {
	truths := slices.Concat(b.fault.truths, []string{"wrong-balance", "replicas-differ", "impossible-state"})
	lacks := slices.Contains(truths, "replica-left-out")
	cross := b.script[b.line-1].cross()
	if lacks && cross {
		truths = append(truths, "replica-skips-cross-shard")
	}
	if lacks && b.line < b.lineOf("F(n3)") {
		truths = append(truths, "not-executed-before-failure")
	}
	if lacks && b.lineOf("F(n3)") < b.line && b.line < b.lineOf("R(n3)") {
		truths = append(truths, "no-catch-up")
	}
	if cross && len(b.nodes) == 1 && b.fault.debits+b.fault.credits > 2 { // a node has only one side
		truths = append(truths, "applied-twice")
	}
	return slices.Contains(truths, name)
}

// untruths returns what is wrong in a cause.
func (b toyBank) untruths(c result.Cause) (kinds []string) {
	if !b.made(c.Name) {
		kinds = append(kinds, "wrong mistake")
	}
	if c.Line != 0 && c.Line != b.line {
		kinds = append(kinds, "wrong line")
	}
	if slices.ContainsFunc(c.Nodes, func(node string) bool { return !slices.Contains(b.nodes, node) }) {
		kinds = append(kinds, "wrong node")
	}
	if len(c.Suspects) > 0 && !slices.ContainsFunc(c.Suspects, b.made) {
		kinds = append(kinds, "no true suspect")
	}
	return kinds
}

func TestCausesOfAModelBanksConsoleAreTrue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	failed, located, marked := 0, 0, 0
	records := testenv.Cases(t, max(*judgetest.ModelRecords, 2000))
	for failed < records {
		script := toyScript(random)
		right := toyBank{script: script}.shown()
		if judgetest.JudgeKept(t, outcome.Rules{}, right+toyAnswers(script))[0].Verdict != result.Pass {
			continue // an abort that no lock explains would be a second fault
		}
		for _, bank := range toyBanks(script) {
			v := judgetest.JudgeKept(t, outcome.Rules{}, bank.shown())[0]
			if v.Verdict != result.Fail {
				continue
			}
			failed++
			if v.Causes[0].Line != 0 || len(v.Causes[0].Nodes) > 0 {
				located++
			}
			if line := judgetest.FalselyCertain(&v, []int{bank.line}); line != 0 {
				t.Fatalf("%s: line %d is %s on %v, but line %d is certain", bank.shown(), bank.line, bank.fault.name, bank.nodes, line)
			}
			if v.Statements == nil {
				t.Fatalf("%s has no statement: %q", bank.shown(), judgetest.Bad(v))
			}
			if judgetest.PointsAt(&v, []int{bank.line}) {
				marked++
			}
			for _, c := range v.Causes {
				if what := bank.untruths(c); what != nil {
					t.Fatalf("%s: line %d is %s on %v; %v in %+v", bank.shown(), bank.line, bank.fault.name, bank.nodes, what, c)
				}
			}
		}
	}
	t.Logf("%d records: %d with a line or node, %d with the line marked", failed, located, marked)
	if marked < failed*70/100 {
		t.Errorf("only %d of %d statements mark the line", marked, failed)
	}
	if located < failed*80/100 {
		t.Errorf("only %d of %d causes name a line or node", located, failed)
	}
}
