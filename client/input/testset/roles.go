package testset

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// role is the purpose of a column.
type role int

const (
	byContent role = iota // not specified by the header
	liveColumn
	failedColumn
	contactColumn
	noteColumn
	unknownColumn // has a title that is not known; it may have notes, but no commands
	idColumn      // numbers the rows
	refusedColumn // reported at its header
	setColumn
	commandColumn
	senderColumn // of a transfer in three columns
	receiverColumn
	amountColumn
)

// boundColumns are those that a test set has once at most.
type boundColumns struct {
	Set      table.Column `csv:"Set Number"`
	Command  table.Column `csv:"Transactions"`
	Live     table.Column `csv:"Live Nodes"`
	Failed   table.Column `csv:"Failed Nodes"`
	Sender   table.Column `csv:"Sender"`
	Receiver table.Column `csv:"Receiver"`
	Amount   table.Column `csv:"Amount"`
}

var boundNames = map[role]string{
	setColumn: "Set Number", commandColumn: "Transactions", liveColumn: "Live Nodes", failedColumn: "Failed Nodes",
	senderColumn: "Sender", receiverColumn: "Receiver", amountColumn: "Amount",
}

// Parts of the patterns below.
const (
	negation    = `not|non|never|un|no longer|no|without|\w+n t`
	partyPrefix = `(?:(?:account|item|transfer|transaction|txn|withdraw|deposit|pay) )?`
	partySuffix = `(?: ?(?:id|account|acct|acc|item|client|user|name|number|num|no|#)| [sxry])*`
)

// Titles of columns, as table.Words has them.
var (
	// The groups of these two negate them.
	liveTitle   = regexp.MustCompile(`^l$|\b(?:(` + negation + `) ?)?(?:a?live|active|available|up\b|online|running|healthy|working|connected|reachable|enabled|operational|participa|surviv)`)
	failedTitle = regexp.MustCompile(`\b(?:(` + negation + `) ?)?(?:fail|fault|down|dead|crash|kill|stopped|off ?line|off$|disconnect|disabled|deactivated|absent|excluded|missing|inactive|paused|suspended|broken)\w*( free)?`)
	// unclearNegation is what is left of "live nodes except" or "not yet live".
	unclearNegation = regexp.MustCompile(`\b(?:not|non|never|without|except|excluding|but|minus|other than)\b`)
	commandTitle    = regexp.MustCompile(`transaction|txn|command|operation\b|operations|transfer`)
	nodeWord        = regexp.MustCompile(`node|server|replica`)
	nodesTitle      = regexp.MustCompile(`^(?:list of |initial )?(?:node|server|replica|member)s?(?: list| ids?)?$`)
	setTitle        = regexp.MustCompile(`\bset(?:s|number|num|no|id)?\b|\btest|\bcase|scenario`)
	noteTitle       = regexp.MustCompile(`note|comment|remark|descri|expla|purpose|reason|^expect|result|outcome`)
	numberTitle     = regexp.MustCompile(`^(?:#|id|no|nr|num|number)?$`) // of rows or of sets

	otherTitles = []struct {
		pattern *regexp.Regexp
		role    role
	}{
		{regexp.MustCompile(`leader|coordinator`), contactColumn},
		{regexp.MustCompile(`^(?:(?:transaction|txn|tx|transfer|command|request|op|row|line|seq|sequence|serial|step|s) ?(?:id|no|nr|num|number|#)|row|line|index|idx|seq|unnamed 0)$`), idColumn},
		{regexp.MustCompile(`^` + partyPrefix + `(?:sender|sending|send|from|source|src|origin|originator|payer|debit|debtor|s|x)` + partySuffix + `$`), senderColumn},
		{regexp.MustCompile(`^` + partyPrefix + `(?:receiver|reciever|receiving|recv|recipient|beneficiary|to|dest|destination|dst|target|payee|credit|creditor|r|y)` + partySuffix + `$`), receiverColumn},
		{regexp.MustCompile(`^(?:(?:transfer |transaction |txn )?(?:amount|amt)(?: \w+)?|value|money|sum|units|quantity|qty)$`), amountColumn},
		{regexp.MustCompile(`transaction|txn|sender.*receiver|^s r am|command|operation|transfer|^(?:tx|op|cmd|request|action)s?$`), commandColumn},
		{setTitle, setColumn},
		{regexp.MustCompile(`expect|point|status`), noteColumn},
	}
)

// roleOf returns the role that a title gives its column, and refusedColumn for one that cannot be used.
func roleOf(title string) role {
	words := table.Words(title)
	if name, _, explained := strings.Cut(title, "("); explained && roleOf(name) != byContent {
		words = table.Words(name) // "Live Nodes (the others are down)"
	}
	if rest, negated := strings.CutPrefix(title, "!"); negated {
		words = "not " + table.Words(rest)
	}
	nodes, command := nodesRole(words), commandTitle.FindStringIndex(words)
	switch {
	case byzantine.MatchString(words):
		return refusedColumn
	case noteTitle.MatchString(words):
		return noteColumn
	case strings.Contains(words, "contact") && (nodes == failedColumn || nodes == liveColumn && strings.Contains(title, "/")):
		return refusedColumn
	case strings.Contains(words, "contact"):
		return contactColumn
	case command != nil && !nodeWord.MatchString(words[:command[0]]): // "Transactions and failures"
	case nodes != byContent:
		return nodes
	}
	for _, t := range otherTitles {
		if t.pattern.MatchString(words) {
			return t.role
		}
	}
	return byContent
}

// nodesRole returns whether a title names the live or the failed nodes, refusedColumn if that is unclear, and
// byContent if it names neither.
func nodesRole(words string) role {
	live, failed := liveTitle.FindStringSubmatch(words), failedTitle.FindStringSubmatch(words)
	m := append(live, failed...)
	switch {
	case m == nil:
		return byContent
	case live != nil && failed != nil, unclearNegation.MatchString(strings.Replace(words, m[0], "", 1)):
		return refusedColumn
	case (live != nil) == (strings.Join(m[1:], "") == ""):
		return liveColumn
	}
	return failedColumn
}

// otherOrder reports whether a text ends with the parts of a transfer in another order than sender, receiver and
// amount.
func otherOrder(text string) bool {
	words := strings.Fields(table.Words(text))
	var parts []role
	for _, word := range words[max(0, len(words)-len(transferParts)):] {
		parts = append(parts, roleOf(word))
	}
	return !slices.IsSorted(parts) && slices.Equal(slices.Sorted(slices.Values(parts)), []role{senderColumn, receiverColumn, amountColumn})
}

// rolesOf returns the roles of the columns of a header. Where two titles could mean the same, the plainer one
// decides.
func rolesOf(header []cell) []role {
	roles := make([]role, len(header))
	for i, c := range header {
		roles[i] = roleOf(c.Text)
	}
	for i, c := range header {
		words := table.Words(c.Text)
		has := func(r role) bool { return slices.Contains(roles[:i], r) || slices.Contains(roles[i+1:], r) }
		switch r := roles[i]; {
		case r == commandColumn && has(r) && !has(setColumn) && setTitle.MatchString(words): // "Transaction set"
			roles[i] = setColumn
		case (r == setColumn || r == commandColumn) && has(r) && descriptive.MatchString(words): // "Test name"
			roles[i] = noteColumn
		case r == setColumn && slices.Contains(roles[:i], r) && !has(commandColumn) && !has(senderColumn): // "Set, Test"
			roles[i] = commandColumn
		case r == noteColumn && !has(commandColumn) && !has(senderColumn) && !has(byContent) && commandTitle.MatchString(words): // "Transaction description"
			roles[i] = commandColumn
		case r == byContent && nodesTitle.MatchString(words) && !has(liveColumn) && !has(failedColumn):
			roles[i] = liveColumn
		case r == byContent && has(setColumn) && numberTitle.MatchString(words) && (words != "" || i == 0):
			roles[i] = idColumn
		}
	}
	return roles
}

var descriptive = regexp.MustCompile(`name|title|type|kind|count|status|^scenario$`)
