package arch

import (
	"fmt"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// namedPath finds a Go file, or a path that begins in the root or in a folder of the client.
	namedPath = regexp.MustCompile(`(?:^|[\s(])((?:[a-z0-9_]+/)*[a-z0-9_]+\.go\b|` +
		`(?:client|server|internal|docs|examples|site|grade|judge|console|input|support)(?:/[a-z][\w-]*)+(?:\.[a-z]+)?)`)
	// namedPackage finds "package score", and the word before it.
	namedPackage = regexp.MustCompile(`(\w*)\s*\b[Pp]ackage ([a-z][a-z0-9/]*)\b`)
)

// beforePlainWord are the words after which "package" is followed by no name, as in "the package is pure".
var beforePlainWord = []string{"the", "this", "a", "each", "every", "no", "other", "one", "python"}

// tails has every end of the paths of some files and of their folders: "score" and "grade/score" for client/grade/score.
type tails map[string]bool

func tailsOf(files []string) tails {
	all := tails{}
	for _, file := range files {
		for name := file; name != "."; name = path.Dir(name) {
			for tail, more := name, true; more; _, tail, more = strings.Cut(tail, "/") {
				all[tail] = true
			}
		}
	}
	return all
}

// checkNamesInPackageComment finds the files, folders and packages that a file's package comment names, and that are
// not known.
func checkNamesInPackageComment(name string, src []byte, known tails) (findings []string) {
	file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments|parser.PackageClauseOnly)
	if err != nil {
		return []string{err.Error()}
	}
	comment := strings.Join(strings.Fields(file.Doc.Text()), " ")

	var named []string
	for _, match := range namedPath.FindAllStringSubmatch(comment, -1) {
		named = append(named, match[1])
	}
	for _, match := range namedPackage.FindAllStringSubmatch(comment, -1) {
		isName := !slices.Contains(beforePlainWord, strings.ToLower(match[1]))
		if isName && match[2] != file.Name.Name {
			named = append(named, match[2])
		}
	}

	for _, word := range named {
		if !known[word] {
			findings = append(findings, fmt.Sprintf("%s: the package comment names %s, which does not exist", name, word))
		}
	}
	return findings
}
