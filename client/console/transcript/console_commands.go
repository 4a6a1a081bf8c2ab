package transcript

import (
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/input/testset"
	"paxbank/internal/yamlfile"
)

// This file parses the fields that say what is typed.

// enter stands for an empty line.
const enter = "Enter"

// none is the `next` of a program that runs its whole file without a pause, and the `ask` of one that prints
// its balances after each set by itself.
const none = "None"

// firstSetMark is the line of `next` at which the first set of a start begins.
const firstSetMark = "{first_set}"

// typedKinds are the fields of `type`.
var typedKinds = map[string]testset.Kind{
	"transfer": testset.Transfer, "read": testset.Read, "fail": testset.Fail, "recover": testset.Recover, "fail_leader": testset.LeaderFail,
}

// TypeField returns the field of `type` for a kind of command, or "".
func TypeField(kind testset.Kind) string {
	for _, name := range slices.Sorted(maps.Keys(typedKinds)) {
		if typedKinds[name] == kind {
			return name
		}
	}
	return ""
}

// commands reads what is typed to run sets.
func (r *consoleReader) commands(c *Console) {
	c.Load, c.OnTimeout = r.command(c, r.f["load"], "load"), r.command(c, r.f["on_timeout"], "on_timeout")
	next, typed := r.command(c, r.f["next"], "next"), map[testset.Kind]Command{}
	if slices.Equal(next, Command{none}) {
		c.SkipNext, c.RunsFirst, next = true, r.f["type"] == nil, nil
	} else if next.Has("{from}") { // short for type: {transfer: …}
		typed[testset.Transfer], next = next, nil
	}

	if n := r.f["type"]; n != nil {
		names := slices.Sorted(maps.Keys(typedKinds))
		fields := r.file.Mapping(n, "type", names...)
		for _, name := range names {
			if fields[name] != nil {
				typed[typedKinds[name]] = r.command(c, fields[name], name)
			}
		}
		if t := typed[testset.Transfer]; !t.Has("{from}") || !t.Has("{to}") || !t.Has("{amount}") {
			r.file.Bad(n.Line, "type needs a transfer with all its parts, such as transfer: 'pay {from} {to} {amount}'")
		}
	}

	if len(next) > 0 {
		c.BeforeNext, c.Next = next[:len(next)-1], next[len(next)-1]
	}
	if len(typed) > 0 {
		c.Type, c.SkipNext = typed, next == nil
	}

	// A `next` with the mark has its own lines for that.
	if between := r.command(c, r.f["between_sets"], "between_sets"); between != nil && !c.BeforeNext.Has(firstSetMark) {
		if c.SkipNext {
			r.file.Bad(r.f["between_sets"].Line, "between_sets needs `next`, the command that runs a set")
		}
		c.BeforeNext = slices.Concat(between, Command{firstSetMark}, c.BeforeNext)
	}
}

func (r *consoleReader) ask(c *Console) {
	for _, each := range r.file.List(r.f["ask"], "ask") {
		c.Ask = append(c.Ask, r.command(c, each, "ask"))
	}
}

func (r *consoleReader) answers(c *Console) {
	r.file.Pairs(r.f["answers"], "answers", "a mapping of questions, as patterns, to what is typed", func(key, value *yaml.Node) {
		if p := r.compile(key.Line, "answers", key.Value, false); p != nil {
			c.Answers = append(c.Answers, Answer{p, r.typed(value, "answers")})
		}
	})
}

// command reads a line or a list of lines. It returns nil for an absent field.
func (r *consoleReader) command(c *Console, n *yaml.Node, what string) (lines Command) {
	for _, each := range r.oneOrMore(n, what) {
		line := r.typed(each, what)
		if name, _ := c.Target(line); name == "" && (strings.HasPrefix(line, "@"+NodePlace) || strings.HasPrefix(line, "@") && c.HasProcesses()) {
			r.file.Bad(each.Line, "%s: %q names no process: write @{node} with `servers`, or @ and a name from `processes`", what, line)
		}
		lines = append(lines, line)
	}
	return lines
}

// typed returns what is typed. Enter, or nothing, is an empty line.
func (r *consoleReader) typed(n *yaml.Node, what string) string {
	switch {
	case n.Kind != yaml.ScalarNode || strings.ContainsAny(n.Value, "\r\n"):
		r.file.Bad(n.Line, "%s must be what is typed on one line", what)
	case n.Value != enter && !yamlfile.IsNull(n):
		return n.Value
	}
	return ""
}
