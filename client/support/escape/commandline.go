package escape

import (
	"runtime"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Words that no shell interprets. PowerShell does interpret {id}, and every path on Windows has
// backslashes.
var (
	plainWord    = regexp.MustCompile(`^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*$`)
	plainWindows = regexp.MustCompile(`^[A-Za-z0-9_%+:./\\-][A-Za-z0-9_@%+=:,./\\-]*$`)
)

// CommandLine joins words to a line that the shell of this system splits into the same words.
func CommandLine(words []string) string { return commandLine(words, runtime.GOOS == "windows") }

func commandLine(words []string, windows bool) string {
	plain, quote := plainWord, quotePOSIX
	if windows {
		plain, quote = plainWindows, quoteWindows
	}
	quoted := make([]string, len(words))
	for i, w := range words {
		if !plain.MatchString(w) {
			w = quote(w)
		}
		quoted[i] = w
	}
	return strings.Join(quoted, " ")
}

func quotePOSIX(w string) string { return "'" + strings.ReplaceAll(w, "'", `'\''`) + "'" }

// beforeQuote matches the backslashes in front of a double quote and at the end. Only there
// programs on Windows take a backslash for more than itself.
var beforeQuote = regexp.MustCompile(`(\\*)("|$)`)

// quoteWindows uses double quotes, which are the only ones that cmd.exe and PowerShell have in
// common.
func quoteWindows(w string) string {
	return `"` + beforeQuote.ReplaceAllStringFunc(w, func(s string) string {
		slashes, found := strings.CutSuffix(s, `"`)
		if found {
			return slashes + slashes + `\"`
		}
		return slashes + slashes
	}) + `"`
}
