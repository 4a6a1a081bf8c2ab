package transcript

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

var (
	// listEntry shows that a line is a list of pairs, and not one pair of an indented object.
	listEntry = regexp.MustCompile(`[:=>] ?-?\p{Sc}?[\d.]+, ?\S`)
	// endsWithSign is a line that was broken between a name and its value.
	endsWithSign = regexp.MustCompile(`[:=>]$`)
)

// unwrapped joins the rows into which a program has broken a list. These three become one:
//
//	n1: {21: 8, 22:
//	12, 23: 10, 2
//	4: 10}
func unwrapped(rows []row) (all []row) {
	for len(rows) > 0 {
		first, last := rows[0], rows[0].text
		rows = rows[1:]

		var above strings.Builder // the rows before last
		for open := brackets(last); len(rows) > 0 && isBroken(last, open); open += brackets(last) {
			next := rows[0].text
			rows = rows[1:]

			above.WriteString(last)
			if brokenInWord := endsInWord(last) && next != "" && endsInWord(next[:1]); !brokenInWord {
				above.WriteByte(' ')
			}
			last = strings.TrimSpace(next)
		}
		first.text = above.String() + last
		all = append(all, first)
	}
	return all
}

// brackets returns how many more brackets a line opens than it closes.
func brackets(line string) int {
	return strings.Count(line, "{") + strings.Count(line, "[") - strings.Count(line, "}") - strings.Count(line, "]")
}

// isBroken reports whether a line is a list that leaves a bracket or a pair open. One that ends with dots is cut short.
func isBroken(line string, openBrackets int) bool {
	end := line[max(0, len(line)-1):]
	return (openBrackets > 0 || endsWithSign.MatchString(end)) && !strings.HasSuffix(line, "...") && listEntry.MatchString(line)
}

func endsInWord(text string) bool { return word.MatchString(text[len(text)-1:]) }
