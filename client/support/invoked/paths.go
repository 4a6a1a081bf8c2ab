package invoked

import (
	"os"
	"path/filepath"

	"paxbank/internal/lazy/regexp"
)

// FromHere returns arguments that still work in the working directory, but do not name it: a path inside of it begins
// with "./". An argument may be a whole command line. Other paths stay, since the command needs them.
func FromHere(args []string) (shortened []string) {
	const separator = string(filepath.Separator)
	dir, err := os.Getwd()
	if err != nil {
		return args
	}

	inside := regexp.MustCompile(`(^|[ ="'])` + regexp.QuoteMeta(dir+separator))
	for _, arg := range args {
		shortened = append(shortened, inside.ReplaceAllString(arg, "${1}."+separator))
	}
	return shortened
}
