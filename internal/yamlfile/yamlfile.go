// Package yamlfile reads YAML files that people write: project files, suites and course files.
// It collects all errors, each with its line. The decoder of the library stops early, and its
// errors mention Go types.
//
//	r := yamlfile.Reader{Name: "suite.yaml"}
//	if root := r.Document(data); root != nil {
//		fields := r.Mapping(root, "the suite", "name", "repeats") // reports other fields
//		r.Text(fields, "name", &name)                             // an absent field keeps its default
//	}
//	err := r.Err()
package yamlfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding/charmap"
)

// Reader reads a YAML tree and collects all errors.
type Reader struct {
	Name string // of the file, for errors
	errs []lineError
}

type lineError struct {
	line int
	error
}

// Bad records an error.
func (r *Reader) Bad(line int, format string, args ...any) {
	r.errs = append(r.errs, lineError{line, fmt.Errorf("%s:%d: %s", r.Name, line, fmt.Sprintf(format, args...))})
}

// Errors returns the number of errors so far.
func (r *Reader) Errors() int { return len(r.errs) }

// Err returns all errors in the order of the file, or nil.
func (r *Reader) Err() error {
	slices.SortStableFunc(r.errs, func(a, b lineError) int { return cmp.Compare(a.line, b.line) })
	list := make([]error, len(r.errs))
	for i, e := range r.errs {
		list[i] = e.error
	}
	return errors.Join(list...)
}

// yamlLine matches the line number in a syntax error of the library.
var yamlLine = regexp.MustCompile(`\bline (\d+)(?:, column \d+|\.\d+)?:? ?`)

var (
	tabIndent = regexp.MustCompile(`(?m)^ *\t[ \t]*[^\s#]`)
	oddSpace  = regexp.MustCompile(`(?m)^ *(?:-|[\w-]+: *)?[\x{a0}\x{2007}\x{202f}]`)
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

// Document returns the root of the only document in the file. If there is none, it
// reports an error and returns nil.
func (r *Reader) Document(data []byte) *yaml.Node {
	// The library reads UTF-8, and UTF-16 with a byte order mark.
	if !utf8.Valid(data) && !bytes.ContainsRune(data, 0) {
		data, _ = charmap.Windows1252.NewDecoder().Bytes(data) // every byte has a character
	}
	decoder := yaml.NewDecoder(strings.NewReader(string(data)))
	var doc, more yaml.Node
	err := decoder.Decode(&doc)
	if line, what := invisible(string(data), err != nil); line > 0 {
		r.Bad(line, "not YAML: the line has %s (replace it by ordinary spaces)", what)
		return nil
	}
	switch {
	case errors.Is(err, io.EOF), err == nil && (doc.Kind != yaml.DocumentNode || len(doc.Content) != 1):
		r.Bad(1, "the file is empty")
		return nil
	case err != nil:
		line, text := 1, strings.TrimPrefix(strings.ReplaceAll(err.Error(), "\n", " "), "yaml: ")
		if m := yamlLine.FindStringSubmatchIndex(text); m != nil {
			line, _ = strconv.Atoi(text[m[2]:m[3]])
			text = text[:m[0]] + text[m[1]:]
		}
		if strings.Contains(text, "mapping values") {
			text = strings.TrimSpace(text) + ` (fields begin in the first column, and a value that contains ": " needs quotes)`
		}
		r.Bad(line, "not YAML: %s", strings.TrimSpace(text))
		return nil
	}
	if err := decoder.Decode(&more); !errors.Is(err, io.EOF) {
		r.Bad(max(more.Line, 1), "more than one YAML document in the file")
	}
	return doc.Content[0]
}

// Fields has the values of a mapping by key.
type Fields map[string]*yaml.Node

// Mapping reads a mapping and reports unknown keys.
func (r *Reader) Mapping(n *yaml.Node, what string, known ...string) Fields {
	f := Fields{}
	r.Pairs(n, what, "a mapping with "+strings.Join(known, ", "), func(key, value *yaml.Node) {
		if !slices.Contains(known, key.Value) {
			r.Bad(key.Line, "%s has no field %q; it may have %s", what, key.Value, strings.Join(known, ", "))
			return
		}
		f[key.Value] = value
	})
	return f
}

// Pairs calls each for every key of a mapping, in file order. null is an empty mapping.
// It accepts nil for a field that is absent.
func (r *Reader) Pairs(n *yaml.Node, what, form string, each func(key, value *yaml.Node)) {
	if n == nil || IsNull(ResolveAlias(n)) {
		return
	}
	n = ResolveAlias(n)
	if n.Kind != yaml.MappingNode {
		r.Bad(n.Line, "%s must be %s", what, form)
		return
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		if seen[key.Value] {
			r.Bad(key.Line, "%s has %s twice", what, key.Value)
			continue
		}
		seen[key.Value] = true
		each(key, ResolveAlias(n.Content[i+1]))
	}
}

// ResolveAlias returns the node that an alias refers to, and other nodes unchanged.
func ResolveAlias(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode && n.Alias != nil {
		n = n.Alias
	}
	return n
}

// IsNull reports whether a value is null.
func IsNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

// Text stores a string. An absent field keeps its default.
func (r *Reader) Text(f Fields, key string, to *string) {
	n := f[key]
	if n == nil {
		return
	}
	if n.Kind != yaml.ScalarNode || IsNull(n) || strings.TrimSpace(n.Value) == "" {
		r.Bad(n.Line, "%s must be a string", key)
		return
	}
	*to = n.Value
}

// List returns the elements of a non-empty list, without aliases.
// It accepts nil for a field that is absent.
func (r *Reader) List(n *yaml.Node, what string) []*yaml.Node {
	if n == nil {
		return nil
	}
	if n.Kind != yaml.SequenceNode || len(n.Content) == 0 {
		r.Bad(n.Line, "%s must be a non-empty list", what)
		return nil
	}
	var all []*yaml.Node
	for _, c := range n.Content {
		all = append(all, ResolveAlias(c))
	}
	return all
}

// Choice stores a string that must be one of words.
func (r *Reader) Choice(f Fields, key string, to *string, words ...string) {
	if f[key] == nil {
		return
	}
	before := r.Errors()
	r.Text(f, key, to)
	if f[key].Tag == "!!bool" { // YAML also spells them True and TRUE
		*to = strings.ToLower(*to)
	}
	if r.Errors() == before && !slices.Contains(words, *to) {
		r.Bad(f[key].Line, "%s must be one of %s, got %q", key, strings.Join(words, ", "), *to)
	}
}

// Number stores a whole number from least to most.
func (r *Reader) Number(f Fields, key string, to *int, least, most int) {
	n := f[key]
	if n == nil {
		return
	}
	v, err := strconv.Atoi(strings.ReplaceAll(n.Value, "_", ""))
	if n.Kind != yaml.ScalarNode || err != nil || v < least || v > most {
		r.Bad(n.Line, "%s must be a whole number from %d to %d, got %q", key, least, most, n.Value)
		return
	}
	*to = v
}
