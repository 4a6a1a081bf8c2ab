package describe

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/support/shell"
)

var fieldChange = regexp.MustCompile(`^([a-z_]+): *(.*)$`)

// change sets a field. One without a value is removed, also if it is learned.
func (d *Draft) change(f transcript.Field) error {
	if f.Text == f.Key()+":" && !slices.Contains(d.Removed, f.Key()) {
		d.Removed = append(d.Removed, f.Key())
	}
	return d.set(f)
}

// changeTyped takes what a person has typed as `@ key: value`. A list, a mapping and a text in quotes are YAML. Any
// other value stands as it is, so that commands need no quotes.
func (d *Draft) changeTyped(key, value string) error {
	isYAML := strings.HasPrefix(value, "[") || strings.HasPrefix(value, "{") && strings.Contains(value, ": ")
	value = unquoted(value)
	if key == "setup" && !isYAML && strings.ContainsAny(value, "*?$") { // a plain command gets no shell to expand these
		if words, _ := shell.Argv(value); !slices.Contains(words, "-c") {
			value = "true && " + value
		}
	}
	switch setup := d.given().Setup; {
	case key == "process" && isYAML:
		return d.addProcess(value)
	case key == "process":
		return d.addProcess(operator.Quoted(value))
	case isYAML:
		return d.change(transcript.Field{Text: key + ": " + value})
	case key == "setup" && slices.Contains(setup, value):
		return nil
	case key == "setup" && setup != nil && value != "":
		return d.change(transcript.PatternsField(key, append(setup, value)))
	}
	return d.change(transcript.TextField(key, value))
}

var (
	// shownComment is what `@ show` prints behind a field.
	shownComment = regexp.MustCompile(`\s+# (guess|sure): .*$`)
	quotedText   = regexp.MustCompile(`^('([^']|'')*'|"([^"\\]|\\.)*")$`)
)

// unquoted returns the text of a value that may be typed as a description has it.
func unquoted(value string) string {
	value = shownComment.ReplaceAllString(value, "")
	if !quotedText.MatchString(value) {
		return value
	}
	text := value[1 : len(value)-1]
	_ = yaml.Unmarshal([]byte(value), &text) // "\d" is no YAML, and stays as it is
	return text
}

// addProcess adds one that starts after the others. The first one starts before the servers.
func (d *Draft) addProcess(value string) error {
	entry := fmt.Sprintf("{process%d: %s}", len(d.given().Processes)+1, value)
	var earlier struct{ Processes yaml.Node }
	var added yaml.Node
	if err := new(Draft).setBase("processes: " + entry); err != nil {
		return err
	}
	if d.given().Processes == nil {
		return d.setBase("processes: " + entry + "\n" + d.Base)
	}
	if err := errors.Join(yaml.Unmarshal([]byte(d.Base), &earlier), yaml.Unmarshal([]byte(entry), &added)); err != nil {
		return err
	}
	earlier.Processes.Content = append(earlier.Processes.Content, added.Content[0].Content...)
	text, err := yaml.Marshal(&earlier)
	if err != nil {
		return err
	}
	return d.set(transcript.Field{Text: strings.TrimSpace(string(text))})
}

// replaceValues gives some texts new ones, wherever they are a whole value.
func (d *Draft) replaceValues(changed map[string]string) error {
	var root yaml.Node
	if err := yaml.Unmarshal([]byte(d.Base), &root); err != nil {
		return err
	}
	for nodes := root.Content; len(nodes) > 0; nodes = slices.Concat(nodes[1:], nodes[0].Content) {
		nodes[0].Value = cmp.Or(changed[nodes[0].Value], nodes[0].Value)
	}
	text, err := yaml.Marshal(&root)
	if err != nil {
		return err
	}
	return d.setBase(string(text))
}
