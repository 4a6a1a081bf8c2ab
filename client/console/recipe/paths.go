package recipe

import (
	"path"
	"strings"

	"paxbank/internal/lazy/regexp"
)

var (
	// namedFile is a path in quotes.
	namedFile         = regexp.MustCompile(`["']([\w ./()-]+\.[a-z]{2,10})["']`)
	configurationFile = regexp.MustCompile(`(?i)\.properties$|(?:conf|setting|server|node|cluster)[^/]*\.(?:json|ya?ml|toml)$`)
	// configuredFile is a path that is the value of a setting.
	configuredFile = regexp.MustCompile(`(?m)[=:] *"?([\w./-]+\.csv)"?,?$`)

	testSetName = regexp.MustCompile(`(?i)\.csv$|(?:transaction|input|test)[^/]*\.txt$`)
	likelyInput = regexp.MustCompile(`(?i)test|input|transaction|set|lab|case`)
	outputName  = regexp.MustCompile(`(?i)result|output|log|perf|bench|metric|balance|data|account`)
)

func (p *Project) configuration() string {
	var all strings.Builder
	for _, file := range p.matching(configurationFile) {
		all.WriteString(p.code(file) + "\n")
	}
	return all.String()
}

// workingDirs returns the folders in which a program may have to start. The first is the one from which it finds most
// of the files that its source names.
func (p *Project) workingDirs(root string, one *program) []string {
	if one.onlyIn != "" {
		return []string{one.onlyIn}
	}

	named, home := distinct(captures(namedFile, one.source)), path.Dir(one.file)
	found := func(dir string) int {
		return len(filter(named, func(name string) bool { return p.has(path.Join(dir, name)) }))
	}
	dirs := []string{root, home, "."}
	for _, file := range below(home, p.matching(configurationFile)) {
		dirs = append(dirs, path.Dir(file))
	}
	return distinct([]string{bestFirst(distinct(dirs), found)[0], root, home})
}

// fixedTestSet returns the path from which a program that starts in a folder seems to read its test set, or "".
func (p *Project) fixedTestSet(dir string, one *program) string {
	var paths []string
	for _, name := range append(captures(configuredFile, p.configuration()), captures(namedFile, one.source)...) {
		if !path.IsAbs(name) {
			name = path.Join(dir, name)
		}
		if base := path.Base(name); testSetName.MatchString(base) && !outputName.MatchString(base) {
			paths = append(paths, name)
		}
	}

	score := func(name string) int { return points(2, likelyInput.MatchString(name)) + points(1, p.has(name)) }
	paths = filter(paths, func(name string) bool { return score(name) > 0 && !strings.HasPrefix(name, "../") })
	return append(bestFirst(paths, score), "")[0]
}
