package transcript

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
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
)

// withoutTimes searches each word alone, which is much quicker. No time has a blank.
func withoutTimes(line string) string {
	if !times.MatchString(line) {
		return line
	}
	words := strings.Split(line, " ")
	for i, w := range words {
		words[i] = times.ReplaceAllString(w, "")
	}
	return strings.Join(words, " ")
}

// Gist returns a line without colours and times, so that a repeated message can be recognised.
func Gist(line string) string { return withoutTimes(visible(Plain(line))) }

// token is a lexeme of a line.
type token struct {
	text string
	key  string // as keyword gives it; "->" for any arrow
	rest string // of the line
}

// tokens splits a line into words, numbers and signs.
func tokens(line string) (all []token) {
	line = simplified(line)
	places := lexemesOf(line)
	all = slices.Grow(all, len(places))
	for _, at := range places {
		text := line[at[0]:at[1]]
		if name, marked := strings.CutPrefix(text, "@"); marked && !isNumber(name) { // 21@n1, unlike a port
			text = name
		}
		if m := joined.FindStringSubmatch(text); m != nil {
			all = append(all, token{text: m[1], key: keyword(m[1])})
			text = m[2]
		}

		key := keyword(text)
		if isArrow := text == "→" || text == "⇒" || len(text) > 1 && strings.HasSuffix(text, ">"); isArrow {
			key = "->"
		}
		all = append(all, token{text: text, key: key, rest: line[at[1]:]})
	}
	return all
}

// simplified removes times, spans and the 's of "A's balance". An address becomes @5001, and leading dots a colon.
func simplified(line string) string {
	line = span.ReplaceAllString(withoutTimes(line), "")
	line = address.ReplaceAllStringFunc(line, func(found string) string {
		port := address.FindStringSubmatch(found)[1]
		// Without a host, the match begins with up to two characters that are not the address's, as in "at :5001".
		if before := strings.TrimSuffix(found, ":"+port); len(before) <= 2 {
			return before + " @" + port
		}
		return " @" + port
	})

	// The tests spare most lines a slow search.
	if strings.ContainsAny(line, "'’") {
		line = possessive.ReplaceAllString(line, " ")
	}
	if strings.Contains(line, "...") {
		line = dots.ReplaceAllString(line, " : ")
	}
	return line
}

var withoutGaps = strings.NewReplacer("_", "", " ", "")

// keyword gives "client" for Client, clientID and client_id.
func keyword(text string) string {
	key := withoutGaps.Replace(strings.ToLower(text))
	if len(key) > len("id")+2 { // unlike "id" and "paid"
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
