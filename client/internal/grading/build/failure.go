package build

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/internal/support/colours"
)

var (
	// boilerplate matches what build tools print around every failure.
	boilerplate = regexp.MustCompile(`^(make(\[\d+\])?: (\*\*\* \[|Leaving)|collect2:|\[(INFO|WARNING)\]|\[ERROR\]( *$| (COMPILATION|To see|Re-run|For more|\[Help|After correcting|  +mvn))` +
		`|FAILURE:|BUILD FAILED|> (Task|Run with|Get more)|\* (Try|What went|Where)|\d+ actionable|npm (error|ERR!) (A complete|Log files|You can rerun)|(?i:warning)|[\W_]*$)`)
	errorWords = regexp.MustCompile(`(?i)error|fail|fatal|cannot|could not|unable|not found|no such|exception|denied`)
	// varying matches times, counts and hashes, but no code such as E0425.
	varying  = regexp.MustCompile(`\b[\da-f]{7,}\b|\b\d+(\.\d+)?(m?s|m|h)?\b(\.\d+)*`)
	pathWord = regexp.MustCompile(`[\w./+-]*\w`)
	// projectName is how Maven names a project.
	projectName = regexp.MustCompile(`\b(on|for) project \S+`)
)

// plainOutput removes what only a terminal needs.
func plainOutput(output string) string { return colours.Shown(output) }

// KeyLines returns the first error of an output with its continuation, and the last line. It is never empty.
func KeyLines(output string) []string {
	if _, failure, isGradle := strings.Cut(output, "* What went wrong:\n"); isGradle && strings.TrimSpace(failure) != "" {
		output = failure // its greeting may speak of errors too
	}
	var lines []string
	for line := range strings.Lines(output) {
		if line = strings.TrimSpace(line); !boilerplate.MatchString(line) {
			lines = append(lines, line)
		}
	}
	if lines == nil { // it is all that there is to compare
		return strings.Split(strings.TrimSpace(output), "\n")[:1]
	}
	first := slices.IndexFunc(lines, errorWords.MatchString)
	if first < 0 {
		return lines[len(lines)-1:]
	}
	end := first + 1
	for end < len(lines) && (strings.HasPrefix(lines[end], ">") || strings.HasSuffix(lines[end-1], ":")) {
		end++
	}
	if end == len(lines) {
		return lines[first:]
	}
	return append(lines[first:end:end], lines[len(lines)-1])
}

// failureOf returns the failure of a build. own are the submission's name and the paths of its files.
func failureOf(output string, own []string) *score.Failure {
	names := map[string]bool{}
	for _, name := range own {
		names[path.Base(name)] = true
	}
	symptom := pathWord.ReplaceAllStringFunc(strings.Join(KeyLines(output), " … "), func(word string) string {
		// A folder may have a common word as its name.
		if word == own[0] || strings.ContainsAny(word, "./") && (names[path.Base(word)] || strings.Contains(word, disk.ScratchPrefix)) {
			return "…"
		}
		return word
	})
	symptom = varying.ReplaceAllStringFunc(projectName.ReplaceAllString(symptom, "$1 project …"), func(number string) string {
		if strings.Count(number, ".") > 1 { // a version
			return number
		}
		return "N"
	})
	hash := sha256.Sum256([]byte(symptom))
	return &score.Failure{Group: fmt.Sprintf("build-%x", hash[:4]), Symptom: wording.OneLine(withoutMiddle(symptom, maxSymptom))}
}

// The lengths in runes of a symptom, and of a line and the end of an output in a note.
const (
	maxSymptom = 170
	maxLine    = 240
	maxEnd     = 240
)

// withoutMiddle shortens a line. Tools begin with what has failed, and end with why.
func withoutMiddle(line string, length int) string {
	r := []rune(strings.TrimSpace(line))
	if len(r) <= length {
		return string(r)
	}
	return string(r[:length/3]) + "…" + string(r[len(r)-length*2/3:])
}

// endOf returns the end of an output, to be added to a note. Tables cut a note short, so the line that
// matters comes first, unless a short output has it anyway.
func endOf(output, line string) string {
	end := []rune(strings.Join(strings.Fields(output), " "))
	text := "; the end of its output: " + string(end)
	if len(end) == 0 {
		text = ""
	}
	if len(end) > maxEnd {
		text = "; the end of its output: …" + string(end[len(end)-maxEnd:])
	}
	// Programs print the place of a diagnostic in ways of their own.
	_, message, _ := strings.Cut(line, ": ")
	if line == "" || len(end) <= wording.Columns && strings.Contains(output, cmp.Or(message, line)) {
		return text
	}
	return "; " + withoutMiddle(line, maxLine) + text
}
