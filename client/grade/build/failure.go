package build

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

var (
	// varying matches times, counts and hashes, but no code such as E0425.
	varying  = regexp.MustCompile(`\b[\da-f]{7,}\b|\b\d+(\.\d+)?(m?s|m|h)?\b(\.\d+)*`)
	pathWord = regexp.MustCompile(`[\w./+-]*\w`)
	// projectName is how Maven names a project.
	projectName = regexp.MustCompile(`\b(on|for) project \S+`)
)

// plainOutput removes what only a terminal needs.
func plainOutput(output string) string { return escape.Shown(output) }

// failureOf returns the failure of a build. own are the submission's name and the paths of its files.
func failureOf(output string, own []string) *score.Failure {
	names := map[string]bool{}
	for _, name := range own {
		names[path.Base(name)] = true
	}
	symptom := pathWord.ReplaceAllStringFunc(strings.Join(crashlog.KeyLines(output), " … "), func(word string) string {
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
	return &score.Failure{Group: fmt.Sprintf("build-%x", hash[:4]), Symptom: textfmt.OneLine(withoutMiddle(symptom, maxSymptom))}
}

// The lengths in runes of a symptom, and of a line in a note.
const (
	maxSymptom = 170
	maxLine    = 240
)

// withoutMiddle shortens a line. Tools begin with what has failed, and end with why.
func withoutMiddle(line string, length int) string {
	r := []rune(strings.TrimSpace(line))
	if len(r) <= length {
		return string(r)
	}
	return string(r[:length/3]) + "…" + string(r[len(r)-length*2/3:])
}

// quoted returns the end of a note: what paxbank has concluded, if anything, and lines of the output. A conclusion that
// only repeats the message of a line is left out.
func quoted(conclusion string, lines []string) (text string) {
	// Programs print the place of a diagnostic in ways of their own.
	_, message, _ := strings.Cut(strings.TrimSpace(conclusion), ": ")
	isRepeated := strings.Contains(strings.Join(lines, "\n"), cmp.Or(message, strings.TrimSpace(conclusion)))
	if !isRepeated {
		text = "; " + withoutMiddle(conclusion, maxLine)
	}

	for _, line := range lines {
		text += "; " + withoutMiddle(line, maxLine)
	}
	return text
}
