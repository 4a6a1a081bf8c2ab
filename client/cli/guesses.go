package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/alecthomas/kong"

	"paxbank/client/support/invoked"
)

// Users bring words from other tools. The closest spelling among ours is of no help to them: --golden is not --order.
var (
	unknownName   = regexp.MustCompile(`^(?:unknown flag|unexpected argument) (\S+?),?(?: |$)`)
	guessedSave   = regexp.MustCompile(`^-*(?:update|save|record|accept|approve|snapshot|golden|bless|baseline)|^(?:-u|-o|--output|--write)$`)
	guessedDiff   = regexp.MustCompile(`^-*(?:compare|cmp|against)`)
	guessedRun    = regexp.MustCompile(`^(?:tests?|start|exec|execute)$`)
	guessedVerify = regexp.MustCompile(`^(?:validate|lint|verify)$`)
)

// ourWords has, for a command or flag of other tools, those of ours that may be meant. The likeliest comes first.
var ourWords = map[string][]string{
	"version": {"--version"}, "benchmark": {"bench"}, "-V": {"--version"}, "-v": {"--verbose", "--version"},
	"-x": {"--fail-fast"}, "-k": {"--sets"}, "-q": {"--quiet"}, "-w": {"--watch"}, "--vus": {"--clients"},
}

// ourWordFor returns the command or flag that does for a command what a word does elsewhere, or "".
func ourWordFor(word string, command *kong.Node) string {
	flags := slices.Concat(command.AllFlags(false)...)
	for _, ours := range ourWords[word] {
		isFlag := slices.ContainsFunc(flags, func(f *kong.Flag) bool { return "--"+f.Name == ours })
		if isFlag || commandNamed(command, ours) != nil {
			return ours
		}
	}
	return ""
}

// hintForShortFlag matches kong's hint for a flag of up to three letters.
var hintForShortFlag = regexp.MustCompile(`^(unknown flag (--?\w{1,3})), did you mean (.*)$`)

// withoutChanceHint removes the hint from an error if it is only close in spelling because the flag is short. A hint that
// completes a long flag stays.
func withoutChanceHint(problem string) string {
	m := hintForShortFlag.FindStringSubmatch(problem)
	if m == nil || strings.HasPrefix(m[2], "--") && strings.Contains(m[3], `"`+m[2]) {
		return problem
	}
	return m[1]
}

// adviceFor returns the right form for an error of the command line that is a well-known wrong guess, or "". first is
// the first argument.
func adviceFor(problem string, model *kong.Node, first string) string {
	m := unknownName.FindStringSubmatch(problem)
	if m == nil {
		return ""
	}

	command := commandNamed(model, first)
	word, isCommand := m[1], command == nil
	isFlag := strings.HasPrefix(word, "-")
	missing := fmt.Sprintf("%s has no flag %s.", first, word)
	if isCommand && isFlag {
		missing = fmt.Sprintf("there is no flag %s.", word)
	} else if isCommand {
		missing = fmt.Sprintf("there is no command %q.", word)
	}
	if ours := ourWordFor(word, cmp.Or(command, model)); ours != "" && (isFlag || isCommand) {
		return fmt.Sprintf("%s Try %s.", missing, ours)
	}
	compares := isCommand || first == "run" || first == "check" || first == "expect"

	switch {
	case isCommand && guessedRun.MatchString(word):
		return fmt.Sprintf("%s To run a test set:\n    %s run TESTSET.csv", missing, invoked.Command())
	case isCommand && guessedVerify.MatchString(word):
		return fmt.Sprintf("%s To find the errors in a test set:\n    %s check TESTSET.csv", missing, invoked.Command())
	case compares && guessedSave.MatchString(word), compares && guessedDiff.MatchString(word):
		return missing + "\n" + waysToCompare()
	}
	return ""
}

// waysToCompare is the advice for a user who wants to keep the results of a good run.
func waysToCompare() string {
	return fmt.Sprintf(`  To save the right results as the expected file, which every run compares with:
    %[1]s expect TESTSET.csv --update
  To run a test set, and compare the results with those of an earlier run:
    %[1]s diff TESTSET.csv results/TESTSET/latest`, invoked.Command())
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
