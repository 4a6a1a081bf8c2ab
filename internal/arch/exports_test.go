package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"
)

// A package of the judge that needs more names has several jobs, or lists what its users should declare themselves.
const maxJudgeExports = 24

func TestPackagesOfTheJudgeExportLittle(t *testing.T) {
	exported := map[string][]string{}
	belowJudge := func(p *pkg) bool { return strings.HasPrefix(p.local(), "client/internal/judge/") }
	sources(t, belowJudge, func(p *pkg, _ string, src []byte) {
		exported[p.local()] = append(exported[p.local()], exportedNames(t, src)...)
	})
	// Its names are the kinds that summary.json stores, and grow with that format.
	delete(exported, "client/internal/judge/gap")
	for path, names := range exported {
		if len(names) > maxJudgeExports {
			t.Errorf("%s exports %d names, want at most %d: %v", path, len(names), maxJudgeExports, names)
		}
	}
}

func TestExportedNames(t *testing.T) {
	src := "package p; const A, b = 1, 2; var (C int); type D struct{ Field int }; func (D) Method() {}; func E() { var Local int }"
	if got := exportedNames(t, []byte(src)); !slices.Equal(got, []string{"A", "C", "D", "E"}) {
		t.Errorf("the names are %v", got)
	}
}

// exportedNames returns those that a file declares at the level of its package.
func exportedNames(t *testing.T, src []byte) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			if n.Recv == nil {
				names = append(names, n.Name.Name)
			}
		case *ast.TypeSpec:
			names = append(names, n.Name.Name)
		case *ast.ValueSpec:
			for _, name := range n.Names {
				names = append(names, name.Name)
			}
		}
		return false
	})
	return slices.DeleteFunc(names, func(name string) bool { return !token.IsExported(name) })
}
