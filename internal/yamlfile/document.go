package yamlfile

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/textfile"
)

const saveAsUTF8 = "(save the file as UTF-8)"

// Document returns the root of the only document in the file. If there is none, it reports an error and returns nil.
// Bytes that are not UTF-8 are an error unless only comments have them; see Warnings.
func (r *Reader) Document(data []byte) *yaml.Node {
	text, err := textfile.Read(data)
	if err != nil {
		r.Bad(strings.Count(text, "\n")+1, "%v %s", err, saveAsUTF8)
		return nil
	}
	earlier := r.errs
	root := r.parse(strings.ToValidUTF8(text, "\ufffd"))

	flaws := textfile.Flaws(text)
	if len(flaws) == 0 {
		return root
	}
	line := 1 // any flaw may be the cause of a syntax error
	if root != nil {
		line = lineOfReplaced(root)
	}
	if line == 0 {
		return root
	}
	flaw := flaws[max(0, slices.IndexFunc(flaws, func(f textfile.Flaw) bool { return f.Line >= line }))]
	r.errs = earlier // the syntax is judged once the text is known
	r.Bad(flaw.Line, "%v %s", flaw, saveAsUTF8)
	return nil
}

// Warnings returns the warning about a file that Document accepts although its comments are not UTF-8, or nothing.
func Warnings(name string, data []byte) []string {
	flaws := textfile.Flaws(textfile.Decode(data))
	if len(flaws) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s:%d: warning: %v %s", name, flaws[0].Line, flaws[0], saveAsUTF8)}
}

// lineOfReplaced returns the line of the first key or value with a replacement character, or 0.
func lineOfReplaced(n *yaml.Node) int {
	if strings.ContainsRune(n.Value, utf8.RuneError) {
		return n.Line
	}
	for _, inner := range n.Content {
		if line := lineOfReplaced(inner); line > 0 {
			return line
		}
	}
	return 0
}

func (r *Reader) parse(text string) *yaml.Node {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	var doc, more yaml.Node
	err := decoder.Decode(&doc)
	if line, what := invisible(text, err != nil); line > 0 {
		r.Bad(line, "not YAML: the line has %s (replace it by ordinary spaces)", what)
		return nil
	}
	isEmpty := errors.Is(err, io.EOF) || err == nil && (doc.Kind != yaml.DocumentNode || len(doc.Content) != 1)
	switch {
	case isEmpty && r.Needs != "":
		r.Bad(1, "the file is empty; it needs %s", r.Needs)
		return nil
	case isEmpty:
		r.Bad(1, "the file is empty")
		return nil
	case err != nil:
		r.badSyntax(err)
		return nil
	}
	if err := decoder.Decode(&more); !errors.Is(err, io.EOF) {
		r.Bad(max(more.Line, 1), "more than one YAML document in the file")
	}
	return doc.Content[0]
}

func (r *Reader) badSyntax(err error) {
	problem, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		problem = &yaml.LoadError{Message: err.Error()}
	}
	text := problem.Message
	if strings.Contains(text, "mapping values") {
		text += ` (fields begin in the first column, and a value that contains ": " needs quotes)`
	}
	if begins := problem.ContextMark.Line; begins > 0 && begins != problem.Mark.Line {
		text += fmt.Sprintf(" (%s that begins in line %d)", problem.ContextMsg, begins)
	}
	r.Bad(max(problem.Mark.Line, 1), "not YAML: %s", text)
}

var (
	tabIndent = regexp.MustCompile(`(?m)^ *\t[ \t]*[^\s#]`)
	oddSpace  = regexp.MustCompile(`(?m)^ *(?:- *)?(?:[\w-]+: *)?[\x{a0}\x{2007}\x{202f}]`)
)

// invisible finds a character that looks like a space and is none in YAML. Tabs are allowed in some places, so
// they are blamed only for a file that is broken.
func invisible(text string, broken bool) (line int, what string) {
	at, what := oddSpace.FindStringIndex(text), "a no-break space"
	if at == nil && broken {
		at, what = tabIndent.FindStringIndex(text), "a tab in its indentation"
	}
	if at == nil {
		return 0, ""
	}
	return strings.Count(text[:at[0]], "\n") + 1, what
}
