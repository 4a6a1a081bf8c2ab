package sitting

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// maxOffered is the number of command lines that are offered, and maxCommand their length.
const (
	maxOffered = 14
	maxCommand = 200
)

var (
	codeSpan = regexp.MustCompile("`([^`]+)`")
	// decoration is a shell's prompt or a bullet before a command, or a comment or an & after it.
	decoration = regexp.MustCompile(`^(?:[$>%]|\d+\.|[-*]) +|\s+#\s.*$|\s*&$`)
	hasNumber  = regexp.MustCompile(`\d+`)
)

// commandLines returns the command lines of a README. Those that differ only in numbers are one.
func commandLines(readme string) (all []string) {
	var shapes []string
	for _, line := range codeOf(strings.ReplaceAll(readme, "\\\n", " ")) {
		line = strings.Join(strings.Fields(decoration.ReplaceAllString(line, "")), " ")
		shape := hasNumber.ReplaceAllString(line, "#")
		if isCommand(line) && len(all) < maxOffered && !slices.Contains(shapes, shape) {
			all, shapes = append(all, line), append(shapes, shape)
		}
	}
	return all
}

// codeOf returns the spans of code of a text, and its lines without any: plain READMEs do not mark their commands.
func codeOf(text string) (all []string) {
	for line := range strings.Lines(text) {
		spans := codeSpan.FindAllStringSubmatch(line, -1)
		for _, span := range spans {
			all = append(all, span[1])
		}
		if spans == nil {
			all = append(all, strings.TrimSpace(line))
		}
	}
	return all
}

// isCommand reports whether a line starts a program of the project or of this machine.
func isCommand(line string) bool {
	program, arguments, _ := strings.Cut(line, " ")
	if program == "cd" {
		_, after, chained := strings.Cut(arguments, "&& ")
		return chained && isCommand(after)
	}
	isSentence := strings.HasSuffix(line, ":") || strings.HasSuffix(line, ".") && !strings.HasSuffix(line, " .") && !strings.HasSuffix(line, "...")
	if len(line) > maxCommand || isSentence {
		return false
	}
	if strings.HasPrefix(program, "./") {
		return true
	}
	_, err := exec.LookPath(program)
	return err == nil && !strings.Contains(program, "/") && (arguments != "" || program == "make")
}
