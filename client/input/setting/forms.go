package setting

import (
	"fmt"
	"reflect"
	"strings"

	"go.yaml.in/yaml/v4"
)

// This file combines settings, and turns them into flags and into the form in which runs store them. It knows them
// only through Parts.

func (p Part) in(s *Setting) reflect.Value { return reflect.ValueOf(p.Field(s)).Elem() }

// IsSet reports whether a setting says something about the part.
func (p Part) IsSet(s Setting) bool { return !p.in(&s).IsZero() }

// Value returns what a setting says about the part, or nil.
func (p Part) Value(s Setting) any {
	if !p.IsSet(s) {
		return nil
	}
	return reflect.Indirect(p.in(&s)).Interface()
}

// args returns the flag of a part that is set, and its value if it takes one.
func (p Part) args(s Setting) []string {
	switch value := p.Value(s); value {
	case true:
		return []string{p.Flag}
	case false:
		return []string{p.negation()}
	default:
		return []string{p.Flag, fmt.Sprint(value)}
	}
}

func (p Part) negation() string { return "--no-" + strings.TrimPrefix(p.Flag, "--") }

// parse stores a value, unless the text is none of the part's type.
func (p Part) parse(text string, to *Setting) {
	var parsed Setting
	if node := (yaml.Node{Kind: yaml.ScalarNode, Value: text}); node.Decode(p.Field(&parsed)) == nil {
		p.in(to).Set(p.in(&parsed))
	}
}

// Said returns the parts that are set.
func (s Setting) Said() (parts []Part) {
	for _, part := range Parts {
		if part.IsSet(s) {
			parts = append(parts, part)
		}
	}
	return parts
}

// Only returns the setting with some of its parts.
func (s Setting) Only(keep func(Part) bool) Setting {
	for _, part := range Parts {
		if !keep(part) {
			part.in(&s).SetZero()
		}
	}
	return s
}

// Over returns s with the parts of other about which s says nothing.
func (s Setting) Over(other Setting) Setting {
	for _, part := range s.Said() {
		part.in(&other).Set(part.in(&s))
	}
	return other
}

// Without returns the parts of s that other does not have with the same value.
func (s Setting) Without(other Setting) Setting {
	return s.Only(func(p Part) bool { return p.Value(s) != p.Value(other) })
}

// Args returns the flags that choose the setting.
func (s Setting) Args() (args []string) {
	for _, part := range s.Said() {
		args = append(args, part.args(s)...)
	}
	return args
}

// Record returns the parts that change a result, as a run stores them.
func (s Setting) Record() map[string]string {
	record := map[string]string{}
	for _, part := range s.Only(ChangesResult).Said() {
		record[part.Record] = fmt.Sprint(part.Value(s))
	}
	return record
}

// ParseRecord is the inverse of Record.
func ParseRecord(record map[string]string) (s Setting) {
	for _, part := range Parts {
		if text, stored := record[part.Record]; stored {
			part.parse(text, &s)
		}
	}
	return s
}

// ChangesResult is a filter for Only.
func ChangesResult(p Part) bool { return p.ChangesResult }

// ParseArgs returns the setting that some words choose, and passes over all other words. It is for the comment of an
// expected file, and for the runs of releases up to 0.12.0, which stored only their command line.
func ParseArgs(words []string) (s Setting) {
	for i, word := range words {
		flag, value, attached := strings.Cut(word, "=")
		for _, part := range Parts {
			switch {
			case flag == part.negation():
				part.parse("false", &s)
			case flag != part.Flag:
			case attached:
				part.parse(value, &s)
			case part.isSwitch():
				part.parse("true", &s)
			case i+1 < len(words):
				part.parse(words[i+1], &s)
			}
		}
	}
	return s
}

func (p Part) isSwitch() bool {
	switch p.Field(&Setting{}).(type) {
	case *bool, **bool:
		return true
	}
	return false
}
