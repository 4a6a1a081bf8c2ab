package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
)

// A diagnosis is a guess. So a change to it must change no verdict, no point, and no decision to repeat an attempt.

// ofDiagnosis are the fields and functions through which code can read a diagnosis.
var ofDiagnosis = []string{"Causes", "Statements", "CausesOfRun", "NeedsSetsBefore", "Clearest"}

// deciding are the beginnings of the paths of the files that decide verdicts, points or repetitions.
var deciding = []string{
	"client/nodes/runner/", "client/harness/regrade/", "client/grade/score/", "client/grade/store/",
	"client/judge/examine/", "client/judge/attempts.go", "client/judge/reading.go", "client/explore/confirm.go",
}

// decidingPackages decide too, unlike most of the packages below them.
var decidingPackages = []string{"client/harness", "client/grade"}

// passingOn are the files among these that only copy a diagnosis into the texts of a grade.
var passingOn = []string{"client/grade/score/grade.go", "client/grade/score/setrun.go", "client/grade/score/attempts.go"}

// checkNoDiagnosis finds where a source file that decides reads a diagnosis.
func checkNoDiagnosis(name string, src []byte) (findings []string) {
	decides := slices.ContainsFunc(deciding, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	decides = decides || slices.Contains(decidingPackages, path.Dir(name))
	if !decides || slices.Contains(passingOn, name) {
		return nil
	}

	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
	if err != nil {
		return []string{err.Error()}
	}

	forbidden := slices.Concat(ofDiagnosis, []string{"diagnosis", "statement"}) // the packages that make it
	ast.Inspect(file, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && slices.Contains(forbidden, id.Name) {
			findings = append(findings, fmt.Sprintf("%s: %s is a guess, and must decide nothing", fset.Position(id.Pos()), id))
		}
		return true
	})
	return findings
}
