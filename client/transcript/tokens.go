package transcript

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

var (
	word = regexp.MustCompile(`[\pL\pN_]+`)
	// times are the dates, times and source positions in the lines of a log.
	times = regexp.MustCompile(`\b\d{1,4}[-/]\d{1,2}[-/]\d{1,4}(?:T[\d:.]+(?:Z|[+-][\d:]+)?)?\b|\b\d{1,2}:\d{2}:\d{2}(?:[.,]\d+)?\b|\b[A-Z]{4}\[\d{4}\]|\b\w+\.(?:go|py|java|rs|cc|cpp):\d+:?`)
	// address finds a port, with its host or the word "port".
	address = regexp.MustCompile(`(?i)(?:(?:\b\d{1,3}(?:\.\d{1,3}){3}|localhost|\[::1?\]):|\bport\s*[:=]?\s*|(?:^|[(\[@]|[^\d\s]\s):)(\d{4,5})\b`)
	// lexeme is a number with all that is attached to it, a word, an arrow or a sign. Quotes and
	// currency signs are skipped.
	lexeme = regexp.MustCompile(`(?:\B[-−–]\p{Sc}?|\B\.)?\d+(?:[-+./'’]\d+|[eE][+-]\d+|[\pL\pN_%])*|@?[\pL\pN_]+|[-=]+>|[^\s\p{Z}\p{Cf}\p{Sc}"'‘’“”*]`)

	// joined is an item with its label, as in client_A. dots lead from a name to its number.
	joined     = regexp.MustCompile(`^((?i:client|account|acct|user|item))_?([A-Z]|\d+)$`)
	possessive = regexp.MustCompile(`\b['’]s\s`)
	dots       = regexp.MustCompile(`\s\.{3,}\s`)
	// span is what a question accepts, as in "Item (1-9000): ".
	span = regexp.MustCompile(`[(\[](?:\pL?\d+ ?(?:[-–]|to|\.\.\.?) ?\pL?\d+|\p{Lu}[-–]\p{Lu})[)\]]`)

	numberLike  = regexp.MustCompile(`^[-−–+.\p{Sc}]{0,3}\d`)
	wholeNumber = regexp.MustCompile(`^\p{Sc}?([-−–+]?)\p{Sc}?(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.0+|,00?)?\p{Sc}?$`)
	// commaDigits continue a number, as in 1,000 or 8,5, unless they are the next key, as in 1:7,2:13.
	commaDigits = regexp.MustCompile(`^((?:,\d+|\p{Zs}\d{3}\b)+(?:\.\d+)?)(\s*(?:[:=→]|->))?`)
	numberTail  = regexp.MustCompile(`^(?:\d|[-+./_x'’]\d|[eE][+-]?\d|[kKM]\b)*`)
	signBefore  = regexp.MustCompile(`(?:^|[\s:=(])([-−]\$?|\.)$`)
)

func withoutTimes(line string) string { return times.ReplaceAllString(line, "") }

// Gist returns a line without colours and times, so that a repeated message can be recognised.
func Gist(line string) string { return withoutTimes(visible(Plain(line))) }

// whole returns the value of a number such as 8, $8, 8.00 or 1,000. A fraction has none.
func whole(text string) (int64, bool) {
	m := wholeNumber.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(strings.ReplaceAll(m[2], ",", ""), 10, 64)
	if m[1] != "" && m[1] != "+" {
		n = -n
	}
	return n, err == nil
}

// numberAround returns all of a number of which a pattern may have matched only a part.
func numberAround(line string, begin, end int) string {
	for begin > 0 && (isNumber(line[begin-1:begin]) || begin > 1 && line[begin-1] == '.' && isNumber(line[begin-2:begin-1])) {
		begin--
	}
	if m := signBefore.FindStringSubmatch(line[max(0, begin-5):begin]); m != nil {
		begin -= len(m[1])
	}
	end += len(numberTail.FindString(line[end:]))
	return line[begin:end] + continuation(line[end:])
}

func continuation(rest string) string {
	if m := commaDigits.FindStringSubmatch(rest); m != nil && m[2] == "" {
		return m[1]
	}
	return ""
}

// token is a lexeme of a line.
type token struct {
	text string
	key  string // as keyword gives it; "->" for any arrow
	rest string // of the line
}

// tokens splits a line. An address becomes one token, @5001.
func tokens(line string) (all []token) {
	line = address.ReplaceAllStringFunc(span.ReplaceAllString(withoutTimes(line), ""), func(found string) string {
		port := address.FindStringSubmatch(found)[1]
		if before := strings.TrimSuffix(found, ":"+port); len(before) <= 2 {
			return before + " @" + port
		}
		return " @" + port
	})
	if strings.ContainsAny(line, "'’") {
		line = possessive.ReplaceAllString(line, " ")
	}
	if strings.Contains(line, "...") {
		line = dots.ReplaceAllString(line, " : ")
	}
	for _, at := range lexeme.FindAllStringIndex(line, -1) {
		t := token{text: line[at[0]:at[1]], rest: line[at[1]:]}
		if len(t.text) > 1 && t.text[0] == '@' && !isNumber(t.text[1:]) { // 21@n1
			t.text = t.text[1:]
		}
		if m := joined.FindStringSubmatch(t.text); m != nil {
			all, t.text = append(all, token{text: m[1], key: keyword(m[1])}), m[2]
		}
		if t.key = keyword(t.text); t.text == "→" || t.text == "⇒" || len(t.text) > 1 && strings.HasSuffix(t.text, ">") {
			t.key = "->"
		}
		all = append(all, t)
	}
	return all
}

var withoutGaps = strings.NewReplacer("_", "", " ", "")

// keyword gives "client" for Client, clientID and client_id.
func keyword(text string) string {
	key := withoutGaps.Replace(strings.ToLower(text))
	if len(key) > len("id")+2 {
		return strings.TrimSuffix(key, "id")
	}
	return key
}

func wordSet(words string) map[string]bool {
	set := map[string]bool{}
	for w := range strings.FieldsSeq(words) {
		set[w] = true
	}
	return set
}

func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

// group returns the first group that matched.
func group(m []string) string { return cmp.Or(m[1:]...) }

func submatches(text string, at []int) []string {
	m := make([]string, len(at)/2)
	for i := range m {
		if at[2*i] >= 0 {
			m[i] = text[at[2*i]:at[2*i+1]]
		}
	}
	return m
}

// points returns n if a condition holds, for sums that rank guesses.
func points(given bool, n int) int {
	if given {
		return n
	}
	return 0
}
