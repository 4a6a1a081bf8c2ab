package shell

import (
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"mvdan.cc/sh/v3/syntax"
)

// Argv returns the program and arguments that run a command line. A line that needs a shell, such as
// `a && b` or `X=1 cmd`, is run by sh -c, or by bash -c if it calls `source`. Any other is split by Split, and nothing in it is expanded.
func Argv(line string) ([]string, error) {
	if needsBash(line) {
		return []string{"bash", "-c", strings.TrimSpace(line)}, nil
	}
	if needsShell(line) {
		return []string{"sh", "-c", strings.TrimSpace(line)}, nil
	}
	return Split(line)
}

func parseShell(script string) (*syntax.File, error) {
	return syntax.NewParser().Parse(strings.NewReader(script), "")
}

// bashBuiltins are missing in the sh of Debian and Ubuntu. On macOS and Fedora sh is bash, so students use them.
var bashBuiltins = []string{"source", "pushd", "popd", "shopt"}

// needsBash reports whether a line calls one of bashBuiltins.
func needsBash(line string) bool {
	file, err := parseShell(line)
	if err != nil {
		return false
	}
	found := false
	syntax.Walk(file, func(n syntax.Node) bool {
		if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 0 && slices.Contains(bashBuiltins, call.Args[0].Lit()) {
			found = found || call.Pos() == file.Pos() || needsShell(line)
		}
		return !found
	})
	return found
}

// needsShell looks for assignments and operators. An operator inside of a word stays text, as in
// `-cp a;b` or `-run A|B`, and a line break alone separates words.
func needsShell(line string) bool {
	file, err := parseShell(line)
	if err != nil {
		return false
	}
	blank := func(i int) bool { return i < 0 || i >= len(line) || strings.ContainsRune(" \t\r\n", rune(line[i])) }
	found, remote := false, false
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Word:
			return false
		case *syntax.CallExpr:
			if n.Pos() != file.Pos() {
				break
			}
			found = found || len(n.Assigns) > 0 || needsExpansion(n.Args)
			// ssh passes the operators on to the shell of the other machine.
			remote = len(n.Assigns) == 0 && callsSSH(n.Args)
		case *syntax.BinaryCmd:
			found = found || n.Op == syntax.AndStmt || blank(int(n.OpPos.Offset())-1)
		case *syntax.Redirect:
			found = found || blank(int(n.Pos().Offset())-1)
		case *syntax.Stmt:
			// A final ; is an argument, as for find -exec.
			end := int(n.Semicolon.Offset()) + 1
			found = found || n.Semicolon.IsValid() && blank(end) && strings.TrimSpace(line[end:]) != ""
		}
		return true
	})
	return found && !remote
}

// callsSSH reports whether a call has ssh with a host and a command, also after a program such as sudo. In `cd ssh`
// it is the name of a file.
func callsSSH(args []*syntax.Word) bool {
	const hostAndCommand = 2
	before := args[:max(0, len(args)-hostAndCommand)]
	return slices.ContainsFunc(before, func(w *syntax.Word) bool { return filepath.Base(w.Lit()) == "ssh" })
}

var (
	// literalTools take file names as they are. Others, such as find, make and java, have a meaning of their own
	// for * or $.
	literalTools = regexp.MustCompile(`^(javac|kotlinc|scalac|(cc|c\+\+|gcc|g\+\+|clang|clang\+\+)(-\d+)?|go|protoc|cp|mv|chmod)$`)
	filePattern  = regexp.MustCompile(`^[^-].*\*.*\.\w+$|^\*.*\.\w+$`)
)

// needsExpansion reports whether a call can only work in a shell, as `javac *.java` and `. env.sh`.
func needsExpansion(args []*syntax.Word) bool {
	if len(args) < 2 || runtime.GOOS == "windows" { // where programs expand patterns themselves
		return false
	}
	if args[0].Lit() == "rm" { // with -f, it would silently leave the files
		return slices.ContainsFunc(args, func(w *syntax.Word) bool { return strings.ContainsAny(w.Lit(), "*?[") })
	}
	return args[0].Lit() == "." || literalTools.MatchString(args[0].Lit()) && slices.ContainsFunc(args, func(w *syntax.Word) bool {
		_, substitution := w.Parts[0].(*syntax.CmdSubst)
		return substitution || filePattern.MatchString(w.Lit())
	})
}

// Fill replaces placeholders such as "{data}" in the words of a command. Values stay text: in the
// script of sh -c they are quoted as their place in it requires.
func Fill(words []string, values map[string]string) []string {
	filled := slices.Clone(words)
	if len(values) == 0 {
		return filled
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		names = append(names, regexp.QuoteMeta(name))
	}
	placeholder := regexp.MustCompile(strings.Join(names, "|"))
	for i, word := range words {
		var texts []string
		for _, name := range placeholder.FindAllString(word, -1) {
			texts = append(texts, values[name])
		}
		if followsShell(words[:i]) {
			quoteInScript(word, placeholder, texts)
		}
		next := -1
		filled[i] = placeholder.ReplaceAllStringFunc(word, func(string) string { next++; return texts[next] })
	}
	return filled
}

var shellOptions = regexp.MustCompile(`(^|[\x00/\\])(ba|da|z|k|a)?sh(\.exe)?(\x00(-[\w-]+|pipefail|errexit|nounset))*\x00-[a-z]*c[a-z]*$`)

// followsShell reports whether the word after these is the script of a shell.
func followsShell(before []string) bool {
	return shellOptions.MatchString(strings.Join(before, "\x00"))
}

var (
	inSingleQuotes = strings.NewReplacer(`'`, `'\''`).Replace
	inDoubleQuotes = strings.NewReplacer(`\`, `\\`, `$`, `\$`, "`", "\\`", `"`, `\"`).Replace
	inHeredoc      = strings.NewReplacer(`\`, `\\`, `$`, `\$`, "`", "\\`").Replace
	plainText      = regexp.MustCompile(`^[\w./:,@%+-]+$`)
)

func unquoted(text string) string {
	if plainText.MatchString(text) {
		return text
	}
	return "'" + inSingleQuotes(text) + "'"
}

// quoteInScript quotes texts, the values of the script's placeholders in their order.
func quoteInScript(script string, placeholder *regexp.Regexp, texts []string) {
	places := placeholder.FindAllStringIndex(script, -1)
	if len(places) != len(texts) {
		return
	}
	within := func(n syntax.Node) (from, to int) {
		search := func(p syntax.Pos) int {
			i, _ := slices.BinarySearchFunc(places, int(p.Offset()), func(place []int, at int) int { return place[0] - at })
			return i
		}
		return search(n.Pos()), search(n.End())
	}
	quotes := slices.Repeat([]func(string) string{unquoted}, len(texts))
	set := func(n syntax.Node, quote func(string) string) {
		for i, to := within(n); i < to; i++ {
			quotes[i] = quote
		}
	}
	// A script that does not parse is left to the shell to reject. Inner nodes are visited last, and win.
	if file, err := parseShell(script); err == nil {
		syntax.Walk(file, func(n syntax.Node) bool {
			switch n := n.(type) {
			case *syntax.SglQuoted:
				set(n, inSingleQuotes)
			case *syntax.DblQuoted:
				set(n, inDoubleQuotes)
			case *syntax.CmdSubst:
				set(n, unquoted)
			case *syntax.Redirect:
				if n.Hdoc != nil && plainText.MatchString(n.Word.Lit()) {
					set(n.Hdoc, inHeredoc)
				} else if n.Hdoc != nil { // with a quoted delimiter nothing is expanded
					set(n.Hdoc, strings.Clone)
				}
			case *syntax.CallExpr:
				var before []string
				for _, arg := range n.Args {
					if inner, err := split(script[arg.Pos().Offset():arg.End().Offset()], false); err == nil && followsShell(before) {
						from, to := within(arg)
						quoteInScript(inner[0], placeholder, texts[from:to])
					}
					before = append(before, arg.Lit())
				}
			}
			return true
		})
	}
	for i, quote := range quotes {
		texts[i] = quote(texts[i])
	}
}
