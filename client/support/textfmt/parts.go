package textfmt

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// MaxNamed limits the items or transfers in a sentence.
const MaxNamed = 6

// maxEvidence is the most characters that Clip keeps. A cause quotes the message of a finding as its evidence.
const maxEvidence = 200

// Clip cuts a text that is longer than maxEvidence characters to that length, and then appends "…".
func Clip(text string) string {
	if r := []rune(text); len(r) > maxEvidence {
		text = string(r[:maxEvidence]) + "…"
	}
	return text
}

// FirstFew formats the first elements of a list, up to most, and joins them with commas. If there are more, it appends
// how many: "1, 2 and 3 more".
func FirstFew[T any](list []T, most int, format func(T) string) string {
	var parts []string
	for _, v := range list[:min(len(list), most)] {
		parts = append(parts, format(v))
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), len(list)-most)
	}
	return strings.Join(parts, ", ")
}

// Counted returns "1 lock" or "2 locks".
func Counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Touched returns the end of a sentence that lists the lines which change an item: "; touched by lines 3, 5", or "; no
// transfer of the set touches it".
func Touched(lines []int) string {
	switch len(lines) {
	case 0:
		return "; no transfer of the set touches it"
	case 1:
		return fmt.Sprintf("; touched by line %d", lines[0])
	}
	return "; touched by lines " + FirstFew(lines, MaxNamed, strconv.Itoa)
}

// InBrackets returns a message in parentheses after a space, or "" if the message is empty.
func InBrackets(message string) string { return If(message != "", " (%s)", message) }

// ReasonOr returns s, or "no reason given" if s is empty.
func ReasonOr(s string) string { return cmp.Or(s, "no reason given") }

// If formats a text as fmt.Sprintf does if a condition holds, and otherwise returns "".
func If(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}
