package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
)

// judgePackage has two layers, which share too many unexported names for two packages.
const judgePackage = "client/internal/judge"

// aboveVerdict are the judge's files that may use the causes: these themselves, and what puts verdict and causes together.
var aboveVerdict = []string{"cause*.go", "judge.go", "tries.go"}

// checkLayers finds the places where the other files of a package use a name that the upper ones declare.
func checkLayers(sources map[string][]byte, upper []string) (findings []string) {
	positions := token.NewFileSet()
	var files []*ast.File
	for name, src := range sources {
		file, err := parser.ParseFile(positions, name, src, 0)
		if err != nil {
			return []string{err.Error()}
		}
		files = append(files, file)
	}
	isUpper := func(at token.Pos) bool {
		return slices.ContainsFunc(upper, func(pattern string) bool {
			matches, _ := filepath.Match(pattern, filepath.Base(positions.Position(at).Filename))
			return matches
		})
	}
	// Without an importer other packages are errors, but the package's own names still resolve.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	_, _ = (&types.Config{Error: func(error) {}}).Check("", positions, files, info)
	for use, declared := range info.Uses {
		if isUpper(declared.Pos()) && !isUpper(use.Pos()) {
			findings = append(findings, fmt.Sprintf("%s uses %s of the layer above it", positions.Position(use.Pos()), use.Name))
		}
	}
	slices.Sort(findings)
	return findings
}
