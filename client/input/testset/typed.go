package testset

import (
	"errors"
	"strings"

	"paxbank/internal/topology"
)

// ParseTyped parses commands that a user typed, such as "F(n3); (1001, 3008, 4)", after a set that began with these
// leaders. Roles mean what they do in the set. The commands have no line, and the error has no position.
func (s *Set) ParseTyped(text string, t *topology.Topology, leaders []string) ([]Command, error) {
	diag := &diagnostics{}
	reader := commandReader{diag, newCursor(text, place{Line: 1, Column: 1})}
	checker := commandChecker{diag, newResolver(t), t, s.rolesUnder(t, leaders)}
	var commands []Command
	for p := range (piece{text, 0}).unquote().parts(";") {
		if p.text == "" {
			continue
		}
		for _, c := range reader.command(p) {
			if c.Step != nil || c.Kind == titleKind {
				return nil, errors.New("titles and mid-flight commands work only in a test set")
			}
			checker.check(&c)
			c.Line, c.Column = 0, 0
			commands = append(commands, c)
		}
	}
	if len(diag.errors) == 0 {
		return commands, nil
	}
	return nil, errors.New(joinTexts(diag.errors, "\n", func(e Error) string { return e.Text }))
}

// IsFault reports whether word begins a fault command, a move or PrintReshard.
func IsFault(word string) bool { return faultWords[strings.ToLower(word)] != 0 }
