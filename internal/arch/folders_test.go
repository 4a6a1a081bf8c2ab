package arch

import (
	"path"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestFoldersImportOnlyEarlierOnes(t *testing.T) {
	report(t, checkFolders(module(t)))
}

func TestArchitectureHasTheFoldersInOrder(t *testing.T) {
	rest := testenv.ReadFile(t, root, "ARCHITECTURE.md")
	for _, folder := range folders {
		var found bool
		if _, rest, found = strings.Cut(rest, "\n| `"+folder+"` |"); !found {
			t.Fatalf("ARCHITECTURE.md lacks the row of %s, or has it too early", folder)
		}
	}
}

func TestEveryFolderSaysWhatItDoes(t *testing.T) {
	for _, folder := range folders {
		if doc := testenv.ReadFile(t, root, "client", folder, "doc.go"); !strings.Contains(doc, "// Package "+folder+" ") {
			t.Errorf("client/%s/doc.go does not describe the folder", folder)
		}
	}
}

func TestCheckFoldersFindsWhatItShould(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"grade", "harness", ""},
		{"console/describe", "console/operator", ""},
		{"console/operator", "grade/intake", "grade comes after console"},
		{"input/testset", "report", "report comes after input"},
		{"stray", "input/testset", "none of the client's folders"},
	} {
		p := &pkg{ImportPath: path.Join(Module, "client", c.from), Imports: []string{"fmt", path.Join(Module, "client", c.to)}}
		expect(t, checkFolders([]*pkg{p}), c.want)
	}
}
