package testset

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/legacy"
	"paxbank/internal/testenv"
)

// Wherever a file has a byte of a code page, it is refused, or it means what its UTF-8 form means. A message
// names the byte or shows it.
func TestCodePageIsNeverMisread(t *testing.T) {
	testenv.Long(t)
	readSets := func(data []byte) (meaning, messages string) {
		f, err := Parse("f.csv", data)
		if err != nil {
			return "", err.Error()
		}
		for _, set := range f.Sets {
			meaning += fmt.Sprintln(set.Number, set.Live)
			for _, c := range set.Commands {
				meaning += fmt.Sprintln(c.Line, c.Text)
			}
		}
		return meaning, strings.Join(f.Warnings, "\n")
	}
	readRows := func(data []byte) (meaning, messages string) {
		rows, warnings, err := ReadExpected("f.csv", data)
		if err != nil {
			return "", err.Error()
		}
		for _, e := range rows {
			meaning += fmt.Sprintln(e.Set, e.Check, e.Target, e.Conditions, e.Points)
		}
		return meaning, warnings.Error()
	}

	for text, read := range map[string]func([]byte) (string, string){
		"Set Number,Transactions,Failed Nodes,Title\n1,\"(1, 2, 3)\",[n1],A\n,(4) # b\n# c\n2,F(n2),,\n": readSets,
		"1,(1, 2, 3),[n1, n2]\n,(4),\n":                                readSets,
		"(1, 2, 3)\n(4, 5, 6)\n":                                       readSets,
		"F(n1)\n(4)\n":                                                 readSets,
		"1,2,3\n4,5,6\n":                                               readSets,
		"Sender;Receiver;Amount\n1;2;3\n":                              readSets,
		"1,balance,1,7,2\n,balance,2,13,1\n":                           readRows,
		"Set,Check,Target,Expected (ms),Points,Notes\n1,p99,,<7,2,a\n": readRows,
	} {
		for at := range len(text) {
			for _, odd := range []string{"\xa0", "\x96"} {
				data := []byte(text[:at] + odd + text[at:])
				got, messages := read(data)
				want, _ := read(legacy.Migrate(data))
				isMisread := got != "" && want != "" && got != want
				isNamed := strings.Contains(messages, "is not UTF-8 (save the file as CSV UTF-8)")
				isShown := got == "" && strings.Contains(messages, "\ufffd")
				if isMisread || !isNamed && !isShown {
					t.Errorf("%q: got %q, want %q\n%s", data, got, want, messages)
				}
			}
		}
	}
}

func TestErrorValueInACodePageIsNoComment(t *testing.T) {
	for _, value := range []string{"#\xa1REF!", "#\xd1\xd1\xdb\xcb\xca\xc0!", "#\xcd/\xc4"} {
		_, err := Parse("f.csv", []byte("1,(1)\n"+value+",(2)\n"))
		if err == nil || !strings.Contains(err.Error(), "f.csv:2:2: byte") {
			t.Errorf("%q: got %v", value, err)
		}
	}
}
