package transcript

import (
	"maps"
	"slices"
	"strings"
)

// TextField returns a field whose value is a text. WithFields removes one with an empty text.
func TextField(key, text string) Field {
	if text == "" {
		return Field{Text: key + ":"}
	}
	return Field{Text: key + ": " + quoted(text)}
}

// WithFields returns the text of a description with some fields replaced, added or removed. The others keep their
// order and their comments.
func WithFields(description string, fields ...Field) string {
	const continuesValue = " \t-]}" // in YAML: an indented line, an entry of a list, or a closing bracket

	lines := slices.Collect(strings.Lines(strings.TrimSpace(description) + "\n"))
	for _, f := range fields {
		var replacement []string
		if hasValue := f.Text != f.Key()+":"; hasValue { // a field without one is removed
			replacement = []string{f.Text + "\n"}
		}

		from := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, f.Key()+":") })
		if from < 0 {
			lines = append(lines, replacement...)
			continue
		}

		to := from + 1
		for to < len(lines) && strings.ContainsAny(lines[to][:1], continuesValue) {
			to++
		}
		lines = slices.Replace(lines, from, to, replacement...)
	}
	return strings.TrimLeft(strings.Join(lines, ""), "\n")
}

// LinePatternsField returns the field `forms`.
func LinePatternsField(linePatterns LinePatterns) Field {
	yesOrNo := map[bool]string{true: "yes", false: "no"}
	var entries []string
	for _, linePattern := range slices.Sorted(maps.Keys(linePatterns)) {
		entries = append(entries, quoted(linePattern)+": "+yesOrNo[linePatterns[linePattern]])
	}
	return Field{Text: "forms: {" + strings.Join(entries, ", ") + "}", Sure: true, Why: "a person said whether these show balances"}
}

// CommandField returns a field with the lines that a person has typed.
func CommandField(key string, lines Command) Field { return guess(key, lines.yaml(), taught) }

// PatternsField returns a field with a list of patterns that were made from a person's examples.
func PatternsField(key string, patterns []string) Field {
	var all []string
	for _, p := range patterns {
		all = append(all, quoted(p))
	}
	return guess(key, "["+strings.Join(all, ", ")+"]", taught)
}
