package transcript

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file finds what a program has said about the transfers of a set, for reports to quote. It needs no pattern. A
// line is about a transfer if it has its sender, receiver and amount in this order, or the id that such a line had:
//
//	sent #7: 21 pays 22 the sum of 3.00    about (21, 22, 3)
//	#7 committed                           about it too, and the line that is kept

var (
	zeroFraction = regexp.MustCompile(`(\d)\.0+\b`)
	// requestID finds the number by which later lines refer to a request: "#7", "txn 7", "timestamp=7".
	requestID = regexp.MustCompile(`(?i)(?:#|τ=|\b(?:id|ts|timestamp|txn?|request|transaction)[ :=]+)(\d+)`)
	// outcomeWord finds lines that say what became of a transfer.
	outcomeWord = regexp.MustCompile(`(?i)abort|commit|reject|refus|fail|success|succeed|insuffic|enough|invalid|error|time[d ]*out|skip|result`)
)

// maxSaid is the number of characters that are kept of a line: two rows of a terminal.
const maxSaid = 160

// said returns the lines about the transfers that a set has once.
func said(parts []Part, set *testset.Set, n *names) []record.Said {
	once, _ := saidOfAll(parts, set, n)
	return once
}

// saidOfAll returns a line for each transfer that the client has mentioned: the last that tells an outcome, or else the
// last. Equal transfers cannot be told apart, so the first of them stands for all, in ofEqual.
func saidOfAll(parts []Part, set *testset.Set, n *names) (once, ofEqual []record.Said) {
	transfers := indexTransfers(set, n)
	found := map[int]record.Said{} // by the position of the transfer
	for _, p := range parts {
		if p.Asked || p.File != "" {
			continue // tables and the logs of nodes may list transfers too
		}

		ids := requestIDs{}
		for _, r := range rowsOf(&p) {
			text := strings.ToValidUTF8(strings.Join(strings.Fields(r.text), " "), "?")
			for _, i := range ids.follow(text, transfers.namedIn(text)) {
				if outcomeWord.MatchString(text) || !outcomeWord.MatchString(found[i].Text) {
					found[i] = record.Said{Command: i, Line: r.line, Text: textfmt.Cut(text, maxSaid)}
				}
			}
		}
	}

	for _, i := range slices.Sorted(maps.Keys(found)) {
		if transfers.repeated[i] {
			ofEqual = append(ofEqual, found[i])
		} else {
			once = append(once, found[i])
		}
	}
	return once, ofEqual
}

// transferIndex finds the transfers of a set by their words: sender, receiver and amount.
type transferIndex struct {
	names    *names
	first    map[[3]string]int // the position of the first transfer with these words
	repeated map[int]bool      // the set has that transfer again
}

func indexTransfers(set *testset.Set, n *names) transferIndex {
	index := transferIndex{names: n, first: map[[3]string]int{}, repeated: map[int]bool{}}
	for i, c := range set.Commands {
		if c.Kind != testset.Transfer {
			continue
		}
		words := [3]string{n.nameOf(c.From), n.nameOf(c.To), strconv.FormatInt(c.Amount, 10)}
		if first, twice := index.first[words]; twice {
			index.repeated[first] = true
		} else {
			index.first[words] = i
		}
	}
	return index
}

// namedIn returns the positions of the transfers that a line names. Other words may stand between theirs.
func (x transferIndex) namedIn(line string) (positions []int) {
	line = zeroFraction.ReplaceAllString(withoutTimes(line), "$1")
	words := slices.DeleteFunc(strings.FieldsFunc(line, separatesWords), func(w string) bool {
		return !x.names.isItemName(w) && !isNumber(w)
	})
	for i, w := range words { // a program with its own names may also quote the test set
		if item, known := x.names.item(w); known && !isNumber(w) {
			words[i] = x.names.nameOf(item)
		}
	}
	for ; len(words) >= 3; words = words[1:] {
		if i, known := x.first[[3]string(words)]; known {
			positions = append(positions, i)
		}
	}
	return positions
}

// requestIDs has the positions of transfers by the ids that a program has given them.
type requestIDs map[string]int

// ambiguousID marks an id that two transfers have got. Each client may count its own requests.
const ambiguousID = -1

// follow takes a line and the transfers that it names. It adds the one whose outcome the line tells by an id.
func (ids requestIDs) follow(line string, named []int) []int {
	match := requestID.FindStringSubmatch(line)
	if match == nil {
		return named
	}

	id := match[1]
	earlier, known := ids[id]
	switch {
	case len(named) == 1 && known && earlier != named[0]:
		ids[id] = ambiguousID
	case len(named) == 1:
		ids[id] = named[0]
	case known && earlier != ambiguousID && outcomeWord.MatchString(line):
		return append(named, earlier)
	}
	return named
}

// Answer returns the first line of text that a program printed after the command for the next set, or "" if it
// showed its prompt again at once.
func (c *Console) Answer(parts []Part) string {
	for _, p := range parts {
		if p.Asked || p.File != "" {
			continue
		}
		for line := range strings.Lines(withoutEcho(Plain(p.Text), c.Next)) {
			line = strings.TrimSpace(visible(line))
			hasWords := strings.TrimFunc(line, separatesWords) != "" // a rule of dashes says nothing
			isPrompt := c.Prompt != nil && c.Prompt.MatchString(line+" ")
			if hasWords && !isPrompt {
				return strings.ToValidUTF8(line, "?")
			}
		}
	}
	return ""
}

func separatesWords(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsNumber(r) }
