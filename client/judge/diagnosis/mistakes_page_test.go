package diagnosis

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

var update = flag.Bool("update", false, "rewrite the names of mistakes in the docs")

// TestPageOfMistakes checks that the page on formats ends with each name of mistakes.go. With -update
// it writes that list.
func TestPageOfMistakes(t *testing.T) {
	const path = "../../../docs/reference/run-formats.md"
	catalogue, err := parser.ParseFile(token.NewFileSet(), "mistakes.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}

	page := testenv.ReadFile(t, path)
	const endOfLead = "that each mistake breaks.\n\n"
	lead, _, _ := strings.Cut(page, endOfLead)
	want := lead + endOfLead + "`" + strings.Join(namesIn(catalogue), "`, `") + "`\n"

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page != want {
		t.Errorf("%s is out of date, run go test ./client/judge/diagnosis -run TestPageOfMistakes -update", path)
	}
}

// namesIn returns the names of a file's mistakes, sorted and each once.
func namesIn(file *ast.File) (names []string) {
	for node := range ast.Preorder(file) {
		if field, ok := node.(*ast.KeyValueExpr); ok && field.Key.(*ast.Ident).Name == "name" {
			names = append(names, textOf(field.Value))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// textOf returns the value of a string literal, or of one of the names that two mistakes share.
func textOf(value ast.Expr) string {
	if literal, ok := value.(*ast.BasicLit); ok {
		return strings.Trim(literal.Value, `"`)
	}
	return map[string]string{"NotReset": NotReset, "replicasDiffer.name": replicasDiffer.name}[types.ExprString(value)]
}
