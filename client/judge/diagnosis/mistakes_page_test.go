package diagnosis

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

var update = flag.Bool("update", false, "rewrite the names of mistakes in the docs, and the explanations of the scenarios")

const mistakesHeading = "\n## Names of mistakes\n\n"

// TestPageOfMistakes checks that the page on formats ends with each name of mistakes.go and its meaning. With -update
// it writes that list.
func TestPageOfMistakes(t *testing.T) {
	const path = "../../../docs/reference/run-formats.md"
	catalogue, err := parser.ParseFile(token.NewFileSet(), "mistakes.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}

	page := testenv.ReadFile(t, path)
	formats, _, _ := strings.Cut(page, mistakesHeading)
	want := formats + mistakesHeading
	titles := titlesIn(catalogue)
	for _, name := range slices.Sorted(maps.Keys(titles)) {
		want += "- `" + name + "`: " + strings.Join(titles[name], "; or ") + "\n"
	}

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page != want {
		t.Errorf("%s is out of date, run go test ./client/judge/diagnosis -run TestPageOfMistakes -update", path)
	}
}

// titlesIn returns the titles of a file's mistakes by their names. In each mistake, the title follows the name.
func titlesIn(file *ast.File) map[string][]string {
	titles := map[string][]string{}
	name := ""
	for node := range ast.Preorder(file) {
		field, ok := node.(*ast.KeyValueExpr)
		if !ok {
			continue
		}
		switch field.Key.(*ast.Ident).Name {
		case "name":
			name = textOf(field.Value)
		case "title":
			titles[name] = append(titles[name], textOf(field.Value))
		}
	}
	return titles
}

// textOf returns the value of a string literal, or of one of the names that two mistakes share.
func textOf(value ast.Expr) string {
	if literal, ok := value.(*ast.BasicLit); ok {
		return strings.Trim(literal.Value, `"`)
	}
	return map[string]string{"NotReset": NotReset, "replicasDiffer.name": replicasDiffer.name}[types.ExprString(value)]
}
