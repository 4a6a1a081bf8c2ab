package dialogue

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
)

// splitSteps splits a line at its semicolons. Commands that act on the bank stay together, since they run as they would
// in a test set: transfers at the same time.
func splitSteps(line string) (steps []string) {
	for part := range strings.SplitSeq(line, ";") {
		part = strings.TrimSpace(part)
		last := len(steps) - 1
		switch {
		case part == "":
		case last >= 0 && belongTogether(steps[last], part):
			steps[last] += "; " + part
		default:
			steps = append(steps, part)
		}
	}
	return steps
}

func belongTogether(step, next string) bool {
	isUnclosed := strings.Count(step, "(") > strings.Count(step, ")")
	return isUnclosed || actsOnBank(step) && actsOnBank(next)
}

// actsOnBank reports whether a step is a transfer, a read or a fault command.
func actsOnBank(step string) bool {
	name, _ := parseStep(step)
	return strings.HasPrefix(step, "(") || testset.IsFault(name)
}

// commandPattern splits "balance 1001" and "PrintBalance(1001)" into name and argument.
var commandPattern = regexp.MustCompile(`^(?i:print[ _])?([A-Za-z]+)\s*(.*)$`)

// parseStep splits a command into its name, in lower case and without Print, and its argument. The name is "" if the
// step does not begin with one.
func parseStep(step string) (name, arg string) {
	m := commandPattern.FindStringSubmatch(step)
	if m == nil {
		return "", ""
	}
	name = strings.ToLower(m[1])
	if rest := strings.TrimPrefix(name, "print"); rest != "" {
		name = rest
	}
	arg = strings.TrimSpace(m[2])
	// PrintBalance(4005) loses its parentheses; timeline (1001, 3001, 10) keeps them.
	if strings.HasPrefix(arg, "(") && strings.HasSuffix(arg, ")") {
		if inner := strings.TrimSpace(arg[1 : len(arg)-1]); !strings.Contains(inner, ",") || strings.HasPrefix(inner, "(") {
			arg = inner
		}
	}
	return name, arg
}

// leavePrompt are the commands that end the dialogue about a set.
var leavePrompt = []string{"next", "skip", "quit"}

// suggestions are the commands that a misspelt one may stand for, as help spells them.
var suggestions = append([]string{
	"PrintAll", "PrintBalance", "PrintDB", "PrintView", "PrintPerformance", "PrintLog", "PrintStatus", "PrintLocks",
	"PrintTimeline", "PrintReshard", "show", "help",
}, leavePrompt...)

// notACommand returns the error for a step with a name that is not known.
func notACommand(step, name string) error {
	if slices.Contains(leavePrompt, name) {
		return fmt.Errorf("%s must stand alone on its line", name)
	}
	for _, command := range suggestions {
		short, _ := parseStep(command)
		if len(name) > 1 && (isTypo(name, short) || isTypo(name, "print"+short)) {
			return fmt.Errorf("%q is not a command; did you mean %s?", step, command)
		}
	}
	return fmt.Errorf("%q is not a command; help lists them", step)
}

// isTypo reports whether two words differ only in one letter, or in the order of two neighbouring letters.
func isTypo(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	areSwapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return len(a) <= 1 && len(b) <= 1 || areSwapped
}
