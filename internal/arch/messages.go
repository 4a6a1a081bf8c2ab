package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Code that looks for the words of one of paxbank's own messages changes its result when somebody rewords the message.
// It must use a code or a typed value instead.

// mayReadOwnWords are the beginnings of the paths of the files that may look for words which paxbank writes too.
var mayReadOwnWords = []string{
	// What earlier releases have stored, in words that never change.
	"client/record/old.go", "client/grade/store/migrate_codes.go", "client/bench/old.go",
	// What users write, and what other programs print.
	"client/input/testset/", "client/input/course/course.go", "client/grade/roster/", "client/grade/build/",
	"client/grade/deps/downloadproxy/index.go", "client/console/recipe/", "client/console/transcript/",
	"client/console/operator/errors.go", "client/console/operator/python.go",
	"client/support/crashlog/", "client/support/exit/", "client/support/sandbox/denied.go", "client/nodes/launch/", "client/nodes/rpc/missing.go",
	"client/cli/help.go", "client/cli/guesses.go", "client/bench/machine.go",
	// Lines that one of our programs prints for another.
	"client/bench/profile.go", "server/sim/cmd/mutants/",
}

// searches are the functions of strings and bytes whose second argument is looked for in the first.
var searches = []string{
	"Contains", "Count", "Cut", "CutLast", "CutPrefix", "CutSuffix", "HasPrefix", "HasSuffix", "Index", "LastIndex",
	"Replace", "ReplaceAll", "Split", "SplitN", "SplitSeq", "TrimPrefix", "TrimSuffix",
}

// prose matches several words, or one between blanks.
var prose = regexp.MustCompile(`(?i)[a-z][a-z']+(?: [a-z][a-z']*)+| [a-z]{2,} `)

// phrase is a part of a string in the source that code looks for.
type phrase struct {
	text string
	at   token.Position
}

// messages collects the strings of source files: those that the code looks for, and all others.
type messages struct {
	sought  []phrase
	written []string
}

// add reads a source file.
func (m *messages) add(name string, src []byte) error {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
	if err != nil {
		return err
	}

	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		if text, ok := stringOf(n); ok {
			m.written = append(m.written, text)
		}
		sought, others := soughtIn(n)
		if sought == nil {
			return true
		}
		for part := range ast.Preorder(sought) {
			if text, ok := stringOf(part); ok {
				m.seek(text, fset.Position(part.Pos()))
			}
		}
		for _, other := range others {
			ast.Inspect(other, visit)
		}
		return false
	}
	ast.Inspect(file, visit)
	return nil
}

// seek notes that the code at a position looks for a text.
func (m *messages) seek(text string, at token.Position) {
	if slices.ContainsFunc(mayReadOwnWords, func(prefix string) bool { return strings.HasPrefix(at.Filename, prefix) }) {
		return
	}
	for _, words := range prose.FindAllString(text, -1) {
		m.sought = append(m.sought, phrase{words, at})
	}
}

// soughtIn returns what a node looks for in a text, or nil, and the other operands of that search.
func soughtIn(n ast.Node) (sought ast.Expr, others []ast.Expr) {
	if comparison, ok := n.(*ast.BinaryExpr); ok && (comparison.Op == token.EQL || comparison.Op == token.NEQ) {
		if _, isLiteral := stringOf(comparison.Y); isLiteral {
			return comparison.Y, []ast.Expr{comparison.X}
		}
	}

	call, ok := n.(*ast.CallExpr)
	if !ok {
		return nil, nil
	}
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return nil, nil
	}
	library, ok := function.X.(*ast.Ident)
	switch {
	case !ok:
	case library.Name == "regexp" && function.Sel.Name == "MustCompile":
		return call.Args[0], nil
	case (library.Name == "strings" || library.Name == "bytes") && slices.Contains(searches, function.Sel.Name):
		return call.Args[1], slices.Concat(call.Args[:1], call.Args[2:])
	}
	return nil, nil
}

func stringOf(n ast.Node) (string, bool) {
	literal, ok := n.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(literal.Value)
	return text, err == nil
}

// check finds where code looks for words that other code writes.
func (m *messages) check() (findings []string) {
	written := strings.Join(m.written, "\n")
	for _, p := range m.sought {
		if strings.Contains(written, p.text) {
			findings = append(findings, fmt.Sprintf("%s: looks for %q, which is part of one of our messages: use a code or a value", p.at, p.text))
		}
	}
	return findings
}
