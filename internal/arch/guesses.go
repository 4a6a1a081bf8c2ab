package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// A diagnosis is a guess. So a change to it must change no verdict, no point, and no decision to repeat an attempt.

// ofDiagnosis are the fields and functions through which code can read a diagnosis.
var ofDiagnosis = []string{"Causes", "Statements", "CausesOfRun", "MistakesSeenBefore", "NeedsSetsBefore", "Clearest"}

// deciding are the beginnings of the paths of the files that decide verdicts, points or repetitions.
var deciding = []string{
	"client/runner/", "client/harness/", "client/grade/", "client/regrade/",
	"client/internal/judge/examine/", "client/internal/judge/tries.go", "client/internal/judge/reading.go",
	"client/internal/searching/explore/confirm.go",
	"client/internal/grading/score/", "client/internal/grading/retain/", "client/internal/grading/store/",
}

// passingOn are the files among these that only copy a diagnosis into the texts of a grade.
var passingOn = []string{
	"client/internal/grading/score/grade.go", "client/internal/grading/score/setrun.go",
	"client/internal/grading/score/attempts.go",
}

// checkNoDiagnosis finds where a source file that decides reads a diagnosis.
func checkNoDiagnosis(name string, src []byte) (findings []string) {
	decides := slices.ContainsFunc(deciding, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	if !decides || slices.Contains(passingOn, name) {
		return nil
	}

	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
	if err != nil {
		return []string{err.Error()}
	}

	forbidden := slices.Concat(ofDiagnosis, []string{"causes", "diagnosis", "statement"}) // the packages that make it
	ast.Inspect(file, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && slices.Contains(forbidden, id.Name) {
			findings = append(findings, fmt.Sprintf("%s: %s is a guess, and must decide nothing", fset.Position(id.Pos()), id))
		}
		return true
	})
	return findings
}
