package mergedlog

import (
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// These words are the syntax of the marks in the file, which Marks writes and an excerpt reads. Stored logs have them,
// so a new word needs the old one beside it in the patterns below.
const (
	linePlace  = "line "
	isSent     = " is sent"
	asRequest  = " as request "
	endsWith   = " ends: "
	formerName = " with timestamp " // for asRequest
)

var (
	// requestMark matches the line, the word, the arguments and the timestamp of a request. A short timestamp could be
	// any number.
	requestMark = regexp.MustCompile(`^` + linePlace + `(\d+): ([^(:]*)\(([^)]*)\)[^:]*` +
		`(?:` + isSent + `(?:(?:` + asRequest + `|` + formerName + `)(\d{9,}))?|` + endsWith + `)`)
	resendMark = regexp.MustCompile(record.ResentTransfer + `(\d+)`)
)

// request is what a mark tells of one. The log is asked and not the record, since a graded run may have renumbered the items.
type request struct {
	line      int // 0 for the warm-up
	arguments []string
	timestamp string
}

func requestIn(l Line) (r request, ok bool) {
	m := requestMark.FindStringSubmatch(l.Text)
	if m == nil || l.Node != "" {
		return r, false
	}
	if !strings.HasPrefix(m[2], testset.WarmUpMark) {
		r.line, _ = strconv.Atoi(m[1]) // 0 if it is absurd
	}
	r.arguments, r.timestamp = strings.Split(m[3], ", "), m[4]
	return r, true
}

// resentIn returns the line of the transfer that a mark sends again.
func resentIn(l Line) (line int, ok bool) {
	m := resendMark.FindStringSubmatch(l.Text)
	if m == nil {
		return 0, false
	}
	line, _ = strconv.Atoi(m[1]) // 0 if it is absurd
	return line, true
}

// isFault reports whether a line marks a command of the test set that is no request.
func isFault(l Line) bool {
	return l.Node == "" && strings.HasPrefix(l.Text, linePlace) && !requestMark.MatchString(l.Text)
}
