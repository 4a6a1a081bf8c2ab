package testset

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/client/internal/table"
)

// role is the purpose of a column.
type role int

const (
	byContent role = iota // not specified by the header
	liveColumn
	failedColumn
	contactColumn
	noteColumn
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

// Titles of columns, as table.Words has them.
var (
	liveTitle   = regexp.MustCompile(`^l$|\b(?:a?live|active|available|up\b|online|running|healthy|working|connected|reachable|enabled|operational|participa)`)
	failedTitle = regexp.MustCompile(`\b(?:fail|fault|down|dead|crash|kill|stopped|off ?line|disconnect|disabled|absent|excluded|missing|inactive|unavailable|unreachable|unhealthy)`)
	negation    = regexp.MustCompile(`\b(?:not|non)\b`)
	nodesTitle  = regexp.MustCompile(`^(?:list of |initial )?(?:node|server|replica|member)s?(?: list| ids?)?$`)
	setTitle    = regexp.MustCompile(`\bset(?:s|number|num|no|id)?\b|\btest|\bcase|scenario`)
	noteTitle   = regexp.MustCompile(`note|comment|remark|descri|expla|purpose|reason|^expect|result|outcome`)
	numberTitle = regexp.MustCompile(`^(?:#|id|no|nr|num|number)?$`) // of rows or of sets

	otherTitles = []struct {
		pattern *regexp.Regexp
		role    role
	}{
		{regexp.MustCompile(`leader|coordinator`), contactColumn},
		{regexp.MustCompile(`^(?:(?:transaction|txn|tx|transfer|command|request|op|row|line|seq|sequence|serial|step|s) ?(?:id|no|nr|num|number|#)|row|line|index|idx|seq|unnamed 0)$`), idColumn},
		{regexp.MustCompile(`^(?:account |item |transfer )?(?:sender|from|source|src|payer|debit|s|x)(?: ?(?:id|account|acct|item|client|s|x))*$`), senderColumn},
		{regexp.MustCompile(`^(?:account |item |transfer )?(?:receiver|reciever|recipient|to|dest|destination|dst|target|payee|credit|r|y)(?: ?(?:id|account|acct|item|client|r|y))*$`), receiverColumn},
		{regexp.MustCompile(`^(?:(?:transfer |transaction |txn )?(?:amount|amt)(?: \w+)?|value|money|sum|units)$`), amountColumn},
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
	live, failed := liveTitle.MatchString(words), failedTitle.MatchString(words)
	switch commands := strings.Contains(words, "transaction") || strings.Contains(words, "command"); {
	case byzantine.MatchString(words):
		return refusedColumn
	case noteTitle.MatchString(words):
		return noteColumn
	case strings.Contains(words, "contact"):
		return contactColumn
	case commands || !live && !failed: // also "Transactions and failures"
	case live && failed:
		return refusedColumn
	case live != negation.MatchString(words):
		return liveColumn
	default:
		return failedColumn
	}
	for _, t := range otherTitles {
		if t.pattern.MatchString(words) {
			return t.role
		}
	}
	return byContent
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
		case r == byContent && nodesTitle.MatchString(words) && !has(liveColumn) && !has(failedColumn):
			roles[i] = liveColumn
		case r == byContent && has(setColumn) && numberTitle.MatchString(words) && (words != "" || i == 0):
			roles[i] = idColumn
		}
	}
	return roles
}

var descriptive = regexp.MustCompile(`name|title|type|kind|count|status|^scenario$`)
