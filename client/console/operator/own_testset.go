package operator

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/handout"
)

// Many programs read their sets from a fixed file of the project, such as src/main/resources/input.csv. This file finds
// such files, and compares them with the test set that replaces them.

// maxTestSetDepth is enough for src/main/resources in a folder of the project.
const maxTestSetDepth = 5

// CopiesOfTestSet returns the files near the top of the project that have the name or the words of the test set.
func CopiesOfTestSet(o Options) (paths []string) {
	project := os.DirFS(o.project())
	for depth := range maxTestSetDepth {
		found, _ := fs.Glob(project, strings.Repeat("*/", depth)+"*"+filepath.Ext(o.Name))
		for _, path := range found {
			if o.isCopyOfTestSet(project, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

func (o *Options) isCopyOfTestSet(project fs.FS, path string) bool {
	info, err := fs.Stat(project, path)
	if err != nil || !info.Mode().IsRegular() || strings.HasPrefix(path, "results/") {
		return false
	}
	if info.Name() == o.Name { // a recording may use only some of its sets
		return true
	}
	if info.Size() > 2*int64(len(o.TestSet)) { // other signs and blanks cannot explain that
		return false
	}
	data, _ := fs.ReadFile(project, path)
	return slices.EqualFunc(wordsOf(data), wordsOf(o.TestSet), bytes.Equal)
}

var anyWord = regexp.MustCompile(`\w+`)

// wordsOf leaves out the signs and blanks, in which a mended test set differs from its file.
func wordsOf(text []byte) [][]byte { return anyWord.FindAll(text, -1) }

// maxOwnTestFile is the size in bytes up to which a project's own test file is read.
const maxOwnTestFile = 4 << 20

// ownTestFile returns the file of the project that the test set replaces, or nil.
func (o *Options) ownTestFile() []byte {
	root, err := os.OpenRoot(o.project())
	if err != nil {
		return nil
	}
	defer root.Close()
	info, err := root.Stat(o.Console.TestSet)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxOwnTestFile {
		return nil
	}
	own, _ := root.ReadFile(o.Console.TestSet) // without a text it has no form
	return own
}

// OtherForm says how the project's own test file differs in form from the test set that replaces it, or returns "".
func OtherForm(o Options) string {
	own := o.ownTestFile()
	differences := handout.Differences(own, handout.WithHeaderOf(own, o.givenTestSet()))
	if len(own) == 0 || differences == nil {
		return ""
	}
	return fmt.Sprintf("the test set replaces the project's file %q, which has another form: %s", o.Console.TestSet, strings.Join(differences, ", "))
}

// givenTestSet returns the test set in the form that the description asks for.
func (o *Options) givenTestSet() []byte {
	if o.Console.SetInEveryRow {
		return handout.WithSetInEveryRow(o.TestSet)
	}
	return o.TestSet
}
