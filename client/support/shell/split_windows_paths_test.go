package shell

import (
	"strings"
	"testing"
)

func TestSplitOnWindows(t *testing.T) {
	for line, want := range map[string]string{
		`C:\bank\node.exe --id {id}`:            `C:\bank\node.exe|--id|{id}`,
		`"C:\my bank\node.exe" a\ b`:            `C:\my bank\node.exe|a\|b`,
		`"C:\my bank\\" \\server\x 'c:\a b' ""`: `C:\my bank\|\\server\x|c:\a b|`,
		`sh -c "echo \"a b\""`:                  `sh|-c|echo "a b"`,
		`ends in\`:                              `ends|in\`,
	} {
		if words, err := split(line, true); err != nil || strings.Join(words, "|") != want {
			t.Errorf("%s became %q, %v", line, words, err)
		}
	}
}
