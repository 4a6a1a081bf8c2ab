package diagnosis

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite docs/reference/mistakes.md and the explanations of the scenarios")

const mistakesIntro = "# Names of mistakes\n\n" +
	"The `name` of a [cause](judging.md#causes) in `summary.json` is one of these, or `other`. " +
	"Its `title` says the same in a sentence. This page is generated from the source.\n"

// TestPageOfMistakes checks that docs/reference/mistakes.md has all names of mistakes.go, under the comments of their
// groups. With -update it writes the page.
func TestPageOfMistakes(t *testing.T) {
	const path = "../../../docs/reference/mistakes.md"
	catalogue, err := parser.ParseFile(token.NewFileSet(), "mistakes.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	want := mistakesIntro
	for _, declaration := range catalogue.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || group.Tok != token.VAR || !group.Lparen.IsValid() {
			continue
		}
		names := strings.Join(namesIn(group), "`, `")
		want += "\n**" + strings.TrimSpace(group.Doc.Text()) + "** `" + names + "`\n"
	}

	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page, err := os.ReadFile(path); err != nil || string(page) != want {
		t.Errorf("%s is out of date, run go test ./client/judge/diagnosis -run TestPageOfMistakes -update", path)
	}
}

// namesIn returns the names of a group of mistakes, without those that are taken from another mistake.
func namesIn(group *ast.GenDecl) (names []string) {
	for node := range ast.Preorder(group) {
		field, ok := node.(*ast.KeyValueExpr)
		if !ok || field.Key.(*ast.Ident).Name != "name" {
			continue
		}
		switch value := field.Value.(type) {
		case *ast.BasicLit:
			names = append(names, strings.Trim(value.Value, `"`))
		case *ast.Ident:
			names = append(names, map[string]string{"NotReset": NotReset}[value.Name])
		}
	}
	return names
}
