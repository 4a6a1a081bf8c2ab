package transcript

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/yamlfile"
)

// Restrict returns a submission's own description within the rules of a suite, whose description
// may be empty. The submission says how its program is used. How much is checked, how long that may
// take and what the sandbox allows is the suite's decision. notes say what was overruled.
func Restrict(name string, own, suite []byte) (text []byte, notes []string, err error) {
	c, err := ParseConsole(name, own)
	if err != nil {
		return nil, nil, err
	}
	if len(suite) == 0 {
		suite = []byte("replicas: all")
	}
	rules, err := ParseConsole("the suite's console", suite)
	if err != nil {
		return nil, nil, err
	}
	fields, given := fieldsOf(own), fieldsOf(suite)
	overrule := func(key string, value any) {
		if fields[key] != nil {
			notes = append(notes, fmt.Sprintf("%s: the suite's rules replace `%s`", name, key))
		}
		fields[key] = value
	}
	if c.OneReplica && !rules.OneReplica {
		overrule("replicas", "all")
	}
	if c.Deadline > rules.Deadline || fields["deadline"] == nil {
		overrule("deadline", rules.Deadline.String())
	}
	if least := cmp.Or(rules.Settle, DefaultSettle); c.Settle < least {
		overrule("settle", least.String())
	} else if c.Settle > max(least, rules.Deadline) {
		overrule("settle", max(least, rules.Deadline).String())
	}
	if given["restart"] != nil && c.RestartEachSet != rules.RestartEachSet {
		overrule("restart", given["restart"])
	}
	overrule("open_ports", cmp.Or(given["open_ports"], any("none")))
	for _, key := range []string{"view", "read", "outcome"} { // without a pattern they would not be graded
		if given[key] != nil && fields[key] == nil {
			fields[key] = given[key]
		}
	}
	text, err = marshalFields(fields, own)
	return text, notes, err
}

// fieldsOf returns the nodes of a valid description, by key.
func fieldsOf(data []byte) map[string]any {
	fields := map[string]any{}
	for pair := range slices.Chunk((&yamlfile.Reader{}).Document(data).Content, 2) {
		fields[pair[0].Value] = withoutAliases(pair[1])
	}
	return fields
}

// withoutAliases copies a node, so that it does not depend on a field that is replaced.
func withoutAliases(n *yaml.Node) *yaml.Node {
	clone := *yamlfile.ResolveAlias(n)
	clone.Anchor, clone.Content = "", slices.Clone(clone.Content)
	for i := range clone.Content {
		clone.Content[i] = withoutAliases(clone.Content[i])
	}
	return &clone
}

// marshalFields keeps the order of the original, which is the order in which processes start.
func marshalFields(fields map[string]any, original []byte) (text []byte, err error) {
	for pair := range slices.Chunk((&yamlfile.Reader{}).Document(original).Content, 2) {
		key := pair[0].Value
		field, err := yaml.Marshal(map[string]any{key: fields[key]})
		if err != nil {
			return nil, err
		}
		text = append(text, field...)
		delete(fields, key)
	}
	if len(fields) == 0 {
		return text, nil
	}
	added, err := yaml.Marshal(fields)
	return append(text, added...), err
}
