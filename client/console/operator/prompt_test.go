package operator

import (
	"testing"
)

func TestCues(t *testing.T) {
	c := described(t, "{prompt: '^> ', answers: {'Sure': y}}")
	prompt, question := cue{prompt: true}, cue{answer: &c.Answers[0]}
	for text, want := range map[string]struct {
		cue
		last, afterMessage bool
	}{
		"working\n":       {},
		"1 -> 2":          {},
		"done\n> ":        {prompt, true, true},
		"> late line\n":   {prompt, false, false},
		"> \nSure (y/n) ": {question, true, false},
		"Sure\n> ":        {prompt, true, true},
		"worker ends> ":   {cue{}, false, true},
	} {
		got, last := cueIn(c, c.Prompt, text)
		if ends := endsWithPrompt(c.Prompt, text); got != want.cue || last != want.last || ends != want.afterMessage {
			t.Errorf("%q: got %+v %v %v, want %+v", text, got, last, ends, want)
		}
	}
}

func TestKeysAreSentAsTheProgramWantsThem(t *testing.T) {
	line := withKeyNames("a\x1bOB\x1b[A\tb")
	for application, want := range map[bool]string{false: "a\x1b[B|\x1b[A|\t|b", true: "a\x1bOB|\x1bOA|\t|b"} {
		got := ""
		sent, left := cutKey(line, application)
		for ; sent != ""; sent, left = cutKey(left, application) {
			got += sent + "|"
		}
		if got+left != want || line != "a{down}{up}{tab}b" {
			t.Errorf("%s: got %q, want %q", line, got+left, want)
		}
	}
}
