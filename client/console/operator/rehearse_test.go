package operator

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/console/transcript"
)

func described(t *testing.T, text string) *transcript.Console {
	t.Helper()
	c, err := transcript.ParseConsole("c", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestRehearse(t *testing.T) {
	r := &transcript.Recording{}
	for turn := range slices.Chunk(strings.Split("> |go|Sure? |y|> |{down}|Item: |21|n1: 7\n> |help|> |go", "|"), 2) {
		r.Typed = append(r.Typed, transcript.Typed{Before: turn[0], Line: turn[1]})
	}
	const ask = ", ask: [['{down}', '{item}']]"
	for fields, want := range map[string]string{
		"next: go, answers: {Sure: y}" + ask:     "",
		"next: [go, y]" + ask:                    "",
		"next: go" + ask:                         `after "go" it would wait for its prompt, and you went on at "Sure?"`,
		"next: go, answers: {Sure: n}" + ask:     `at "Sure?" it would type "n", and you typed "y"`,
		"next: [go, y], ask: ['{down}']":         `after "{down}" it would wait for its prompt, and you went on at "Item:"`,
		"next: '{up}', answers: {Sure: y}" + ask: `to run a set it would type "{up}", and you never typed that`,
	} {
		if got := strings.Join(Rehearse(described(t, "{prompt: '^> ', "+fields+"}"), r), "; "); got != want {
			t.Errorf("%s:\n got %s\nwant %s", fields, got, want)
		}
	}
}
