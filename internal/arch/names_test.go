package arch

import (
	"io/fs"
	"os"
	"slices"
	"testing"
)

func TestPackageCommentsNameWhatExists(t *testing.T) {
	var names []string
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // another test has just deleted it
		}
		if entry.IsDir() && slices.Contains([]string{".git", "bin", "results", "node_modules"}, entry.Name()) {
			return fs.SkipDir
		}
		names = append(names, name)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range module(t) {
		names = append(names, p.ImportPath)
	}

	known := tailsOf(names)
	sources(t, func(*pkg) bool { return true }, func(_ *pkg, name string, src []byte) {
		report(t, checkNamesInPackageComment(name, src, known))
	})
}

func TestCheckNamesFindsWhatItShould(t *testing.T) {
	known := tailsOf([]string{"client/grade/score/hold.go"})
	for comment, want := range map[string]string{
		"See hold.go in grade/score.":            "",
		"The package is pure, as package score.": "",
		"Begin with gone.go.":                    "gone.go",
		"It lies below client/internal/grading.": "client/internal/grading",
		"Package rest decides that.":             "names rest",
	} {
		expect(t, checkNamesInPackageComment("doc.go", []byte("// Package p does it. "+comment+"\npackage p"), known), want)
	}
}
