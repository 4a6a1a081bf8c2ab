package cli

import (
	"fmt"
	"os"
	"regexp"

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

// adviceFor returns the right form for an error of the command line that is a well-known wrong guess, or "". first is
// the first argument.
func adviceFor(problem string, model *kong.Node, first string) string {
	m := unknownName.FindStringSubmatch(problem)
	if m == nil {
		return ""
	}

	word, isCommand := m[1], commandNamed(model, first) == nil
	missing := fmt.Sprintf("%s has no flag %s.", first, word)
	if isCommand {
		missing = fmt.Sprintf("there is no command %q.", word)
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
