// Package yamlfile reads YAML files that people write: project files, suites, course files and topologies.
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
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Reader reads a YAML tree and collects all errors.
type Reader struct {
	Name string // of the file, for errors
	// Needs is what the error about an empty file asks for. Optional.
	Needs string
	errs  []lineError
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
