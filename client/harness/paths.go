package harness

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"paxbank/client/support/invoked"
)

// Shown returns a path as messages show it.
func Shown(dir string) string { return invoked.Path(dir) }

// Relative returns a path as results store it. An absolute path inside the working directory becomes relative. Of one
// outside, only the last element is left: "/opt/bank/node.jar" becomes "node.jar".
func Relative(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}

	if relative := Shown(path); filepath.IsLocal(relative) {
		return relative
	}
	return filepath.Base(path)
}

// Unplaced returns command-line arguments with all absolute paths shortened, so that results can be shared and
// compared. It looks at each word of an argument, because an argument such as --node-cmd may be a whole command line.
func Unplaced(args []string) []string {
	shortened := make([]string, len(args))
	for i, arg := range args {
		words := strings.Split(arg, " ")
		for j, word := range words {
			words[j] = shortenPathInWord(word)
		}
		shortened[i] = strings.Join(words, " ")
	}
	return shortened
}

// shortenPathInWord shortens an absolute path that is a whole word, or follows a quote or a flag: "--conf=/etc/c.yaml"
// becomes "--conf=c.yaml". It returns other words unchanged.
func shortenPathInWord(word string) string {
	flag, value, hasValue := strings.Cut(word, "=")
	if hasValue && !filepath.IsAbs(word) {
		return flag + "=" + shortenPathInWord(value)
	}

	path := strings.TrimLeft(word, `"'`)
	openingQuotes := strings.TrimSuffix(word, path)
	return openingQuotes + Relative(path)
}

// Program returns what a user types in the working directory to start this program, such as "paxbank" or "bin/paxbank".
func Program() string {
	path := os.Args[0]
	if !filepath.IsAbs(path) {
		return path
	}

	// PowerShell passes the whole path, even if the user typed only a name that is found in PATH.
	name := strings.TrimSuffix(filepath.Base(path), ".exe")
	found, err := exec.LookPath(name)
	if err == nil && strings.EqualFold(found, path) {
		return name
	}

	relative := Shown(path)
	if isBareName := filepath.Base(relative) == relative; isBareName {
		return "." + string(filepath.Separator) + relative
	}
	return relative
}
