package harness

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"paxbank/client/internal/support/brief"
	"paxbank/client/internal/support/latest"
)

// Stem returns the name of a file without its extension, for use as the name of a
// directory. It returns "unnamed" if only dots are left: "...csv" would otherwise be the
// parent directory.
func Stem(path string) string {
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	if strings.Trim(name, ".") == "" || !filepath.IsLocal(name) {
		return "unnamed"
	}
	return name
}

// RunDir creates the directory RESULTS/NAME/TIME for a new run, and points
// RESULTS/NAME/latest to it. NAME is the name of the test set without its extension.
func RunDir(results, testset string, now time.Time) (string, error) {
	parent := filepath.Join(results, Stem(testset))
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", noResults(results, err)
	}
	stamp := now.UTC().Format("20060102T150405Z")
	for try := 1; ; try++ {
		base := stamp
		if try > 1 {
			base = fmt.Sprintf("%s-%d", stamp, try)
		}
		dir := filepath.Join(parent, base)
		err := os.Mkdir(dir, 0o755)
		if errors.Is(err, fs.ErrExist) && try < 1000 {
			continue
		}
		if err != nil {
			return "", noResults(results, err)
		}
		latest.Point(parent, base)
		return dir, nil
	}
}

func noResults(results string, err error) error {
	return fmt.Errorf("the results directory %s cannot be written: %w (choose another one with --results)", results, brief.Reason(err))
}

// Unplaced returns the arguments without absolute paths, so that results can be shared
// and compared. An argument may itself be a command line (--node-cmd), so each word of
// it is converted.
func Unplaced(args []string) []string {
	clean := make([]string, len(args))
	for i, a := range args {
		words := strings.Split(a, " ")
		for j, w := range words {
			words[j] = unplacedWord(w)
		}
		clean[i] = strings.Join(words, " ")
	}
	return clean
}

// unplacedWord converts a word that is a path, also behind a quote or behind a flag and
// =.
func unplacedWord(w string) string {
	if flag, value, found := strings.Cut(w, "="); found && !filepath.IsAbs(w) {
		return flag + "=" + unplacedWord(value)
	}
	bare := strings.TrimLeft(w, `"'`)
	return w[:len(w)-len(bare)] + Relative(bare)
}

// Relative returns path relative to the working directory, or its last element if it is
// outside of it.
func Relative(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}
	if rel := Shown(path); filepath.IsLocal(rel) {
		return rel
	}
	return filepath.Base(path)
}
