package transcript

import (
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// mentionsSet matches a question about a set in any wording, such as "Name the set of transactions to run :".
var mentionsSet = regexp.MustCompile(`(?i)\b(?:set|test|test ?case|batch|round|scenario)\b.*[:?]\s*$`)

// markSetNumbers marks the steps that answer a question for the number of a set. Either the question's words say so,
// or the answers do: every time that the question came, the number of the next set was typed.
func markSetNumbers(steps []step) {
	answers := map[string][]string{}
	for _, s := range steps {
		asked := lastLine(s.before)
		answers[asked] = append(answers[asked], s.typed[0])
	}

	for i := range steps {
		s := &steps[i]
		asked := lastLine(s.before)

		aboutSet := mentionsSet.MatchString(asked)
		aboutArgument := argumentWords.MatchString(asked) // such as an item, a node or a file
		isMenu := menuWords.MatchString(asked) || menuLine.MatchString(asked)
		namesOneSet := setPattern.MatchString(asked) // as in "Run set 2? "
		if isMenu || namesOneSet || aboutArgument && !aboutSet || !allNumbers(answers[asked]) {
			continue
		}

		// A question with words of both kinds, or of neither, is decided by its answers alone.
		byWords := aboutSet && !aboutArgument
		byAnswers := countsUp(answers[asked]) && followsOneCommand(steps, asked)
		if byWords || byAnswers {
			s.setLines = []int{0} // the position of its only typed line
		}
	}
}

// allNumbers reports whether numbers were typed, and nothing else. An empty line does not count against that, since
// the last question of a recording has no answer.
func allNumbers(typed []string) bool {
	text := strings.Join(typed, "")
	return text != "" && isNumber(text)
}

// countsUp reports whether 1, 2 and so on were typed.
func countsUp(typed []string) bool {
	for i, line := range typed {
		if line != strconv.Itoa(i+1) {
			return false
		}
	}
	return len(typed) > 1
}

// followsOneCommand reports whether a question always came after the same typed line. The main menu does not.
func followsOneCommand(steps []step, asked string) bool {
	before := map[string]bool{}
	previous := "the start"
	for _, s := range steps {
		if lastLine(s.before) == asked {
			before[previous] = true
		}
		previous = s.typed[0]
	}
	return len(before) == 1
}
