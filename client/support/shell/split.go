package shell

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"paxbank/client/support/textfmt"
	"paxbank/internal/child"
)

// Split splits a command line into words like a shell: at blanks, with single quotes,
// double quotes and backslashes. On Windows, where paths have backslashes, they stand for
// themselves except in front of a double quote. Variables and patterns are not expanded; use
// sh -c '…' for that.
func Split(line string) ([]string, error) { return split(line, runtime.GOOS == "windows") }

func split(line string, windows bool) ([]string, error) {
	var words []string
	var word strings.Builder
	inWord := false
	quote := rune(0)
	escaped := false
	for i, r := range line {
		switch {
		case escaped:
			if quote == '"' && r != '"' && r != '\\' && r != '$' && r != '`' {
				word.WriteByte('\\')
			}
			word.WriteRune(r)
			escaped = false
		case r == '\\' && quote != '\'' && (!windows || strings.HasPrefix(strings.TrimLeft(line[i:], `\`), `"`)):
			escaped, inWord = true, true
		case quote != 0:
			if r == quote {
				quote = 0
			} else {
				word.WriteRune(r)
			}
		case r == '\'' || r == '"':
			quote, inWord = r, true
		case r == ' ' || r == '\t' || r == '\n' || r == '\r':
			if inWord {
				words = append(words, word.String())
				word.Reset()
				inWord = false
			}
		default:
			word.WriteRune(r)
			inWord = true
		}
	}
	switch {
	case quote != 0:
		return nil, fmt.Errorf("a %c quote is not closed", quote)
	case escaped:
		return nil, errors.New("it ends in a backslash")
	}
	if inWord {
		words = append(words, word.String())
	}
	if len(words) == 0 {
		return nil, errors.New("it is empty")
	}
	return words, nil
}

// LookUp checks that the program of a command exists, before anything starts.
func LookUp(command []string) error {
	if len(command) == 0 {
		return errors.New("the node command is empty")
	}
	_, err := child.FindProgram("", command[0])
	if errors.Is(err, exec.ErrDot) {
		return fmt.Errorf("the program %s is in this directory, not in your PATH: start it as .%c%[1]s", command[0], filepath.Separator)
	}
	if err != nil {
		if bad, ok := errors.AsType[*exec.Error](err); ok {
			err = bad.Err
		}
		return fmt.Errorf("the program %s cannot be started: %w", command[0], textfmt.Reason(err))
	}
	return nil
}
