package transcript

import (
	"regexp"
	"strings"
)

var (
	// listEntry shows that a line is a list of pairs, and not one pair of an indented object.
	listEntry = regexp.MustCompile(`[:=>] ?-?\p{Sc}?[\d.]+, ?\S`)
	// endsWithSign is a line that was broken between a name and its value.
	endsWithSign = regexp.MustCompile(`[:=>]$`)
)

// unwrapped joins the lines into which a list was broken. A line is continued if it leaves a bracket or a pair open.
func unwrapped(rows []row) []row {
	var all []row
	for i := 0; i < len(rows); i++ {
		first, last := rows[i], rows[i].text
		var joined strings.Builder
		for open := brackets(last); i+1 < len(rows) && isBroken(last, open); open += brackets(last) {
			joined.WriteString(last)
			i++
			next := rows[i].text
			if brokenInWord := endsInWord(last) && next != "" && endsInWord(next[:1]); !brokenInWord {
				joined.WriteByte(' ')
			}
			last = strings.TrimSpace(next)
		}
		if joined.Len() > 0 {
			first.text = joined.String() + last
		}
		all = append(all, first)
	}
	return all
}

func brackets(line string) int {
	return strings.Count(line, "{") + strings.Count(line, "[") - strings.Count(line, "}") - strings.Count(line, "]")
}

func isBroken(line string, openBrackets int) bool {
	end := line[max(0, len(line)-1):]
	return (openBrackets > 0 || endsWithSign.MatchString(end)) && !strings.HasSuffix(line, "...") && listEntry.MatchString(line)
}

func endsInWord(text string) bool { return word.MatchString(text[len(text)-1:]) }
