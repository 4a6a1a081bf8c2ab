package report

import (
	"html/template"

	"paxbank/internal/lazy/regexp"
)

var quoted = regexp.MustCompile("`([^`\n]+)`")

// CodeHTML returns a message as HTML. What it has between backticks becomes a code element.
func CodeHTML(message string) template.HTML {
	return template.HTML(quoted.ReplaceAllString(template.HTMLEscapeString(message), "<code>$1</code>"))
}

// Unquoted returns a message without its pairs of backticks, for places that have no markup.
func Unquoted(message string) string { return quoted.ReplaceAllString(message, "$1") }
